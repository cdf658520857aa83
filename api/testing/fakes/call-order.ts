/**
 * An operation reaches its fake after 1 ms, so a function's next synchronous use of that fake overtakes it, as `release` does in
 * `try { return client.query(sql) } finally { client.release() }`. Released tests may rely on this. If it makes a run fail, the
 * test switches to program order: such an operation then begins just before the synchronous use, unless a fault drops its request.
 */

import { type Activation, runningActivation } from "../../../models/async/activation.ts";
import type { FunctionRequest } from "../../../models/functions/requests.ts";
import type { Outcome, TracedCall } from "../../../models/system/operations/trace.ts";
import { isError } from "../../../models/system/user-code/error-details.ts";
import type { TestDeployment } from "../deployment.ts";
import type { EarlyTurns } from "./early-turns.ts";

/** The entry of `learnt` that turns program order on. */
export const KEEPS_ORDER = "functions keep their program order";
/** Marks a trial of program order, in which a delayed request is still overtaken. A real race must not justify the switch. */
const IS_TRIAL = "program order is on trial";
/** Marks a trial's control run, in which an operation begins equally early, but only after the function's synchronous code. */
const IS_CONTROL = "operations are early but overtaken";

/** An operation whose method has not begun, and whose request no fault has dropped so far. */
export interface PendingOperation {
  readonly name: string;
  readonly request: object;
  readonly caller: TracedCall;
  /** The requests of the turn in which the function has made it. */
  readonly turn: Activation["unsent"];
  /** Whether a fault or an interleaving delays the request. */
  isHeld: boolean;
  /** Returns the object that has the method. */
  owner(): unknown;
  /** Calls the method, without waiting for the request to arrive. */
  begin(): void;
}

/** Returns those of a call's next requests that no fault will drop. */
export type Surviving = (caller: TracedCall, requests: readonly FunctionRequest[]) => ReadonlySet<object>;

type Learnt = TestDeployment["learnt"];

export class CallOrder {
  /** A warning for each command that has overtaken an operation on its own object, or for each method that has begun early. */
  readonly warnings: Map<string, string> = new Map();
  /** Describes the first operation that has reached a fake before an earlier one of the same function. */
  reordering: string | undefined;
  private hasOvertaken = false;
  private readonly learnt: Learnt;
  private readonly turns: EarlyTurns;
  private readonly surviving: Surviving;
  private readonly pending = new Map<Activation | undefined, Map<string, Set<PendingOperation>>>();

  constructor(learnt: Learnt, turns: EarlyTurns, surviving: Surviving) {
    this.learnt = learnt;
    this.turns = turns;
    this.surviving = surviving;
  }

  get isKept(): boolean {
    return this.learnt.has(KEEPS_ORDER);
  }

  get overtaker(): OrderedRun["overtaker"] {
    if (!this.hasOvertaken) return undefined;
    return this.warnings.size > 0 ? "command" : "use";
  }

  /** Returns a function's pending operations on a service, in the order of their calls. Each operation adds and removes itself. */
  pendingOf(activation: Activation, service: string): Set<PendingOperation> {
    if (!this.pending.has(activation)) this.pending.set(activation, new Map());
    const services = this.pending.get(activation)!;
    if (!services.has(service)) services.set(service, new Set());
    return services.get(service)!;
  }

  /** Call it when the method of an operation begins, unless a connection keeps its order. */
  noteArrival(operation: PendingOperation, pending: ReadonlySet<PendingOperation>, service: string): void {
    const [first] = pending;
    if (first !== operation && pending.has(operation))
      this.reordering ??= `${operation.name}(...) reached the fake before an earlier ${first!.name}(...) of the same function, as it can with a pool or over HTTP. If the real client is one connection, as ioredis is, give external("${service}", ...) the option { singleConnection: true }.`;
  }

  /** Whether the running function has an operation that its use of a service would overtake. */
  hasPending(service: string): boolean {
    return (this.pending.get(runningActivation())?.get(service)?.size ?? 0) > 0;
  }

  /** Call it before a function with pending operations uses their fake synchronously. `use` names that call or property. */
  beforeUse(service: string, use: string): void {
    if (this.hasOvertaken) return;
    const pending = this.pendingOf(runningActivation()!, service);
    const movesHeld = this.isKept && !this.learnt.has(IS_TRIAL);
    const operations = [...pending].filter(({ isHeld }) => movesHeld || !isHeld);
    if (operations.length === 0) return;
    if (!this.isKept) {
      this.hasOvertaken = true;
      return;
    }
    const early = this.takeSurviving(operations, pending);
    for (const { name } of early)
      if (!this.warnings.has(name))
        this.warnings.set(
          name,
          `${name}(...) is made to reach the fake before ${use}, because the test fails without program order. It therefore cannot be delayed or late. Unless the real client keeps that order, await ${name}(...) first.`,
        );
    if (this.learnt.has(IS_CONTROL)) runningActivation()!.scope.post(() => this.begin(early));
    else this.begin(early);
  }

