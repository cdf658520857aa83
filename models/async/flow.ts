/**
 * The `flow` of an async workflow. The libraries number a workflow's steps, and every execution must number them
 * alike. Concurrent steps therefore run one at a time, in the order in which the code asked for them.
 */

import type { FunctionSteps } from "../functions/requests.ts";
import type { Key, Workflow } from "../libraries/workflows/api.ts";
import { type Activation, awaiting } from "./activation.ts";
import type { Data, Promised } from "./context.ts";
import { promised, type Scheduler } from "./promised.ts";
import type { Scope } from "./scope.ts";

/** The first parameter of an async workflow. Its operations take effect exactly once. */
export interface Flow extends Promised<Pick<Workflow, "id" | "write" | "change" | "discard" | "callAsync">> {
  /** Returns an item's value, or undefined if the item does not exist. */
  read<Value = Data>(table: string, key: Key): Promise<Value | undefined>;
  /** Returns the values of all items in a table. */
  scan<Value = Data>(table: string): Promise<Value[]>;
  /** Calls another workflow and returns its result. */
  call<Value = Data>(name: string, input?: unknown): Promise<Value>;
  /** Calls several workflows concurrently and returns their results in order. */
  callAll(calls: readonly (readonly [name: string, input?: unknown])[]): Promise<Data[]>;
  /** Runs `body` atomically, including the workflows that it calls. Returns undefined if the transaction aborted. */
  transaction<Value>(body: () => Promise<Value>): Promise<Value | undefined>;
}

/** The steps of a workflow's body, or of a transaction's body, that have not ended. */
class StepQueue {
  private readonly scope: Scope;
  private readonly steps: Parameters<Scheduler>[0][] = [];
  private onEmpty: (() => void) | undefined;

  constructor(scope: Scope) {
    this.scope = scope;
  }

  add(start: Parameters<Scheduler>[0]): void {
    // A transaction takes every step that is added after its start, so the running code adds its steps first.
    if (this.steps.push(start) === 1) this.scope.post(() => this.startFirst());
  }

  *untilEmpty(): FunctionSteps<void> {
    if (this.steps.length > 0) yield* awaiting(() => new Promise<void>((resolve) => this.whenEmpty(resolve)));
  }

  private whenEmpty(resolve: () => void): void {
    if (this.steps.length === 0) resolve();
    else this.onEmpty = resolve;
  }

  private startFirst(): void {
    // The code that awaited the step runs first, and may add the steps that depend on its result.
    const next = (): void => {
      this.steps.shift();
      if (this.steps.length > 0) this.startFirst();
      else this.onEmpty?.();
    };
    this.steps[0]!(() => this.scope.post(next));
  }
}

/** Runs a workflow's body. It ends only when all its steps have ended, because half a step must not remain. */
export function runFlow(
  activation: Activation,
  workflow: Workflow,
  body: (flow: Flow) => FunctionSteps<unknown>,
): FunctionSteps<unknown> {
  let queue: StepQueue;
  function* withQueue<Value>(steps: FunctionSteps<Value>): FunctionSteps<Value> {
    const outer = queue;
    queue = new StepQueue(activation.scope);
    try {
      return yield* steps;
    } finally {
      yield* queue.untilEmpty();
      queue = outer;
    }
  }
  const transaction: Workflow["transaction"] = (inner) => workflow.transaction(() => withQueue(inner()));
  return withQueue(
    body(promised(activation, { ...workflow, transaction }, "flow.", (start) => queue.add(start))),
  );
}
