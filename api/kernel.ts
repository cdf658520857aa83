/**
 * `bokisim/kernel`: the simulation kernel, the `Machine` contract and data structures for state
 * (docs/guides/kernel.md).
 */

import type { Snapshottable } from "../sim/keepers.ts";
import { createInFlight } from "../sim/structures/in-flight.ts";
import type { CausalDependency, CausalDependencyOf } from "../sim/trace/search.ts";

export { hasElapsed, jitter } from "../sim/explore/abstraction.ts";
export { type Damage, type Damaged, damageOf } from "../sim/faults/damage.ts";
export type {
  DiskRule,
  Fault,
  FaultKind,
  FaultPeriod,
  FaultPlan,
  LinkRule,
  RepeatedFault,
  Selector,
  TimedFault,
} from "../sim/faults/fault.ts";
export { type FaultLog, type FaultOptions, numbered } from "../sim/faults/injector.ts";
export type { Disk, DiskProfile } from "../sim/hosts/disk.ts";
export type { StationCounts } from "../sim/hosts/station.ts";
export { type SeriesOfStation, type StationRow, stationMeans } from "../sim/hosts/station-report.ts";
export type { Snapshottable } from "../sim/keepers.ts";
export {
  type Address,
  CLOSED,
  type Closed,
  type CostModel,
  type Effects,
  type Machine,
  type Observed,
  type OperationId,
  type Outcome,
  type ProgramCache,
  type Programs,
  type Tagged,
  type TimerName,
  type TimerValue,
} from "../sim/machine.ts";
export type { Digest } from "../sim/metrics/digest.ts";
export { type LatencyHistogram, latencyBuckets } from "../sim/metrics/histogram.ts";
export type {
  HistoryEvent,
  OperationStats,
  Recorder,
} from "../sim/metrics/recorder.ts";
export { batchMeans, type Estimate, estimate, TimeAverage, warmupEnd } from "../sim/metrics/statistics.ts";
export { createViolations, type Violation, type Violations } from "../sim/metrics/violations.ts";
export type { Endpoint } from "../sim/network/link.ts";
export type { Distance, LinkProfile, Network, Routing } from "../sim/network/network.ts";
export type { Corrupt, MessageCount } from "../sim/network/transport.ts";
export type { StepFollower } from "../sim/processes/hooks.ts";
export type { Mode } from "../sim/processes/interpreter.ts";
export type { CrashOptions } from "../sim/processes/lifecycle.ts";
export type { Host, HostOptions, Pool, Process, ProcessOptions } from "../sim/processes/process.ts";
export {
  type Program,
  type ProgramRun,
  type Progress,
  resumeProgram,
  startProgram,
} from "../sim/program.ts";
export { exp, log, pow } from "../sim/random/deterministic-math.ts";
export type { Distribution } from "../sim/random/distribution.ts";
export { compile as samplerOf, meanOf, type Sampler } from "../sim/random/sampling.ts";
export { type RandomState, type RandomStream, streamFor } from "../sim/random/streams.ts";
export type { Control } from "../sim/simulation.ts";
export type { SimulationOptions } from "../sim/simulation-options.ts";
export { restoreSimulation, type Snapshot, saveSimulation } from "../sim/snapshot.ts";
export { stateDifference, stateDigest, stateEquals } from "../sim/structures/compare.ts";
export { cloneState } from "../sim/structures/copy.ts";
export {
  entries as growMapEntries,
  type GrowMap,
  get as growMapGet,
  growMap,
  has as growMapHas,
  remove as growMapRemove,
  set as growMapSet,
} from "../sim/structures/grow-map.ts";
export {
  add as inFlightAdd,
  createInFlight,
  find as inFlightFind,
  has as inFlightHas,
  type InFlight,
  numbersOf as inFlightNumbers,
  oldestFirst as inFlightOldestFirst,
  remove as inFlightRemove,
  removeAll as inFlightRemoveAll,
} from "../sim/structures/in-flight.ts";
export {
  append as intListAppend,
  at as intListAt,
  copy as intListCopy,
  type IntList,
  intList,
  last as intListLast,
  lowerBound as intListLowerBound,
  slice as intListSlice,
  values as intListValues,
} from "../sim/structures/int-list.ts";
export {
  append as listAppend,
  at as listAt,
  copy as listCopy,
  type List,
  last as listLast,
  list,
  shorten as listShorten,
  slice as listSlice,
  values as listValues,
} from "../sim/structures/list.ts";
export {
  type Lru,
  lru,
  lruGet,
  lruOldest,
  lruPeek,
  lruPut,
  lruRemove,
  lruSize,
} from "../sim/structures/lru.ts";
export { followPath, PARTS, type Part, type Path, type Piece } from "../sim/trace/critical-path.ts";
export {
  type InputId,
  type InputKind,
  MOMENTS,
  type Moment,
  type TracedInput,
  type TracedOperation,
  type TraceOptions,
} from "../sim/trace/records.ts";
export type { CausalDependency, CausalDependencyOf } from "../sim/trace/search.ts";
export type { Tracer } from "../sim/trace/tracer.ts";
export {
  type Bytes,
  FOREVER,
  MEBIBYTE,
  MICROSECOND,
  MILLISECOND,
  type Nanos,
  SECOND,
  toNanos,
} from "../sim/units.ts";
export { installFaults, Simulation } from "./checked-kernel.ts";

/** @deprecated Use `createInFlight`. */
export const nothingInFlight = createInFlight;
/** @deprecated Use `Snapshottable`. */
export type Keeper = Snapshottable;
/** @deprecated Use `CausalDependency`. */
export type TakesUp = CausalDependency;
/** @deprecated Use `CausalDependencyOf`. */
export type TakesUpOf = CausalDependencyOf;
