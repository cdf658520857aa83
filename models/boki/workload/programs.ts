/**
 * The function code of a workload on Boki's log: it samples an operation from the mix and performs it, once
 * or in a loop.
 *
 * Each round of a loop is a separate program that ends with `again`, so the loop's state stays small. A
 * failed operation ends its round, and the loop continues after a pause. In a single-operation call, it fails
 * the call.
 */

import type { Distribution } from "../../../sim/random/distribution.ts";
import type { Nanos } from "../../../sim/units.ts";
import {
  checkTail,
  invoke,
  LogError,
  type LogProgram,
  now,
  type ProgramEnd,
  place,
  sample,
  sleep,
} from "../client/log-api.ts";
import { TAG_ALL } from "../protocol/identifiers.ts";
import type { WorkloadConfig } from "./config.ts";
import {
  type LoopState,
  learn,
  OPERATION_NAMES,
  OPERATIONS,
  type Operation,
  type OperationName,
  type OperationPlan,
  type Steps,
} from "./operations.ts";
import { firstDueNanos, nextDueNanos, type Pace } from "./pace.ts";

/** The state that a looping client keeps between rounds. */
export interface ClientArgs extends LoopState {
  readonly workload: string;
  readonly stopNanos: Nanos;
  readonly index: number;
  readonly rounds: number;
  /** The seed for the phases of the workload's paced loops (pace.ts). */
  readonly phases: number;
  /** When the current round was due, for a paced loop. */
  readonly dueNanos?: Nanos | undefined;
}

export interface OnceArgs {
  readonly workload: string;
  /** The operation of a replayed call. Default: sampled from the mix. */
  readonly operation?: string;
}

export const PROGRAM_ONCE = "once";
export const PROGRAM_LOOP = "loop";
/** The program of a nested call: one operation, without further nesting. */
const PROGRAM_NESTED = "nested";

/**
 * A read-only client checks the tail in its first round and then at this interval, to learn of newer records.
 */
const ROUNDS_BETWEEN_TAILS = 64;

/** A client that performs one of these operations learns of new records without checking the tail. */
const WRITES = ["append", "push", "pop"] as const;

/** The compiled form of a workload. */
interface Plan extends OperationPlan {
  readonly config: WorkloadConfig;
  readonly operations: readonly Operation[];
  /** The cumulative probability of each entry of `operations`. The last is 1. */
  readonly cumulative: readonly number[];
  readonly unit: Distribution;
  readonly onlyReads: boolean;
  /** The operation of a replayed call, which replaces the mix. */
  readonly only?: OperationName;
  /** The pause after a failed operation, which keeps a loop from spinning on errors. */
  readonly failurePauseNanos: Nanos;
}

export function createPrograms(
  workloads: readonly WorkloadConfig[],
  failurePauseNanos: Nanos,
): Readonly<Record<string, LogProgram<never>>> {
  const plans = new Map(workloads.map((config) => [config.name, planOf(config, failurePauseNanos)]));
  const planNamed = (name: string): Plan => plans.get(name)!;
  const planFor = ({ workload, operation }: OnceArgs): Plan =>
    operation === undefined ? planNamed(workload) : withOnly(planNamed(workload), operation as OperationName);
  return {
    [PROGRAM_ONCE]: (args: OnceArgs) => once(planFor(args)),
    [PROGRAM_NESTED]: (args: OnceArgs) => nested(planFor(args)),
    [PROGRAM_LOOP]: (args: ClientArgs) => round(planNamed(args.workload), args),
  };
}

// These generator functions are defined at module level for speed. Each new instance of a generator function
// gives its generators a new hidden class, so V8 would recompile the driver for every deployment.

function* once(plan: Plan): Steps<ProgramEnd> {
  yield* operateOrNest(plan, {});
  return { output: null };
}

function* nested(plan: Plan): Steps<ProgramEnd> {
  yield* operate(plan, {});
  return { output: null };
}

const withOnly = (plan: Plan, only: OperationName): Plan => ({
  ...plan,
  only,
  operations: [OPERATIONS[only]],
});

