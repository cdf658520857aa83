/**
 * Finds the operation whose `AsyncLocalStorage.enterWith` would have reached the running code in plain Node.js. There, a method runs in
 * its caller's turn until its first `await`, so that caller gets the values which it enters. In a run, the method begins later.
 */

import { AsyncLocalStorage, type RunScope } from "node:async_hooks";
import { runningActivation } from "../../../models/async/activation.ts";
import { OwnStorage } from "../../../scenarios/sandbox/async-context.ts";
import { isStorageOfUser } from "../../../scenarios/sandbox/sandbox.ts";
import type { Replacements } from "./replacements.ts";
import { type AnyFunction, fileOf, runningFrames } from "./running-code.ts";
import type { Method } from "./shapes.ts";

/** The start of an operation, a call of `enterWith` or `disable`, or the start or the end of a `run` or a `withScope`. */
export interface Step<Call> {
  readonly previous: Step<Call> | undefined;
  /** The `AsyncLocalStorage` objects that have another value after this step. An operation's list is empty until its method has run. */
  storages: readonly object[];
  /** For the end of a `run`, the step before its start, whose value the storage has again. */
  readonly restores?: Step<Call> | undefined;
  /** The length of `reads` when the step was made. */
  readonly readsBefore: number;
  /** Describes an operation whose method has entered a value. */
  call?: Call;
}

/**
 * Whether a read has the value with which a call began. The steps miss an `AsyncLocalStorage.run` between the two if a library has
 * bound the original method.
 */
type IsInScope<Call> = (call: Call) => boolean;

interface Read<Call> {
  readonly storage: object;
  readonly step: Step<Call> | undefined;
  readonly isInScope: IsInScope<Call>;
}

/** Returns the step whose value a read would have in plain Node.js. */
function sourceOf<Call>({ storage, step: latest, isInScope }: Read<Call>): Step<Call> | undefined {
  for (let step = latest; step !== undefined;) {
    const hasChanged = step.storages.includes(storage) && (step.call === undefined || isInScope(step.call));
    if (hasChanged && step.restores === undefined) return step;
    step = hasChanged ? step.restores : step.previous;
  }
  return undefined;
}

/** `AsyncLocalStorage.run` may read, replace and restore a value through the public methods. Those calls are not the user's. */
export const isCalledByNode = (trap: AnyFunction): boolean =>
  runningFrames(1, trap).some((frame) => /^node:.*async_/.test(fileOf(frame)));

export class EnteredValues<Call> {
  /** Each step is set with `enterWith`, so Node.js itself decides which code it reaches. */
  private readonly latest = new OwnStorage<Step<Call>>({ followsUser: true });
  /** The storages in which a method has entered a value. A read of any other storage needs no search of the steps. */
  private readonly enteredByMethods = new Set<object>();
  private readonly reads: Read<Call>[] = [];

  /** Node.js has no list of its storages, so only the class can show their changes. */
  watch(replacements: Replacements): void {
    const onEnter = (change: Method, storage: object, given: unknown[]): unknown => {
      const result = Reflect.apply(change, storage, given);
      if (this.isFollowed(storage) && !isCalledByNode(onEnter)) this.addStep([storage]);
      return result;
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
    const onScope = (withScope: Method, storage: object, given: unknown[]): unknown => {
      const scope = Reflect.apply(withScope, storage, given) as RunScope;
      if (this.isFollowed(storage)) this.followScope(storage, scope);
      return scope;
    };
    const { prototype } = AsyncLocalStorage;
    const traps = { enterWith: onEnter, disable: onEnter, run: onRun, exit: onRun, withScope: onScope };
    for (const [key, apply] of Object.entries(traps))
      replacements.replace(
        prototype,
        key,
        "value",
        new Proxy(Reflect.get(prototype, key) as Method, { apply }),
      );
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
    return reads.some((read) => sourceOf(read) === operation);
  }

  /** Notes a read. Returns undefined if the running code would have a value that no method has entered. */
  enteringCallOf(storage: object, isInScope: IsInScope<Call>): Call | undefined {
    const [read, last] = [{ storage, step: this.latest.getStore(), isInScope }, this.reads.at(-1)];
    if (last?.storage !== storage || last.step !== read.step) this.reads.push(read);
    return this.enteredByMethods.has(storage) ? sourceOf(read)?.call : undefined;
  }

  end(): void {
    this.latest.disable();
  }

  /** Whether a change of a storage needs a step. It does if the storage is the user's, and a function or its operation makes the change. */
  private isFollowed(storage: object): boolean {
    return isStorageOfUser(storage) && (runningActivation() ?? this.latest.getStore()) !== undefined;
  }

  private followScope(storage: object, scope: RunScope): void {
    const { previous } = this.addStep([storage]);
    // A `using` block also ends the scope through `dispose`. Node.js ignores a second call, so the wrapper removes itself.
    scope.dispose = (): void => {
      Reflect.deleteProperty(scope, "dispose");
      scope.dispose();
      if (this.isFollowed(storage)) this.addStep([storage], previous);
    };
  }

  private addStep(storages: readonly object[], restores?: Step<Call>): Step<Call> {
    const step = { previous: this.latest.getStore(), storages, restores, readsBefore: this.reads.length };
    this.latest.enterWith(step);
    return step;
  }

  private enteredSince(start: Step<Call>): object[] {
    const [steps, latest] = [new Set<Step<Call>>(), this.latest.getStore()];
    for (let step = latest; step !== undefined && step !== start; step = step.previous) steps.add(step);
    const changed = new Set([...steps].flatMap(({ storages }) => storages));
    return [...changed].filter((storage) =>
      steps.has(sourceOf({ storage, step: latest, isInScope: () => true })!),
    );
  }
}