  /**
   * Call it before a function releases the lock of a web stream. A real reader lives in the function's process, so the calls that
   * the function has just made on it, such as `cancel`, always come first.
   */
  beforeRelease(service: string, reader: unknown): void {
    const activation = runningActivation()!;
    const pending = this.pendingOf(activation, service);
    const operations = [...pending].filter(
      ({ turn, owner }) => turn === activation.unsent && owner() === reader,
    );
    if (operations.length === 0) return;
    this.turns.begin();
    this.begin(this.takeSurviving(operations, pending));
  }

  /** Removes operations from `pending`, and returns those whose requests no fault will drop. */
  private takeSurviving(
    operations: readonly PendingOperation[],
    pending: Set<PendingOperation>,
  ): PendingOperation[] {
    for (const each of operations) pending.delete(each);
    const { unsent } = runningActivation()!;
    const surviving = this.surviving(
      operations[0]!.caller,
      unsent.map(({ request }) => request),
    );
    return operations.filter(({ turn, request }) => turn !== unsent || surviving.has(request));
  }

  private begin(operations: readonly PendingOperation[]): void {
    this.turns.run(() => {
      for (const each of operations) each.begin();
    });
  }

  /**
   * Call it after a command, which is a synchronous use that has no result. `targets` are the objects that it may have changed. A run
   * may pass only because the command came first. An operation of an earlier turn is usually that of an unrelated branch.
   */
  noteCommand(service: string, use: string, targets: readonly unknown[]): void {
    if (this.warnings.has(use)) return;
    const activation = runningActivation()!;
    const overtaken = [...this.pendingOf(activation, service)].find(
      ({ turn, owner }) => turn === activation.unsent && targets.includes(owner()),
    );
    if (overtaken !== undefined)
      this.warnings.set(
        use,
        `${overtaken.name}(...) takes time to reach the fake, so ${use} overtakes it. If the order matters, await ${overtaken.name}(...) first.`,
      );
  }
}

export interface OrderedRun {
  readonly outcome: Outcome;
  readonly inconclusive: unknown;
  /** Whether a synchronous use, or even a command, has overtaken an operation. */
  readonly overtaker: "use" | "command" | undefined;
  /** In the first runs of a search, the error of a function whose calls have all failed. Most bodies tolerate such errors. */
  readonly toleratedError: Error | undefined;
}

/** Returns undefined unless something has gone wrong in the run. */
export function problemIn({ outcome, inconclusive, toleratedError }: OrderedRun): string | undefined {
  if (!("error" in outcome) || inconclusive !== undefined) return toleratedError?.message;
  return isError(outcome.error) ? outcome.error.message : typeof outcome.error;
}

/** Makes a run. If overtaking has caused a problem in it, switches the test to program order and returns the repeated run. */
export async function withProgramOrder<Run extends OrderedRun>(
  attempt: () => Promise<Run>,
  learnt: Learnt,
): Promise<Run> {
  const run = await attempt();
  const [problem, hasPassed] = [problemIn(run), "value" in run.outcome];
  // A test can count its runs, so one that passes is repeated only if a command has overtaken and all calls of a function have failed.
  if (problem === undefined || run.overtaker === undefined || (hasPassed && run.overtaker !== "command"))
    return run;
  async function problemWith(...entries: string[]): Promise<string | undefined> {
    for (const entry of entries) learnt.set(entry, []);
    const trial = await attempt();
    for (const entry of entries) learnt.delete(entry);
    return problemIn(trial);
  }
  const ordered = await problemWith(KEEPS_ORDER, IS_TRIAL);
  if (ordered === undefined || (ordered !== problem && !hasPassed)) {
    // An early operation also escapes its stall or wins a race. That must not excuse a bug, so a control run changes only the time.
    const control = await problemWith(KEEPS_ORDER, IS_TRIAL, IS_CONTROL);
    if (control !== undefined && (ordered === undefined || control === problem)) {
      learnt.set(KEEPS_ORDER, []);
      return attempt();
    }
  }
  if (hasPassed) return run;
  // After a failure, the stand-ins must show the fakes of the reported run.
  const repeated = await attempt();
  return problemIn(repeated) === problem ? repeated : run;
}
