/**
 * A relay returns a promise, but a fake needs the result of a stored filter, decoder or factory immediately. A run that shows such a
 * need is repeated, and that callback then runs inside the fake.
 */

import { WatchedPromise } from "../../../../models/async/scope.ts";
import { showValue } from "../../../../models/system/operations/show-value.ts";
import type { TestDeployment } from "../../deployment.ts";
import { sourceOf } from "../identity/method-source.ts";
import { noticeMisreads } from "../misreads.ts";
import { implementationOf, isAsync, isThenable, type Method } from "../shapes.ts";
import { isDeliberate, mayChangeState } from "./result-source.ts";

type Learnt = TestDeployment["learnt"];

const GIVES_RESULT = " gives its result to the fake";

export const hasCallbackResults = (learnt: Learnt): boolean =>
  [...learnt.keys()].some((key) => key.endsWith(GIVES_RESULT));

/** Identifies a callback in all runs, although each run has its own closure. */
export const signatureOf = (callback: Method): string =>
  `${callback.name} ${sourceOf(implementationOf(callback))}`;

/** A call of a synchronous callback, for which the fake has got a promise. */
interface Call {
  readonly callback: Method;
  readonly promise: Promise<unknown>;
  /** Whether the fake has treated the promise as a plain value. If it passes the promise to a listener, copying that argument counts too. */
  isMisused: boolean;
}

export class CallbackResults {
  /** The calls whose callbacks have not returned yet, by their promises. */
  private readonly calls = new Map<unknown, Call>();
  private readonly wasTruthy = new WeakMap<Method, boolean>();
  private readonly learnt: Learnt;

  constructor(learnt: Learnt) {
    this.learnt = learnt;
  }

  /** After its function's crash, a callback runs only if it changes nothing. A mock changes its list of calls. */
  runsInFake(callback: Method, hasCrashed: boolean): boolean {
    if (!this.learnt.has(signatureOf(callback) + GIVES_RESULT)) return false;
    return !hasCrashed || (Object.keys(callback).length === 0 && !mayChangeState(callback));
  }

  /** Returns the promise for the fake. It has no handler, so an error that the fake ignores is reported, as it would end a real process. */
  promised(callback: Method, outcome: Promise<unknown>): Promise<unknown> {
    if (isAsync(callback)) return outcome.then((value) => value);
    const promise = WatchedPromise.of<unknown>({ isAwaited: false }, (resolve, reject) => {
      outcome.then(resolve, reject);
    });
    const call = { callback, promise, isMisused: false };
    const notice = (): undefined => void (call.isMisused = true);
    this.calls.set(promise, call);
    noticeMisreads(promise, notice);
    return Object.defineProperty(promise, Symbol.toPrimitive, { get: notice });
  }

  /** `hasWoken` is true if the callback has settled a promise or started asynchronous work. */
  noteReturn(promise: Promise<unknown>, result: unknown, hasWoken: boolean): void {
    const call = this.calls.get(promise)!;
    this.calls.delete(promise);
    if (hasWoken || isThenable(result)) return;
    const { callback, isMisused } = call;
    const hasVaried = this.wasTruthy.get(callback) === !result;
    this.wasTruthy.set(callback, Boolean(result));
    if ((isMisused && result !== undefined) || isDeliberate(callback, result, hasVaried)) this.learn(call);
  }

  /** A fake that ignores the promise would miss the error, which it may want to catch. */
  noteThrow(promise: Promise<unknown>): void {
    this.learn(this.calls.get(promise)!);
    this.calls.delete(promise);
  }

  /** A fake that calls a promise or reads too deep in it ends the run before the callback can return. */
  noteAborted(error: unknown): void {
    if (this.calls.size > 0 && /\bTypeError\b/.test(showValue(error)))
      for (const call of this.calls.values()) this.learn(call);
  }

  private learn({ callback, promise }: Call): void {
    if (WatchedPromise.isIgnored(promise)) this.learnt.set(signatureOf(callback) + GIVES_RESULT, []);
  }
}
