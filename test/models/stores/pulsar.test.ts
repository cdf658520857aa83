import fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  type BrokerState,
  type PulsarMessage,
  type PulsarQuestions,
  pulsar,
} from "../../../models/stores/pulsar.ts";
import { bookie } from "../../../models/stores/pulsar-bookie.ts";
import { MILLISECOND, SECOND } from "../../../sim/units.ts";
import { addProbe, bareNetwork, receivedBy } from "../applications/probe.ts";
import { addUser, type Command, type Delivery, requestOf, runWithCrashes } from "./queue-users.ts";

const TOPIC = "jobs of today";
const BROKER = 3;
const PARTITIONS = 3;

/**
 * Three bookies, a broker and consumers. A message is published every 2 ms, round-robin over the partitions.
 */
function consume(
  consumers: number,
  messages: number,
  crashes: Parameters<typeof runWithCrashes>[1] = [],
  everyNanos = 2 * MILLISECOND,
) {
  const simulation = bareNetwork();
  const bookies = [0, 1, 2];
  for (const i of bookies)
    simulation.addProcess({ name: `bookie ${i}`, role: "store", machine: bookie, config: undefined });
  simulation.addProcess({ name: "broker", role: "store", machine: pulsar, config: { bookies } });
  const deliveries: Delivery[] = [];
  for (let i = 0; i < consumers; i++) {
    addUser(simulation, `consumer ${i}`, {
      to: BROKER,
      deliveries,
      workNanos: consumers > 1 ? 3 * MILLISECOND : 0,
      messageOf: (answer) => (answer as PulsarMessage | undefined)?.message,
      next: (answer): Command => {
        const id = (answer as PulsarMessage | undefined)?.id;
        const receive: PulsarQuestions["receive"] = { topic: TOPIC, waitNanos: 50 * MILLISECOND };
        return ["receive", id === undefined ? receive : { ...receive, acknowledges: id }];
      },
    });
  }
  const script = Array.from({ length: messages }, (_, message) => {
    const question = { topic: TOPIC, partition: message % PARTITIONS, message };
    return { atNanos: message * everyNanos, to: BROKER, message: requestOf(message, "send", question) };
  });
  const producer = addProbe(simulation, "producer", { script });
  runWithCrashes(simulation, crashes, 3 * SECOND);
  const pushes = receivedBy(simulation, producer).map(({ atNanos, message }) => {
    if (message.kind !== "storeReply") throw new Error("a producer gets replies");
    return atNanos - message.exchange * everyNanos;
  });
  return { deliveries, pushes, state: simulation.stateOf(BROKER) as BrokerState };
}

const all = (count: number) => Array.from({ length: count }, (_, i) => i);

describe("Pulsar", () => {
  test("delivers each message once, in order within each partition", () => {
    const { deliveries, pushes, state } = consume(1, 90);
    expect(pushes).toHaveLength(90);
    const taken = deliveries.map(({ message }) => message as number);
    for (const partition of all(PARTITIONS)) {
      const own = taken.filter((message) => message % PARTITIONS === partition);
      expect(own).toEqual(all(30).map((i) => i * PARTITIONS + partition));
    }
    expect([state.entries.size, state.unacknowledged.size]).toEqual([0, 0]);
  });

  test("acknowledges a message once all bookies have synced it with group commit", () => {
    const { pushes } = consume(0, 200);
    expect(Math.min(...pushes)).toBeGreaterThan(MILLISECOND);
    expect(pushes.toSorted((a, b) => a - b)[100]).toBeLessThan(3 * MILLISECOND);
  });

  test("polls a partition every 10 ms, and reads immediately after an idle period", () => {
    const took = (everyNanos: number) =>
      consume(4, 60, [], everyNanos)
        .deliveries.map(({ message, atNanos }) => atNanos - (message as number) * everyNanos)
        .sort((a, b) => a - b);
    const busy = took(MILLISECOND);
    expect(busy[30]).toBeGreaterThan(5 * MILLISECOND);
    expect(busy.at(-1)).toBeLessThan(20 * MILLISECOND);
    // Each partition has a message every 24 ms.
    expect(took(8 * MILLISECOND)[30]).toBeLessThan(3 * MILLISECOND);
  });

  test("loses no message when consumers and bookies crash", () => {
    let twice = 0;
    const who = fc.constantFrom(0, 1, 2, 4, 5);
    const crash = fc.record({ atMillis: fc.integer({ min: 0, max: 250 }), who });
    fc.assert(
      fc.property(fc.array(crash, { maxLength: 12 }), (crashes) => {
        const { deliveries, pushes, state } = consume(2, 100, crashes);
        expect(pushes).toHaveLength(100);
        expect(new Set(deliveries.map(({ message }) => message)).size).toBe(100);
        expect([state.entries.size, state.unacknowledged.size]).toEqual([0, 0]);
        if (deliveries.length > 100) twice++;
      }),
      { numRuns: 30, seed: 1 },
    );
    expect(twice).toBeGreaterThan(5);
  });
});
