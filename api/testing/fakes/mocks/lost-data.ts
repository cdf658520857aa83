/**
 * Warns if a test has put data into a fake outside a run, as in `beforeEach`. The next run has a new fake without that data. Only the
 * fake's contents show whether a call has added data, has reset the fake, or has changed something that all fakes share.
 */

import { captureSite, sourceLineOf } from "../../../../models/system/user-code/source-line.ts";
import { isSetup } from "../../../../scenarios/programs/test-setups.ts";
import { isProxy } from "../../../../sim/structures/plain-data.ts";
import { PromiseResults } from "../identity/promise-results.ts";
import { reachOf } from "../identity/reach.ts";
import { methodsOf } from "../shapes.ts";

interface Member {
  readonly name: string;
  /** Returns the latest fake of the member's service. */
  readonly fake: () => unknown;
}

/** The number of references to each primitive value. */
type Contents = ReadonlyMap<unknown, number>;

interface Setup {
  readonly fake: object;
  /** The fake's contents before the first use, with the changes that are not lost. */
  readonly expected: Map<unknown, number>;
  /** The fake's contents before the latest use. */
  readonly latest: Contents | undefined;
  readonly uses: number;
  /** The member that the test has used last. */
  readonly name: string;
  readonly line: string | undefined;
}

/** The stack trace must reach a hook through its helpers and a library such as an ORM. */
const FRAMES = 30;
/** Reading a fake takes a few milliseconds. A setup with more uses is probably filling the fake in a loop. */
const READINGS_MAX = 30;

/** For each service, how the test has used it since its last run. */
const setups = new WeakMap<Member["fake"], Setup>();
/** The services whose runs all share one fake, or whose fake is too large to read. */
const exempt = new WeakSet<Member["fake"]>();
/** Each test's warnings. A test may discard and repeat the run that has found them. */
const warningsOfTests = new WeakMap<object, Map<Member["fake"], string>>();

const countIn = (contents: Contents, value: unknown): number => contents.get(value) ?? 0;

/** Includes private fields and the variables that the fake's methods name. Returns undefined if the fake is too large to read. */
function contentsOf(fake: object): Contents | undefined {
  if (isProxy(fake)) return undefined;
  const counts = new Map<unknown, number>();
  const view = {
    isClosed: isProxy,
    variable: (_closure: unknown, _name: string, value: unknown): unknown => value,
    promises: new PromiseResults(),
    notePrimitive: (value: unknown): void => void counts.set(value, countIn(counts, value) + 1),
  };
  const methods = methodsOf(fake).map(({ key }) => String(key));
  return reachOf([fake], new Set(), view, Infinity, methods).isComplete ? counts : undefined;
}

/** Call it before code outside a run calls a method, or reads a member that it could change. */
export function noteEarlyUse({ name, fake }: Member): void {
  if (exempt.has(fake)) return;
  const site = captureSite(FRAMES);
  // A plain unit test changes the fake too, and may be the test that has needed the data.
  if (!isSetup(site)) return void setups.delete(fake);
  const used = fake() as object;
  const earlier = setups.get(fake)?.fake === used ? setups.get(fake) : undefined;
  const uses = (earlier?.uses ?? 0) + 1;
  const latest = uses > READINGS_MAX ? undefined : contentsOf(used);
  const expected = earlier?.expected ?? (latest && new Map(latest));
  if (expected === undefined) exempt.add(fake);
  else setups.set(fake, { fake: used, expected, latest, uses, name, line: sourceLineOf(site) });
}

/** Call it if that use has returned a handle, as `db.collection("users")` does. Each run repeats such a call, so its effect is not lost. */
export function noteEarlyHandle({ fake }: Member): void {
  const setup = setups.get(fake);
  if (setup?.latest === undefined) return;
  for (const [value, count] of contentsOf(setup.fake) ?? [])
    setup.expected.set(value, countIn(setup.expected, value) + count - countIn(setup.latest, value));
}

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
    const setup = setups.get(fake);
    if (setup === undefined) return;
    setups.delete(fake);
    if (setup.fake === fake()) return void exempt.add(fake);
    const { name, line } = setup;
    if (this.usedByBody.has(name)) return;
    const [prepared, current] = [setup.fake, fake() as object].map(contentsOf);
    if (prepared === undefined || current === undefined) return;
    const isLost = ([value, count]: [unknown, number]): boolean =>
      count > Math.max(countIn(setup.expected, value), countIn(current, value));
    if (prepared.entries().some(isLost))
      this.warnings.set(
        fake,
        `The test changed a fake outside a run, most recently through ${name}${line ? ` in ${line}` : ""}. That has no effect, because each run gets a new fake. Prepare the fake in the function that you give to external, or at the start of the test's body.`,
      );
  }
}
