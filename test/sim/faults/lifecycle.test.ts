import { describe, expect, test } from "vitest";
import { add, constant, costs, kindsOf, link, logging, logOf, note, simulate } from "../kit.ts";
import { every10, sender, suffer, timed } from "./kit.ts";

const silent = logging({});
const of = (...names: string[]) => ({ names });
const disk = {
  readLatency: constant(0),
  syncLatency: constant(1_000),
  bytesPerSecond: 1e9,
  writeBackNanos: 1_000_000,
};

describe("a crash fault", () => {
  test("takes the process down, and boots it when the fault ends", () => {
    const simulation = simulate({ link: link(1) });
    const victim = add(simulation, "victim", silent);
    add(simulation, "source", sender([victim], every10(60)));
    const { periods } = suffer(simulation, [timed(20, 20, { kind: "crash", of: of("victim") })], 30);
    expect(simulation.isUp(victim)).toBe(false);
    simulation.run(100);
    expect(simulation.isUp(victim)).toBe(true);
    expect(kindsOf(simulation, victim)).toEqual(["at 45", "at 55"]);
    expect(periods).toEqual([
      {
        index: 0,
        fault: { kind: "crash", of: of("victim") },
        struck: ["victim"],
        fromNanos: 20,
        untilNanos: 40,
      },
    ]);
  });

  test("without a duration lasts until the end of the run", () => {
    const simulation = simulate();
    const victim = add(simulation, "victim", silent);
    const { periods } = suffer(
      simulation,
      [timed(20, undefined, { kind: "crash", of: of("victim") })],
      10_000,
    );
    expect(simulation.isUp(victim)).toBe(false);
    expect(periods[0]!.untilNanos).toBeUndefined();
  });

  test("that overlaps another on the same process boots it when the last one ends", () => {
    const simulation = simulate();
    const victim = add(simulation, "victim", silent);
    const crash = { kind: "crash", of: of("victim") } as const;
    suffer(simulation, [timed(10, 50, crash), timed(20, 10, crash)], 40);
    expect(simulation.isUp(victim)).toBe(false);
    simulation.run(60);
    expect(simulation.isUp(victim)).toBe(true);
    expect(simulation.processes[victim]!.boots).toBe(2);
  });

  /** Two processes on one host write, and one of them syncs. Then the first process crashes. */
  function writers(fault: { wholeHost?: boolean; disk?: "lost" }) {
    const simulation = simulate();
    const host = simulation.addHost({ name: "host", cores: 1, disk });
    const found: unknown[] = [];
    const writer = (key: number) =>
      logging({
        start: (out) => {
          found.push([out.now, key, out.get("t", key)]);
          if (out.now > 0) return;
          out.put("t", key, "written", 100);
          if (key === 0) out.sync("synced");
        },
      });
    add(simulation, "synced", writer(0), { host });
    add(simulation, "unsynced", writer(1), { host });
    suffer(simulation, [timed(5_000, 100, { kind: "crash", of: of("unsynced"), ...fault })], 10_000);
    return found.slice(2);
  }

  test("of a process keeps its unsynced writes", () => {
    expect(writers({})).toEqual([[5_100, 1, "written"]]);
  });

  test("of a host takes down all its processes and loses unsynced writes", () => {
    expect(writers({ wholeHost: true })).toEqual([
      [5_100, 0, "written"],
      [5_100, 1, undefined],
    ]);
  });

  test("can also destroy the host's disk", () => {
    expect(writers({ disk: "lost" })).toEqual([
      [5_100, 0, undefined],
      [5_100, 1, undefined],
    ]);
  });

  test("of a host boots its processes together, so that they can reach each other", () => {
    const simulation = simulate();
    const host = simulation.addHost({ name: "host", cores: 1 });
    const greeting = (to: number) => logging({ start: (out) => out.send(to, note(`from ${out.self}`)) });
    add(simulation, "a", greeting(1), { host });
    add(simulation, "b", greeting(0), { host });
    suffer(simulation, [timed(10, 10, { kind: "crash", of: of("a"), wholeHost: true })], 100);
    expect([kindsOf(simulation, 0), kindsOf(simulation, 1)]).toEqual([["from 1"], ["from 0"]]);
  });

  test("skips a host that runs a process which is excluded from faults", () => {
    const simulation = simulate();
    const host = simulation.addHost({ name: "host", cores: 1 });
    add(simulation, "a", silent, { host });
    const client = add(simulation, "client", silent, { host });
    const mayStrike = (address: number) => address !== client;
    const { periods } = suffer(
      simulation,
      [timed(10, 10, { kind: "crash", of: {}, wholeHost: true }), timed(50, 10, { kind: "crash", of: {} })],
      100,
      { mayStrike },
    );
    expect(periods.map(({ struck, fromNanos }) => [fromNanos, struck])).toEqual([[50, ["a"]]]);
  });
});

