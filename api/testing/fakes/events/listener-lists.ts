/** Lets a function await the event of a listener that it adds directly to a fake's list, as in `bus.handlers.push(resolve)`. */

import { runningScope } from "../../../../models/async/scope.ts";
import { isProxy } from "../../../../sim/structures/plain-data.ts";
import {
  childrenOf,
  isCollection,
  isFunction,
  isHolder,
  isObject,
  isReadOnly,
  type Method,
  OPTIONS_DEPTH,
} from "../shapes.ts";
import type { ObjectRemedy } from "./object-remedies.ts";
import { listRemedy, type Remedies } from "./remedies.ts";

/** The methods of arrays, maps and sets that store an argument or look it up. */
const WITH_LISTENER = /^(push|unshift|splice|includes|indexOf|lastIndexOf|add|set|has|delete|getOrInsert)$/;

/** Every run examines the lists that functions read, so it looks only at this many members of each. New listeners come last. */
const SAMPLE = 10;

/** Whether a collection or a plain object is empty, or has a listener or a further such list. */
function mayListListeners(value: unknown, depth: number = OPTIONS_DEPTH): value is object {
  if (depth === 0 || !isObject(value) || isProxy(value) || !isHolder(value)) return false;
  const members = childrenOf(value).slice(0, SAMPLE);
  return (
    members.every((each) => (each ?? null) === null) ||
    members.some((each) => isFunction(each) || mayListListeners(each, depth - 1))
  );
}

/** Lists the functions in nested collections and plain objects. */
export function listenersIn(value: unknown, depth: number = OPTIONS_DEPTH): unknown[] {
  if (isFunction(value)) return [value];
  const members = mayListListeners(value, depth) ? childrenOf(value).slice(-SAMPLE) : [];
  return members.flatMap((each) => listenersIn(each, depth - 1));
}

/** Returns a value with its relays. With a remedy, each of its objects gets them. */
type WithRelays = (given: unknown, remedy?: ObjectRemedy) => unknown;

const mayListObjects = (value: unknown): value is object =>
  isObject(value) && !isProxy(value) && isHolder(value);

/** Returns a view of a list that stores the relay of each listener in place of that listener. */
function relayingView(
  list: object,
  withRelays: (given: unknown) => unknown,
  isList: (member: unknown) => member is object,
): object {
  const shown = (member: unknown): unknown =>
    isList(member) && !Object.isFrozen(list) ? relayingView(member, withRelays, isList) : member;
  return new Proxy(list, {
    set: (_, key, value) => Reflect.set(list, key, withRelays(value)),
    get(_, key) {
      const member: unknown = Reflect.get(list, key);
      const isMethod = isCollection(list) && !Object.hasOwn(list, key) && key !== "constructor";
      if (!isMethod || !isFunction(member)) return isReadOnly(list, key) ? member : shown(member);
      if (key === "getOrInsertComputed")
        return (at: unknown, create: Method) =>
          shown(member.call(list, withRelays(at), () => withRelays(create(at))));
      return (...given: unknown[]) => {
        const result = member.apply(list, WITH_LISTENER.test(String(key)) ? given.map(withRelays) : given);
        return key === "get" || key === "getOrInsert" || result === list ? shown(result) : result;
      };
    },
  });
}

/** `structuredClone` rejects a proxy, so a function gets one for a list only if an earlier run has added a listener to that list. */
export class ListenerLists {
  /** For each name, the list that a function has read last, and the listeners that it had then. */
  private readonly lists = new Map<string, { readonly list: object; readonly known: readonly unknown[] }>();
  private isCheckPosted = false;
  private readonly remedies: Remedies;

  constructor(remedies: Remedies) {
    this.remedies = remedies;
  }

  /** Returns the value that a function gets for a fake's data. `shown` is the usual form of that data. */
  shown(name: string, list: unknown, shown: unknown, withRelays: WithRelays): unknown {
    const remedy = mayListObjects(list) && this.remedies.objects.remedyFor(`an object in ${name}`);
    if (remedy) return relayingView(shown as object, (given) => withRelays(given, remedy), mayListObjects);
    if (!mayListListeners(list)) return shown;
    if (this.remedies.has(listRemedy(name)))
      return relayingView(shown as object, (given) => withRelays(given), mayListListeners);
    if (this.lists.get(name)?.list !== list) this.lists.set(name, { list, known: listenersIn(list) });
    // The fake may remove a listener before the run ends, so the lists are also checked after this turn.
    if (!this.isCheckPosted) runningScope()!.post(() => this.check());
    this.isCheckPosted = true;
    return shown;
  }

  /** Proposes the remedy for each list that has a new listener. */
  check(): void {
    this.isCheckPosted = false;
    for (const [name, { list, known }] of this.lists) {
      if (listenersIn(list).some((each) => !known.includes(each))) this.remedies.uses(listRemedy(name));
    }
  }
}
