/**
 * The `flow` of an async workflow. The libraries number a workflow's steps, and every execution must number them
 * alike. Concurrent steps therefore run one at a time, in the order in which the code asked for them.
 */

import type { FunctionSteps } from "../functions/requests.ts";
import type { Key, Workflow } from "../libraries/workflows/api.ts";
import { NESTED_STEP } from "../libraries/workflows/code-step.ts";
import { TransactionAborted } from "../libraries/workflows/invocation.ts";
import { isBug } from "../system/user-code/error-details.ts";
import { userCodeError } from "../system/user-code/user-code-error.ts";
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
  /** Always exists at run time. It is optional so that a hand-built `Flow` compiles; `FlowWithStep` has its exact type. */
  readonly step?: Data;
}

/** The type that `workflow` infers for `flow`. */
export interface FlowWithStep extends Flow {
  /**
   * Runs `code` and records its result, which must be plain data. A re-execution gets the recorded result. The code runs
   * at least once, so a call of an outside service needs an idempotency key.
   */
  readonly step: <Value>(code: () => Value) => Promise<Awaited<Value>>;
}

/** Marks the code of a `flow.step`, where another step would wait for it forever. */
const IN_CODE = Symbol("in the code of a step");

/** The steps of a workflow's body, or of a transaction's body, that have not ended. */
class StepQueue {
  /** Set when the body and all its steps have ended. */
  isClosed = false;
  private readonly scope: Scope;
  private readonly steps: Parameters<Scheduler>[0][] = [];
  private onEmpty: (() => void) | undefined;

  constructor(scope: Scope) {
    this.scope = scope;
  }

  add(start: Parameters<Scheduler>[0]): void {
    if (this.steps.push(start) === 1) this.startFirst();
  }

  /** Resolves when no step is left. Code that awaits the remaining steps may still add more. */
  async close(): Promise<void> {
    while (this.steps.length > 0) await new Promise<void>((resolve) => (this.onEmpty = resolve));
    this.isClosed = true;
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

// biome-ignore lint/correctness/useYield: it throws before its first request.
function* tooLate(): FunctionSteps<never> {
  throw new TransactionAborted("the transaction of this step has already ended");
}

/** Runs a workflow's body. It ends only when all its steps have ended, because half a step must not remain. */
export function* runFlow(
  activation: Activation,
  workflow: Workflow,
  body: (flow: FlowWithStep) => FunctionSteps<unknown>,
): FunctionSteps<unknown> {
  const { scope } = activation;
  const outermost = new StepQueue(scope);
  // A step belongs to the transaction whose body has asked for it, even if another branch runs concurrently.
  const queueOf = (): StepQueue => {
    if (scope.local() === IN_CODE) throw userCodeError(NESTED_STEP);
    return (scope.local() as StepQueue | undefined) ?? outermost;
  };
  const steps = Object.entries(workflow).map(([name, step]) => [
    name,
    typeof step === "function"
      ? (...given: unknown[]) => (queueOf().isClosed ? tooLate() : step(...given))
      : step,
  ]);
  const flow = promised<FlowWithStep>(activation, Object.fromEntries(steps), "flow.", (start) =>
    queueOf().add(start),
  );
  const transaction: Flow["transaction"] = (inner) =>
    flow.transaction(
      scope.bound(async () => {
        if (typeof inner !== "function") throw userCodeError("flow.transaction(...) needs an async function");
        const queue = new StepQueue(scope);
        try {
          return await scope.withLocal(queue, inner);
        } finally {
          await queue.close();
        }
      }),
    );
  async function runCode<Value>(code: () => Value): Promise<Awaited<Value>> {
    try {
      return await scope.withLocal(IN_CODE, code);
    } catch (error) {
      if (isBug(error)) scope.fail(error);
      else scope.noteUncaught(error);
      throw error;
    }
  }
  // A promise gets the message that a step needs a function, and not the advice to await it.
  const step: FlowWithStep["step"] = (code) =>
    flow.step(typeof code === "function" ? scope.bound(() => runCode(code)) : (String(code) as never));
  try {
    return yield* body({ ...flow, transaction, step });
  } finally {
    yield* awaiting(() => outermost.close());
  }
}
