/** What settings of released systems have in common. */

import { THREADS_MAX } from "../../sim/events/events.ts";
import { count } from "./settings.ts";

/** Where the default of a setting comes from. */
export const flag = (name: string): string => `flag \`${name}\` of the release`;

/** The kernel tells so many threads of a process apart, and a storage node has two more, for its session and its database. */
const IO_THREADS_MAX = THREADS_MAX - 2;

export const ioThreads = (role: string) =>
  count(1, `I/O threads of ${role}.`, { source: flag("num_io_workers"), min: 1, max: IO_THREADS_MAX });
