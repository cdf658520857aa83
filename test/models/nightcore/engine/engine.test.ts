import { describe, expect, test } from "vitest";
import { LAUNCHES, RECONNECT } from "../../../../models/nightcore/engine/state.ts";
import { NIGHTCORE_DEFAULTS, RELEASED } from "../../../../models/nightcore/protocol/config.ts";
import { CLIENT_MAX, callIdOf } from "../../../../models/nightcore/protocol/messages.ts";
import { MILLISECOND, SECOND } from "../../../../sim/units.ts";
import {
  callFromGateway,
  connect,
  done,
  fakeEngine,
  GATEWAY,
  invoke,
  launcherOf,
  processOf,
  startWorkers,
  takeKind,
  takeSent,
} from "../fake-engine.ts";

const ONE = { minWorkers: 1, maxWorkers: 1 };
const TWO = { minWorkers: 2, maxWorkers: 2 };

describe("an engine and its gateway", () => {
  test("sends a handshake over every connection of every thread", () => {
    const fake = fakeEngine([ONE], { engineThreads: 2, connectionsPerThread: 3 });
    const hellos = takeSent(fake);
    expect(hellos.map(({ connection }) => connection)).toEqual([0, 1, 2, 3, 4, 5]);
    expect(hellos.map(({ message }) => message.kind)).toEqual(new Array(6).fill("engineHello"));
    expect(fake.watched).toContain(GATEWAY);
  });

  test("an external call goes to an idle worker, and its result to the gateway", () => {
    const fake = fakeEngine([ONE]);
    const [[worker]] = startWorkers(fake) as [[number]];
    callFromGateway(fake, 5);
    expect(takeSent(fake)).toEqual([
      {
        to: processOf(worker),
        connection: worker,
        message: expect.objectContaining({ kind: "dispatch", client: worker, call: 5, method: 0 }),
      },
    ]);
    done(fake, worker, 5, { bytes: 12, processingNanos: 300 });
    expect(takeSent(fake)).toEqual([
      {
        to: GATEWAY,
        connection: 0,
        message: {
          kind: "externalDone",
          call: 5,
          connection: 0,
          ok: true,
          output: { bytes: 12, of: 5, request: 7 },
          processingNanos: 300,
        },
      },
    ]);
  });

  test("replies use their own thread's connections round-robin", () => {
    const fake = fakeEngine([ONE], { engineThreads: 2, connectionsPerThread: 2 });
    const [[worker]] = startWorkers(fake) as [[number]];
    const used = [1, 1, 0, 1, 0].map((thread, i) => {
      fake.thread = thread;
      callFromGateway(fake, i + 1);
      done(fake, worker, i + 1);
      return takeKind(fake, "externalDone")[0]!.connection;
    });
    expect(used).toEqual([1, 3, 0, 1, 2]);
  });

  test("a freed worker gets its next call before the previous result is sent", () => {
    const fake = fakeEngine([ONE]);
    const [[worker]] = startWorkers(fake) as [[number]];
    callFromGateway(fake, 1);
    callFromGateway(fake, 2);
    takeSent(fake);
    done(fake, worker, 1);
    expect(takeSent(fake).map(({ message }) => message)).toEqual([
      expect.objectContaining({ kind: "dispatch", call: 2 }),
      expect.objectContaining({ kind: "externalDone", call: 1 }),
    ]);
  });

  test("a large payload goes through a file, which the engine creates and removes", () => {
    const fake = fakeEngine([ONE]);
    const [[worker]] = startWorkers(fake) as [[number]];
    fake.worked.clear();
    callFromGateway(fake, 1, 0, 960);
    done(fake, worker, 1, { bytes: 960 });
    expect(fake.worked).toEqual(new Map());
    callFromGateway(fake, 2, 0, 961);
    done(fake, worker, 2, { bytes: 4_000 });
    expect(fake.worked).toEqual(
      new Map([
        ["createFile", 961],
        ["readFile", 4_000],
        ["removeFile", 2],
      ]),
    );
  });

  test("a completion is accepted only once, and only from the worker that runs the call", () => {
    const fake = fakeEngine([TWO]);
    const [[first, second]] = startWorkers(fake) as [[number, number]];
    callFromGateway(fake, 1);
    takeSent(fake);
    done(fake, first, 1);
    done(fake, second, 2);
    expect(takeSent(fake)).toEqual([]);
    done(fake, second, 1);
    expect(takeKind(fake, "externalDone").map(({ call }) => call)).toEqual([1]);
    done(fake, second, 1);
    expect(takeSent(fake)).toEqual([]);
    expect(fake.counters.get("engine.completionIgnored")).toBe(3);
  });
});

