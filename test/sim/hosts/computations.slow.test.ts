/** Computations and CPU quotas, against a scheduler that advances in small ticks. */

import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { restoreSimulation, saveSimulation } from "../../../sim/snapshot.ts";
import { followPath } from "../../../sim/trace/critical-path.ts";
import { add, costs, link, logging, logOf, note, simulate } from "../kit.ts";

const MS = 1e6;
const GO = { leaveNanos: 0, wakeNanos: 0, preemptNanos: 10 * MS };

/**
 * Each job is a message to a process. It computes for `work`, or is an ordinary step of that length if `isStep`.
 * The job's operation completes when the work has been done.
 */
function build({ cores, processes, jobs, host: more = {}, options = {} }) {
  const simulation = simulate({ link: link(0, { connections: 0 }), eventsMax: 100_000, ...options });
  const host = simulation.addHost({ name: "host", cores, ...more });
  const machine = logging({
    receive({ value: job }, out) {
      const operation = out.begin(`job ${job}`);
      out.work("cpu", jobs[job].work);
      out.setTimer(`${job} ${operation}`, 0);
      if (!jobs[job].isStep) out.computeBeforeTimer(jobs[job].work);
    },
    timeout: (timer, out) => out.complete(Number(timer.split(" ")[1]), "ok"),
  });
  const addresses = processes.map(({ threads = 1, preempts = false, quota }, i) =>
    add(simulation, `process ${i}`, machine, {
      host,
      pools: [{ name: "pool", threads, shared: true }],
      costs: costs({ workNanos: (_, nanos) => nanos, quotaCores: quota, ...(preempts && { idle: GO }) }),
    }),
  );
  const source = logging({
    start(out) {
      for (const [i, { at }] of jobs.entries()) out.setTimer(i, at);
    },
    timeout: (i, out) => out.send(addresses[jobs[i].process ?? 0], note("job", i)),
  });
  add(simulation, "source", source);
  const ends = () => {
    const found = jobs.map(() => undefined);
    for (const address of addresses.filter((each) => simulation.isUp(each)))
      for (const [at, what] of logOf(simulation, address))
        if (what.startsWith("timer")) found[Number(what.split(" ")[1])] = at;
    return found;
  };
  return { simulation, ends };
}

/** `actions` holds what to do at which time. */
function run(plan, actions = []) {
  const { simulation, ends } = build(plan);
  simulation.start();
  for (const [at, act] of actions) {
    simulation.run(at);
    act(simulation);
  }
  simulation.run(1e12);
  const station = (name) => simulation.stations().find((each) => each.station === name);
  return { simulation, station, ends: ends(), millis: ends().map((at) => at && Math.round(at / MS)) };
}

const job = (atMs, workMs, process = 0, more = {}) => ({
  at: atMs * MS,
  work: workMs * MS,
  process,
  ...more,
});

const TICK = 2_000;

/**
 * Each process serves its jobs in order on its threads. In every tick, the running threads get equal parts of the
 * cores, except those of a process that has used the quota of its current period.
 */
function reference({ cores, processes, jobs }, periodEnds) {
  const left = jobs.map(({ work }) => work);
  const ends = jobs.map(() => undefined);
  const order = [...jobs.keys()].sort((a, b) => jobs[a].at - jobs[b].at);
  const states = processes.map((_, p) => ({ queue: [], used: 0, periodEnd: periodEnds[p] }));
  for (let now = 0, next = 0, done = 0; done < jobs.length; now += TICK) {
    for (; next < order.length && jobs[order[next]].at <= now; next++)
      states[jobs[order[next]].process].queue.push(order[next]);
    const running = [];
    for (const [p, state] of states.entries()) {
      if (now >= state.periodEnd) Object.assign(state, { used: 0, periodEnd: state.periodEnd + 100 * MS });
      const { threads, quota = Infinity } = processes[p];
      if (state.used < quota * 100 * MS) running.push(...state.queue.slice(0, threads));
    }
    const share = TICK * Math.min(1, cores / running.length);
    for (const i of running) {
      const state = states[jobs[i].process];
      state.used += share;
      left[i] -= share;
      if (left[i] > 0) continue;
      ends[i] = now + TICK;
      state.queue.splice(state.queue.indexOf(i), 1);
      done++;
    }
  }
  return ends;
}

