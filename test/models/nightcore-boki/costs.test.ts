import { describe, expect, test } from "vitest";
import {
  COSTS as LOG_COSTS,
  engineCosts as logEngineCosts,
  workerCosts as logWorkerCosts,
} from "../../../models/boki/deployment/costs.ts";
import { PING } from "../../../models/boki/protocol/zookeeper-session.ts";
import {
  COSTS,
  engineCosts,
  workerCosts as runtimeWorkerCosts,
} from "../../../models/nightcore/deployment/costs.ts";
import { ENGINE_WORK, LAUNCHES, RECONNECT } from "../../../models/nightcore/engine/state.ts";
import { CALL_TIMEOUT } from "../../../models/nightcore/gateway/gateway.ts";
import { NIGHTCORE_DEFAULTS } from "../../../models/nightcore/protocol/config.ts";
import { joinedCosts, workerCosts } from "../../../models/nightcore-boki/costs.ts";
import { type CombinedMessage, isRuntimeMessage } from "../../../models/nightcore-boki/messages.ts";
import { isRuntimeTimer } from "../../../models/nightcore-boki/timers.ts";

const runtime = engineCosts(COSTS, NIGHTCORE_DEFAULTS);
const log = logEngineCosts(LOG_COSTS);
const costs = joinedCosts(runtime, log);

describe("an engine with a shared log", () => {
  test("tells the runtime's timers from the log's", () => {
    for (const timer of [RECONNECT, LAUNCHES, CALL_TIMEOUT]) expect(isRuntimeTimer(timer)).toBe(true);
    // Index timers are named by their log's number.
    for (const timer of [PING, "repair", 0, 65_537]) expect(isRuntimeTimer(timer)).toBe(false);
  });

  test("handles ZooKeeper events on a dedicated thread, and everything else on the I/O threads", () => {
    const poolOf = (message: object) => costs.pool!(message as CombinedMessage, undefined);
    expect(poolOf({ kind: "zkEvents" })).toBe(1);
    for (const kind of ["dispatch", "invoke", "append", "metalogs"]) expect(poolOf({ kind })).toBe(0);
    expect(costs.pool!(undefined, PING)).toBe(1);
    expect(costs.pool!(undefined, RECONNECT)).toBe(0);
  });

  test("charges each message as the model that it belongs to does", () => {
    const append = { kind: "append", dataBytes: 100, tags: [] } as unknown as CombinedMessage;
    const done = { kind: "done", output: { bytes: 10 } } as unknown as CombinedMessage;
    expect([append, done].map((each) => isRuntimeMessage(each))).toEqual([false, true]);
    expect(costs.receiveNanos(append)).toBe(log.receiveNanos(append as never));
    expect(costs.readNanos!(append)).toBe(log.readNanos!(append as never));
    expect(costs.readNanos!(append)).toBeGreaterThan(0);
    expect([append, done].map((each) => costs.skipsReader!(each))).toEqual([false, true]);
    expect(costs.receiveNanos(done)).toBe(runtime.receiveNanos(done as never));
    expect(costs.receiveNanos(append)).not.toBe(costs.receiveNanos(done));
  });

  test("writes log messages as Boki's engine does, and runtime messages as Nightcore's does", () => {
    const sent = ["replicate", "opResult", "done"].map((kind) => ({ kind }) as unknown as CombinedMessage);
    expect(sent.map((each) => costs.writerNanos!(each) > 0)).toEqual([false, true, false]);
    expect(costs.writeNanos!(sent[0]!)).toBe(LOG_COSTS.tcpSend);
    expect(costs.writeNanos!(sent[2]!)).toBe(0);
  });

  test("charges no work twice, because the two models' kinds of work are disjoint", () => {
    for (const kind of Object.values(ENGINE_WORK)) {
      expect(costs.workNanos(kind, 3)).toBe(runtime.workNanos(kind, 3));
      expect(runtime.workNanos(kind, 3)).toBeGreaterThan(0);
    }
    for (const kind of ["complete", "indexSearch", "blockedReadCheck"]) {
      expect(costs.workNanos(kind, 3)).toBe(log.workNanos(kind, 3));
      expect(log.workNanos(kind, 3)).toBeGreaterThan(0);
    }
  });
});

describe("a function process whose code uses the log", () => {
  const ofRuntime = runtimeWorkerCosts(COSTS, NIGHTCORE_DEFAULTS, "python", (kind) =>
    kind === "json" ? 7 : 0,
  );
  const ofLog = logWorkerCosts(LOG_COSTS);
  const ofBoth = workerCosts(ofRuntime, ofLog);

  test("is charged as Boki's library for log operations, and by its own language for everything else", () => {
    const read = { kind: "read" } as unknown as CombinedMessage;
    const result = { kind: "opResult", record: undefined } as unknown as CombinedMessage;
    const invoke = { kind: "invoke", inputBytes: 10 } as unknown as CombinedMessage;
    expect(ofBoth.sendNanos(read)).toBe(ofLog.sendNanos(read as never));
    expect(ofBoth.receiveNanos(result)).toBe(ofLog.receiveNanos(result as never));
    expect(ofBoth.sendNanos(invoke)).toBe(ofRuntime.sendNanos(invoke as never));
    expect(ofBoth.sizeBytes(read)).toBe(2_560);
    expect(ofBoth.sizeBytes(invoke)).toBe(1_024);
    expect(ofBoth.workNanos("json", 1)).toBe(7);
    expect(ofBoth.timerNanos("log")).toBe(ofRuntime.timerNanos("log"));
  });
});
