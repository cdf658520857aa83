import { describe, expect, test } from "vitest";
import type { Application, Language } from "../../../../models/applications/application.ts";
import { engine } from "../../../../models/nightcore/engine/engine.ts";
import type { EngineConfig, EngineState } from "../../../../models/nightcore/engine/state.ts";
import { CHANNELS_PER_PROCESS, NIGHTCORE_DEFAULTS } from "../../../../models/nightcore/protocol/config.ts";
import type { NightcoreMessage } from "../../../../models/nightcore/protocol/messages.ts";
import {
  type LauncherConfig,
  type LauncherState,
  launcher,
} from "../../../../models/nightcore/worker/launcher.ts";
import type { WorkerConfig, WorkerState } from "../../../../models/nightcore/worker/state.ts";
import { worker } from "../../../../models/nightcore/worker/worker.ts";
import type { Machine } from "../../../../sim/machine.ts";
import { Simulation } from "../../../../sim/simulation.ts";
import { MILLISECOND, SECOND } from "../../../../sim/units.ts";
import { ENGINE, fakeProcess, fixed } from "../fake-process.ts";

const LAUNCH = 20 * MILLISECOND;
const RESTART = 300 * MILLISECOND;
const FIRST_PROCESS = 10;

function alone(language: Language, processes: number) {
  const config: LauncherConfig = {
    fn: 2,
    language,
    engine: ENGINE,
    processes: Array.from({ length: processes }, (_, i) => FIRST_PROCESS + i),
    launchDelay: { kind: "constant", value: LAUNCH },
    restartNanos: RESTART,
  };
  return fakeProcess<LauncherState>(launcher, config);
}

type Alone = ReturnType<typeof alone>;

/** Requests a worker and fires its launch timer. Returns the process that is told to start it, if any. */
function launch(fake: Alone, client: number): number | undefined {
  fake.receive(ENGINE, { kind: "createWorker", client });
  fake.timeout(client);
  return startedBy(fake)[0]?.[0];
}

function startedBy(fake: Alone): [process: number, client: number][] {
  return fake.sent
    .splice(0)
    .flatMap(({ to, message }) =>
      message.kind === "startWorker" ? [[to, message.client] as [number, number]] : [],
    );
}

