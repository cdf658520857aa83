/** Generates the random applications, loads and runtime settings of fuzz cases. */

import { MICROSECOND, MILLISECOND, SECOND } from "../../../sim/units.ts";
import { LANGUAGES, type Language } from "../../applications/application.ts";
import type { NetworkConfig } from "../../applications/network.ts";
import type { Draw } from "../../system/fuzz/draw.ts";
import type { Drawing } from "../../system/fuzz/fuzzing.ts";
import { NIGHTCORE_SETTINGS, type NightcoreConfig } from "../protocol/config.ts";
import { INLINE_BYTES_MAX } from "../protocol/messages.ts";
import {
  CASE_SETTINGS,
  type CaseFunction,
  type CaseLoad,
  type CaseStep,
  callsIn,
  type RuntimeCase,
} from "./case.ts";

export function drawCaseFields({ streamOf, given }: Drawing): Partial<RuntimeCase> {
  const functions = drawFunctions(streamOf("functions"));
  return {
    population: { nodes: streamOf("nodes").pick([1, 1, 2, 3]) },
    settings: { ...drawSettings(streamOf("settings")), ...(given.settings as Partial<NightcoreConfig>) },
    network: drawNetwork(streamOf("network")),
    functions,
    requests: drawLoads(streamOf("loads"), functions),
  };
}

/** Some cases get a narrow gateway with a short timeout, so that queued and running calls expire together. */
export function vary(subject: RuntimeCase, { streamOf, given, isFaulty }: Drawing): RuntimeCase {
  const draw = streamOf("variations");
  const isNarrow = draw.chance(0.1) && { ...CASE_SETTINGS, ...subject.settings }.internalFastPath;
  const settings = {
    ...(isNarrow && {
      maxRunningPerNode: draw.pick([1, 2]),
      callTimeoutNanos: draw.spread(2 * MILLISECOND, 50 * MILLISECOND),
    }),
    ...(draw.chance(0.2) && { drainAll: true }),
  };
  const varied = { ...subject, settings: { ...subject.settings, ...settings, ...given.settings } };
  // Fixed settings may keep failed nodes in use.
  return isFaulty && given.settings === undefined && draw.chance(0.1) ? withLostNode(draw, varied) : varied;
}

/** Replaces the faults, because the end of another crash could restart the node. */
function withLostNode(draw: Draw, subject: RuntimeCase): RuntimeCase {
  const nodes = Math.max(2, subject.population.nodes ?? 1);
  const names = [`engine-${draw.between(1, nodes)}`];
  const atNanos = draw.pick(subject.requests).atNanos + draw.spread(MICROSECOND, 10 * MILLISECOND);
  const timed = [{ atNanos, fault: { kind: "crash", of: { names }, wholeHost: true } }] as const;
  return {
    ...subject,
    population: { nodes },
    faults: { timed },
    staysDown: names,
    healNanos: atNanos + MILLISECOND,
  };
}

// ---- Applications -----------------------------------------------------------------------------------------

const LEVELS_MAX = 4;
const FAN_OUT_MAX = 4;
/** Limits the calls that one request makes, because a campaign works best with many small runs. */
const CALLS_MAX = 24;

/** Generates an acyclic call graph: the functions form levels, and each calls only the next level. */
function drawFunctions(draw: Draw): CaseFunction[] {
  const levels = draw.between(1, LEVELS_MAX);
  const languages = draw.some(LANGUAGES, draw.between(1, LANGUAGES.length));
  const withAsync = draw.chance(0.2);
  const functions: CaseFunction[] = [];
  const callsOf = new Map<string, number>();
  let below: string[] = [];
  for (let level = levels; level >= 1; level--) {
    const here: CaseFunction[] = [];
    for (let i = draw.between(1, level === 1 ? 1 : 2); i > 0; i--) {
      const language = draw.pick(languages);
      const name = `f${level}${"abc"[here.length]}`;
      const steps = drawSteps(draw, language, below, callsOf, withAsync);
      const made = callsIn(steps).reduce((sum, fn) => sum + 1 + callsOf.get(fn)!, 0);
      callsOf.set(name, made);
      here.push({ name, language, ...drawPoolBounds(draw), outputBytes: drawBytes(draw), steps });
    }
    functions.unshift(...here);
    below = here.map(({ name }) => name);
  }
  return functions;
}

export function drawPoolBounds(draw: Draw): Pick<CaseFunction, "minWorkers" | "maxWorkers"> {
  const minWorkers = draw.pick([undefined, 0, 1, 1, 2, 4]);
  const maxWorkers = draw.pick([
    1,
    2,
    minWorkers ?? 4,
    minWorkers ?? 4,
    20,
    ...(draw.chance(0.2) ? [undefined] : []),
  ]);
  return {
    minWorkers:
      maxWorkers === undefined || minWorkers === undefined
        ? minWorkers
        : Math.min(minWorkers, maxWorkers || minWorkers),
    maxWorkers,
  };
}

