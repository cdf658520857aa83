/**
 * Guesses whether a timer maintains state that outlives its call, such as a cache's entries, or is only a sleep or a deadline. The guess
 * decides whether a test warns about a lost timer, and which timers of a crashed call `keepsTimers` keeps.
 */

import type { Scope } from "../../models/async/scope.ts";
import { tracedCall } from "../../models/system/operations/trace.ts";
import {
  captureSite,
  outsideFilesOf,
  packageOf,
  type Site,
  sourceLineOf,
} from "../../models/system/user-code/source-line.ts";
import type { AnyFunction } from "./patches.ts";

/** These patterns match a callback's name and source. A deadline may also remove its request from a map, so `FAILS` comes first. */
const FAILS = /\b(reject|abort)\b/;
const REMOVES = /\bdelete\b|\.clear\(/;
/** The second alternative matches the `resolve` function of a promise, which is native and has no name. */
const RESOLVES = /\bresolve\b|^ function \(\) \{ \[native code\] \}$/;

/** The depth of a stack trace. The frames of Node.js and of a library come before the user's. */
const FRAMES = 30;

/** The code that has set a timer. Its stack trace is formatted only if the timer is still pending when its call ends. */
export class TimerOrigin {
  private readonly site: Site = captureSite(FRAMES);
  private readonly removes: boolean;
  private facts: { library: string | undefined; isInExecutor: boolean; place: string } | undefined;

  constructor(removes: boolean) {
    this.removes = removes;
  }

  /** Names the library and the user's line, as far as they are known. */
  get place(): string {
    return this.read().place;
  }

  /** A library unrefs the timers that outlive its work, because they would keep the process alive. */
  mayOutlive(isUnrefed: boolean): boolean {
    const { library, isInExecutor } = this.read();
    return (library === undefined || isUnrefed) && (this.removes || !isInExecutor);
  }

  private read(): NonNullable<TimerOrigin["facts"]> {
    if (this.facts !== undefined) return this.facts;
    const lines = String(this.site.stack).split("\n");
    const setter = lines.findIndex((stack) => outsideFilesOf({ stack }).length > 0);
    const [file = ""] = outsideFilesOf(this.site);
    const library = packageOf(file);
    return (this.facts = {
      library,
      isInExecutor: lines.slice(0, setter + 2).some((line) => line.includes("at new Promise ")),
      place: [library, sourceLineOf(this.site)].filter(Boolean).join(", "),
    });
  }
}

/** A call may set thousands of timers, so those whose callbacks have the same source share one stack trace. */
const origins = new WeakMap<Scope, Map<string, TimerOrigin | undefined>>();

/** Returns undefined if the callback only settles a promise, or if the call is not traced, as in a scenario. */
export function originOf(scope: Scope, callback: AnyFunction): TimerOrigin | undefined {
  if (tracedCall() === undefined && scope.afterEnd === undefined) return undefined;
  const name = String(Reflect.getOwnPropertyDescriptor(callback, "name")?.value);
  const text = `${name} ${Function.prototype.toString.call(callback)}`;
  return origins
    .getOrInsertComputed(scope, () => new Map())
    .getOrInsertComputed(text, () => {
      const removes = REMOVES.test(text);
      return FAILS.test(text) || (RESOLVES.test(text) && !removes) ? undefined : new TimerOrigin(removes);
    });
}
