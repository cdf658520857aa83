/** How the libraries ask DynamoDB for items. `V` is the value of an item for its user; the other attributes are the library's. */

import { ask, type FunctionSteps } from "../../functions/requests.ts";
import type { Condition, Item, Questions } from "../../stores/items.ts";
import { userCodeError } from "../../system/user-code-error.ts";
import type { ItemChange, OnlyIf } from "./api.ts";

/** Carries out a command of the application's DynamoDB. */
export type Ask = <Command extends keyof Questions>(
  command: Command,
  question: Questions[Command],
) => FunctionSteps<unknown>;

/** `store`: its name; undefined: the application has none. */
export const askerOf = (store: string | undefined): Ask =>
  function* (command, question) {
    if (store === undefined)
      throw userCodeError(
        "a workflow keeps data in items, and the application has no store of the kind dynamodb",
      );
    return yield* ask(store, command, question);
  };

const BELDI = "beldi.";
const WITHOUT_PREFIX = "without-prefix-";

/** Where Beldi keeps what is its own. */
export const ownTable = (name: string): string => `${BELDI}${name}`;

/** Where the released BokiFlow looks for all items of a table: there are none (`workflows.emptyScans`). */
export const emptyTable = (table: string): string => `${WITHOUT_PREFIX}${table}`;

/** Whether a library has made up the name of a table, and no program. */
export const isMadeUp = (table: string): boolean =>
  table.startsWith(BELDI) || table.startsWith(WITHOUT_PREFIX);

export const valueIn = (item: unknown): unknown => (item as Item | undefined)?.V;

export const valuesIn = (items: unknown): unknown[] => (items as readonly Item[]).map(valueIn);

/** A user's condition, on the item. */
export const conditionsOf = (onlyIf: OnlyIf | undefined): readonly Condition[] =>
  onlyIf === undefined ? [] : [{ attribute: "V", ...onlyIf }];

export const changeOf = ({ set = {}, add = {} }: ItemChange) => ({
  setFields: { V: set },
  addFields: { V: add },
});
