/**
 * A single-process DynamoDB that never fails, for fuzzing the workflow libraries in isolation (system.ts).
 */

import type { Machine } from "../../../sim/machine.ts";
import { executeOnTables, type Item, type Tables, type Update } from "../../stores/items.ts";
import { replyTo } from "../../system/requests.ts";
import type { FuzzWorkerMessage } from "./worker.ts";

/** The observation that the store emits for each successful update. `before` is the previous item. */
export interface Updated {
  readonly kind: "updated";
  readonly update: Update;
  readonly before: Item | undefined;
}

export interface FuzzStoreState {
  readonly tables: Tables;
}

export const store: Machine<undefined, FuzzStoreState, FuzzWorkerMessage> = {
  start: () => ({ tables: new Map() }),
  receive({ tables }, from, message, out) {
    if (message.kind !== "command")
      throw new Error(`the store received an unexpected message: ${message.kind}`);
    const { command, question } = message;
    const update = question as Update;
    const before = command === "update" ? (executeOnTables(tables, "get", update) as Item) : undefined;
    const output = executeOnTables(tables, command, question);
    if (command === "update" && output === true) out.observe?.({ kind: "updated", update, before });
    out.send(from, replyTo(message, { kind: "returned", output }));
  },
  timeout() {},
};
