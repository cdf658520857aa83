/**
 * Which life of each process is registered, by address. Engines, storage nodes and sequencers are few among many function workers, and each change
 * of the directory is a list of its own to whoever has been sent it: in rows, of which it copies one.
 */

import type { Address } from "../../../sim/machine.ts";

/**
 * Names one life of a process: ZooKeeper's number for its first connection after a boot. A view names the lives it counts on,
 * so a node that lost its memory knows that it is not the member it seems to be.
 */
export type Birth = number;

export type Births = readonly (readonly (Birth | undefined)[] | undefined)[];

const ROW_LENGTH = 256;

export function birthAt(births: Births, address: Address): Birth | undefined {
  return births[Math.floor(address / ROW_LENGTH)]?.[address % ROW_LENGTH];
}

export function withBirth(births: Births, address: Address, birth: Birth | undefined): Births {
  const rows = [...births];
  const at = Math.floor(address / ROW_LENGTH);
  const row = [...(rows[at] ?? [])];
  row[address % ROW_LENGTH] = birth;
  rows[at] = row;
  return rows;
}
