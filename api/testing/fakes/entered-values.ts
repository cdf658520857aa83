/**
 * Finds the operation whose `AsyncLocalStorage.enterWith` would have reached the running code in plain Node.js. There, a method runs in
 * its caller's turn until its first `await`, so that caller gets the values which it enters. In a run, the method begins later.
 */

import { AsyncLocalStorage } from "node:async_hooks";
import { OwnStorage } from "../../../scenarios/sandbox/async-context.ts";
import { isStorageOfUser } from "../../../scenarios/sandbox/sandbox.ts";
import type { Replacements } from "./replacements.ts";
import type { Method } from "./shapes.ts";

/** The start of an operation, a call of `enterWith`, or the start or the end of an `AsyncLocalStorage.run`. */
export interface Step<Call> {
  readonly previous: Step<Call> | undefined;
  /** The storages that the step has changed. For an operation, these are known once its method has run. */
  storages: readonly object[];
  /** For the end of a `run`, the step before its start, whose value the storage has again. */
  readonly restores?: Step<Call> | undefined;
  /** The length of `reads` when the step was made. */
  readonly readsBefore: number;
  /** Describes an operation whose method has entered a value. */
  call?: Call;
}

interface Read<Call> {
  readonly storage: object;
  readonly step: Step<Call> | undefined;
}

function lastToChange<Call>(storage: object, latest: Step<Call> | undefined): Step<Call> | undefined {
  let step = latest;
  while (step !== undefined && (!step.storages.includes(storage) || step.restores !== undefined))
    step = step.storages.includes(storage) ? step.restores : step.previous;
  return step;
}

export class EnteredValues<Call> {
  /** Each step is set with `enterWith`, so Node.js itself decides which code it reaches. */
  private readonly latest = new OwnStorage<Step<Call>>({ followsUser: true });
  /** The storages in which a method has entered a value. A read of any other storage needs no search of the steps. */
  private readonly enteredByMethods = new Set<object>();

  private readonly reads: Read<Call>[] = [];

  /** Node.js has no list of its storages, so only the class can show their changes. */
  watch(replacements: Replacements): void {
    const onEnter = (enterWith: Method, storage: object, given: unknown[]): unknown => {
      if (this.isFollowed(storage)) this.addStep([storage]);
      return Reflect.apply(enterWith, storage, given);
    };
    const onRun = (run: Method, storage: object, given: unknown[]): unknown => {
      if (!this.isFollowed(storage)) return Reflect.apply(run, storage, given);
      const { previous } = this.addStep([storage]);
      try {
        return Reflect.apply(run, storage, given);
      } finally {
        this.addStep([storage], previous);
      }
    };
    const { prototype } = AsyncLocalStorage;
    for (const key of ["enterWith", "run", "exit"] as const) {
      const apply = key === "enterWith" ? onEnter : onRun;
      replacements.replace(prototype, key, "value", new Proxy(prototype[key] as Method, { apply }));
    }
  }

  /** Call it in the function, at the point where plain Node.js would run an operation's method. */
  noteOperation(): Step<Call> {
    return this.addStep([]);
  }

  /** Runs an operation's method until its first `await`. If it has entered a value, `describe` runs in the context that has that value. */
  inMethod<Value>(operation: Step<Call>, method: () => Value, describe: () => Call): Value {
    const start = { ...operation, storages: [] };
    return this.latest.run(start, () => {
      try {
        return method();
      } finally {
        operation.storages = this.enteredSince(start);
        for (const storage of operation.storages) this.enteredByMethods.add(storage);
        if (operation.storages.length > 0) operation.call = describe();
      }
    });
  }

  /** Whether code has read a storage before an operation's method has entered the value that this code would have in plain Node.js. */
  wasReadEarly(operation: Step<Call>): boolean {
    const reads = operation.call === undefined ? [] : this.reads.slice(operation.readsBefore);
    return reads.some(({ storage, step }) => lastToChange(storage, step) === operation);
  }

  /** Notes a read. Returns undefined if the running code would have a value that no method has entered. */
  enteringCallOf(storage: object): Call | undefined {
    const [step, last] = [this.latest.getStore(), this.reads.at(-1)];
    if (last?.storage !== storage || last.step !== step) this.reads.push({ storage, step });
    return this.enteredByMethods.has(storage) ? lastToChange(storage, step)?.call : undefined;
  }

  end(): void {
    this.latest.disable();
  }

  /** A change before the first operation cannot hide the value of a method. */
  private isFollowed(storage: object): boolean {
    return isStorageOfUser(storage) && this.latest.getStore() !== undefined;
  }

  private addStep(storages: readonly object[], restores?: Step<Call>): Step<Call> {
    const step = { previous: this.latest.getStore(), storages, restores, readsBefore: this.reads.length };
    this.latest.enterWith(step);
    return step;
  }

  private enteredSince(start: Step<Call>): object[] {
    const steps = new Set<Step<Call>>();
    for (let step = this.latest.getStore(); step !== undefined && step !== start; step = step.previous)
      steps.add(step);
    const changed = new Set([...steps].flatMap(({ storages }) => storages));
    return [...changed].filter((storage) => steps.has(lastToChange(storage, this.latest.getStore())!));
  }
}
