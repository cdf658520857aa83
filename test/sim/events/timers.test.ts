import { describe, expect, test } from "vitest";
import type { Effects, TimerName } from "../../../sim/machine.ts";
import { add, costs, kindsOf, logging, logOf, type Note, note, simulate } from "../kit.ts";

type Out = Effects<Note>;

/** Runs one process with the given start and timer handlers, and returns its log. */
function run(start: (out: Out) => void, timeout: (timer: TimerName, out: Out) => void = () => {}) {
  const simulation = simulate();
  const only = add(simulation, "only", logging({ start, timeout }));
  simulation.start();
  simulation.run(1_000);
  return logOf(simulation, only);
}

describe("a timer", () => {
  test("expires once", () => {
    expect(run((out) => out.setTimer("t", 10))).toEqual([[10, "timer t"]]);
  });

  test("can be set again and cancelled while thousands of others are pending", () => {
    const log = run(
      (out) => {
        for (let i = 0; i < 2_000; i++) out.setTimer(i, 5_000);
        out.setTimer("tick", 10);
        out.setTimer("other", 15);
        out.setTimer("stop", 35);
      },
      (timer, out) => {
        if (timer === "tick") out.setTimer("tick", 10);
        if (timer === "stop") out.cancelTimer("tick");
      },
    );
    expect(log).toEqual([
      [10, "timer tick"],
      [15, "timer other"],
      [20, "timer tick"],
      [30, "timer tick"],
      [35, "timer stop"],
    ]);
  });

  test("that is reset expires only at the new time, whether earlier or later", () => {
    expect(
      run((out) => {
        out.setTimer("later", 10);
        out.setTimer("later", 20);
        out.setTimer("earlier", 40);
        out.setTimer("earlier", 30);
      }),
    ).toEqual([
      [20, "timer later"],
      [30, "timer earlier"],
    ]);
  });

  test("that was cancelled does not expire, and cancelling an unset timer does nothing", () => {
    expect(
      run((out) => {
        out.setTimer("t", 10);
        out.cancelTimer("t");
        out.cancelTimer("never set");
      }),
    ).toEqual([]);
  });

  test("can be cancelled by another that expires at the same moment", () => {
    const log = run(
      (out) => {
        out.setTimer("first", 10);
        out.setTimer("second", 10);
      },
      (timer, out) => {
        if (timer === "first") out.cancelTimer("second");
      },
    );
    expect(log).toEqual([[10, "timer first"]]);
  });

  test("expires after simultaneous timers that were set before it", () => {
    const log = run((out) => {
      for (const name of ["c", "a", "b"]) out.setTimer(name, 10);
    });
    expect(log.map(([, what]) => what)).toEqual(["timer c", "timer a", "timer b"]);
  });

  test("with zero delay expires after the events that are already due", () => {
    const log = run(
      (out) => {
        out.setTimer("a", 10);
        out.setTimer("b", 10);
      },
      (timer, out) => {
        if (timer === "a") out.setTimer("now", 0);
      },
    );
    expect(log).toEqual([
      [10, "timer a"],
      [10, "timer b"],
      [10, "timer now"],
    ]);
  });

  test.each([-1, Number.NaN])("cannot have a delay of %s", (delay) => {
    expect(() => run((out) => out.setTimer("t", delay))).toThrow("only sets timer t");
  });
});

describe("a timer at a tick", () => {
  test("expires at the next tick, strictly after now", () => {
    const ticks = (out: Out) => out.setTimerAtTick("tick", 100, 30);
    expect(run(ticks, (_, out) => out.now < 300 && ticks(out))).toEqual([
      [30, "timer tick"],
      [130, "timer tick"],
      [230, "timer tick"],
      [330, "timer tick"],
    ]);
  });

  test("waits for the first tick when the phase lies far ahead", () => {
    expect(run((out) => out.setTimerAtTick("tick", 100, 750))).toEqual([[750, "timer tick"]]);
  });

  test("replaces an earlier or later timer of the same name", () => {
    expect(
      run((out) => {
        out.setTimer("was earlier", 5);
        out.setTimerAtTick("was earlier", 100, 0);
        out.setTimer("was later", 500);
        out.setTimerAtTick("was later", 200, 0);
      }),
    ).toEqual([
      [100, "timer was earlier"],
      [200, "timer was later"],
    ]);
  });
});

/**
 * Builds a busy process. The note `busy` occupies its only thread for 100 ns, and `script` runs in that
 * note's step.
 */
function busy(
  script: (out: Out) => void,
  timeout: (timer: TimerName, out: Out) => void,
  setUp: (out: Out) => void,
) {
  const simulation = simulate();
  const model = costs({ receiveNanos: ({ kind }) => (kind === "busy" ? 100 : 1) });
  const worker = add(
    simulation,
    "worker",
    logging({ start: setUp, timeout, receive: ({ kind }, out) => kind === "script" && script(out) }),
    { costs: model },
  );
  add(
    simulation,
    "source",
    logging({
      start: (out) => {
        out.send(worker, note("busy"));
        // This is queued ahead of any timer that expires while the thread is busy.
        out.send(worker, note("script"));
      },
    }),
  );
  simulation.start();
  simulation.run(10_000);
  return simulation;
}

