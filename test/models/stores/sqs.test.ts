import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { type SqsMessage, type SqsQuestions, type SqsState, sqs } from "../../../models/stores/sqs.ts";
import { MILLISECOND, SECOND } from "../../../sim/units.ts";
import { addProbe, bareNetwork, ofKind, receivedBy } from "../applications/probe.ts";
import { addUser, type Command, type Delivery, requestOf, runWithCrashes } from "./queue-users.ts";

const QUEUE = "jobs";

/** Sends a message every 2 ms. Consumers delete each message before they receive the next. */
function consume(consumers: number, messages: number, crashes: Parameters<typeof runWithCrashes>[1]) {
  const simulation = bareNetwork();
  const service = 0;
  simulation.addProcess({ name: "sqs", role: "store", machine: sqs, config: undefined });
  const deliveries: Delivery[] = [];
  const receive: SqsQuestions["receive"] = {
    queue: QUEUE,
    waitNanos: 200 * MILLISECOND,
    visibilityNanos: 100 * MILLISECOND,
  };
  for (let i = 0; i < consumers; i++) {
    addUser(simulation, `consumer ${i}`, {
      to: service,
      deliveries,
      workNanos: consumers > 1 ? 3 * MILLISECOND : 0,
      messageOf: (answer) => (answer as SqsMessage | undefined)?.message,
      next: (answer): Command => {
        const receipt = (answer as SqsMessage | undefined)?.receipt;
        return receipt === undefined
          ? ["receive", receive]
          : ["delete", { queue: QUEUE, receipts: [receipt] } satisfies SqsQuestions["delete"]];
      },
    });
  }
  const script = Array.from({ length: messages }, (_, message) => ({
    atNanos: message * 2 * MILLISECOND,
    to: service,
    message: requestOf(message, "send", { queue: QUEUE, message } satisfies SqsQuestions["send"]),
  }));
  addProbe(simulation, "producer", { script });
  runWithCrashes(simulation, crashes, 3 * SECOND);
  return { deliveries, state: simulation.stateOf(service) as SqsState };
}

describe("SQS", () => {
  test("delivers each message once if consumers delete it in time", () => {
    const { deliveries, state } = consume(4, 100, []);
    expect(deliveries.map(({ message }) => message as number).sort((a, b) => a - b)).toEqual(
      Array.from({ length: 100 }, (_, i) => i),
    );
    expect(state.hidden.size).toBe(0);
  });

  test("redelivers the messages of consumers that crash", () => {
    let twice = 0;
    const crash = fc.record({
      atMillis: fc.integer({ min: 0, max: 250 }),
      who: fc.integer({ min: 1, max: 3 }),
    });
    fc.assert(
      fc.property(fc.array(crash, { maxLength: 12 }), (crashes) => {
        const { deliveries, state } = consume(3, 100, crashes);
        expect(new Set(deliveries.map(({ message }) => message)).size).toBe(100);
        expect(state.hidden.size).toBe(0);
        if (deliveries.length > 100) twice++;
      }),
      { numRuns: 30, seed: 1 },
    );
    expect(twice).toBeGreaterThan(5);
  });

  describe("a delete after the visibility timeout", () => {
    /** Sends one message and then these commands, a second apart. Each is computed from the earlier results. */
    function resultsOf(...commands: ((results: SqsMessage[]) => Command)[]) {
      const results: SqsMessage[] = [];
      const send = (): Command => ["send", { queue: QUEUE, message: "a" }];
      // Receipts depend only on the earlier requests, so each longer script repeats the earlier results.
      const script: { atNanos: number; to: number; message: ReturnType<typeof requestOf> }[] = [];
      for (const [i, next] of [send, ...commands].entries()) {
        script.push({ atNanos: i * SECOND, to: 0, message: requestOf(i, ...next(results)) });
        const simulation = bareNetwork();
        simulation.addProcess({ name: "sqs", role: "store", machine: sqs, config: undefined });
        const client = addProbe(simulation, "client", { script });
        simulation.start();
        simulation.run((i + 1) * SECOND);
        if (i > 0) results.push(ofKind(simulation, client, "storeReply")[i]!.value as SqsMessage);
      }
      return results;
    }
    const receive = (): Command => [
      "receive",
      { queue: QUEUE, waitNanos: MILLISECOND, visibilityNanos: MILLISECOND },
    ];
    const remove =
      (delivery: number) =>
      (results: SqsMessage[]): Command => [
        "delete",
        { queue: QUEUE, receipts: [results[delivery]!.receipt] },
      ];

    test("deletes the message once if the receipt is the latest", () => {
      expect(resultsOf(receive, remove(0), remove(0), receive)).toMatchObject([
        { received: 1 },
        1,
        0,
        undefined,
      ]);
    });

    test("has no effect if the message has been delivered again", () => {
      expect(resultsOf(receive, receive, remove(0), receive, remove(3), receive)).toMatchObject([
        { received: 1 },
        { received: 2 },
        0,
        { received: 3 },
        1,
        undefined,
      ]);
    });
  });

  test("returns from a short poll immediately, sometimes empty although the queue has a message", () => {
    const simulation = bareNetwork();
    simulation.addProcess({ name: "sqs", role: "store", machine: sqs, config: undefined });
    const receive = { queue: QUEUE, visibilityNanos: MILLISECOND };
    const script = Array.from({ length: 101 }, (_, i) => ({
      atNanos: i * 200 * MILLISECOND,
      to: 0,
      message:
        i === 0 ? requestOf(i, "send", { queue: QUEUE, message: "a" }) : requestOf(i, "receive", receive),
    }));
    const asking = addProbe(simulation, "asking", { script });
    simulation.start();
    simulation.run(30 * SECOND);
    const found = ofKind(simulation, asking, "storeReply").filter(({ value }) => value !== undefined);
    expect(found.length).toBeGreaterThan(30);
    expect(found.length).toBeLessThan(70);
    const counts = found.map(({ value }) => (value as SqsMessage).received);
    expect(counts).toEqual(counts.map((_, i) => i + 1));
  });

  test("makes a concurrent sender reconnect repeatedly, and a sequential one connect once", () => {
    const medianOf = (senders: number) => {
      const simulation = bareNetwork();
      simulation.addProcess({ name: "sqs", role: "store", machine: sqs, config: undefined });
      const script = Array.from({ length: 400 }, (_, i) => ({
        atNanos: Math.floor(i / senders) * SECOND,
        to: 0,
        message: requestOf(i, "send", { queue: QUEUE, message: i }),
      }));
      const asking = addProbe(simulation, "asking", { script });
      simulation.start();
      simulation.run(401 * SECOND);
      const took = receivedBy(simulation, asking).map(({ atNanos }) => atNanos % SECOND);
      return took.sort((a, b) => a - b)[200]!;
    };
    expect(medianOf(20) - medianOf(1)).toBeGreaterThan(2 * MILLISECOND);
  });
});
