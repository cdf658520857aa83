/**
 * Warns about tables that functions read but never write, which usually means a misspelt name. As in the real
 * stores, such a table reads as empty and the program continues. The check must wait for the end of the run,
 * because the first write creates a table and can come at any time.
 */

import type { Simulation } from "../../../sim/simulation.ts";
import { isMadeUp } from "../../libraries/workflows/items.ts";
import type { DynamodbState } from "../../stores/dynamodb.ts";
import type { Item } from "../../stores/items.ts";
import type { MongodbState } from "../../stores/mongodb.ts";
import { type Warning, warning } from "../../system/run/warning.ts";
import { guess } from "../../system/user-code/suggestion.ts";
import type { Application } from "../application.ts";

interface Tables {
  /** The store's term for a table. */
  readonly noun: string;
  readonly read: readonly string[];
  readonly written: readonly string[];
}

/** Returns one warning for each table that was read but never written. Call it at the end of a run. */
export function tablesNeverWritten(
  simulation: Pick<Simulation, "processes" | "stateOf">,
  { stores }: Pick<Application, "stores">,
): Warning[] {
  return stores.flatMap(({ name, kind }) => {
    if (kind !== "dynamodb" && kind !== "mongodb") return [];
    const { address, boots, up } = simulation.processes.find((each) => each.name === `store-${name}`)!;
    // A store that has crashed no longer knows about earlier writes.
    if (!up || boots > 1) return [];
    const state = simulation.stateOf(address);
    const { noun, read, written } =
      kind === "dynamodb" ? tablesOf(state as DynamodbState) : collectionsOf(state as MongodbState);
    return read
      .filter((table) => !written.includes(table))
      .map((table) =>
        warning(
          "unwrittenTable",
          `${name}/${table}`,
          `Functions read the ${noun} "${table}" of "${name}", but nothing was ever written to it${guess(table, written) || "."}`,
        ),
      );
  });
}

function tablesOf({ tables, read }: DynamodbState): Tables {
  const isFilled = (table: string): boolean => {
    let isEmpty = true;
    for (const partition of tables.get(table)!.values())
      for (const item of partition.values()) {
        if (hasValue(item)) return true;
        isEmpty = false;
      }
    // A table that exists without items was written, and its items were deleted later.
    return isEmpty;
  };
  return {
    noun: "table",
    read: [...read].filter((table) => !isMadeUp(table)),
    written: [...tables.keys()].filter((table) => !isMadeUp(table) && isFilled(table)),
  };
}

/**
 * Whether an item holds a value. Beldi creates an item without one when it locks a key that does not exist.
 */
const hasValue = ({ V, MADE }: Item): boolean => V !== undefined || MADE === undefined;

/** Reading a collection creates it, so only collections that contain documents count as written. */
const collectionsOf = ({ data }: MongodbState): Tables => ({
  noun: "collection",
  read: [...data.collections.keys()],
  written: [...data.collections].filter(([, { documents }]) => documents.size > 0).map(([name]) => name),
});
