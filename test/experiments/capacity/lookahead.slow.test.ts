import { setTimeout as sleep } from "node:timers/promises";
import fc from "fast-check";
import { expect, test } from "vitest";
import { createLookahead } from "../../../experiments/capacity/lookahead.ts";
import { searchCapacity } from "../../../experiments/capacity/search.ts";
import { capacity, load } from "../../../experiments/library.ts";
import { REPLICATION } from "../../../experiments/run/replications.ts";
import { threads } from "../../../experiments/runner/threads.ts";

const SUBJECT = { variant: "base", settings: [], warmupNanos: 0 };

const probeAt = (factor, limit) => ({
  factor,
  held: factor <= limit,
  utilisation: Math.min(1, factor / limit),
  servedPerSecond: factor,
  summary: { perSecond: factor },
});

/** Searches with probes that take real time, and fail if they are started early beyond `breaksAbove`. */
async function searchWith(cores, limit, precision, breaksAbove) {
  const search = (probe, signal) =>
    searchCapacity((factor) => probe(SUBJECT, { seed: 1, factor }, signal), {
      precision,
      spread: 64,
      start: 1,
    });
  const starts = [];
  let [running, runningMax] = [0, 0];
  const lookahead = createLookahead({
    async run(_, { factor }, signal, isEarly) {
      starts.push({ factor, isEarly });
      runningMax = Math.max(runningMax, ++running);
      try {
        if (isEarly && factor > breaksAbove) throw new Error("out of memory");
        await sleep(factor <= limit ? 90 : 45, undefined, { signal });
        return probeAt(factor, limit);
      } finally {
        running--;
      }
    },
    replay: search,
    idleCores: () => cores - running,
  });
  const result = await search(lookahead.probe, new AbortController().signal);
  lookahead.close();
  await sleep(1);
  return { result, starts, running, runningMax };
}

test("the lookahead changes no result, starts needed probes early, and leaves none running", async () => {
  const cases = fc.sample(
    fc.tuple(fc.integer({ min: 1, max: 6 }), fc.integer({ min: 30, max: 900 }), fc.constantFrom(0.02, 0.1)),
    { numRuns: 30, seed: 1 },
  );
  let usefulStarts = 0;
  const check = async ([cores, percent, precision]) => {
    const limit = percent / 100;
    const plain = await searchCapacity(async (factor) => probeAt(factor, limit), {
      precision,
      spread: 64,
      start: 1,
    });
    const needed = plain.probes.map(({ factor }) => factor);
    const { result, starts, running, runningMax } = await searchWith(
      cores,
      limit,
      precision,
      Math.max(...needed),
    );
    expect({ result, running }).toEqual({ result: plain, running: 0 });
    if (cores === 1) expect(runningMax).toBe(1);
    usefulStarts += starts.filter(({ factor, isEarly }) => isEarly && needed.includes(factor)).length;
  };
  await Promise.all(cases.map(check));
  expect(usefulStarts).toBeGreaterThan(0);
});

const TEXT = `name: ahead
system: nightcore
application: apps/guestbook.yaml
duration: 200ms
warmup: 100ms
workload: [{ name: w, arrival: { poisson: { rate: 5k/s } } }]
`;

test("a capacity result does not depend on the number of jobs", async () => {
  const source = { text: TEXT, file: "scenarios/ahead.yaml" };
  const options = { slo: ["p99<5ms"], seeds: 2, precision: 0.1 };
  expect(await capacity(source, { ...options, jobs: 4 })).toStrictEqual(
    await capacity(source, { ...options, jobs: 1 }),
  );
});

test("a thread that survives a cancelled run computes the next one correctly", async () => {
  const taskOf = (set) => ({
    scenario: load({ text: TEXT, file: "scenarios/ahead.yaml" }, { set }),
    seed: 1,
    replication: 0,
    mode: "fast",
  });
  const before = await threads.perform(REPLICATION, taskOf([]));
  const cancel = new AbortController();
  const options = {
    signal: cancel.signal,
    keepsThread: true,
    onProgress: ({ events }) => events > 0 && cancel.abort(new Error("not needed")),
  };
  await expect(threads.perform(REPLICATION, taskOf(["duration=30s"]), options)).rejects.toThrow(
    /not needed|aborted/,
  );
  expect(await threads.perform(REPLICATION, taskOf([]))).toStrictEqual(before);
});
