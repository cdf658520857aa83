/** Helpers for settings that mirror the flags of the released Nightcore and Boki. */

import { THREADS_MAX } from "../../../sim/events/events.ts";
import { count } from "../settings.ts";

/** Returns the `source` text of a default that comes from a flag. */
export const flag = (name: string): string => `flag \`${name}\` of the released code`;

/**
 * The simulation kernel's thread limit, minus the two threads of a storage node's ZooKeeper session and
 * database.
 */
const IO_THREADS_MAX = THREADS_MAX - 2;

export const ioThreads = (role: string) =>
  count(1, `I/O threads of ${role}.`, { source: flag("num_io_workers"), min: 1, max: IO_THREADS_MAX });
