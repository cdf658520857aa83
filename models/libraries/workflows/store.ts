/** Tables of items in one process that never fails, for libraries that are attacked by themselves (system.ts). */

import type { Machine } from "../../../sim/machine.ts";
import { answerOfTables, type Item, type Tables, type Update } from "../../stores/items.ts";
import { replyTo } from "../../system/requests.ts";
import type { WorkerMessage } from "./worker.ts";

/** Lets checks know of an item that was changed; `before`: as it was. */
export interface Updated {
  readonly kind: "updated";
  readonly update: Update;
  readonly before: Item | undefined;
}

export interface StoreState {
  readonly tables: Tables;
}

export const store: Machine<undefined, StoreState, WorkerMessage> = {
  start: () => ({ tables: new Map() }),
  receive({ tables }, from, message, out) {
    if (message.kind !== "command") throw new Error(`a store does not take ${message.kind}`);
    const { command, question } = message;
    const update = question as Update;
    const before = command === "update" ? (answerOfTables(tables, "get", update) as Item) : undefined;
    const output = answerOfTables(tables, command, question);
    if (command === "update" && output === true) out.observe?.({ kind: "updated", update, before });
    out.send(from, replyTo(message, { kind: "returned", output }));
  },
  timeout() {},
};
