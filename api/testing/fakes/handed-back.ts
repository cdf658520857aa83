/**
 * The stand-ins that a function hands back to their own fake in a constructor's argument, a property, or the options of a synchronous
 * method, as in `find(query, { session })`. The fake may pass such a value on to a function, whose calls must remain operations. So it
 * keeps the stand-in, unless the test fails only because the fake does not recognise its own object.
 */

import type { OperationMonitor } from "../../../models/system/operations/monitor.ts";
import { isProxy } from "../../../sim/structures/plain-data.ts";
import type { TestDeployment } from "../deployment.ts";
import { type OrderedRun, problemIn } from "./call-order.ts";
import {
  childrenOf,
  fieldsOf,
  isCollection,
  isHolder,
  isObject,
  isRecord,
  isSmall,
  OPTIONS_DEPTH,
} from "./shapes.ts";
import { objectView, viewOf } from "./views.ts";

type Learnt = TestDeployment["learnt"];

/** The entry of `learnt` with which fakes get their own objects. */
export const GIVES_ORIGINALS = "fakes get their own objects back";

/** The fake's object behind a stand-in. */
interface Handle {
  readonly current: () => unknown;
  flush?: (() => void) | undefined;
}

/** Recognises the stand-ins of one fake. */
type HandleOf = (value: object) => Handle | undefined;

function handlesIn(value: unknown, handleOf: HandleOf, depth: number, seen = new Set<object>()): Handle[] {
  if (!isObject(value)) return [];
  if (isProxy(value)) return [handleOf(value) ?? []].flat();
  // An instance with methods keeps its stand-ins, because the calls of those methods must remain operations.
  if (depth === 0 || seen.has(value) || !(isHolder(value) || isRecord(value)) || !isSmall(value)) return [];
  seen.add(value);
  const members =
    value instanceof Map ? [...value].flat() : isCollection(value) ? childrenOf(value) : fieldsOf(value);
  return members.flatMap((each) => handlesIn(each, handleOf, depth - 1, seen));
}

/** The fake gets a view instead of a copy, because it may change a function's list or options. */
function viewWith(holder: object, show: (member: unknown) => unknown): object {
  if (isCollection(holder)) {
    const stored = (shown: unknown): unknown =>
      [...holder.keys()].find((key) => show(key) === shown) ?? shown;
    return viewOf(holder, show, { shown: show, stored });
  }
  return objectView(holder, { get: (_, key) => show(Reflect.get(holder, key)) });
}

export class HandedBack {
  /** Identifies the stand-ins that fakes have got, each by the function that returns its object. */
  private readonly handles = new Set<unknown>();
  /** A list or an options object keeps its view, so that the fake can compare it. */
  private readonly views = new WeakMap<object, object>();
  private readonly learnt: Learnt;

  constructor(learnt: Learnt) {
    this.learnt = learnt;
  }

  get isEmpty(): boolean {
    return this.handles.size === 0;
  }

  has(current: unknown): boolean {
    return this.handles.has(current);
  }

  /** Returns the form in which the fake gets a value. */
  passed(value: unknown, handleOf: HandleOf): unknown {
    if (this.learnt.has(GIVES_ORIGINALS)) return this.withOriginals(value, handleOf, OPTIONS_DEPTH);
    for (const { current } of handlesIn(value, handleOf, OPTIONS_DEPTH)) this.handles.add(current);
    return value;
  }

  private withOriginals(value: unknown, handleOf: HandleOf, depth: number): unknown {
    const handles = handlesIn(value, handleOf, depth);
    if (!isObject(value) || handles.length === 0) return this.views.get(value as object) ?? value;
    for (const each of handles) each.flush?.();
    if (isProxy(value)) return handles[0]!.current();
    const show = (member: unknown): unknown => this.withOriginals(member, handleOf, depth - 1);
    if (!this.views.has(value)) this.views.set(value, viewWith(value, show));
    return this.views.get(value);
  }
}

interface Run extends OrderedRun {
  readonly monitor: OperationMonitor;
  /** Whether a fake has got one of its own stand-ins. */
  readonly hasHandedBack: boolean;
  readonly warnings: readonly string[];
  readonly cautions: readonly string[];
}

/** Describes the requests up to the last fault. If two runs differ in these, their faults have hit different operations. */
const placesIn = ({ monitor: { injected, requests } }: Run): string =>
  requests
    .slice(0, injected.at(-1)?.requestsBefore ?? 0)
    .map(({ description }) => description)
    .join();

/** A run also passes if the calls that caused its failure have stopped being operations. Such calls get warnings. */
function hasLostOperations(trial: Run, control: Run): boolean {
  const known = new Set([...control.warnings, ...control.cautions]);
  const hasWarned = [...trial.warnings, ...trial.cautions].some((each) => !known.has(each));
  return hasWarned || placesIn(trial) !== placesIn(control);
}

/** Makes a run. If a stand-in in a fake has made it fail, gives fakes their own objects from now on, and returns the repeated run. */
export async function withHandedBackOriginals<Each extends Run>(
  attempt: (watchesEscapes: boolean) => Promise<Each>,
  learnt: Learnt,
): Promise<Each> {
  const run = await attempt(false);
  if (problemIn(run) === undefined || !run.hasHandedBack) return run;
  const known = new Set(learnt.keys());
  async function watched(...entries: string[]): Promise<Each> {
    for (const entry of entries) learnt.set(entry, []);
    const result = await attempt(true);
    for (const entry of learnt.keys()) if (!known.has(entry)) learnt.delete(entry);
    return result;
  }
  const trial = await watched(GIVES_ORIGINALS);
  // A failure may also come and go because of a module's state.
  const control =
    problemIn(trial) === undefined && trial.inconclusive === undefined ? await watched() : undefined;
  const isCause = control && problemIn(control) === problemIn(run) && !hasLostOperations(trial, control);
  if (isCause) learnt.set(GIVES_ORIGINALS, []);
  // After a failure, the stand-ins must show the fakes of the reported run.
  const repeated = await attempt(false);
  return isCause || problemIn(repeated) === problemIn(run) ? repeated : run;
}
