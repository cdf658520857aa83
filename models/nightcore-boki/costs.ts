/**
 * Cost models for processes that run both Nightcore and Boki code. Each message, timer and unit of work is
 * charged by the model that it belongs to.
 */

import type { CostModel } from "../../sim/machine.ts";
import type { BokiMessage } from "../boki/protocol/messages.ts";
import type { NightcoreMessage } from "../nightcore/protocol/messages.ts";
import { type CombinedMessage, isRuntimeMessage } from "./messages.ts";
import { isRuntimeTimer } from "./timers.ts";

/**
 * Combines the two cost models of an engine or the gateway. The process has a pool of I/O threads and one
 * thread for ZooKeeper events. Linux kernel threads read the log's messages. The runtime's messages are read
 * as in plain Nightcore, on which the systems that Boki is compared with also run.
 */
export function joinedCosts(
  runtime: CostModel<NightcoreMessage>,
  log: CostModel<BokiMessage>,
): CostModel<CombinedMessage> {
  return {
    receiveNanos: (message) =>
      isRuntimeMessage(message) ? runtime.receiveNanos(message) : log.receiveNanos(message),
    readNanos: (message) => (isRuntimeMessage(message) ? 0 : log.readNanos!(message)),
    skipsReader: isRuntimeMessage,
    writerNanos: (message) => (isRuntimeMessage(message) ? 0 : log.writerNanos!(message)),
    writeNanos: (message) => (isRuntimeMessage(message) ? 0 : log.writeNanos!(message)),
    sendNanos: (message) => (isRuntimeMessage(message) ? runtime.sendNanos(message) : log.sendNanos(message)),
    timerNanos: (timer) => (isRuntimeTimer(timer) ? runtime.timerNanos(timer) : log.timerNanos(timer)),
    // The two models have disjoint kinds of work, so one term is 0
    // (test/models/nightcore-boki/costs.test.ts).
    workNanos: (kind, amount) => runtime.workNanos(kind, amount) + log.workNanos(kind, amount),
    sizeBytes: (message) => (isRuntimeMessage(message) ? runtime.sizeBytes(message) : log.sizeBytes(message)),
    pool(message, timer) {
      const ofRuntime = message === undefined ? isRuntimeTimer(timer!) : isRuntimeMessage(message);
      return ofRuntime ? 0 : log.pool!(message as BokiMessage | undefined, timer);
    },
  };
}

/**
 * Combines the two cost models of a function process. Log operations cost the same as in Boki's worker
 * library, whatever the function's language. The runtime's model charges everything else.
 */
export function workerCosts(
  runtime: CostModel<NightcoreMessage>,
  log: CostModel<BokiMessage>,
): CostModel<CombinedMessage> {
  return {
    receiveNanos: (message) =>
      isRuntimeMessage(message) ? runtime.receiveNanos(message) : log.receiveNanos(message),
    sendNanos: (message) => (isRuntimeMessage(message) ? runtime.sendNanos(message) : log.sendNanos(message)),
    timerNanos: (timer) => runtime.timerNanos(timer),
    workNanos: (kind, amount) => runtime.workNanos(kind, amount),
    sizeBytes: (message) => (isRuntimeMessage(message) ? runtime.sizeBytes(message) : log.sizeBytes(message)),
    quotaCores: runtime.quotaCores,
    ...(runtime.idle === undefined ? {} : { idle: runtime.idle }),
  };
}
