/**
 * The unsafe baseline: workflows use the store directly, with no guarantees. A crash leaves partial effects
 * behind.
 */

import { all, call, callAsync, type FunctionSteps } from "../../functions/requests.ts";
import type { Library, LibraryWorkflow } from "./api.ts";
import { resultOfCode, runCode } from "./code-step.ts";
import { idOf, inEnvelope, TransactionAborted, type WorkflowReply } from "./invocation.ts";
import { changeOf, conditionsOf, dynamoClient, valueIn, valuesIn } from "./items.ts";

export const runUnsafe: Library = function* (body, { instance, input, part }, { store }) {
  const ask = dynamoClient(store);
  let calls = 0;
  /** Here a transaction only propagates aborts. It takes no locks and rolls nothing back. */
  let isInTransaction = part !== undefined;

  const envelope = (given: unknown, isPart = false) => {
    const id = idOf(instance, calls++);
    const calleeContext = isPart ? ({ id, task: "run" } as const) : undefined;
    return inEnvelope({ instance: id, caller: undefined, isAsync: false, part: calleeContext, input: given });
  };

  function* callOne(method: string, given: unknown): FunctionSteps<unknown> {
    if (!isInTransaction) return yield* call(method, envelope(given));
    const { value, aborted } = (yield* call(method, envelope(given, true))) as WorkflowReply;
    if (aborted) throw new TransactionAborted();
    return value;
  }

  const workflow: LibraryWorkflow = {
    id: instance,
    *read(table, key) {
      return valueIn(yield* ask("get", { table, key: String(key) }));
    },
    *scan(table) {
      return valuesIn(yield* ask("scan", { table }));
    },
    *write(table, key, value, onlyIf) {
      yield* ask("update", { table, key: String(key), set: { V: value }, when: conditionsOf(onlyIf) });
    },
    *change(table, key, change) {
      yield* ask("update", { table, key: String(key), ...changeOf(change) });
    },
    *discard(table, key) {
      yield* ask("delete", { table, key: String(key) });
    },
    *step(code) {
      return resultOfCode(yield* runCode(code));
    },
    call: callOne,
    callAsync: (method, given) => callAsync(method, envelope(given)),
    callAll: (several) => all(several.map(([method, given]) => callOne(method, given))),
    *transaction(body) {
      const before = isInTransaction;
      isInTransaction = true;
      try {
        return yield* body();
      } catch (error) {
        if (before || !(error instanceof TransactionAborted)) throw error;
        return undefined;
      } finally {
        isInTransaction = before;
      }
    },
  };
  if (part === undefined) return yield* body(workflow, input);
  try {
    return { value: yield* body(workflow, input), aborted: false, locked: [] } satisfies WorkflowReply;
  } catch (error) {
    if (!(error instanceof TransactionAborted)) throw error;
    return { value: undefined, aborted: true, locked: [] } satisfies WorkflowReply;
  }
};
