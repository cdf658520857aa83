/**
 * The critical-path phases of requests whose functions use the log (docs/models/nightcore-boki.md). The table
 * merges those of the Nightcore and Boki models.
 */

import type { Tagged } from "../../sim/machine.ts";
import { LOG_PHASES, LOG_ROWS } from "../boki/deployment/phases.ts";
import { RUNTIME_PHASES, RUNTIME_ROWS } from "../nightcore/deployment/phases.ts";
import { createPhases, type PhaseRow, type Phases } from "../system/phases.ts";
import { type CombinedMessage, isRuntimeMessage } from "./messages.ts";

/** ZooKeeper notifies the gateway of an engine, which releases the calls that were waiting for a node. */
const ENGINE_ONLINE: PhaseRow = {
  at: "gateway",
  way: "reconfiguration",
  waiting: "wait for a node",
  takesUp: ["httpRequest"],
  sends: ["externalCall"],
};

/**
 * Added to the keys of log operations. Workers number both calls and operations with integers, which could
 * otherwise collide.
 */
const LOG_KEY_OFFSET = 0.5;

/**
 * Returns the key that links related messages. Results have keys too, because one function process hosts many
 * workers.
 */
function keyOf(tagged: Tagged): number | undefined {
  const message = tagged as CombinedMessage;
  if (message.kind === "done" || message.kind === "returned") return message.call;
  if (isRuntimeMessage(message)) return RUNTIME_PHASES.keyOf(message);
  const key = LOG_PHASES.keyOf(message);
  return key === undefined ? undefined : key + LOG_KEY_OFFSET;
}

export const COMBINED_PHASES: Phases = createPhases(
  { ...LOG_ROWS, ...RUNTIME_ROWS, zkEvents: [ENGINE_ONLINE, LOG_ROWS.zkEvents as PhaseRow] },
  keyOf,
);
