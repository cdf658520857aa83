/**
 * A message queue like RabbitMQ. It acknowledges each published message and delivers messages in FIFO order,
 * round-robin over its consumers, up to each consumer's prefetch limit.
 *
 * If a consumer disconnects, its unacknowledged messages return to the front of the queue in their original
 * order. A message may therefore be processed twice. Messages are held in memory, and are lost only if the
 * queue itself crashes. Consumers do not register: the queue is configured with their addresses, and retries
 * a lost consumer after a pause.
 */

import type { Address, Effects, Machine } from "../../sim/machine.ts";
import { emptyFifo, type Fifo, fifoLength, push, putBack, take } from "../../sim/structures/fifo.ts";
import type { Bytes, Nanos } from "../../sim/units.ts";
import { RECONNECT_NANOS } from "../stores/messages.ts";
import type { ApplicationMessage, CallInput } from "./messages.ts";

export interface QueueConfig {
  readonly consumers: readonly Address[];
  /** The maximum number of unacknowledged messages per consumer. */
  readonly prefetch: number;
  /** The delay before a broken connection is reopened. Default: `RECONNECT_NANOS`. */
  readonly reconnectWaitNanos?: Nanos;
}

interface QueueMessage {
  readonly input: CallInput;
  readonly bytes: Bytes;
}

interface Consumer {
  readonly address: Address;
  connected: boolean;
  /** Keyed by delivery number, in delivery order. */
  readonly unacknowledged: Map<number, QueueMessage>;
}

export interface QueueState {
  readonly config: QueueConfig;
  readonly waiting: Fifo<QueueMessage>;
  readonly consumers: Consumer[];
  /** The index of the next consumer in round-robin order. */
  next: number;
  nextDelivery: number;
}

/** A timer is the index of a consumer to reconnect to. */
type QueueEffects = Effects<ApplicationMessage, number>;

export const queue: Machine<QueueConfig, QueueState, ApplicationMessage, number> = {
  start(config, out) {
    for (const consumer of config.consumers) out.watch(consumer);
    return {
      config,
      waiting: emptyFifo(),
      consumers: config.consumers.map((address) => ({
        address,
        connected: true,
        unacknowledged: new Map(),
      })),
      next: 0,
      // Numbering from the boot time keeps acknowledgements to an earlier incarnation from matching.
      nextDelivery: out.now,
    };
  },

  receive(state, from, message, out) {
    switch (message.kind) {
      case "publish": {
        const { exchange, connection, input, bytes } = message;
        push(state.waiting, { input, bytes });
        out.send(from, { kind: "storeReply", exchange, connection, replyBytes: 0, last: false }, connection);
        break;
      }
      case "acknowledge": {
        const consumer = state.consumers.find(({ address }) => address === from);
        if (consumer?.unacknowledged.delete(message.delivery) !== true) out.count("queue.strangeAcknowledge");
        break;
      }
      case "closed":
        loseConsumer(state, from, out);
        break;
      default:
        throw new Error(`a queue cannot handle a ${message.kind} message`);
    }
    deliver(state, out);
  },

  timeout(state, index, out) {
    const consumer = state.consumers[index]!;
    consumer.connected = true;
    out.watch(consumer.address);
    deliver(state, out);
  },
};

/** Delivers waiting messages until every consumer has reached its prefetch limit. */
function deliver(state: QueueState, out: QueueEffects): void {
  while (fifoLength(state.waiting) > 0) {
    const consumer = nextConsumer(state);
    if (consumer === undefined) return;
    const message = take(state.waiting)!;
    const delivery = state.nextDelivery++;
    consumer.unacknowledged.set(delivery, message);
    const { input, bytes } = message;
    out.send(consumer.address, { kind: "deliver", delivery, input, bytes });
  }
}

function nextConsumer(state: QueueState): Consumer | undefined {
  const { consumers, config } = state;
  for (let i = 0; i < consumers.length; i++) {
    const index = (state.next + i) % consumers.length;
    const consumer = consumers[index]!;
    if (!consumer.connected || consumer.unacknowledged.size >= config.prefetch) continue;
    state.next = (index + 1) % consumers.length;
    return consumer;
  }
  return undefined;
}

/**
 * Requeues the messages of a disconnected consumer. The queue watches only consumers, so `from` is never a
 * publisher.
 */
function loseConsumer(state: QueueState, from: Address, out: QueueEffects): void {
  const index = state.consumers.findIndex(({ address }) => address === from);
  const consumer = state.consumers[index]!;
  out.count("queue.redelivered", consumer.unacknowledged.size);
  putBack(state.waiting, [...consumer.unacknowledged.values()]);
  consumer.unacknowledged.clear();
  consumer.connected = false;
  out.setTimer(index, state.config.reconnectWaitNanos ?? RECONNECT_NANOS);
}
