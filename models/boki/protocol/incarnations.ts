/**
 * A table of each registered process's incarnation, by address. Every change to the directory needs a new
 * immutable copy, and most addresses belong to function workers, which never register. The table is therefore
 * split into rows, and an update copies only one row.
 */

import type { Address } from "../../../sim/machine.ts";

/**
 * Identifies one run of a process between restarts. ZooKeeper assigns the number at the first connection
 * after a boot. A view lists its members' incarnations, so a restarted node knows that it is no longer a
 * member.
 *
 * States and messages store an incarnation in a field named `birth`, a name that saved state dumps use.
 */
export type Incarnation = number;

export type Incarnations = readonly (readonly (Incarnation | undefined)[] | undefined)[];

const ROW_LENGTH = 256;

export function incarnationAt(births: Incarnations, address: Address): Incarnation | undefined {
  return births[Math.floor(address / ROW_LENGTH)]?.[address % ROW_LENGTH];
}

export function withIncarnation(
  births: Incarnations,
  address: Address,
  birth: Incarnation | undefined,
): Incarnations {
  const rows = [...births];
  const at = Math.floor(address / ROW_LENGTH);
  const row = [...(rows[at] ?? [])];
  row[address % ROW_LENGTH] = birth;
  rows[at] = row;
  return rows;
}
