/**
 * Cost models for processes that run both Nightcore and Boki code. Each message, timer and unit of work is
 * charged by the model that it belongs to.
 */

import { RUNTIME } from "../../sim/cpu-kinds.ts";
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
    receiveNanos: (message, split) =>
      isRuntimeMessage(message) ? runtime.receiveNanos(message, split) : log.receiveNanos(message, split),
    readNanos: (message, split) => (isRuntimeMessage(message) ? 0 : log.readNanos!(message, split)),
    skipsReader: isRuntimeMessage,
    writerNanos: (message) => (isRuntimeMessage(message) ? 0 : log.writerNanos!(message)),
    writeNanos: (message) => (isRuntimeMessage(message) ? 0 : log.writeNanos!(message)),
    sendNanos: (message, split) =>
      isRuntimeMessage(message) ? runtime.sendNanos(message, split) : log.sendNanos(message, split),
    timerNanos: (timer, split) =>
      isRuntimeTimer(timer) ? runtime.timerNanos(timer, split) : log.timerNanos(timer, split),
    // The two models have disjoint kinds of work, so one term is 0
    // (test/models/nightcore-boki/costs.test.ts).
    workNanos: (kind, amount, split) =>
      runtime.workNanos(kind, amount, split) + log.workNanos(kind, amount, split),
    cpuKind: RUNTIME,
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
    receiveNanos: (message, split) =>
      isRuntimeMessage(message) ? runtime.receiveNanos(message, split) : log.receiveNanos(message, split),
    sendNanos: (message, split) =>
      isRuntimeMessage(message) ? runtime.sendNanos(message, split) : log.sendNanos(message, split),
    timerNanos: (timer, split) => runtime.timerNanos(timer, split),
    workNanos: (kind, amount, split) => runtime.workNanos(kind, amount, split),
    cpuKind: RUNTIME,
    sizeBytes: (message) => (isRuntimeMessage(message) ? runtime.sizeBytes(message) : log.sizeBytes(message)),
    quotaCores: runtime.quotaCores,
    ...(runtime.idle === undefined ? {} : { idle: runtime.idle }),
  };
}