describe("a pause", () => {
  const pause = { kind: "pause", of: of("victim") } as const;

  test("delays messages and timers, keeps their order and loses none", () => {
    const simulation = simulate({ link: link(1) });
    const victim = add(simulation, "victim", logging({ start: (out) => out.setTimer("t", 29) }));
    add(simulation, "source", sender([victim], every10(60)));
    suffer(simulation, [timed(20, 20, pause)], 100);
    expect(logOf(simulation, victim)).toEqual([
      [6, "at 5"],
      [16, "at 15"],
      [40, "at 25"],
      [40, "timer t"],
      [40, "at 35"],
      [46, "at 45"],
      [56, "at 55"],
    ]);
    expect(simulation.lostMessages).toBe(0);
  });

  test("delivers held inputs before one that arrives exactly when the pause ends", () => {
    const simulation = simulate({ link: link(5) });
    const victim = add(simulation, "victim", silent);
    // The last note arrives at 40. Its event was scheduled before the event that ends the pause.
    add(simulation, "source", sender([victim], [25, 35]));
    suffer(simulation, [timed(20, 20, pause)], 100);
    expect(logOf(simulation, victim)).toEqual([
      [40, "at 25"],
      [40, "at 35"],
    ]);
  });

  test("lets a held input cancel a timer that is queued after it", () => {
    const simulation = simulate({ link: link(1) });
    const victim = add(
      simulation,
      "victim",
      logging({ start: (out) => out.setTimer("t", 29), receive: (_, out) => out.cancelTimer("t") }),
    );
    add(simulation, "source", sender([victim], [25]));
    suffer(simulation, [timed(20, 20, pause)], 100);
    expect(kindsOf(simulation, victim)).toEqual(["at 25"]);
  });

  test("that overlaps another lasts until both have ended", () => {
    const simulation = simulate();
    const victim = add(simulation, "victim", silent);
    add(simulation, "source", sender([victim], [15]));
    suffer(simulation, [timed(10, 20, pause), timed(20, 30, pause)], 100);
    expect(logOf(simulation, victim)).toEqual([[50, "at 15"]]);
  });

  test("ends with a crash, so the restarted process is not paused", () => {
    const simulation = simulate();
    const victim = add(simulation, "victim", silent);
    add(simulation, "source", sender([victim], [15, 35]));
    suffer(simulation, [timed(10, 90, pause), timed(20, 10, { kind: "crash", of: of("victim") })], 200);
    expect(logOf(simulation, victim)).toEqual([[35, "at 35"]]);
    expect(simulation.lostMessages).toBe(1);
  });

  const slow = costs({ receiveNanos: () => 100 });

  test.each([1, 2])("after a crash does not deliver inputs held by an earlier pause (cores: %i)", (cores) => {
    const simulation = simulate();
    const host = simulation.addHost({ name: "host", cores });
    const hog = add(simulation, "hog", silent, { host, costs: slow });
    const victim = add(simulation, "victim", silent, { host, costs: slow });
    // With one core, the first note is waiting for the core when the pause begins. With two, its step has
    // begun.
    add(simulation, "source", sender([hog, victim], [0]));
    add(simulation, "later", sender([victim], [20, 310]));
    const plan = [
      timed(10, 500, pause),
      timed(200, 10, { kind: "crash", of: of("victim") }),
      timed(300, 400, pause),
    ];
    suffer(simulation, plan, 10_000);
    expect(logOf(simulation, victim)).toEqual([[700, "at 310"]]);
  });

  test("lets a running step finish, and holds both queued and new inputs", () => {
    const simulation = simulate();
    const victim = add(simulation, "victim", logging({ receive: (_, out) => out.send(1, note("done")) }), {
      costs: slow,
    });
    const sink = add(simulation, "sink", silent);
    add(simulation, "source", sender([victim], [5, 6, 60]));
    suffer(simulation, [timed(50, 250, pause)], 1_000);
    expect(logOf(simulation, victim)).toEqual([
      [5, "at 5"],
      [300, "at 6"],
      [400, "at 60"],
    ]);
    expect(logOf(simulation, sink).map(([at]) => at)).toEqual([105, 400, 500]);
  });

  test("leaves a core to other processes, even if a job of the paused process was waiting for it", () => {
    const simulation = simulate();
    const host = simulation.addHost({ name: "host", cores: 1 });
    const hog = add(simulation, "hog", silent, { host, costs: slow });
    const victim = add(simulation, "victim", silent, { host, costs: slow });
    const other = add(simulation, "other", silent, { host, costs: slow });
    add(simulation, "source", sender([hog, victim, other], [0]));
    add(simulation, "later", sender([victim], [20]));
    suffer(simulation, [timed(10, 240, pause)], 1_000);
    expect(logOf(simulation, other)).toEqual([[100, "at 0"]]);
    expect(logOf(simulation, victim)).toEqual([
      [250, "at 0"],
      [350, "at 20"],
    ]);
    const thread = simulation.processes[victim]!.threads[0]!.counts(1_000);
    expect(thread.busyNanos).toBe(200);
    const cores = host.cores.counts(1_000);
    expect(cores.waitNanos).toBe(cores.queueAreaNanos);
  });

  test("has no effect if it ends before the thread is free", () => {
    const run = (forNanos: number) => {
      const simulation = simulate();
      const victim = add(simulation, "victim", silent, { costs: slow });
      add(simulation, "source", sender([victim], [0, 1, 2]));
      suffer(simulation, [timed(10, forNanos, pause)], 1_000);
      return logOf(simulation, victim);
    };
    expect(run(20)).toEqual([
      [0, "at 0"],
      [100, "at 1"],
      [200, "at 2"],
    ]);
    expect(run(150)).toEqual([
      [0, "at 0"],
      [160, "at 1"],
      [260, "at 2"],
    ]);
  });
});

describe("a slow CPU", () => {
  const slow = (factor: number) => ({ kind: "slowCpu", of: of("victim"), factor }) as const;

  test("multiplies the duration of steps that begin during the fault, and overlapping factors multiply", () => {
    const simulation = simulate();
    const sink = add(simulation, "sink", silent);
    const victim = add(simulation, "victim", logging({ receive: (_, out) => out.send(sink, note("done")) }), {
      costs: costs({ receiveNanos: () => 100 }),
    });
    add(simulation, "source", sender([victim], [0, 1_000, 2_000, 5_000, 9_000]));
    suffer(simulation, [timed(50, 8_000, slow(2)), timed(1_500, 1_000, slow(3))], 20_000);
    expect(logOf(simulation, sink).map(([at]) => at)).toEqual([100, 1_200, 2_600, 5_200, 9_100]);
  });
});
