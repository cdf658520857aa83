/**
 * The lists, maps and options that a function and a fake both hold. The test can add, compare and remove listeners there without
 * calling the fake. So a holder has the wrappers of its listeners only while the fake's code runs.
 */

import { createHook, executionAsyncResource } from "node:async_hooks";
import { replaceForNow } from "../identity/replace.ts";
import { childrenOf, isObject } from "../shapes.ts";

/** These limits bound the cost of switching between a function and a fake. An older or larger holder keeps its wrappers until the run ends. */
export const HOLDERS_MAX = 16;
const SIZE_MAX = 100;

/** A callback of these async resources belongs to the code that created the resource. `inTurn` creates a `Turn` for each event loop turn. */
const CONTINUATION = /^(PROMISE|TickObject|Microtask|SimulatedTimeout|Turn)$/;

/** The owner of the running code. A function's listener belongs to that function, even if a fake calls it. */
export type User = "function" | "body" | "fake";

/** Returns the form in which the fake gets a member that a function has added. */
type FormOf = (member: object) => unknown;

interface Entry {
  readonly holder: object;
  readonly formOf: FormOf;
  /** The wrapper of each listener, and the copy of each frozen object that has listeners. */
  readonly forms: Map<unknown, object>;
  /** Set while a function's code runs. A member that is not in this set has been added by that function. */
  known?: ReadonlySet<unknown> | undefined;
  /** Puts the originals back. */
  undo?: (() => void) | undefined;
}

export class SharedHolders {
  private user: User = "fake";
  private readonly entries = new Map<object, Entry>();
  private readonly recent = new Set<Entry>();
  private readonly creators = new WeakMap<object, User>();
  private readonly runningUser: () => User;
  private readonly hook = createHook({
    init: (_id, type, _cause, resource) => {
      if (CONTINUATION.test(type)) this.creators.set(resource, this.runningUser());
    },
    before: () => this.handTo(this.creators.get(executionAsyncResource()) ?? this.user),
  });

  constructor(runningUser: () => User) {
    this.runningUser = runningUser;
  }

  /** Call it before the fakes run, because the hook must see the creation of their promises. */
  begin(): void {
    this.hook.enable();
  }

  /** Starts to follow a holder. If a function has given it to a fake, `forms` has the wrappers of its current listeners. */
  track(holder: object, formOf: FormOf, forms?: ReadonlyMap<unknown, object>): void {
    const entry: Entry = this.entries.get(holder) ?? { holder, formOf, forms: new Map() };
    const wasRecent = this.recent.delete(entry);
    this.entries.set(holder, entry);
    this.recent.add(entry);
    if (wasRecent && !forms?.size) return;
    for (const [member, form] of forms ?? []) entry.forms.set(member, form);
    this.prepare(entry, this.user);
    const [oldest] = this.recent;
    if (this.recent.size > HOLDERS_MAX) this.retire(oldest!);
  }

  as<Value>(user: User, code: () => Value): Value {
    const previous = this.user;
    this.handTo(user);
    try {
      return code();
    } finally {
      this.handTo(previous);
    }
  }

  /** Calls a fake's method. A method that gets an original listener probably looks it up, so the holders show it the originals. */
  comparing<Value>(inputs: readonly unknown[], call: () => Value): Value {
    const hasOriginal = [...this.recent].some(({ forms }) => inputs.some((each) => forms.has(each)));
    return hasOriginal ? this.as("body", call) : call();
  }

  private handTo(user: User): void {
    if (user === this.user) return;
    this.user = user;
    for (const entry of [...this.recent]) if (this.recent.has(entry)) this.prepare(entry, user);
  }

  private prepare(entry: Entry, user: User): void {
    try {
      this.update(entry, user);
    } catch {
      // An exotic holder must not fail the test, and an exception in a hook would end the process.
    }
  }

  private update(entry: Entry, user: User): void {
    const { holder, formOf, forms, known } = entry;
    entry.undo?.();
    entry.undo = entry.known = undefined;
    const members = childrenOf(holder);
    if (members.length > SIZE_MAX) this.recent.delete(entry);
    for (const member of known ? members : []) {
      const form = isObject(member) && !known!.has(member) && !forms.has(member) ? formOf(member) : member;
      if (!Object.is(form, member)) forms.set(member, form as object);
    }
    const current = this.recent.has(entry) ? user : "fake";
    if (current === "function") entry.known = new Set(members);
    else if (current === "fake" && forms.size > 0) entry.undo ??= replaceForNow(holder, forms);
  }

  private retire(entry: Entry): void {
    this.recent.delete(entry);
    this.prepare(entry, "fake");
  }

  end(): void {
    this.hook.disable();
    this.recent.clear();
    for (const entry of this.entries.values()) {
      entry.known = undefined;
      entry.forms.clear();
      this.prepare(entry, "fake");
    }
  }
}
