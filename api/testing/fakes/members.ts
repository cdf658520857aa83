/**
 * A stand-in looks its member of the fake up at each use, so that a module can keep it for all runs. Within a run, it must
 * instead keep the member that a function has read, and a wrapper must reach the member that it has replaced.
 */

import { runningActivation } from "../../../models/async/activation.ts";
import { OwnStorage } from "../../../scenarios/sandbox/async-context.ts";
import { isObject, type Method, membersOf } from "./shapes.ts";

/** The function with which a stand-in looks its member up. */
type Lookup = () => unknown;

/** For the stand-in of each owner, the latest stand-ins of its members. */
type StandIns = WeakMap<Lookup, Map<PropertyKey, readonly [Lookup, object]>>;

/** For each replacement, the member that the fake had at first. A fake that all runs share keeps its replacements. */
const originals = new WeakMap<object, object>();

export class Members {
  /** For the stand-ins that this run has created, the member that each stood for then. */
  private readonly seen = new WeakMap<Lookup, object>();
  private readonly replaced = new WeakSet<object>();
  /** The members whose replacements are proxies of their stand-ins. Any use of such a proxy would look itself up. */
  private readonly proxied = new WeakSet<object>();
  private readonly readByFunctions = new WeakSet<Lookup>();
  /** The functions and the body have separate stand-ins, because only those of the body follow a member that the fake replaces. */
  private readonly standIns: Record<"functions" | "body", StandIns> = {
    functions: new WeakMap(),
    body: new WeakMap(),
  };
  /** The wrappers that have called the running code. */
  private readonly wrappers = new OwnStorage<readonly Method[]>();

  noteSeen(lookup: Lookup, member: object): void {
    this.seen.set(lookup, member);
    if (runningActivation() !== undefined) this.readByFunctions.add(lookup);
  }

  /** Returns the earlier stand-in of a member that has not changed, because code may compare the two or use one as a key. */
  stable(owner: Lookup, key: PropertyKey, lookup: Lookup, standIn: object): object {
    const standIns = this.standIns[this.readByFunctions.has(lookup) ? "functions" : "body"];
    if (!standIns.has(owner)) standIns.set(owner, new Map());
    const known = standIns.get(owner)!;
    if (!known.has(key) || this.seen.get(known.get(key)![0]) !== this.seen.get(lookup))
      known.set(key, [lookup, standIn]);
    return known.get(key)![1];
  }

  /** Notes that code is about to set a member of a fake. */
  noteReplacement(owner: object, key: PropertyKey, replacement: object, isProxyOfStandIn: boolean): void {
    const before: unknown = membersOf(owner).find((each) => each.key === key)?.value;
    if (!isObject(before)) return;
    this.replaced.add(before);
    if (isProxyOfStandIn) this.proxied.add(before);
    const original = originals.get(before) ?? before;
    if (original !== replacement) originals.set(replacement, original);
  }

  /** Returns the member that a stand-in keeps, or undefined if it must look its member up. */
  pinned(lookup: Lookup): object | undefined {
    const member = this.seen.get(lookup);
    if (member === undefined || this.readByFunctions.has(lookup) || this.proxied.has(member)) return member;
    return this.replaced.has(member) && this.wrappers.getStore() !== undefined ? member : undefined;
  }

  /** Returns the member that a saved stand-in stands for. */
  savedBy(lookup: Lookup): unknown {
    const member = lookup() as object;
    return this.seen.get(lookup) ?? originals.get(member) ?? member;
  }

  /** Whether a call of a stand-in comes from a wrapper that has replaced its method. */
  isInWrapper(lookup: Lookup): boolean {
    const wrappers = this.wrappers.getStore();
    if (wrappers === undefined) return false;
    const method = lookup() as Method;
    return wrappers.includes(method) ? !this.seen.has(lookup) : this.replaced.has(this.seen.get(lookup)!);
  }

  /** Calls a method. It is a wrapper if code has put it or its object in the place of another member. */
  call(method: Method, self: unknown, given: unknown[]): unknown {
    const call = (): unknown => Reflect.apply(method, self, given);
    return originals.has(method) || originals.has(self as object)
      ? this.wrappers.run([...(this.wrappers.getStore() ?? []), method], call)
      : call();
  }

  end(): void {
    this.wrappers.disable();
  }
}
