/** Warns if a test has configured a fake's mock outside a run, as in `beforeEach`. The next run has a new fake without that configuration. */

import { captureSite, sourceLineOf } from "../../../../models/system/user-code/source-line.ts";
import { implementationOf, type Method } from "../shapes.ts";

/** The methods with which Vitest and Jest give a mock its behaviour. Those of Sinon set a field, which a stand-in refuses outside a run. */
const CONFIGURING = /^mock(Implementation|Return|Resolved|Rejected|Throw)/;

export const isConfiguring = (key: PropertyKey): boolean => typeof key === "string" && CONFIGURING.test(key);

interface Member {
  readonly name: string;
  /** The function that creates the member's fake. */
  readonly create: object;
}

interface Setup {
  readonly mock: Method;
  /** The mock's implementation before code configured it. A reset or a restore brings that back, or removes the implementation. */
  readonly original: Method;
  readonly line: string | undefined;
}

/** For each fake, the latest mock of each name that code has configured between runs. */
const setups = new WeakMap<object, Map<string, Setup>>();

export function noteEarlySetup({ name, create }: Member, mock: Method): void {
  const ofFake = setups.getOrInsert(create, new Map());
  const earlier = ofFake.get(name);
  const original = earlier?.mock === mock ? earlier.original : implementationOf(mock);
  ofFake.set(name, { mock, original, line: sourceLineOf(captureSite()) });
}

/** A plain unit test may configure a mock and call it, without any run. */
export const forgetEarlySetup = ({ name, create }: Member): void => void setups.get(create)?.delete(name);

export class LostSetups {
  readonly warnings: Map<string, string> = new Map();
  /** The names of the mocks that the test has configured again in this run. */
  private readonly renewed = new Set<string>();

  noteSetup({ name }: Member): void {
    this.renewed.add(name);
  }

  noteCall({ name, create }: Member, current: () => unknown): void {
    const setup = setups.get(create)?.get(name);
    // `create` may give every fake the same mock.
    if (setup === undefined || this.renewed.has(name) || setup.mock === current()) return;
    if ([setup.original, setup.mock].includes(implementationOf(setup.mock))) return;
    this.warnings.set(
      name,
      `The test configured ${name} outside a run${setup.line ? ` in ${setup.line}` : ""}, which has no effect, because each run gets a new fake. Configure the mock in the function that you give to external, or at the start of the test's body.`,
    );
  }
}