describe("a launcher", () => {
  test("sends its handshake on its function's connection, and watches the engine and its processes", () => {
    const fake = alone("cpp", 2);
    expect(fake.sent).toEqual([{ to: ENGINE, connection: 2, message: { kind: "launcherHello", fn: 2 } }]);
    expect(fake.watched).toEqual([ENGINE, 10, 11]);
  });

  test("exits and restarts if the engine already has a launcher for its function", () => {
    const fake = alone("cpp", 1);
    fake.receive(ENGINE, { kind: "launcherWelcome", accepted: true });
    expect(fake.crashed).toBeUndefined();
    fake.receive(ENGINE, { kind: "launcherWelcome", accepted: false });
    expect(fake.crashed).toBe(RESTART);
  });

  test("launches any number of workers concurrently, each after its own delay", () => {
    const fake = alone("cpp", 3);
    fake.sent.length = 0;
    for (const client of [5, 6, 7]) fake.receive(ENGINE, { kind: "createWorker", client });
    expect(startedBy(fake)).toEqual([]);
    expect([...fake.timers]).toEqual([
      [5, LAUNCH],
      [6, LAUNCH],
      [7, LAUNCH],
    ]);
    for (const client of [7, 5, 6]) fake.timeout(client);
    expect(startedBy(fake)).toEqual([
      [10, 7],
      [11, 5],
      [12, 6],
    ]);
  });

  test("starts all workers in one process, except in C++", () => {
    for (const language of ["go", "node", "python"] as const) {
      const fake = alone(language, 1);
      expect([1, 2, 3].map((client) => launch(fake, client))).toEqual([10, 10, 10]);
    }
  });

  test("cancels the launch of a worker that is stopped before it starts", () => {
    const fake = alone("go", 1);
    fake.receive(ENGINE, { kind: "createWorker", client: 5 });
    fake.receive(ENGINE, { kind: "stopWorker", client: 5 });
    expect(fake.timers.size).toBe(0);
    expect(startedBy(fake)).toEqual([]);
  });

  test("forwards a stop request to the worker's process", () => {
    const fake = alone("cpp", 2);
    for (const client of [5, 6]) launch(fake, client);
    fake.receive(ENGINE, { kind: "stopWorker", client: 6 });
    fake.receive(ENGINE, { kind: "stopWorker", client: 9 });
    expect(fake.sent).toEqual([
      { to: 11, connection: undefined, message: { kind: "stopWorker", client: 6 } },
    ]);
  });

  test("exits when its engine or the shared function process dies", () => {
    for (const [language, from] of [
      ["cpp", ENGINE],
      ["go", ENGINE],
      ["go", 10],
      ["node", 10],
      ["python", 10],
    ] as const) {
      const fake = alone(language, 1);
      fake.receive(from, { kind: "closed" });
      expect(fake.crashed).toBe(RESTART);
    }
  });

  test("forgets a dead C++ worker, and reuses its process once that is known to be up", () => {
    const fake = alone("cpp", 2);
    launch(fake, 5);
    fake.receive(10, { kind: "closed" });
    expect(fake.crashed).toBeUndefined();
    expect(fake.watched.at(-1)).toBe(10);
    expect(launch(fake, 6)).toBe(11);
    // No process is free for the next worker until the first has been probed.
    expect(launch(fake, 7)).toBeUndefined();
    fake.timeout("probe");
    expect(startedBy(fake)).toEqual([[10, 7]]);
  });

  test("keeps probing a process that stays down", () => {
    const fake = alone("cpp", 1);
    launch(fake, 5);
    fake.receive(10, { kind: "closed" });
    launch(fake, 6);
    // Watching a process that is down triggers `closed` immediately.
    fake.receive(10, { kind: "closed" });
    for (let i = 0; i < 3; i++) {
      fake.timeout("probe");
      expect(fake.watched.at(-1)).toBe(10);
      fake.receive(10, { kind: "closed" });
    }
    expect(startedBy(fake)).toEqual([]);
    fake.timeout("probe");
    fake.timeout("probe");
    expect(startedBy(fake)).toEqual([[10, 6]]);
    expect(fake.timers.size).toBe(0);
  });

  test("keeps no more workers waiting for a process than there are processes", () => {
    const fake = alone("cpp", 2);
    for (let client = 1; client < 20; client++) launch(fake, client);
    expect(fake.state.waiting).toEqual([18, 19]);
    fake.receive(ENGINE, { kind: "stopWorker", client: 18 });
    expect(fake.state.waiting).toEqual([19]);
  });
});

// ---- With an engine and function processes ----------------------------------------------------------------

const silent: Machine<undefined, null, NightcoreMessage> = {
  start: () => null,
  receive: () => {},
  timeout() {},
};

/** A node with one function, no CPU costs and a silent gateway. Addresses are in the order of the fields. */
function node(language: Language, processes: number, mode: "fast" | "checked" = "fast") {
  const application: Application = {
    name: "test",
    functions: [{ name: "f", language, minWorkers: 2, maxWorkers: 3 }],
    methods: [{ name: "f.m", fn: 0, code: [{ op: "end" }], outputBytes: fixed(0) }],
    stores: [],
    queues: [],
    variables: [],
    requests: [],
    mix: [],
  };
  const { functions } = application;
  const settings = { ...NIGHTCORE_DEFAULTS, restartNanos: RESTART };
  const latency = { kind: "constant", value: 1_000 } as const;
  const link = { name: "pipe", latency, connections: CHANNELS_PER_PROCESS, pinned: true };
  const simulation = new Simulation({ seed: 1, mode, routing: () => link });
  const [gateway, engineAddress, launcherAddress] = [0, 1, 2];
  simulation.addProcess({ name: "gateway", role: "gateway", machine: silent, config: undefined });
  const engineConfig: EngineConfig = {
    node: 1,
    gateway,
    settings,
    functions,
    functionOf: [0],
    mutation: 0,
  };
  simulation.addProcess({ name: "engine", role: "engine", machine: engine, config: engineConfig });
  const addresses = Array.from({ length: processes }, (_, i) => 3 + i);
  const launcherConfig: LauncherConfig = {
    fn: 0,
    language,
    engine: engineAddress,
    processes: addresses,
    launchDelay: { kind: "constant", value: LAUNCH },
    restartNanos: RESTART,
  };
  simulation.addProcess({ name: "launcher", role: "launcher", machine: launcher, config: launcherConfig });
  const config: WorkerConfig = {
    node: 1,
    fn: 0,
    engine: engineAddress,
    launcher: launcherAddress,
    gateway,
    application,
    services: { stores: [], queues: [] },
    connections: 1,
    threads: 1,
    settings,
    mutation: 0,
  };
  const pools = [{ name: "handlers", threads: 1, shared: true }];
  for (const address of addresses)
    simulation.addProcess({ name: `worker ${address}`, role: "worker", machine: worker, config, pools });
  simulation.start();
  const run = (forNanos: number) => simulation.run(simulation.nowNanos + forNanos);
  run(50 * MILLISECOND);
  return {
    simulation,
    run,
    addresses,
    engine: engineAddress,
    launcher: launcherAddress,
    /** Returns the workers that the engine knows and those that the processes host. */
    workers(): { connected: number[]; slots: number[][] } {
      const { workers } = simulation.stateOf(engineAddress) as EngineState;
      const connected = [...workers.keys()].filter((client) => workers[client] !== undefined);
      const slots = addresses.map((address) =>
        simulation.isUp(address) ? [...(simulation.stateOf(address) as WorkerState).slots.keys()] : [-1],
      );
      return { connected, slots };
    },
    crash(address: number, forNanos: number): void {
      simulation.crash(address);
      run(forNanos);
      simulation.boot(address);
    },
  };
}