const plans = (process) =>
  fc
    .record({
      cores: fc.integer({ min: 1, max: 4 }),
      processes: fc.array(process, { minLength: 1, maxLength: 3 }),
      jobs: fc.array(
        fc.noBias(
          fc.record({
            at: fc.integer({ min: 0, max: 150 * MS }),
            work: fc.integer({ min: MS / 2, max: 60 * MS }),
            process: fc.nat(5),
            isStep: fc.constantFrom(false, false, true),
          }),
        ),
        { minLength: 2, maxLength: 12, size: "max" },
      ),
    })
    .map((plan) => ({
      ...plan,
      jobs: plan.jobs.map((each) => ({ ...each, process: each.process % plan.processes.length })),
    }));
const anyPlan = plans(
  fc.record({
    threads: fc.integer({ min: 1, max: 4 }),
    preempts: fc.boolean(),
    quota: fc.constantFrom(undefined, undefined, 0.3, 1, 1.5),
  }),
);

describe("computations", () => {
  test("end when they would under equal shares, thread limits and quotas", () => {
    let compared = 0;
    let close = 0;
    fc.assert(
      fc.property(anyPlan, (generated) => {
        const plan = {
          ...generated,
          processes: generated.processes.map((each) => ({ ...each, preempts: false })),
          jobs: generated.jobs.map((each) => ({ ...each, isStep: false })),
        };
        const { processes } = build(plan).simulation;
        const expected = reference(
          plan,
          processes.map(({ quota }) => quota?.save().periodEndNanos),
        );
        const errors = run(plan).ends.map((at, i) => Math.abs(at - expected[i]));
        // A tick can decide whether a job ends just before its process is throttled, or a period later.
        if (plan.processes.every(({ quota }) => quota === undefined))
          expect(Math.max(...errors)).toBeLessThan(0.2 * MS);
        compared += errors.length;
        close += errors.filter((error) => error < 0.2 * MS).length;
      }),
      { numRuns: 40, endOnFailure: true },
    );
    expect(close / compared).toBeGreaterThan(0.97);
  });

  test("all end, count exactly their work, and never use more than the cores, threads or quota", () => {
    fc.assert(
      fc.property(anyPlan, fc.boolean(), (plan, runQueues) => {
        const { station, ends } = run({ ...plan, host: { runQueues } });
        const sum = (jobs) => jobs.reduce((total, { work }) => total + work, 0);
        const last = Math.max(...ends);
        expect(station("host/cores").counts.busyNanos / sum(plan.jobs)).toBeCloseTo(1, 5);
        expect(sum(plan.jobs)).toBeLessThanOrEqual(plan.cores * last + 10);
        for (const [i, { at, work }] of plan.jobs.entries())
          expect(ends[i] - at).toBeGreaterThanOrEqual(work);
        for (const [p, { threads, quota = Infinity }] of plan.processes.entries()) {
          const own = sum(plan.jobs.filter(({ process }) => process === p));
          expect(own).toBeLessThanOrEqual(threads * last + 10);
          expect(own).toBeLessThanOrEqual(quota * (last + 200 * MS));
        }
      }),
      { numRuns: 300, endOnFailure: true },
    );
  });

  test("cost the same number of events for 20 ms and for 100 s", () => {
    const eventsOf = (workMs) =>
      run({
        cores: 2,
        processes: [{ threads: 2, preempts: true }],
        jobs: [0, 1, 2, 3, 4].map((i) => job(15 * i, workMs + i)),
      }).simulation.events;
    expect(eventsOf(100_000)).toBeLessThanOrEqual(eventsOf(20) + 5);
  });

  test("give up their thread after a slice only if the runtime preempts", () => {
    const jobs = [job(0, 200), job(2, 1), job(50, 1)];
    const millisOf = (preempts) => run({ cores: 4, processes: [{ preempts }], jobs }).millis;
    expect(millisOf(false)).toEqual([200, 201, 202]);
    const [long, first, second] = millisOf(true);
    expect([long, first]).toEqual([202, 12]);
    expect(second).toBeGreaterThanOrEqual(52);
    expect(second).toBeLessThanOrEqual(62);
  });

  test("share the threads equally with preempted ones from the beginning", () => {
    const { millis } = run({ cores: 4, processes: [{ preempts: true }], jobs: [job(0, 300), job(50, 100)] });
    expect(millis[0]).toBe(400);
    expect(millis[1]).toBeGreaterThanOrEqual(250);
    expect(millis[1]).toBeLessThanOrEqual(260);
  });

  test("are slower only while a sibling hyperthread is busy", () => {
    const plan = { cores: 2, processes: [{}, {}], host: { siblingSlowdown: 2 } };
    expect(run({ ...plan, jobs: [job(0, 100), job(0, 10, 1, { isStep: false })] }).millis).toEqual([110, 20]);
  });

  test("stop during a pause, follow a change of speed, and are lost in a crash", () => {
    const plan = { cores: 1, processes: [{}, {}], jobs: [job(0, 100), job(0, 100, 1)] };
    const endsWith = (...actions) => run(plan, actions).millis;
    expect(endsWith([20 * MS, (s) => s.pause(0)], [300 * MS, (s) => s.resume(0)])).toEqual([390, 110]);
    expect(endsWith([20 * MS, (s) => s.setSpeed(0, 0.5)])).toEqual([290, 200]);
    expect(endsWith([20 * MS, (s) => s.crash(0)], [30 * MS, (s) => s.boot(0)])).toEqual([undefined, 110]);
  });

  test("continue identically after a snapshot, and whenever the counters are read", () => {
    fc.assert(
      fc.property(
        anyPlan,
        fc.noBias(fc.integer({ min: 0, max: 200 * MS })),
        fc.boolean(),
        (given, at, pauses) => {
          const host = { runQueues: true, siblingSlowdown: 1.6, neighbourNoise: 0.1 };
          const plan = { ...given, host, options: { mode: "checked" } };
          const pause = (simulation) => pauses && simulation.pause(0);
          const resume = (simulation) => simulation.resume(0);
          const whole = run(plan, [
            [at >> 1, pause],
            [at + MS, resume],
          ]);
          const first = build(plan).simulation;
          first.start();
          first.run(at >> 1);
          pause(first);
          first.run(at);
          first.stations();
          const { simulation, ends } = build(plan);
          restoreSimulation(simulation, saveSimulation(first));
          simulation.run(at + MS);
          resume(simulation);
          simulation.run(1e12);
          expect(whole.ends).not.toContain(undefined);
          expect(ends()).toEqual(whole.ends);
          expect(String(simulation.digest)).toBe(String(whole.simulation.digest));
          const throttled = (each) => each.stations().map(({ quota }) => quota?.throttledNanos);
          expect(throttled(simulation)).toEqual(throttled(whole.simulation));
        },
      ),
      { numRuns: 150, endOnFailure: true },
    );
  });

  test("appear on a critical path as their CPU time, and as waits for what was scarce", () => {
    const partsOf = (plan) => {
      const { simulation } = build(plan);
      const parts = {};
      const tracer = simulation.trace({
        onOperation(operation) {
          if (operation.name !== "job 0") return;
          for (const { part, fromNanos, toNanos } of followPath(tracer, operation, () => undefined).pieces)
            parts[part] = (parts[part] ?? 0) + (toNanos - fromNanos) / MS;
        },
      });
      simulation.start();
      simulation.run(1e12);
      return Object.fromEntries(
        Object.entries(parts).flatMap(([part, ms]) => (ms < 0.5 ? [] : [[part, Math.round(ms)]])),
      );
    };
    const two = [job(0, 100), job(0, 300, 1)];
    expect(partsOf({ cores: 1, processes: [{}, {}], jobs: two })).toEqual({ cpu: 100, core: 100 });
    const own = [job(0, 100), job(0, 300)];
    expect(partsOf({ cores: 4, processes: [{ preempts: true }], jobs: own })).toEqual({
      cpu: 100,
      thread: 90,
    });
    const { throttled, ...others } = partsOf({ cores: 4, processes: [{ quota: 0.1 }], jobs: [job(0, 100)] });
    expect(others).toEqual({ cpu: 100 });
    expect(throttled).toBeGreaterThan(700);
  });
});

