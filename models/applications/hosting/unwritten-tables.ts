/**
 * Tables that functions read and nobody writes. A name that is misspelt reads as an empty table, as it does in the real stores, and the program goes on with
 * what it takes for no item. Before the run nobody can tell: the first write makes a table, whenever that comes.
 */

import type { Simulation } from "../../../sim/simulation.ts";
import { isMadeUp } from "../../libraries/workflows/items.ts";
import type { DynamodbState } from "../../stores/dynamodb.ts";
import type { Item } from "../../stores/items.ts";
import type { MongodbState } from "../../stores/mongodb.ts";
import { guess } from "../../system/suggestion.ts";
import type { Application } from "../application.ts";

interface Tables {
  /** What the store calls them. */
  readonly noun: string;
  readonly read: readonly string[];
  readonly written: readonly string[];
}

/** At the end of a run, a sentence for each. */
export function tablesNeverWritten(
  simulation: Pick<Simulation, "processes" | "stateOf">,
  { stores }: Pick<Application, "stores">,
): string[] {
  return stores.flatMap(({ name, kind }) => {
    if (kind !== "dynamodb" && kind !== "mongodb") return [];
    const { address, boots } = simulation.processes.find((each) => each.name === `store-${name}`)!;
    // Who was started again does not know what there was before.
    if (boots > 1) return [];
    const state = simulation.stateOf(address);
    const { noun, read, written } =
      kind === "dynamodb" ? tablesOf(state as DynamodbState) : collectionsOf(state as MongodbState);
    return read
      .filter((table) => !written.includes(table))
      .map(
        (table) =>
          `Functions read the ${noun} "${table}" of "${name}", and nothing was ever written there${guess(table, written) || "."}`,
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
    // Its items were deleted.
    return isEmpty;
  };
  return {
    noun: "table",
    read: [...read].filter((table) => !isMadeUp(table)),
    written: [...tables.keys()].filter((table) => !isMadeUp(table) && isFilled(table)),
  };
}

/** Beldi makes an item to lock it, also where there is none. */
const hasValue = ({ V, MADE }: Item): boolean => V !== undefined || MADE === undefined;

/** Who looks for a collection makes it. */
const collectionsOf = ({ data }: MongodbState): Tables => ({
  noun: "collection",
  read: [...data.collections.keys()],
  written: [...data.collections].filter(([, { documents }]) => documents.size > 0).map(([name]) => name),
});
