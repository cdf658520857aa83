/**
 * The kinds of work into which CPU time is divided (docs/reference/results.md). A cost model labels each term of a
 * cost with `charge`, so the split uses the same formula as the simulation.
 *
 * Hot code, guarded by `npm run bench -- --only nightcore`.
 */

/** The names in reports, indexed by kind. @internal */
export const CPU_KINDS: readonly string[] = [
  "application code",
  "RPC and HTTP libraries",
  "TCP",
  "pipes and shared memory",
  "runtime",
  "thread wake-ups",
  "shared log",
  "stores and web servers",
  "other",
];

/** @internal */
export type CpuKind = 0 | 1 | 2 | 3 | 4 | 5 | 6 | 7 | 8;

export const APPLICATION = 0;
export const RPC_LIBRARY = 1;
export const TCP = 2;
export const PIPES = 3;
export const RUNTIME = 4;
export const WAKE_UPS = 5;
export const SHARED_LOG = 6;
export const SERVICES = 7;
export const OTHER_WORK = 8;

/** Nanoseconds, indexed by kind. */
export type CpuSplit = Float64Array;

/** @internal */
export const createCpuSplit = (): CpuSplit => new Float64Array(CPU_KINDS.length);

/** Returns `nanos`, and adds them to a kind if the host's CPU time is being split. @internal */
export function charge(split: CpuSplit | undefined, kind: CpuKind, nanos: number): number {
  if (split !== undefined) split[kind]! += nanos;
  return nanos;
}
