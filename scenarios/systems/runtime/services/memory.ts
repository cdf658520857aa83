/**
 * Turns a function's memory into its speed on Lambda (docs/models/baselines.md).
 *
 * The model takes every time as the time on a full core, and slows a function that has less. A measured time
 * already includes the slowdown of the memory at which it was measured, so it is first converted to the time on
 * a full core. If that memory is unknown, the time is taken as measured at the present memory, which leaves it
 * unchanged.
 */

import {
  type Application,
  type Instruction,
  RECORDED_DURATION,
} from "../../../../models/applications/application.ts";
import { LAMBDA_SETTINGS } from "../../../../models/baselines/config.ts";
import { ownOf } from "../../../../sim/structures/own-property.ts";
import type { FieldFinding, Path } from "../../../format/findings.ts";
import { abridged } from "../../../format/problems.ts";
import { formatQuantity, SIZE } from "../../../format/quantity.ts";
import type { ScenarioFile } from "../../../format/scenario.ts";
import type { ApplicationFields } from "../applications/schema.ts";
import type { RuntimeFields } from "../schema-runtime.ts";

type CpuStep = Extract<Instruction, { op: "cpu" }>;

/** A function's memory, and the origin of its `cpu` times. */
export interface FunctionMemory {
  readonly name: string;
  /** Undefined if neither the scenario nor the application sets it. */
  readonly bytes: number | undefined;
  /** The memory at which the times were measured, if it is known. */
  readonly recordedBytes: number | undefined;
  readonly bytesPerCore: number;
  readonly isMeasured: (step: CpuStep) => boolean;
  readonly cpuSteps: readonly CpuStep[];
}

/** Imports before version 0.13.0 wrote no `recorded` section, so only their summary identifies them. */
const IMPORTED_SUMMARY = /\bimported from [\d,]+ traces?\b/;

/** Returns one entry per function on Lambda, and none on other systems, where memory does not affect speed. */
export function functionMemories(
  { system, instances = {}, services = {}, lambda: { memoryPerCoreBytes } }: RuntimeFields,
  written: ApplicationFields,
  { functions, methods, variables }: Application,
): FunctionMemory[] {
  if (system !== "lambda") return [];
  const isImported = written.recorded !== undefined || IMPORTED_SUMMARY.test(written.summary);
  const replayed = variables.indexOf(RECORDED_DURATION);
  // In version 0.13.0, lowering `memoryPerCore` was the documented way to state the recorded memory.
  const isLowered = memoryPerCoreBytes < LAMBDA_SETTINGS.memoryPerCoreBytes.byDefault;
  const cpuSteps = functions.map((): CpuStep[] => []);
  for (const { fn, code } of methods)
    for (const step of code) if (step.op === "cpu") cpuSteps[fn]!.push(step);
  return functions.map(({ name }, fn): FunctionMemory => {
    const own = written.functions[name]!;
    const stated = ownOf(services, name)?.recordedMemory ?? own.recordedMemory;
    return {
      name,
      bytes: ownOf(instances.functions ?? {}, name)?.memory ?? instances.memory ?? own.memory,
      recordedBytes: stated ?? (isLowered ? memoryPerCoreBytes : undefined),
      bytesPerCore: memoryPerCoreBytes,
      isMeasured: ({ time }) => stated !== undefined || isImported || time.times.variables.includes(replayed),
      cpuSteps: cpuSteps[fn]!,
    };
  });
}

/** Gives each function the cores of its memory, and converts its measured times to times on a full core. */
export function withMemories(application: Application, memories: readonly FunctionMemory[]): Application {
  const functions = application.functions.map((spec, fn) => {
    const memory = memories[fn];
    return memory?.bytes === undefined ? spec : { ...spec, cores: memory.bytes / memory.bytesPerCore };
  });
  const methods = application.methods.map((method) => {
    const memory = memories[method.fn];
    return memory === undefined
      ? method
      : { ...method, code: method.code.map((step) => onFullCore(step, memory)) };
  });
  return { ...application, functions, methods };
}

function onFullCore(
  step: Instruction,
  { bytes, recordedBytes, bytesPerCore, isMeasured }: FunctionMemory,
): Instruction {
  if (step.op !== "cpu" || bytes === undefined || !isMeasured(step)) return step;
  const { nanos, times } = step.time;
  const recordedCores = Math.min(1, (recordedBytes ?? bytes) / bytesPerCore);
  return { ...step, time: { nanos, times: { ...times, factor: times.factor * recordedCores } } };
}

/** Lists the memory sizes that some of their function's times do not follow. */
export function inertMemories(memories: readonly FunctionMemory[]): Pick<ScenarioFile, "inertSettings"> {
  const reason =
    "recorded and imported cpu times do not change with it, because the memory at which they were recorded is unknown. If they were recorded on Lambda, set services.NAME.recordedMemory to that memory.";
  const inertSettings = memories
    .filter(
      ({ recordedBytes, cpuSteps, isMeasured }) => recordedBytes === undefined && cpuSteps.some(isMeasured),
    )
    .map(({ name, bytes }) => ({ setting: "memory", owner: name, value: bytes, reason }));
  return inertSettings.length === 0 ? {} : { inertSettings };
}

/** `application` has the scenario's instance settings. */
export const memoryWarnings = (
  memories: readonly FunctionMemory[],
  application: Application,
): FieldFinding[] => [...defaultMemory(memories, application), ...assumedFullCore(memories)];

const RELATED: readonly Path[] = [["system"], ["instances"]];

const hasAssumedTimes = ({ cpuSteps, isMeasured }: FunctionMemory): boolean => !cpuSteps.every(isMeasured);
const namesOf = (memories: readonly FunctionMemory[]): string => abridged(memories.map(({ name }) => name));

/** With the default memory, a function would look as cheap as the smallest size and as fast as a larger one. */
function defaultMemory(memories: readonly FunctionMemory[], { functions }: Application): FieldFinding[] {
  const unsized = memories.filter((memory, fn) => {
    const { bytes, recordedBytes = 0, cpuSteps } = memory;
    const { instances } = functions[fn]!;
    if (instances === undefined || bytes !== undefined || cpuSteps.length === 0) return false;
    return hasAssumedTimes(memory) || recordedBytes > instances.memoryBytes;
  });
  if (unsized.length === 0) return [];
  const message = `sets no memory for ${namesOf(unsized)}, so each instance counts as 128MiB but computes as fast as a larger one; set instances.memory`;
  return [{ path: ["application"], related: RELATED, message }];
}

/** A time that was copied from Lambda's logs looks like any other, and would be slowed twice. */
function assumedFullCore(memories: readonly FunctionMemory[]): FieldFinding[] {
  const slowed = memories.filter(
    (memory) => memory.recordedBytes === undefined && hasAssumedTimes(memory) && slowdownOf(memory) > 1,
  );
  if (slowed.length === 0) return [];
  const most = Number(Math.max(...slowed.map(slowdownOf)).toPrecision(3));
  const fullCore = formatQuantity(SIZE, slowed[0]!.bytesPerCore);
  const message = `has cpu times for ${namesOf(slowed)} that are taken as times on a full core, so they last up to ${most} times as long with this memory; set services.NAME.recordedMemory to the memory at which they were measured, or to ${fullCore} for a full core`;
  return [{ path: ["application"], related: RELATED, message }];
}

const slowdownOf = ({ bytes, bytesPerCore }: FunctionMemory): number =>
  bytesPerCore / (bytes ?? bytesPerCore);
