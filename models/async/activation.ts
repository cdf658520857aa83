/**
 * Runs async code as part of an ordinary program. The program remains a generator whose state is the list of its
 * results, so checked mode and snapshots rebuild it by replay, and the kernel stays synchronous.
 *
 * The libraries are generators too. An operation runs its generator here, and settles a promise when that returns.
 */

import { streamFor } from "../../sim/random/streams.ts";
import type { Nanos } from "../../sim/units.ts";
import type { Reply, RequestResult } from "../boki/client/log-api.ts";
import type { AnyOutput, AnyRequest, FunctionRequest, FunctionSteps } from "../functions/requests.ts";
import { type Outcome, tracedCall } from "../system/operations/trace.ts";
import { runningScope, Scope } from "./scope.ts";

interface AwaitRequest {
  readonly op: "await";
  readonly code: () => unknown;
}

/** Lets a generator that an activation runs wait for async code, such as the body of a transaction. */
export function* awaiting<Value>(code: () => Value | PromiseLike<Value>): FunctionSteps<Value> {
  const outcome = (yield { op: "await", code } satisfies AwaitRequest as never) as unknown as Outcome;
  if ("error" in outcome) throw outcome.error;
  return outcome.value as Value;
}

/** Runs the steps that `root` returns, and everything that their async code starts. */
export function* activate(
  who: string,
  seed: number,
  root: (activation: Activation) => FunctionSteps<unknown>,
): FunctionSteps<unknown> {
  const { nowNanos, process, run } = yield* any({ op: "any", start: [], abandon: [], waits: false });
  const scope = new Scope(who, () => streamFor(seed, `async function ${process} ${run} ${nowNanos}`));
  scope.nowNanos = nowNanos;
  const activation = new Activation(scope);
  const traced = tracedCall();
  if (traced !== undefined) {
    traced.scope = scope;
    traced.trace.onCodeStart?.(traced);
  }
  let end: Outcome | undefined;
  activation.drive(root(activation), (outcome) => {
    end = outcome;
    scope.isOver = true;
    traced?.endCode();
  });
  for (;;) {
    scope.run();
    const request = activation.nextRequest();
    if (end === undefined) activation.deliver(yield* any(request));
    else {
      // The last requests are sent, although the code does not wait for them.
      if (request.start.length > 0) yield request;
      if ("error" in end) throw end.error;
      return end.value;
    }
  }
}

function* any(request: AnyRequest): FunctionSteps<AnyOutput> {
  return ((yield request) as Reply).output as AnyOutput;
}

const activations = new WeakMap<Scope, Activation>();

/** Returns undefined unless the running code is that of a function. The body of a test is not. */
export const runningActivation = (): Activation | undefined => activations.get(runningScope()!);

/** Carries the operations of a function's callback to the function, while a test's fake runs that callback on its own loop. */
export interface Relay {
  /** Whether the running code is such a callback. */
  accepts(): boolean;
  run(operation: () => unknown): Promise<unknown>;
}

export class Activation {
  readonly scope: Scope;
  readonly relays: Set<Relay> = new Set();
  /** The continuation of each open request. */
  private readonly open = new Map<number, (result: RequestResult) => void>();
  private start: AnyRequest["start"][number][] = [];
  private nextId = 1;
  /** The sleep that wakes the program for its earliest timer. */
  private alarm: { readonly id: number; readonly dueNanos: Nanos } | undefined;

  constructor(scope: Scope) {
    this.scope = scope;
    activations.set(scope, this);
  }

  /** The requests that will leave at the end of this turn. Each turn has its own list. */
  get unsent(): AnyRequest["start"] {
    return this.start;
  }

  /** Runs a generator to its end. Only its end, and async code that it waits for, go through the event loop. */
  drive(steps: FunctionSteps<unknown>, done: (outcome: Outcome) => void): void {
    const advance = (result?: unknown): void => {
      let step: IteratorResult<FunctionRequest | AwaitRequest>;
      try {
        step = steps.next(result as RequestResult);
      } catch (error) {
        done({ error });
        return;
      }
      if (step.done === true) done({ value: step.value });
      else if (step.value.op === "await") this.scope.start(step.value.code, advance);
      else if (step.value.op === "all") this.issueAll(step.value.requests, advance);
      else this.issue(step.value, advance);
    };
    advance();
  }

  private issue(request: FunctionRequest, resume: (result: RequestResult) => void): number {
    const id = this.nextId++;
    this.open.set(id, resume);
    this.start.push({ id, request });
    return id;
  }

  private issueAll(requests: readonly FunctionRequest[], resume: (results: RequestResult) => void): void {
    const results: RequestResult[] = [];
    let missing = requests.length;
    for (const [i, request] of requests.entries())
      this.issue(request, (result) => {
        results[i] = result;
        if (--missing === 0) resume(results);
      });
  }

  /** Returns the request that starts what the code has asked for since the last one. */
  nextRequest(): AnyRequest {
    const { scope } = this;
    const abandon: number[] = [];
    const dueNanos = scope.isOver ? undefined : scope.timers.nextNanos;
    if (this.alarm !== undefined && this.alarm.dueNanos !== dueNanos) {
      abandon.push(this.alarm.id);
      this.open.delete(this.alarm.id);
      this.alarm = undefined;
    }
    if (this.alarm === undefined && dueNanos !== undefined) {
      const sleep = { op: "sleep", nanos: dueNanos - scope.nowNanos } as const;
      this.alarm = { id: this.issue(sleep, () => (this.alarm = undefined)), dueNanos };
    }
    if (this.open.size === 0 && !scope.isOver) {
      scope.failAsStuck();
      scope.run();
    }
    const { start } = this;
    this.start = [];
    return { op: "any", start, abandon, waits: !scope.isOver };
  }

  deliver({ results, nowNanos }: AnyOutput): void {
    this.scope.nowNanos = nowNanos;
    for (const { id, result } of results) {
      const resume = this.open.get(id)!;
      this.open.delete(id);
      resume(result);
    }
  }
}