describe("an internal call", () => {
  test("goes to a worker of its function, and its result to the worker that made it", () => {
    const fake = fakeEngine([ONE, ONE]);
    const [[a], [b]] = startWorkers(fake) as [[number], [number]];
    callFromGateway(fake, 1);
    takeSent(fake);
    const call = callIdOf(a, 0);
    invoke(fake, a, call, 1, 1);
    expect(takeSent(fake).map(({ to, message }) => [to, message.kind])).toEqual([[processOf(b), "dispatch"]]);
    done(fake, b, call, { ok: false, bytes: 3 });
    expect(takeSent(fake)).toEqual([
      {
        to: processOf(a),
        connection: a,
        message: expect.objectContaining({ kind: "returned", client: a, call, ok: false }),
      },
    ]);
    // The caller still holds its worker, so its function still has one running call.
    expect(fake.state.dispatchers.map(({ running }) => running)).toEqual([1, 0]);
  });

  test("with nestedPipes names its reply address, and the engine does not forward its result", () => {
    const fake = fakeEngine([ONE, ONE], { nestedPipes: true });
    const [[a], [b]] = startWorkers(fake) as [[number], [number]];
    callFromGateway(fake, 1);
    takeSent(fake);
    invoke(fake, a, callIdOf(a, 0), 1, 1);
    expect(takeKind(fake, "dispatch")[0]!.replyTo).toEqual({ process: processOf(a), client: a });
    done(fake, b, callIdOf(a, 0));
    expect(takeSent(fake)).toEqual([]);
  });

  test("that is asynchronous is acknowledged immediately, and its result is discarded", () => {
    const fake = fakeEngine([ONE, ONE]);
    const [[a], [b]] = startWorkers(fake) as [[number], [number]];
    callFromGateway(fake, 1);
    takeSent(fake);
    const call = callIdOf(a, 0);
    fake.now = MILLISECOND;
    invoke(fake, a, call, 1, 1, { async: true });
    expect(takeSent(fake).map(({ message }) => message)).toEqual([
      expect.objectContaining({ kind: "dispatch", client: b, call }),
      expect.objectContaining({ kind: "returned", client: a, call, ok: true }),
    ]);
    done(fake, a, 1);
    expect(takeKind(fake, "externalDone")).toHaveLength(1);
    done(fake, b, call);
    expect(takeSent(fake)).toEqual([]);
  });

  test("to an unknown method fails; as released, the caller is not notified", () => {
    for (const [settings, answers] of [
      [{}, ["returned"]],
      [RELEASED, []],
    ] as const) {
      const fake = fakeEngine([ONE], settings);
      const [[a]] = startWorkers(fake) as [[number]];
      callFromGateway(fake, 1);
      takeSent(fake);
      invoke(fake, a, callIdOf(a, 0), 1, 99);
      expect(takeSent(fake).map(({ message }) => message.kind)).toEqual(answers);
      expect(fake.counters.get("engine.unknownMethod")).toBe(1);
    }
  });

  test("has the queueing of its descendants subtracted from its processing time", () => {
    const fake = fakeEngine([ONE, ONE, ONE]);
    const [[a], [b], [c]] = startWorkers(fake) as [[number], [number], [number]];
    const at = (micros: number) => {
      fake.now = micros * 1_000;
    };
    // The two callee functions are busy until 50 and 200.
    callFromGateway(fake, 8, 1);
    callFromGateway(fake, 9, 2);
    at(10);
    callFromGateway(fake, 1, 0);
    at(20);
    invoke(fake, a, callIdOf(a, 0), 1, 1); // Waits 30.
    at(50);
    done(fake, b, 8);
    at(60);
    invoke(fake, b, callIdOf(b, 0), callIdOf(a, 0), 2); // Waits 140.
    at(200);
    done(fake, c, 9);
    at(210);
    done(fake, c, callIdOf(b, 0));
    at(230);
    done(fake, b, callIdOf(a, 0));
    at(300);
    done(fake, a, 1);
    const [top, middle] = fake.state.dispatchers;
    expect(top!.runningMicros.mean).toBe(290);
    expect(top!.processingMicros.mean).toBe(290 - 30 - 140);
    // The middle function completed two calls, with processing times 50 and 210 - 170.
    expect(middle!.processingMicros).toEqual({ samples: 2, mean: 45 });
  });

  test("that fails does not update its function's averages", () => {
    const fake = fakeEngine([ONE]);
    const [[a]] = startWorkers(fake) as [[number]];
    callFromGateway(fake, 1);
    fake.now = MILLISECOND;
    done(fake, a, 1, { ok: false });
    const { runningMicros, handlerMicros, processingMicros } = fake.state.dispatchers[0]!;
    expect([runningMicros, handlerMicros, processingMicros].map(({ samples }) => samples)).toEqual([0, 0, 0]);
  });
});

