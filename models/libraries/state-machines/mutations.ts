/**
 * The invariants of replicated state machines, and the bugs that can be injected into servers to test them.
 */

import type { Bug } from "../../system/bugs.ts";

/** The invariants, by name. */
export const INVARIANTS = {
  linearizable: "the client history is linearizable",
  fresh: "a response reflects everything that was acknowledged before its request",
  agreed: "replicas that have replayed the same prefix of the log are equal",
  decided: "a client gets the result that its command had at its position in the log",
  whole: "all changes of a command take effect at one position",
  once: "a command takes effect once",
  snapshots: "a snapshot equals the state after replaying the log up to its position",
  covered: "the log is trimmed only below positions that snapshots cover",
  rebuilt: "a restarted server rebuilds the same state as the other replicas",
} as const;

type InvariantName = keyof typeof INVARIANTS;

// biome-ignore format: one bug per line reads as a table.
export const MUTATIONS = {
  drawsWhenApplied: { description: "each server generates a command's input again when it applies the command", breaks: ["agreed", "rebuilt", "snapshots", "linearizable"] },
  skipsTail: { description: "a server answers a query without getting the log's tail", breaks: ["fresh", "linearizable"] },
  answersEarly: { description: "a server answers a command from its own replica before the command is in the log", breaks: ["decided", "linearizable", "fresh"] },
  forgetsIds: { description: "snapshots omit the ids of the commands that they include", breaks: ["once", "rebuilt", "agreed", "linearizable"] },
  notesEarly: { description: "a snapshot's position is recorded before its state is copied, with commands in between", breaks: ["snapshots"] },
  trimsPlayed: { description: "a server trims the log up to its own position, regardless of snapshots", breaks: ["covered"] },
  startsEmpty: { description: "a restarted server continues at the log's tail with empty replicas", breaks: ["rebuilt", "once", "snapshots", "linearizable"] },
} as const satisfies Readonly<Record<string, Bug<InvariantName>>>;

// biome-ignore format: as above.
/** Adds a bug that needs commands whose input is a list of changes. */
export const MUTATIONS_OF_LISTS = {
  ...MUTATIONS,
  splitsCommands: { description: "a command with several changes is split into one record per change", breaks: ["whole", "decided", "linearizable"] },
} as const satisfies Readonly<Record<string, Bug<InvariantName>>>;

export type Mutation = keyof typeof MUTATIONS_OF_LISTS;
