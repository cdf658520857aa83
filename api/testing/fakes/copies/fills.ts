/**
 * Decides whether the functions of one run see the changes that libraries make to their arguments. An ORM changes its caller's
 * object, but tRPC passes an argument on to a server, whose changes look the same. Without the option `changesArguments`, changes
 * come back only after a run has failed without them. Either guess can hide a bug, so the test gets a warning.
 */

import type { ExternalTarget } from "../../../../models/functions/test-requests.ts";
import type { TestDeployment } from "../../deployment.ts";
import type { FilledArguments } from "./filled-arguments.ts";

/** The entry of `learnt` with which functions see the changes. */
const FILLS = "libraries fill their arguments";

export class Fills {
  /** For each service without the option, a warning about its first change. */
  readonly warnings: Map<string, string> = new Map();
  private readonly learnt: TestDeployment["learnt"];

  constructor(learnt: Fills["learnt"]) {
    this.learnt = learnt;
  }

  /** Runs when the reply of a call that has changed its arguments arrives. */
  deliver(call: FilledArguments, { name, service }: ExternalTarget): void {
    if (call.isDeclared || this.learnt.has(FILLS)) call.apply();
    if (!call.isDeclared && !this.warnings.has(service))
      this.warnings.set(
        service,
        `${name}(...) changes its argument, so bokisim must guess whether the function sees that change, which can hide a bug. Give external("${service}", ...) the option { changesArguments: true } if the real client changes it, as an ORM sets an ID. If only the server changes it, set that option to false.`,
      );
  }

  /** Repeats a failed run with the changes that it lacked. */
  noteFailure(): void {
    if (this.warnings.size > 0) this.learnt.set(FILLS, []);
  }
}