describe("launchers and workers", () => {
  test("the engine requests minWorkers initial workers from a launcher, or 4 by default", () => {
    const fake = fakeEngine([{ minWorkers: 0 }, {}, { minWorkers: 3 }], RELEASED);
    expect(startWorkers(fake).map((clients) => clients.length)).toEqual([0, 4, 3]);
  });

  test("a second launcher for a function is rejected", () => {
    const fake = fakeEngine([ONE]);
    startWorkers(fake);
    fake.receive(55, { kind: "launcherHello", fn: 0 });
    expect(takeSent(fake)).toEqual([
      { to: 55, connection: 0, message: { kind: "launcherWelcome", accepted: false } },
    ]);
  });

  test("a call dispatched before the channel is open is sent after the welcome", () => {
    const fake = fakeEngine([ONE]);
    fake.receive(launcherOf(0), { kind: "launcherHello", fn: 0 });
    callFromGateway(fake, 1);
    const { client } = takeKind(fake, "createWorker")[0]!;
    connect(fake, client, 0);
    expect(takeSent(fake).map(({ message }) => message.kind)).toEqual(["workerWelcome", "dispatch"]);
  });

  test("a worker that was never requested is ignored", () => {
    const fake = fakeEngine([ONE]);
    startWorkers(fake);
    connect(fake, 77, 0);
    connect(fake, 1, 0);
    expect(takeSent(fake)).toEqual([]);
    expect(fake.counters.get("engine.strangeWorker")).toBe(2);
  });

  test("a launch that times out is replaced; as released, it counts forever", () => {
    for (const [settings, again] of [
      [{}, 1],
      [RELEASED, 0],
    ] as const) {
      const fake = fakeEngine([ONE], settings);
      fake.receive(launcherOf(0), { kind: "launcherHello", fn: 0 });
      takeSent(fake);
      fake.now = NIGHTCORE_DEFAULTS.launchTimeoutNanos;
      if (fake.timers.has(LAUNCHES)) fake.timeout(LAUNCHES);
      expect(takeKind(fake, "createWorker")).toHaveLength(again);
      if (again === 0) continue;
      // The second worker connects, and then the first, for which there is no room left.
      connect(fake, 2, 0);
      takeSent(fake);
      connect(fake, 1, 0);
      expect(takeKind(fake, "stopWorker")).toEqual([{ kind: "stopWorker", client: 1 }]);
    }
  });

  test("worker IDs end at 16,383: no more workers are requested, and as released the engine aborts", () => {
    for (const [settings, crashed] of [
      [{}, undefined],
      [RELEASED, SECOND],
    ] as const) {
      const fake = fakeEngine([{ minWorkers: CLIENT_MAX + 1 }], settings);
      fake.receive(launcherOf(0), { kind: "launcherHello", fn: 0 });
      expect(takeKind(fake, "createWorker")).toHaveLength(CLIENT_MAX);
      expect(fake.crashed).toBe(crashed);
    }
  });
});

