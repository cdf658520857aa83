import fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { IdleCosts } from "../../../sim/machine.ts";
import type { HostOptions } from "../../../sim/processes/process.ts";
import { stationMeans } from "../../../sim/simulation.ts";
import { restoreSimulation, saveSimulation } from "../../../sim/snapshot.ts";
import { add, costs, link, logging, logOf, type Note, note, simulate } from "../kit.ts";

interface PlannedJob {
  readonly atNanos: number;
  readonly lengthNanos: number;
  /** The index of the thread. Each thread belongs to a separate process. */
  readonly thread: number;
}

const IDLE: IdleCosts = { leaveNanos: 100, wakeNanos: 50 };

const job = (atNanos: number, lengthNanos: number, thread = 0): PlannedJob => ({
  atNanos,
  lengthNanos,
  thread,
});

/** Sends jobs to threads that share a host. `ends` has the completion time of each job. */
function build(jobs: readonly PlannedJob[], host: Partial<HostOptions>, idle?: IdleCosts) {
  const simulation = simulate({ link: link(0, { connections: 0 }) });
  const shared = simulation.addHost({ name: "host", cores: 1, ...host });
  const done = add(simulation, "done", logging({}));
  const worker = logging({ receive: ({ kind }, out) => out.send(done, note(kind)) });
  const model = costs({
    receiveNanos: (message) => (message as Note).value as number,
    ...(idle === undefined ? {} : { idle }),
  });
  const count = 1 + Math.max(...jobs.map(({ thread }) => thread));
  const threads = Array.from({ length: count }, (_, i) =>
    add(simulation, `thread ${i}`, worker, { host: shared, costs: model }),
  );
  const source = logging({
    start: (out) => {
      for (const [i, { atNanos }] of jobs.entries()) out.setTimer(i, atNanos);
    },
    timeout: (timer, out) => {
      const { thread, lengthNanos } = jobs[timer as number]!;
      out.send(threads[thread]!, note(`${timer}`, lengthNanos));
    },
  });
  add(simulation, "source", source);
  const ends = () => jobs.map((_, i) => logOf(simulation, done).find(([, kind]) => kind === `${i}`)?.[0]);
  const cores = () => simulation.stations().find(({ station }) => station === "host/cores")!;
  return { simulation, ends, cores };
}

function run(jobs: readonly PlannedJob[], host: Partial<HostOptions>, idle?: IdleCosts) {
  const { simulation, ends, cores } = build(jobs, host, idle);
  simulation.start();
  simulation.run(1e6);
  return { ends: ends(), busyNanos: cores().counts.busyNanos };
}

describe("a thread that runs out of work", () => {
  test("spins on its core for a while, and then needs a wake-up", () => {
    expect(run([job(1_000, 10), job(2_000, 10)], {}, IDLE)).toEqual({
      ends: [1_060, 2_060],
      busyNanos: 2 * (50 + 10 + 100),
    });
  });

  test("immediately takes a job that arrives while it spins, on the same core, and then spins again", () => {
    // The other core is idle too, but stays unused.
    const jobs = [job(1_000, 10), job(1_100, 10), job(1_200, 10)];
    expect(run(jobs, { cores: 2, runQueues: true }, IDLE)).toEqual({
      ends: [1_060, 1_110, 1_210],
      busyNanos: 1_210 + 100 - 1_000,
    });
  });

  test("makes other threads wait for its core while it spins or continues to work", () => {
    // Thread 1 could have had the core at 1160, but thread 0 works until 1250 and spins until 1350.
    const jobs = [job(1_000, 10), job(1_100, 10, 1), job(1_150, 100)];
    expect(run(jobs, {}, IDLE).ends).toEqual([1_060, 1_350 + 50 + 10, 1_250]);
  });

  test("needs a wake-up after waiting for a core too", () => {
    // Both threads were asleep when their jobs arrived. The first has the core from 1000 to 1160.
    expect(run([job(1_000, 10), job(1_010, 10, 1)], {}, IDLE).ends).toEqual([1_060, 1_160 + 50 + 10]);
  });

  test("continues unchanged from a snapshot taken while it spins", () => {
    const jobs = [job(1_000, 10), job(1_090, 10, 1), job(1_120, 10), job(3_000, 10)];
    fc.assert(
      fc.property(fc.integer({ min: 1_060, max: 1_400 }), (cut) => {
        const original = build(jobs, { coldCachesNanos: 30 }, IDLE);
        original.simulation.start();
        original.simulation.run(cut);
        const copy = build(jobs, { coldCachesNanos: 30 }, IDLE);
        restoreSimulation(copy.simulation, saveSimulation(original.simulation));
        for (const { simulation } of [original, copy]) simulation.run(1e6);
        expect(copy.simulation.digest.toString()).toBe(original.simulation.digest.toString());
        expect(copy.ends()).toEqual(original.ends());
        expect(copy.cores()).toEqual(original.cores());
      }),
      { examples: [[1_060], [1_119], [1_120]] },
    );
  });
});

