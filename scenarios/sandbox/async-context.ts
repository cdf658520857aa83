/**
 * Separates bokisim's own async context from that of the test's code and its libraries. An ORM keeps its current transaction in an
 * `AsyncLocalStorage`, so a callback needs the fake's values. bokisim must still see that callback as its caller's code.
 */

import { AsyncLocalStorage, AsyncResource } from "node:async_hooks";
import type { Scope } from "../../models/async/scope.ts";

/** Runs code with the values that every `AsyncLocalStorage` had at an earlier time. */
export type InContext = <Value>(code: () => Value) => Value;

const storages = new Set<AsyncLocalStorage<unknown>>();

/** An `AsyncLocalStorage` that bokisim uses for one run. */
export class OwnStorage<Value> extends AsyncLocalStorage<Value> {
  /** With `followsUser`, the storage counts as one of the user's in `withUserContext`. */
  constructor({ followsUser = false }: { readonly followsUser?: boolean } = {}) {
    super();
    if (!followsUser) storages.add(this);
  }

  override disable(): void {
    storages.delete(this);
    super.disable();
  }
}

/** Runs code in an earlier context, except that bokisim's own storages keep their current values. */
export function withUserContext<Value>(inContext: InContext, scope: Scope, code: () => Value): Value {
  const local = scope.local();
  let run = (): Value => (scope.local() === local ? code() : scope.withLocal(local, code));
  for (const storage of storages) {
    const [value, inner] = [storage.getStore(), run];
    run = () => (storage.getStore() === value ? inner() : storage.run(value, inner));
  }
  return inContext(run);
}

const currentContext = (): AsyncResource => new AsyncResource("Turn", { requireManualDestroy: true });

/** For each scope, the values that `enterWith` has set in its first turn, and since then in `withEntered`. */
const entered = new WeakMap<Scope, AsyncResource>();

/**
 * Runs a callback of a scope. `enterWith` lasts until the synchronous code returns to Node.js, and a whole run is one such call. A
 * turn therefore needs its own context, or else its values would reach every later call.
 */
export function inTurn(scope: Scope, callback: () => void): void {
  if (scope.sharesContext) callback();
  else if (entered.has(scope)) currentContext().runInAsyncScope(callback);
  else withEntered(scope, callback);
}

/** Runs code with the values that a scope has set with `enterWith` when it began, and keeps those that the code adds. */
export function withEntered<Value>(scope: Scope, code: () => Value): Value {
  return (entered.get(scope) ?? currentContext()).runInAsyncScope(() => {
    try {
      return code();
    } finally {
      entered.set(scope, currentContext());
    }
  });
}