describe("the death of a worker", () => {
  test("while idle: it gets no more calls, and the pool is refilled", () => {
    const fake = fakeEngine([TWO]);
    const [[first, second]] = startWorkers(fake) as [[number, number]];
    fake.receive(processOf(second), { kind: "closed" });
    expect(takeKind(fake, "createWorker")).toHaveLength(1);
    callFromGateway(fake, 1);
    expect(takeKind(fake, "dispatch")[0]!.client).toBe(first);
  });

  test("while running an external call: the call fails", () => {
    const fake = fakeEngine([ONE]);
    const [[worker]] = startWorkers(fake) as [[number]];
    callFromGateway(fake, 1);
    takeSent(fake);
    fake.receive(processOf(worker), { kind: "closed" });
    expect(takeSent(fake).map(({ message }) => message)).toEqual([
      expect.objectContaining({ kind: "externalDone", call: 1, ok: false }),
      expect.objectContaining({ kind: "createWorker" }),
    ]);
    expect(fake.state.dispatchers[0]!.running).toBe(0);
  });

  test.each([false, true])(
    "while running an internal call: the caller is notified (nestedPipes: %s)",
    (nestedPipes) => {
      const fake = fakeEngine([ONE, ONE], { nestedPipes });
      const [[a], [b]] = startWorkers(fake) as [[number], [number]];
      callFromGateway(fake, 1);
      invoke(fake, a, callIdOf(a, 0), 1, 1);
      takeSent(fake);
      fake.receive(processOf(b), { kind: "closed" });
      expect(takeKind(fake, "returned")).toEqual([
        expect.objectContaining({ client: a, call: callIdOf(a, 0), ok: false }),
      ]);
    },
  );

  test("as released: its call never gets a result, and counts against the limit forever", () => {
    const fake = fakeEngine([ONE], RELEASED);
    const [[worker]] = startWorkers(fake) as [[number]];
    callFromGateway(fake, 1);
    takeSent(fake);
    fake.receive(processOf(worker), { kind: "closed" });
    expect(takeSent(fake)).toEqual([]);
    expect(fake.state.dispatchers[0]).toMatchObject({ running: 1, workers: 0 });
    // The call's record is freed nevertheless.
    expect(fake.state.freeRecords).toHaveLength(fake.state.tracingLog.length);
  });

  test("while its callee is running: the result is dropped; as released, the engine aborts", () => {
    for (const settings of [{}, RELEASED]) {
      const fake = fakeEngine([ONE, ONE], settings);
      const [[a], [b]] = startWorkers(fake) as [[number], [number]];
      callFromGateway(fake, 1);
      invoke(fake, a, callIdOf(a, 0), 1, 1, { inputBytes: 5_000 });
      fake.receive(processOf(a), { kind: "closed" });
      takeSent(fake);
      done(fake, b, callIdOf(a, 0));
      expect(takeSent(fake)).toEqual([]);
      expect(fake.crashed).toBe(settings === RELEASED ? SECOND : undefined);
      // The engine sweeps the caller's files and its output, and removes the input file, which no other
      // process would.
      expect(fake.worked.get("removeFile")).toBe(settings === RELEASED ? undefined : 3);
    }
  });

  test("while a call that it made is queued: that call is dropped", () => {
    const fake = fakeEngine([ONE, ONE]);
    const [[a], [b]] = startWorkers(fake) as [[number], [number]];
    callFromGateway(fake, 1);
    callFromGateway(fake, 2, 1);
    invoke(fake, a, callIdOf(a, 0), 1, 1);
    fake.receive(processOf(a), { kind: "closed" });
    takeSent(fake);
    done(fake, b, 2);
    expect(takeSent(fake).map(({ message }) => message.kind)).toEqual(["externalDone"]);
    expect(fake.state.freeRecords).toHaveLength(fake.state.tracingLog.length);
  });

  test("without a notification is detected when its process does not know the worker", () => {
    const fake = fakeEngine([ONE]);
    const [[a]] = startWorkers(fake) as [[number]];
    callFromGateway(fake, 1);
    takeSent(fake);
    fake.receive(processOf(a) + 1, { kind: "workerGone", client: a });
    expect(fake.state.dispatchers[0]).toMatchObject({ workers: 1 });
    fake.receive(processOf(a), { kind: "workerGone", client: a });
    expect(fake.state.dispatchers[0]).toMatchObject({ workers: 0, running: 0 });
    expect(
      takeSent(fake)
        .map(({ message }) => message.kind)
        .sort(),
    ).toEqual(["createWorker", "externalDone"]);
  });

  test("before its channel opens: as released, it stays in the pool and its calls never get a result", () => {
    const fake = fakeEngine([ONE], RELEASED);
    const [[a]] = startWorkers(fake) as [[number]];
    fake.receive(processOf(a), { kind: "workerGone", client: a });
    callFromGateway(fake, 1);
    expect(takeKind(fake, "dispatch")).toEqual([expect.objectContaining({ client: a, call: 1 })]);
    fake.receive(processOf(a), { kind: "workerGone", client: a });
    expect(takeSent(fake)).toEqual([]);
    expect(fake.state.dispatchers[0]).toMatchObject({ workers: 1, running: 1 });
  });

  test("in a shared process removes all workers of that process", () => {
    const fake = fakeEngine([TWO]);
    fake.receive(launcherOf(0), { kind: "launcherHello", fn: 0 });
    for (const { client } of takeKind(fake, "createWorker"))
      fake.receive(500, { kind: "workerHello", client, fn: 0 });
    fake.receive(500, { kind: "closed" });
    expect(fake.state.dispatchers[0]).toMatchObject({ workers: 0, idle: [] });
  });
});