describe("a timer that expires while its thread is busy", () => {
  test("runs when the thread is free, after earlier inputs", () => {
    const simulation = busy(
      () => {},
      () => {},
      (out) => out.setTimer("t", 20),
    );
    expect(logOf(simulation, 0)).toEqual([
      [0, "busy"],
      [100, "script"],
      [101, "timer t"],
    ]);
  });

  test("can still be cancelled", () => {
    const simulation = busy(
      (out) => out.cancelTimer("t"),
      () => {},
      (out) => out.setTimer("t", 20),
    );
    expect(kindsOf(simulation, 0)).toEqual(["busy", "script"]);
    // The timer waited, and left the queue without being served.
    const [row] = simulation.stations();
    expect(row!.counts.jobs).toBe(2);
    expect(row!.counts.waitNanos).toBe(row!.counts.queueAreaNanos);
  });

  test("can still be reset, and then expires once", () => {
    const simulation = busy(
      (out) => out.setTimer("t", 50),
      () => {},
      (out) => out.setTimer("t", 20),
    );
    expect(logOf(simulation, 0)).toEqual([
      [0, "busy"],
      [100, "script"],
      [151, "timer t"],
    ]);
  });

  test("fires once for all ticks that pass in the meantime", () => {
    const tick = (out: Out) => out.setTimerAtTick("t", 30, 0);
    const simulation = busy(tick, (_, out) => out.now < 200 && tick(out), tick);
    // The ticks at 30, 60 and 90 are coalesced. Setting the timer again while it waits has no effect.
    expect(logOf(simulation, 0)).toEqual([
      [0, "busy"],
      [100, "script"],
      [101, "timer t"],
      [120, "timer t"],
      [150, "timer t"],
      [180, "timer t"],
      [210, "timer t"],
    ]);
  });
});

describe("a timer that has its thread but waits for a core", () => {
  function crowded(script: (out: Out) => void) {
    const simulation = simulate();
    const host = simulation.addHost({ name: "host", cores: 1 });
    const model = costs({ receiveNanos: ({ kind }) => (kind === "busy" ? 100 : 1) });
    const pools = [
      { name: "io", threads: 1 },
      { name: "timers", threads: 1 },
    ];
    const placed = { ...model, pool: (_note: unknown, timer: unknown) => (timer === undefined ? 0 : 1) };
    const hog = add(simulation, "hog", logging({}), { host, costs: model });
    const worker = add(
      simulation,
      "worker",
      logging({ start: (out) => out.setTimer("t", 20), receive: (_, out) => script(out) }),
      { host, costs: placed, pools },
    );
    add(
      simulation,
      "source",
      logging({
        start: (out) => {
          out.send(hog, note("busy"));
          out.send(worker, note("script"));
        },
      }),
    );
    simulation.start();
    simulation.run(1_000);
    return { simulation, worker };
  }

  test("runs when it gets a core", () => {
    const { simulation, worker } = crowded(() => {});
    expect(logOf(simulation, worker)).toEqual([
      [100, "script"],
      [101, "timer t"],
    ]);
  });

  test("can still be cancelled or reset", () => {
    const cancelled = crowded((out) => out.cancelTimer("t"));
    expect(kindsOf(cancelled.simulation, cancelled.worker)).toEqual(["script"]);
    const again = crowded((out) => out.setTimer("t", 10));
    expect(logOf(again.simulation, again.worker)).toEqual([
      [100, "script"],
      [111, "timer t"],
    ]);
  });
});

describe("if a step sets or cancels a timer several times, the last call wins", () => {
  const DISK = {
    readLatency: { kind: "constant", value: 0 },
    syncLatency: { kind: "constant", value: 77 },
    bytesPerSecond: 1e9,
  } as const;
  const calls: Record<string, (out: Out) => void> = {
    set: (out) => out.setTimer("t", 50),
    tick: (out) => out.setTimerAtTick("t", 100, 0),
    sync: (out) => out.sync("t"),
    cancel: (out) => out.cancelTimer("t"),
  };
  const expected: Record<string, number[]> = { set: [50], tick: [100], sync: [77], cancel: [] };
  const pairs = Object.keys(calls).flatMap((a) => Object.keys(calls).map((b) => [a, b] as const));

  test.each(pairs.flatMap(([a, b]) => [[a, b, true] as const, [a, b, false] as const]))(
    "%s, then %s (with costs: %s)",
    (first, last, withCosts) => {
      const simulation = simulate();
      const host = simulation.addHost({ name: "host", cores: 1, disk: DISK });
      const step = (out: Out) => {
        calls[first]!(out);
        calls[last]!(out);
      };
      const machine = logging({ receive: (_, out) => step(out) });
      const only = add(simulation, "only", machine, withCosts ? { host, costs: costs() } : { host });
      add(simulation, "source", logging({ start: (out) => out.send(only, note("go")) }));
      simulation.start();
      simulation.run(1_000);
      const after = first === "sync" && last === "sync" ? [2 * 77] : expected[last]!;
      expect(logOf(simulation, only).slice(1)).toEqual(after.map((at) => [at, "timer t"]));
    },
  );
});