function drawSteps(
  draw: Draw,
  language: Language,
  below: readonly string[],
  callsOf: ReadonlyMap<string, number>,
  withAsync: boolean,
): CaseStep[] {
  const steps: CaseStep[] = [];
  let left = CALLS_MAX;
  const drawCall = () => {
    const fn = draw.pick(below);
    left -= 1 + callsOf.get(fn)!;
    return { fn, inputBytes: drawBytes(draw) };
  };
  if (draw.chance(0.6))
    steps.push({ op: "work", micros: draw.spread(MICROSECOND, MILLISECOND) / MICROSECOND });
  if (draw.chance(0.4)) steps.push({ op: "store" });
  if (below.length === 0) return steps;
  for (let calls = draw.between(1, FAN_OUT_MAX); calls > 0 && left > 0; calls--) {
    if (language !== "cpp" && calls > 1 && draw.chance(0.3)) {
      const together = [];
      for (; calls > 0 && left > 0; calls--) together.push(drawCall());
      steps.push({ op: "parallel", calls: together });
      break;
    }
    steps.push({ op: withAsync && draw.chance(0.3) ? "callAsync" : "call", ...drawCall() });
    if (draw.chance(0.2)) steps.push({ op: "store" });
  }
  return steps;
}

/** Generates a payload size, usually near the limit above which the payload goes through a file. */
export function drawBytes(draw: Draw): number {
  if (draw.chance(0.4)) return draw.between(0, 400);
  return INLINE_BYTES_MAX + draw.pick([-1, 0, 1, 2, 500, 10_000]);
}

/** Generates bursts and steady loads, with idle gaps between them. */
function drawLoads(draw: Draw, functions: readonly CaseFunction[]): CaseLoad[] {
  const loads: CaseLoad[] = [];
  const together = draw.chance(0.5);
  let at = draw.pick([0, MILLISECOND]);
  for (let i = draw.between(1, 4); i > 0; i--) {
    const isBurst = draw.chance(0.35);
    const count = draw.between(1, isBurst ? 20 : 40);
    const gapNanos = isBurst ? 0 : draw.spread(20 * MICROSECOND, 4 * MILLISECOND);
    loads.push({
      fn: draw.chance(0.7) ? functions[0]!.name : draw.pick(functions).name,
      inputBytes: drawBytes(draw),
      atNanos: at,
      count,
      gapNanos,
      connections: draw.chance(0.3) ? draw.between(1, 3) : count,
    });
    if (!together) at += count * gapNanos;
    if (draw.chance(0.7)) at += draw.spread(100 * MICROSECOND, 300 * MILLISECOND);
  }
  return loads;
}

// ---- Deployments ------------------------------------------------------------------------------------------

export function drawSettings(draw: Draw): Partial<NightcoreConfig> {
  const maxRunningPerNode = draw.pick([0, 0, 0, 1, 2, 5, 12]);
  return {
    engineThreads: draw.pick([1, 1, 2, 4]),
    gatewayThreads: draw.pick([1, 1, 2, 4]),
    connectionsPerThread: draw.pick([1, 2, 3]),
    balancing: draw.pick(NIGHTCORE_SETTINGS.balancing.words),
    maxRunningPerNode,
    rateExponent: draw.pick([0, 0.5, 1]),
    averageWeight: draw.pick([0.001, 0.05, 0.5]),
    averageSamplesMin: draw.pick([2, 8, 32]),
    rateTimeConstantNanos: draw.chance(0.2) ? draw.spread(MILLISECOND, 100 * MILLISECOND) : 0,
    limitCoefficient: draw.pick([0.3, 1, 1, 1.5]),
    expectedCoefficient: draw.pick([1, 1, 2]),
    concurrencyLimiter: draw.chance(0.9),
    growthIntervalNanos: draw.spread(MILLISECOND, 50 * MILLISECOND),
    alwaysGrow: draw.chance(0.1),
    shrinking: draw.chance(0.8),
    ...(draw.chance(0.25) ? { queueingLimit: draw.pick([0.5, 1, 4]) } : {}),
    ...(draw.chance(0.2) ? { directWrite: true } : {}),
    ...(draw.chance(0.1) ? { socketChannels: true } : {}),
    ...(draw.chance(0.15) ? { nestedPipes: true } : {}),
    // If internal calls went through an admission limit, callers could block their own callees and deadlock.
    ...(draw.chance(0.1) && maxRunningPerNode === 0 ? { internalFastPath: false } : {}),
    goSlotsPerThread: draw.pick([1, 8]),
    ...(draw.chance(0.1) ? { callTimeoutNanos: draw.spread(5 * MILLISECOND, SECOND) } : {}),
  };
}

function drawNetwork(draw: Draw): Partial<NetworkConfig> {
  const mean = draw.spread(20 * MICROSECOND, 2 * MILLISECOND);
  return draw.chance(0.4)
    ? { latency: { kind: "constant", value: mean } }
    : { latency: { kind: "exponential", mean, floor: Math.round(mean / 4) } };
}