describe("a node", () => {
  test("starts a function's initial workers, as processes or slots", () => {
    expect(node("cpp", 4).workers()).toEqual({ connected: [1, 2], slots: [[1], [2], [], []] });
    expect(node("go", 1).workers()).toEqual({ connected: [1, 2], slots: [[1, 2]] });
  });

  test("replaces a dead worker using another process", () => {
    for (const mode of ["fast", "checked"] as const) {
      const parts = node("cpp", 4, mode);
      parts.crash(parts.addresses[0]!, 50 * MILLISECOND);
      expect(parts.workers()).toEqual({ connected: [2, 3], slots: [[], [2], [3], []] });
    }
  });

  test("waits for a process to restart if no other is free", () => {
    const parts = node("cpp", 2);
    parts.crash(parts.addresses[0]!, SECOND);
    expect(parts.workers()).toEqual({ connected: [2], slots: [[], [2]] });
    parts.run(150 * MILLISECOND);
    expect(parts.workers()).toEqual({ connected: [2, 3], slots: [[3], [2]] });
  });

  test("restarts the launcher and its workers after their shared process has died", () => {
    const parts = node("go", 1);
    parts.crash(parts.addresses[0]!, 50 * MILLISECOND);
    parts.run(RESTART - 100 * MILLISECOND);
    expect(parts.workers()).toEqual({ connected: [], slots: [[]] });
    expect(parts.simulation.isUp(parts.launcher)).toBe(false);
    parts.run(150 * MILLISECOND);
    // The engine had already requested two replacements from the old launcher.
    expect(parts.workers()).toEqual({ connected: [5, 6], slots: [[5, 6]] });
  });

  test("loses all workers of a function when its launcher dies", () => {
    for (const [language, processes, slots] of [
      ["cpp", 3, [[3], [4], []]],
      ["python", 1, [[3, 4]]],
    ] as const) {
      const parts = node(language, processes);
      parts.crash(parts.launcher, 10 * MILLISECOND);
      expect(parts.workers()).toEqual({ connected: [], slots: slots.map(() => []) });
      parts.run(2 * RESTART);
      expect(parts.workers()).toEqual({ connected: [3, 4], slots });
    }
  });

  test("loses all workers when its engine dies, and recovers with a new engine after any downtime", () => {
    for (const downNanos of [100 * MILLISECOND, 2 * SECOND]) {
      for (const [language, processes, slots] of [
        ["cpp", 3, [[1], [2], []]],
        ["node", 1, [[1, 2]]],
      ] as const) {
        const parts = node(language, processes);
        parts.crash(parts.engine, downNanos);
        expect(parts.workers()).toEqual({ connected: [], slots: slots.map(() => []) });
        parts.run(2 * RESTART);
        expect(parts.workers()).toEqual({ connected: [1, 2], slots });
      }
    }
  });
});
