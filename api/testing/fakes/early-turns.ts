/**
 * Runs a fake's method in the middle of a function's turn. Microtasks cannot be drained there, so the method's continuations run
 * among the function's. Each must still run on the fakes' event loop, or else its timers would end with the function.
 */

import { AsyncLocalStorage, createHook, executionAsyncResource } from "node:async_hooks";
import { runningScope, type Scope, switchScope } from "../../../models/async/scope.ts";

interface Host {
  readonly scope: Scope;
  beginTurn(): void;
  schedule(): void;
}

export class EarlyTurns {
  private readonly host: Host;
  /** A fake does not inherit its caller's async context. */
  private readonly outsideFunctions = AsyncLocalStorage.snapshot();
  /** The promises, ticks and microtasks that the fakes' code has created. */
  private readonly ofFakes = new WeakSet<object>();
  /** The function whose turn may have such continuations. */
  private guest: Scope | undefined;
  /** The ID of the running continuation, if it has interrupted that function. */
  private interruption: number | undefined;
  private readonly hook = createHook({
    init: (_id, _type, _cause, resource) => {
      if (runningScope() === this.host.scope) this.ofFakes.add(resource);
    },
    before: (id) => {
      if (this.guest === undefined || runningScope() !== this.guest) return;
      if (!this.ofFakes.has(executionAsyncResource())) return;
      this.interruption = id;
      switchScope(this.host.scope);
    },
    after: (id) => {
      if (id !== this.interruption) return;
      this.interruption = undefined;
      switchScope(this.guest);
      this.host.schedule();
    },
  });

  /** Create it before the fakes run, because an early call can resume a method that is already waiting. */
  constructor(host: Host) {
    this.host = host;
  }

  begin(): void {
    this.hook.enable();
  }

  /** Call it from a function's code. */
  run(code: () => void): void {
    const guest = runningScope()!;
    if (this.guest !== guest) guest.post(() => (this.guest = undefined));
    this.guest = guest;
    switchScope(this.host.scope);
    try {
      this.host.beginTurn();
      this.outsideFunctions(code);
    } finally {
      switchScope(guest);
      this.host.schedule();
    }
  }

  end(): void {
    this.hook.disable();
  }
}
