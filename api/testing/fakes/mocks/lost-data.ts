/**
 * Warns if a test has put data into a fake outside a run, as in `beforeEach`. The next run has a new fake without that data. A search for
 * the values in both fakes shows whether they are lost, because a method may also store them in a variable that all fakes share.
 */

import { captureSite, type Site, sourceLineOf } from "../../../../models/system/user-code/source-line.ts";
import { isSetup } from "../../../../scenarios/programs/test-setups.ts";
import { isProxy } from "../../../../sim/structures/plain-data.ts";
import { PromiseResults } from "../identity/promise-results.ts";
import { reachOf } from "../identity/reach.ts";
import { isFunction, isObject, methodsOf } from "../shapes.ts";

interface Member {
  readonly name: string;
  /** Returns the latest fake of the member's service. */
  readonly fake: () => unknown;
}

/** The uses of one member that may have added data. */
interface Write {
  readonly fake: unknown;
  readonly line: string | undefined;
  /** The arguments of the calls. */
  readonly given: unknown[];
  /** The object to which the uses may have added other values, and the values that it had at first. */
  readonly changed: { readonly holder: unknown; readonly before: Values } | undefined;
}

interface Values {
  readonly values: ReadonlySet<unknown>;
  /** Whether the search for values has reached all of the data, which it does not for a large fake. */
  readonly isComplete: boolean;
}

/** Other methods store values too, in a log of calls or a cache, but a test does not rely on those. */
const WRITES =
  /\.(put|set(?!MaxListeners)(ex|nx)?|add|insert|create|save|write|store|push|upsert|update|append|enqueue|register|open|deposit|credit|restock|give|import|seed|fill|populate|(bulk|batch)(Write|Put|Insert|Create)|[hlmrszx](set|add|push))([A-Z_]\w*)?$/;
/** These methods bring their own values. */
const SEEDS = /\.(seed|fill|populate)([A-Z_]\w*)?$/;
/** These methods undo earlier writes, whose values may remain in a log of calls. */
const RESETS = /\.(reset|clear|flush[aA]ll)$/;

/** The stack trace must reach a hook through its helpers and a library such as an ORM. */
const FRAMES = 30;
/** Reading a stack trace is slow, and a plain unit test may use a fake very often. Further uses are ignored until the service's next run. */
const STACKS_MAX = 200;

/** For each service, the writes through each member since the service's last run. */
const writes = new WeakMap<Member["fake"], Map<string, Write>>();
const stackCounts = new WeakMap<Member["fake"], number>();
/** Each test's warnings. A test may discard and repeat the run that has found them. */
const warningsOfTests = new WeakMap<object, Map<Member["fake"], string>>();

/** Lists the keys and primitive values in some data, in its private fields, and in the variables that its methods name. */
function valuesIn(root: unknown): Values {
  const values = new Set<unknown>();
  const view = {
    isClosed: isProxy,
    variable: (_closure: unknown, _name: string, value: unknown): unknown => value,
    promises: new PromiseResults(),
    notePrimitive: (value: unknown): void => void values.add(value),
  };
  const methods = isObject(root) && !isProxy(root) ? methodsOf(root).map(({ key }) => String(key)) : [];
  return { values, isComplete: reachOf([root], new Set(), view, Infinity, methods).isComplete };
}

function addedBy({ given, changed }: Write): ReadonlySet<unknown> {
  if (!changed?.before.isComplete) return given.length === 0 ? new Set() : valuesIn(given).values;
  return valuesIn(changed.holder).values.difference(changed.before.values);
}

/** Returns the use's stack trace if it prepares a run. Any other use is that of a plain unit test, which may have needed the data. */
function siteOfSetup({ fake }: Member): Site | undefined {
  const count = stackCounts.get(fake) ?? 0;
  if (count === STACKS_MAX) return undefined;
  stackCounts.set(fake, count + 1);
  const site = captureSite(FRAMES);
  if (isSetup(site)) return site;
  writes.delete(fake);
  return undefined;
}

function noteWrite(member: Member, given: readonly unknown[], holder: unknown): void {
  const site = siteOfSetup(member);
  if (site === undefined) return;
  const [fake, byName] = [member.fake(), writes.getOrInsert(member.fake, new Map())];
  if (byName.get(member.name)?.fake !== fake) {
    const changed = holder === undefined ? undefined : { holder, before: valuesIn(holder) };
    byName.set(member.name, { fake, line: sourceLineOf(site), given: [], changed });
  }
  byName.get(member.name)!.given.push(...given);
}

/** Call it when code outside a run reads a member that it could change, such as a list. */
export const noteEarlyRead = (member: Member, data: object): void => noteWrite(member, [], data);

/** Call it before code outside a run calls a method. */
export function noteEarlyCall(method: Member, given: readonly unknown[]): void {
  if (WRITES.test(method.name) && !given.some(isFunction))
    noteWrite(method, given, SEEDS.test(method.name) ? method.fake() : undefined);
  else if (writes.has(method.fake) && siteOfSetup(method) !== undefined && RESETS.test(method.name)) {
    const [byName, owner] = [writes.get(method.fake)!, method.name.replace(RESETS, ".")];
    for (const name of byName.keys()) if (name.startsWith(owner)) byName.delete(name);
  }
}

/** Call it if that method has returned a handle, as `db.openTable("users")` does. Each run repeats such a call, so its effect is not lost. */
export const forgetEarlyCall = ({ name, fake }: Member): void => void writes.get(fake)?.delete(name);

export class LostData {
  readonly warnings: Map<Member["fake"], string>;
  /** The members that the test's body has used in this run. It may have repeated the setup with other values. */
  private readonly usedByBody = new Set<string>();

  constructor(test: object) {
    this.warnings = warningsOfTests.getOrInsert(test, new Map());
  }

  noteUseByBody({ name }: Member): void {
    this.usedByBody.add(name);
  }

  /** Call it before a function calls a method. */
  noteCall({ fake }: Member): void {
    stackCounts.delete(fake);
    const early = writes.get(fake);
    if (early === undefined) return;
    writes.delete(fake);
    for (const [name, write] of early) {
      if (write.fake === fake() || this.usedByBody.has(name)) continue;
      const added = addedBy(write);
      if (added.size === 0) continue;
      const current = valuesIn(fake());
      const missing = added.difference(current.values);
      if (!current.isComplete || missing.size === 0 || missing.isDisjointFrom(valuesIn(write.fake).values))
        continue;
      this.warnings.set(
        fake,
        `The test added data through ${name} outside a run${write.line ? ` in ${write.line}` : ""}, which has no effect, because each run gets a new fake. Fill the fake in the function that you give to external, or at the start of the test's body.`,
      );
      return;
    }
  }
}