describe("a CPU quota", () => {
  test("does not slow work that fits in a period", () => {
    const jobs = [0, 1, 2, 3].map((i) => job(1_000 * i, 5, 0, { isStep: i % 2 === 0 }));
    const { millis, station } = run({ cores: 1, processes: [{ quota: 0.1 }], jobs });
    expect(millis).toEqual([5, 1_005, 2_005, 3_005]);
    expect(station("process 0/pool").quota.throttledNanos).toBe(0);
  });

  test.each([true, false])(
    "limits a backlog to its rate, and counts the throttled time (steps: %s)",
    (isStep) => {
      const jobs = Array.from({ length: 2_500 }, () => job(0, 1, 0, { isStep }));
      const { ends, station } = run({ cores: 4, processes: [{ quota: 0.25 }], jobs });
      const last = Math.max(...ends);
      expect(Math.abs(last - 10_000 * MS)).toBeLessThan(200 * MS);
      expect(station("process 0/pool").quota.throttledNanos / (last - 2_500 * MS)).toBeCloseTo(1, 3);
    },
  );

  test("that the threads cannot exceed never throttles", () => {
    const { millis, simulation } = run({ cores: 4, processes: [{ quota: 1 }], jobs: [job(0, 60_000)] });
    expect(millis).toEqual([60_000]);
    expect(simulation.events).toBeLessThan(10);
  });
});
