import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { restoreSimulation, saveSimulation } from "../../../sim/snapshot.ts";
import { stateDifference } from "../../../sim/structures/compare.ts";
import { add, kindsOf, link, logging, note, simulate } from "../kit.ts";
import { build, everythingOf, TOY_NANOS, type ToySystem, toySystems } from "../toy.ts";

const modes = fc.constantFrom("fast" as const, "checked" as const);

/** The second process has not started by the end of the warm-up, when the statistics of its threads begin. */
const SLEEPS_LONG: ToySystem = {
  seed: 11,
  cores: 1,
  warmup: true,
  shuffleTies: false,
  faults: [],
  plan: { timed: [] },
  processes: (["instant", "costs", "instant"] as const).map((kind) => {
    return { kind, threads: 1, jitter: false, wakes: false, idles: true };
  }),
  crashes: [{ who: 0, atNanos: 0, downNanos: 1, keepDisk: false }],
};

/** A process that never started has no state. */
function expectSame(late: ReturnType<typeof everythingOf>, soon: ReturnType<typeof everythingOf>): void {
  const started = soon.states.map((state, i) => (late.states[i] === undefined ? undefined : state));
  expect(stateDifference(late.states, started)).toBeUndefined();
  expect({ ...late, states: [] }).toEqual({ ...soon, states: [] });
}

function runOf(system: ToySystem, quiet: "late" | "with the others") {
  const simulation = build(system, "fast", undefined, quiet);
  simulation.start();
  simulation.run(TOY_NANOS);
  return everythingOf(simulation);
}

describe("a lazy process", () => {
  test("gives the same run under any faults, if it does nothing before its first message", () => {
    fc.assert(
      fc.property(toySystems, modes, (system, mode) => {
        const late = build(system, mode, undefined, "late");
        late.start();
        late.run(TOY_NANOS);
        expectSame(everythingOf(late), runOf(system, "with the others"));
      }),
      { numRuns: 60 },
    );
  });

  test("can be saved and restored before or after it has started", () => {
    fc.assert(
      fc.property(toySystems, fc.nat(TOY_NANOS), (system, cut) => {
        const original = build(system, "fast", undefined, "late");
        original.start();
        original.run(cut);
        const copy = build(system, "fast", undefined, "late");
        restoreSimulation(copy, saveSimulation(original));
        copy.run(TOY_NANOS);
        expectSame(everythingOf(copy), runOf(system, "with the others"));
      }),
      { numRuns: 20, examples: [[SLEEPS_LONG, 66_667]] },
    );
  });

  test("starts at its first message, and can be watched before", () => {
    const simulation = simulate({ link: link({ kind: "constant", value: 10 }) });
    const starts: number[] = [];
    const late = ["one", "two"].map((name) =>
      simulation.addProcess({
        name,
        role: "late",
        config: undefined,
        startsLate: true,
        machine: logging({ start: (out) => starts.push(out.self) }),
      }),
    );
    const watcher = add(
      simulation,
      "watcher",
      logging({
        start: (out) => {
          for (const each of late) out.watch(each);
          out.setTimer("write", 100);
        },
        timeout: (_timer, out) => out.send(late[1]!, note("wake up")),
      }),
    );
    simulation.start();
    simulation.run(99);
    expect([starts, late.map((each) => simulation.isUp(each))]).toEqual([[], [true, true]]);
    simulation.run(200);
    expect([starts, kindsOf(simulation, late[1]!)]).toEqual([[late[1]], ["wake up"]]);
    simulation.crash(late[0]!);
    simulation.run(300);
    expect(kindsOf(simulation, watcher)).toEqual(["timer write", "closed"]);
  });

  test("stays unstarted through a crash of its host, and is available again with the other processes", () => {
    const simulation = simulate({ link: link({ kind: "constant", value: 10 }) });
    const host = simulation.addHost({ name: "host", cores: 1 });
    const starts: number[] = [];
    const machine = logging({ start: (out) => starts.push(out.now) });
    const late = [1, 2, 3].map((i) => add(simulation, `late ${i}`, machine, { host, startsLate: true }));
    const watcher = add(
      simulation,
      "watcher",
      logging({
        start: (out) => {
          for (const each of late) out.watch(each);
          out.setTimer("write", 100);
        },
        timeout: (_timer, out) => out.send(late[1]!, note("wake up")),
      }),
    );
    simulation.start();
    simulation.crash(late[0]!, { wholeHost: true });
    expect(late.map((each) => simulation.isUp(each))).toEqual([false, false, false]);
    simulation.boot(...late);
    simulation.run(200);
    expect(late.map((each) => simulation.processes[each]!.isLazy)).toEqual([true, false, true]);
    expect([starts, kindsOf(simulation, watcher)]).toEqual([[100], ["timer write"]]);
  });
});

describe("a range of lazy processes", () => {
  const each = () => 100;
  const costs = { receiveNanos: each, sendNanos: each, timerNanos: each, workNanos: each, sizeBytes: each };

  function withRow(inOne: boolean) {
    const simulation = simulate({ link: link({ kind: "constant", value: 10 }) });
    const host = simulation.addHost({ name: "host", cores: 2 });
    const options = { role: "late", machine: logging({}), config: undefined, host, costs };
    if (inOne) simulation.addLazyProcesses({ ...options, name: "late." }, 12);
    else for (let i = 1; i <= 12; i++) simulation.addProcess({ ...options, name: `late.${i}` });
    add(simulation, "caller", logging({ start: (out) => out.send(4, note("wake up")) }));
    simulation.start();
    simulation.run(1_000);
    return simulation;
  }

  test("behaves like the same number of individual lazy processes", () => {
    const [row, single] = [withRow(true), withRow(false)];
    expect(row.processes.map(({ name }) => name)).toEqual(single.processes.map(({ name }) => name));
    expect([row.stations(), String(row.digest)]).toEqual([single.stations(), String(single.digest)]);
    expect(["late.1", "late.12"].map((name) => row.addressOf(name))).toEqual([0, 11]);
    for (const name of ["late.", "late.0", "late.01", "late.13"])
      expect(() => row.addressOf(name)).toThrow(`no process is named ${name}`);
  });

  test("is reported as one row per started process or unstarted range, if the caller aggregates rows", () => {
    const rows = [...withRow(true).stationReport.rows(1_000, () => true)];
    expect(rows.map(([{ station }, count]) => [station, count])).toEqual([
      ["late.1/main", 4],
      ["late.5/main", 1],
      ["late.6/main", 7],
      ["host/cores", 1],
    ]);
  });

  test("cannot share a name with another process", () => {
    const simulation = withRow(true);
    const options = { role: "late", machine: logging({}), config: undefined, host: simulation.hosts[0]! };
    expect(() => add(simulation, "late.12", logging({}))).toThrow("two processes are named late.12");
    expect(() => simulation.addLazyProcesses({ ...options, name: "late." }, 2)).toThrow("named late.1");
    add(simulation, "other 3", logging({}));
    expect(() => simulation.addLazyProcesses({ ...options, name: "other " }, 3)).toThrow("named other 3");
  });
});
