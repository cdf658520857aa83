/**
 * The body's calls of a fake need no faults and no warning. But a function's code also runs on the body's loop, if the body
 * triggers its listener or settles a promise that it awaits. The async context tells these calls apart.
 */

import { AsyncLocalStorage } from "node:async_hooks";
import { captureSite } from "../../../models/system/user-code/source-line.ts";

/** The stack frame of an emitter. It reveals a listener when the body emits on the fake's own object. */
const EMITTING = /^ +at \S+\.(emit|dispatchEvent) /m;
const FRAMES = 20;

export class StrayCalls {
  private readonly isBody = new AsyncLocalStorage<boolean>();
  /** The services to which a function may have subscribed. */
  private readonly observed = new Set<string>();
  private hasBegun = false;

  inBody<Value>(code: () => Value): Value {
    this.hasBegun = true;
    return this.isBody.run(true, code);
  }

  noteListener(service: string): void {
    this.observed.add(service);
  }

  /** Makes a call on the body's loop. Code that the fake then runs may be a listener, unless the body passes its own. */
  inFake<Value>(service: string, hasCallbacks: boolean, call: () => Value): Value {
    return this.hasBegun && this.observed.has(service) && !hasCallbacks
      ? this.isBody.run(false, call)
      : call();
  }

  /** Whether the running code may belong to a function, although it is on the body's loop. */
  get isStray(): boolean {
    if (!this.hasBegun) return false;
    return (
      this.isBody.getStore() !== true ||
      (this.observed.size > 0 && EMITTING.test(String(captureSite(FRAMES).stack)))
    );
  }

  end(): void {
    this.isBody.disable();
  }
}
