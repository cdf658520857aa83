/** The settings, costs and operations that the definitions of Raft, CORFU, Scalog and Erwin have in common. */

import type { CostModel, Tagged } from "../../sim/machine.ts";
import { MILLISECOND, type Nanos, SECOND } from "../../sim/units.ts";
import { MESSAGE_COSTS } from "../system/constants/costs.ts";
import { LOG_WORK_COSTS } from "../system/constants/hardware.ts";
import type { Operation } from "../system/definition.ts";
import { factor, type Setting, time } from "../system/settings.ts";
import { latestInput, readInput, trimInput } from "./log-clients.ts";

export const TIMEOUT_BACKOFF: Setting<number> = factor(
  2,
  "Each time a request times out, the operation multiplies its request timeout by this factor.",
  { min: 1, max: 100 },
);

export const SUSPECT_TIMEOUTS: Setting<number> = factor(
  10,
  "After a request times out, the client prefers other nodes for this multiple of the request timeout.",
  { min: 0, max: 1_000_000 },
);

export const OPERATION_TIMEOUT: Setting<Nanos> = time(
  10 * SECOND,
  "How long a client keeps retrying an operation before it gives up.",
  { formerName: "giveUp" },
);

/** `reaction` says what the client does after a timeout. */
export const requestTimeoutSetting = (
  reaction: string,
  fuzzValues: readonly Nanos[] = [MILLISECOND, 10 * MILLISECOND],
): Setting<Nanos> =>
  time(100 * MILLISECOND, `How long a client waits for a reply before it ${reaction}.`, {
    fuzzValues,
    formerName: "patience",
  });

/** Returns the costs of a Boki storage node, so that a comparison with Boki reflects only the protocols. */
export function storageCostsOf<Message extends Tagged>(
  recordsStored: (message: Message) => number,
): Partial<CostModel<Message>> {
  return {
    receiveNanos: (message) =>
      MESSAGE_COSTS.receiveNanos(message) +
      (message.kind === "read"
        ? LOG_WORK_COSTS.readRecord
        : LOG_WORK_COSTS.storeRecord * recordsStored(message)),
  };
}

/** Returns the operations other than appends. */
export function readAndTrimOperations<Topology>(
  { read, tail, trim }: Record<"read" | "tail" | "trim", Operation<Topology>["run"]>,
  descriptions: { readonly read?: string; readonly trim?: string } = {},
): Record<"read" | "latest" | "tail" | "trim", Operation<Topology>> {
  return {
    read: {
      description: descriptions.read ?? "Read the client's next unread position or a random known one.",
      input: readInput,
      run: read,
    },
    latest: {
      description: "Find the tail of the log and read the last position.",
      input: latestInput,
      run: read,
    },
    tail: { description: "Find the tail of the log.", run: tail },
    trim: {
      description: descriptions.trim ?? "Trim the log up to a random position that the client knows of.",
      input: trimInput,
      run: trim,
    },
  };
}

/** The assumption that the clients of all logs add to an exploration, in which the clock stands still. */
export const NO_OPERATION_TIMEOUT =
  "Clients never reach `operationTimeout`. A backoff before a retry counts as a timeout.";