describe("a thread of a runtime that several processes share", () => {
  const SHARED: IdleCosts = { ...IDLE, shared: true };

  test("takes another process's job while it spins, without a wake-up", () => {
    const jobs = [job(1_000, 10), job(1_100, 10, 1)];
    const host = { cores: 2, runQueues: true, coldCachesNanos: 40 };
    const { ends, busyNanos } = run(jobs, host, SHARED);
    expect(ends).toEqual([1_060, 1_110]);
    expect(busyNanos).toBe(1_110 + 100 - 1_000);
    expect(run(jobs, host, IDLE).ends[1]).toBeGreaterThanOrEqual(1_100 + 50 + 10);
  });

  test("takes no such job while it works or sleeps", () => {
    expect(run([job(1_000, 10), job(1_059, 10, 1)], { cores: 2 }, SHARED).ends).toEqual([1_060, 1_119]);
    expect(run([job(1_000, 10), job(1_160, 10, 1)], { cores: 2 }, SHARED).ends).toEqual([1_060, 1_220]);
  });

  test("still takes such a job after a snapshot is restored", () => {
    const jobs = [job(1_000, 10), job(1_100, 10, 1)];
    const original = build(jobs, {}, SHARED);
    original.simulation.start();
    original.simulation.run(1_080);
    const copy = build(jobs, {}, SHARED);
    restoreSimulation(copy.simulation, saveSimulation(original.simulation));
    copy.simulation.run(1e6);
    expect(copy.ends()).toEqual([1_060, 1_110]);
  });
});

describe("cold caches", () => {
  const host = { cores: 2, coldCachesNanos: 40 };

  test("cost nothing on an otherwise idle host", () => {
    expect(run([job(1_000, 10), job(9_000, 10)], host).ends).toEqual([1_010, 9_010]);
  });

  test("cost 1/8 of the time that other threads have since used the core, up to the limit", () => {
    const jobs = [job(1_000, 2_000, 1), job(1_100, 10), job(1_130, 10), job(2_000, 10)];
    // The thread is idle long enough twice. The job in between follows the previous one, which lasts until
    // 1150.
    expect(run(jobs, host).ends.slice(1)).toEqual([1_150, 1_160, 2_050]);
    // The thread is idle for 160 ns, while other threads use one of the two cores.
    expect(run([job(1_000, 2_000, 1), job(1_100, 10), job(1_310, 10)], host).ends[2]).toBe(1_310 + 10 + 10);
  });

  test("cost the limit if the thread moves to another core", () => {
    // Thread 0 ran on core 0 until 1010. At 1030, thread 1 occupies that core.
    const jobs = [job(1_000, 10), job(1_020, 500, 1), job(1_030, 10)];
    const onEither = { ...host, runQueues: true };
    expect(run(jobs, onEither).ends).toEqual([1_010, expect.any(Number), 1_030 + 40 + 10]);
  });

  test("cost the limit after a wait for a core, and 15% more for a preemption", () => {
    const jobs = [job(1_000, 500, 1), job(1_000, 700, 2), job(1_200, 10)];
    // Thread 1 frees a core at 1500.
    expect(run(jobs, host).ends[2]).toBe(1_500 + 40 + 6 + 10);
  });
});

describe("a thread whose last core is busy", () => {
  const host = { cores: 6, runQueues: true, siblingSlowdown: 2 };

  test("avoids a core with a busy sibling while it can", () => {
    // All threads start at core 0, and core i shares with core i + 3.
    const jobs = [0, 1, 2, 3].map((thread) => job(1_000 + thread, 100, thread));
    expect(run(jobs, host).ends).toEqual([1_100, 1_101, 1_102, 1_203]);
  });

  test("skips an idle core whose sibling is busy", () => {
    // Threads 0 to 4 go to cores 0 to 4. At 2000 only cores 0 and 4 are busy, so core 1 is the first idle one.
    const first = [0, 1, 2, 3, 4].map((thread) =>
      job(1_000 + thread, thread % 4 === 0 ? 5_000 : 100, thread),
    );
    expect(run([...first, job(2_000, 100, 5)], host).ends[5]).toBe(2_100);
    // A thread whose last core is idle returns to it, even beside a busy sibling.
    expect(run([...first, job(2_000, 100, 1)], host).ends[5]).toBe(2_200);
  });
});

const plans = fc.record({
  cores: fc.integer({ min: 1, max: 3 }),
  runQueues: fc.boolean(),
  leaveNanos: fc.nat({ max: 300 }),
  wakeNanos: fc.nat({ max: 300 }),
  shared: fc.boolean(),
  coldCachesNanos: fc.nat({ max: 300 }),
  jobs: fc.array(
    fc
      .record({
        atNanos: fc.nat({ max: 5_000 }),
        lengthNanos: fc.integer({ min: 1, max: 500 }),
        thread: fc.nat({ max: 4 }),
      })
      .map(({ atNanos, ...rest }) => ({ ...rest, atNanos })),
    { minLength: 1, maxLength: 30 },
  ),
});

test("the busy time of cores never exceeds their capacity or their threads' costs", () => {
  fc.assert(
    fc.property(
      plans,
      fc.array(fc.nat({ max: 10_000 }), { maxLength: 5 }),
      ({ jobs, leaveNanos, wakeNanos, shared, ...host }, looks) => {
        const { simulation, cores } = build(jobs, host, { leaveNanos, wakeNanos, shared });
        simulation.start();
        let before = 0;
        for (const look of looks.sort((a, b) => a - b)) {
          simulation.run(look);
          const { counts, capacityNanos } = cores();
          if (look > 0) expect(stationMeans(counts, capacityNanos, look).utilisation).toBeLessThanOrEqual(1);
          expect(counts.busyNanos).toBeGreaterThanOrEqual(before);
          before = counts.busyNanos;
        }
        simulation.run(1e6);
        const work = jobs.reduce((sum, { lengthNanos }) => sum + lengthNanos, 0);
        const { busyNanos } = cores().counts;
        const most = work + jobs.length * (leaveNanos + wakeNanos + Math.ceil(1.15 * host.coldCachesNanos));
        expect(busyNanos).toBeGreaterThanOrEqual(work);
        expect(busyNanos).toBeLessThanOrEqual(most);
      },
    ),
  );
});
