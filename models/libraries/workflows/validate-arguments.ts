/** Validates the arguments of workflow operations at the call, so that an error points to the user's line. */

import type { FunctionSteps } from "../../functions/requests.ts";
import { expectComparison } from "../../stores/validate-command.ts";
import { describeValue, expectKey, expectStored } from "../../system/user-code/stored.ts";
import { expectSteps, oneLine, userCodeError } from "../../system/user-code/user-code-error.ts";
import type { ItemChange, Key, Workflow } from "./api.ts";

/** Wraps a `Workflow` so that invalid arguments throw a user code error. */
export function withValidation(flow: Workflow): Workflow {
  return {
    ...flow,
    read(table, key) {
      expectItem("read", table, key);
      return flow.read(table, key);
    },
    write(table, key, value, onlyIf) {
      const callSite = expectItem("write", table, key);
      expectStored(value, callSite);
      if (onlyIf !== undefined) expectComparison(onlyIf, callSite, "equal");
      return flow.write(table, key, value, onlyIf);
    },
    change(table, key, change) {
      const callSite = expectItem("change", table, key);
      expectFields(change, callSite);
      return flow.change(table, key, change);
    },
    discard(table, key) {
      expectItem("discard", table, key);
      return flow.discard(table, key);
    },
    call(method, input) {
      expectStored(input, `flow.call("${method}", ...)`);
      return flow.call(method, input);
    },
    callAsync(method, input) {
      expectStored(input, `flow.callAsync("${method}", ...)`);
      return flow.callAsync(method, input);
    },
    callAll(calls) {
      for (const [method, input] of calls) expectStored(input, `flow.callAll([["${method}", ...]])`);
      return flow.callAll(calls);
    },
    step(code: unknown) {
      if (typeof code !== "function")
        throw userCodeError(
          `flow.step(...) needs a function, as in flow.step(() => charge()), but got ${describeValue(code)}`,
        );
      return flow.step(code);
    },
    transaction: <Value>(body: () => FunctionSteps<Value>) =>
      flow.transaction(() => expectSteps(body(), "the body of flow.transaction(...)")),
  };
}

function expectItem(what: string, table: string, key: Key): string {
  if (typeof table !== "string" || table === "")
    throw userCodeError(`flow.${what}(...) needs a table name, but got ${oneLine(table)}`);
  const callSite = `flow.${what}("${table}", ...)`;
  expectKey(key, callSite);
  return callSite;
}

function expectFields(change: ItemChange, callSite: string): void {
  const unknownKey = Object.keys(change ?? {}).find((each) => each !== "set" && each !== "add");
  if (typeof change !== "object" || change === null || unknownKey !== undefined)
    throw userCodeError(`${callSite} takes { set, add }, but got ${unknownKey ?? describeValue(change)}`);
  for (const [field, value] of Object.entries(change.add ?? {}))
    if (!Number.isFinite(value))
      throw userCodeError(`${callSite} cannot add ${describeValue(value)} to ${field}; expected a number`);
  expectStored(change.set, callSite);
}