describe("the loss of a launcher or the gateway", () => {
  test("a restarted launcher refills the pool; as released, it starts the initial workers again", () => {
    for (const [settings, created] of [
      [{}, 0],
      [RELEASED, 2],
    ] as const) {
      const fake = fakeEngine([TWO], settings);
      startWorkers(fake);
      fake.receive(launcherOf(0), { kind: "closed" });
      fake.receive(launcherOf(0), { kind: "launcherHello", fn: 0 });
      expect(takeKind(fake, "createWorker")).toHaveLength(created);
    }
  });

  test("an engine reconnects to the gateway with backoff, and sends it no replies to old calls", () => {
    const fake = fakeEngine([ONE]);
    const [[worker]] = startWorkers(fake) as [[number]];
    callFromGateway(fake, 1);
    callFromGateway(fake, 2);
    fake.receive(GATEWAY, { kind: "closed" });
    expect(fake.timers.get(RECONNECT)).toBe(100 * MILLISECOND);
    takeSent(fake);
    fake.timeout(RECONNECT);
    expect(takeKind(fake, "engineHello")).toHaveLength(2);
    fake.receive(GATEWAY, { kind: "closed" });
    expect(fake.timers.get(RECONNECT)).toBe(200 * MILLISECOND);
    fake.timeout(RECONNECT);
    // The new gateway also numbers its calls from 1.
    callFromGateway(fake, 1);
    takeSent(fake);
    done(fake, worker, 1);
    expect(takeSent(fake).map(({ message }) => message.kind)).toEqual(["dispatch"]);
    done(fake, worker, 1);
    expect(takeKind(fake, "externalDone").map(({ call }) => call)).toEqual([1]);
    expect(fake.counters.get("engine.replyDropped")).toBe(2);
    expect(fake.counters.get("engine.callDropped.callerGone")).toBe(1);
  });

  test("an asynchronous external call runs although the gateway is gone, and its output is dropped", () => {
    const fake = fakeEngine([ONE]);
    const [[worker]] = startWorkers(fake) as [[number]];
    callFromGateway(fake, 1);
    callFromGateway(fake, 2, 0, 0, true);
    fake.receive(GATEWAY, { kind: "closed" });
    fake.timeout(RECONNECT);
    takeSent(fake);
    done(fake, worker, 1);
    expect(takeSent(fake).map(({ message }) => message)).toEqual([
      expect.objectContaining({ kind: "dispatch", call: 2 }),
    ]);
    done(fake, worker, 2);
    expect(takeSent(fake)).toEqual([]);
  });

  test("as released, an engine never reconnects to the gateway, and drops its replies", () => {
    const fake = fakeEngine([ONE], RELEASED);
    const [[worker]] = startWorkers(fake) as [[number]];
    callFromGateway(fake, 1);
    takeSent(fake);
    fake.receive(GATEWAY, { kind: "closed" });
    done(fake, worker, 1);
    expect(takeSent(fake)).toEqual([]);
    expect(fake.timers.has(RECONNECT)).toBe(false);
    expect(fake.counters.get("engine.replyDropped")).toBe(1);
  });
});
