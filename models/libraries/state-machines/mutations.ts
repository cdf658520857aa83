/** Bugs of servers that can be switched on to see the checks fire. */

import type { Bug } from "../../system/bugs.ts";

/** What must hold. */
export const PROMISES = {
  linearizable: "clients see what one copy that never fails would show them",
  fresh: "an answer shows all that was acknowledged before it was asked for",
  agreed: "copies that have played the same part of the log are the same",
  decided: "what a command comes to follows from the log before it, and that is what its client is told",
  whole: "all that a command changes it changes at one position",
  once: "a command takes effect once",
  snapshots: "a snapshot is what the log makes up to its position",
  covered: "the log is only trimmed where snapshots have all of it",
  rebuilt: "a server that has lost its copies comes to the same ones again",
} as const;

type Promises = keyof typeof PROMISES;

// biome-ignore format: a bug a line, as the table that it is.
export const MUTATIONS = {
  drawsWhenApplied: { says: "each server draws the input of a command itself when it applies it", breaks: ["agreed", "rebuilt", "snapshots", "linearizable"] },
  skipsTail: { says: "a query is answered without asking where the log ends", breaks: ["fresh", "linearizable"] },
  answersEarly: { says: "a client is told what its command would come to on the server's copy before the log has it", breaks: ["decided", "linearizable", "fresh"] },
  forgetsIds: { says: "snapshots lack the ids of the commands that they have", breaks: ["once", "rebuilt", "agreed", "linearizable"] },
  notesEarly: { says: "the position of a snapshot is noted before its state is copied, and commands come in between", breaks: ["snapshots"] },
  trimsPlayed: { says: "the log is trimmed up to where a server has played it, whatever snapshots there are", breaks: ["covered"] },
  startsEmpty: { says: "a server that has lost its copies goes on at the end of the log with empty ones", breaks: ["rebuilt", "once", "snapshots", "linearizable"] },
} as const satisfies Readonly<Record<string, Bug<Promises>>>;

// biome-ignore format: as above.
/** Only where the input of a command is a list of what it changes. */
export const MUTATIONS_OF_LISTS = {
  ...MUTATIONS,
  splitsCommands: { says: "a command that changes several things goes into a record for each", breaks: ["whole", "decided", "linearizable"] },
} as const satisfies Readonly<Record<string, Bug<Promises>>>;

export type Mutation = keyof typeof MUTATIONS_OF_LISTS;
