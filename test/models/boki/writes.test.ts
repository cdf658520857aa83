/**
 * Tests how the log's servers send: batched per event-loop iteration, and to pipes through a Linux kernel
 * thread (docs/models/boki.md, "The deployment").
 */

import { expect, test } from "vitest";
import { append } from "../../../models/boki/client/log-api.ts";
import { COSTS, storageCosts } from "../../../models/boki/deployment/costs.ts";
import type { BokiMessage } from "../../../models/boki/protocol/messages.ts";
import type { TracedInput } from "../../../sim/trace/records.ts";
import type { Tracer } from "../../../sim/trace/tracer.ts";
import { MICROSECOND, MILLISECOND } from "../../../sim/units.ts";
import { run } from "./deployment.ts";

const WAKE = 4 * MICROSECOND;
const PIPE = MICROSECOND;

function* appendOnce() {
  yield* append([1], 100);
  return { output: null };
}

/** Returns the messages of a run in which the given number of functions append simultaneously. */
function messagesOf(appends: number): TracedInput[] {
  let tracer!: Tracer;
  run({
    free: false,
    nanos: 5 * MILLISECOND,
    network: {
      latency: { kind: "constant", value: 50 * MICROSECOND },
      pipeLatency: { kind: "constant", value: PIPE },
      wakeLatency: { kind: "constant", value: WAKE },
      cpuJitter: { kind: "constant", value: 1 },
    },
    programs: { appendOnce },
    calls: Array.from({ length: appends }, () => ({
      atNanos: 0,
      logBook: 1,
      program: "appendOnce",
      args: null,
    })),
    prepare({ simulation }) {
      tracer = simulation.trace();
    },
  });
  return [...tracer.inputs()].filter(({ kind }) => kind === "message");
}

test("the replicas of a record are sent sequentially", () => {
  const left = messagesOf(1).flatMap(({ name, nanos }) => (name === "replicate" ? [nanos.sent!] : []));
  expect(left.map((nanos) => nanos - left[0]!)).toEqual([0, COSTS.tcpSend, 2 * COSTS.tcpSend]);
});

test("a busy engine sends several records to a storage node in one write", () => {
  const copies = messagesOf(24).filter(({ name }) => name === "replicate");
  const writes = Map.groupBy(copies, ({ from, process, nanos }) => `${from} ${process} ${nanos.sent}`);
  expect(copies).toHaveLength(3 * 24);
  expect(writes.size).toBeLessThan(copies.length);
});

test("a result wakes a Linux kernel thread on its way to the function", () => {
  const { nanos } = messagesOf(1).find(({ name }) => name === "opResult")!;
  expect(nanos.arrived! - nanos.sent!).toBe(WAKE + Math.round((2 / 3) * COSTS.pipeWrite) + PIPE);
});

test("an I/O thread pays for submitting the next read, but the ZooKeeper client reads directly", () => {
  const [usual, without] = [COSTS, { ...COSTS, kernelWorker: 0 }].map((costs) => storageCosts(costs, 1));
  const more = (kind: string) =>
    usual!.receiveNanos({ kind } as BokiMessage) - without!.receiveNanos({ kind } as BokiMessage);
  expect(["readAt", "zkEvents"].map(more)).toEqual([COSTS.kernelWorker, 0]);
});