function planOf(config: WorkloadConfig, failurePauseNanos: Nanos): Plan {
  const names = OPERATION_NAMES.filter((operation) => (config.mix[operation] ?? 0) > 0);
  const total = names.reduce((sum, operation) => sum + config.mix[operation]!, 0);
  let sum = 0;
  const cumulative = names.map((operation) => {
    sum += config.mix[operation]!;
    return sum / total;
  });
  return {
    config,
    operations: names.map((name) => OPERATIONS[name]),
    cumulative,
    tag: { kind: "zipf", count: config.tags.count, exponent: config.tags.zipfExponent },
    unit: { kind: "uniform", low: 0, high: 1 },
    single: new Map(),
    failurePauseNanos,
    onlyReads: WRITES.every((name) => (config.mix[name] ?? 0) === 0),
  };
}

/**
 * One round of a looping client: waits until the round is due, performs an operation, and passes on the
 * state.
 */
function* round(plan: Plan, args: ClientArgs): Steps<ProgramEnd> {
  const { arrival } = plan.config;
  const { workload, index, phases, rounds, stopNanos } = args;
  let next: Nanos | undefined;
  if (arrival.kind === "paced") {
    const start = yield* now();
    const who = arrival.together ? yield* place() : index;
    const pace: Pace = { intervalNanos: arrival.intervalNanos, phases, who };
    const due = args.dueNanos ?? firstDueNanos(start, pace);
    if (due > start) yield* sleep(due - start);
    // After a round that overran its interval, the next starts immediately and the pace counts from there.
    next = nextDueNanos(Math.max(due, start), pace);
  } else if (arrival.kind === "closedLoop" && rounds > 0) {
    const thinkNanos = yield* sample(arrival.think);
    if (thinkNanos > 0) yield* sleep(thinkNanos);
  }
  const begun = yield* now();
  if (begun >= stopNanos) return { output: null };
  const asksTail = plan.onlyReads && rounds % ROUNDS_BETWEEN_TAILS === 0;
  const known = yield* operateInLoop(plan, args, asksTail);
  // Copied field by field, because an object spread here costs 5% of a run's time.
  const again: Required<ClientArgs> = {
    workload,
    stopNanos,
    index,
    phases,
    rounds: rounds + 1,
    dueNanos: next,
    newest: known.newest ?? args.newest,
    cursor: known.cursor ?? args.cursor,
    queue: known.queue ?? args.queue,
    turn: known.turn ?? args.turn,
  };
  return { again };
}

/** Performs the operation of a round. After a failure the client pauses and keeps its previous state. */
function* operateInLoop(plan: Plan, known: LoopState, asksTail: boolean): Steps<LoopState> {
  try {
    const learned = asksTail ? learn(known, yield* checkTail(TAG_ALL)) : known;
    return yield* operateOrNest(plan, learned);
  } catch (error) {
    if (!(error instanceof LogError)) throw error;
    yield* sleep(plan.failurePauseNanos);
    return known;
  }
}

/** Performs one operation, directly or in a nested call. */
function operateOrNest(plan: Plan, known: LoopState): Steps<LoopState> {
  return plan.config.nestedShare > 0 ? operateOrDrawNested(plan, known) : operate(plan, known);
}

function* operateOrDrawNested(plan: Plan, known: LoopState): Steps<LoopState> {
  const { config, unit, only } = plan;
  if ((yield* sample(unit)) >= config.nestedShare) return yield* operate(plan, known);
  yield* invoke({
    program: PROGRAM_NESTED,
    args: { workload: config.name, ...(only && { operation: only }) },
  });
  return known;
}

/** Performs one operation, sampled from the mix. */
function operate(plan: Plan, known: LoopState): Steps<LoopState> {
  return plan.operations.length > 1 ? operateDrawn(plan, known) : plan.operations[0]!.steps(plan, known);
}

function* operateDrawn(plan: Plan, known: LoopState): Steps<LoopState> {
  const { operations, cumulative, unit } = plan;
  const drawn = yield* sample(unit);
  const operation = operations[cumulative.findIndex((share) => drawn < share)] ?? operations.at(-1)!;
  return yield* operation.steps(plan, known);
}
