import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Ajv } from "ajv";
import { afterAll, describe, expect, test } from "vitest";
import { findCapacity } from "../../../experiments/capacity/capacity.ts";
import { compareScenarios } from "../../../experiments/compare/comparison.ts";
import { runExplain, runStates } from "../../../experiments/explain/run-explain.ts";
import { runSpaceTime } from "../../../experiments/explain/run-space-time.ts";
import { runScenario } from "../../../experiments/run/run.ts";
import { parseOver } from "../../../experiments/sweep/over.ts";
import { runSweep } from "../../../experiments/sweep/sweep.ts";
import { RESULT_SCHEMAS, type ResultSchema, resultSchema } from "../../../reports/export/result-schemas.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";

const LOG = `
name: log
warmup: 20ms
duration: 120ms
cluster: { engines: 3, workersPerEngine: 8, spareEngines: 1 }
check: on
workload:
  - { name: all, arrival: { poisson: { rate: 3k/s } }, mix: { append: 3, checkTail: 1 } }
faults:
  - { crash: engine-1, at: 60ms, for: 20ms }
expect:
  - append.p50 < 5ms
`;
const TWO = `${LOG}
variants:
  - { name: slow, set: { boki.globalCut: 800us } }
  - { name: fast, set: { boki.globalCut: 200us } }
`;
const RUNTIME = readFileSync("scenarios/nightcore-quickstart.yaml", "utf8");

const directory = mkdtempSync(join(tmpdir(), "bokisim-schemas-"));
afterAll(() => rmSync(directory, { recursive: true }));

const QUIET = { jobs: 1, checked: false };
const swept = () => {
  const over = parseOver("boki.globalCut=200us,1ms");
  if (!over.ok) throw new Error(over.reason);
  return [over.swept];
};

/** Produces a real output for each schema. */
const MADE: Readonly<Record<ResultSchema, readonly (() => Promise<unknown>)[]>> = {
  result: [
    () => runScenario(loadAny(LOG, "log.yaml"), QUIET),
    () => runScenario(loadAny(TWO, "two.yaml", { set: ["faults=[]", "warmup=auto"] }), QUIET),
    () =>
      runScenario(
        loadAny(RUNTIME, "scenarios/nightcore-quickstart.yaml", { set: ["duration=100ms", "warmup=50ms"] }),
        QUIET,
      ),
  ],
  comparison: [
    () =>
      compareScenarios([{ file: "two.yaml", text: TWO }], "0", {
        metric: "append.p50",
        precision: 0.2,
        replicationsMin: 2,
        replicationsMax: 2,
        jobs: 1,
        set: [],
      }),
  ],
  sweep: [
    () =>
      runSweep(LOG, "log.yaml", "0", {
        over: swept(),
        seeds: 2,
        set: [],
        jobs: 1,
        journal: join(directory, "journal.jsonl"),
      }),
  ],
  capacity: [
    () =>
      findCapacity(LOG, "log.yaml", "0", {
        slo: ["append.p99<8ms"],
        precision: 0.4,
        seeds: 2,
        jobs: 1,
        set: [],
        curve: true,
      }),
  ],
  explanation: [
    () =>
      runExplain(
        loadAny(LOG, "log.yaml"),
        { operation: "append", percentile: 90, usualPercentile: 50, replication: 0 },
        undefined,
        {},
      ),
  ],
  "space-time": [
    () =>
      runSpaceTime(
        loadAny(LOG, "log.yaml"),
        { of: { operation: "append", percentile: 50 }, nodes: [], replication: 0 },
        undefined,
        {},
      ),
    () =>
      runSpaceTime(
        loadAny(LOG, "log.yaml"),
        { of: { fromNanos: 59_500_000, untilNanos: 60_200_000 }, nodes: [], replication: 0 },
        undefined,
        {},
      ),
  ],
  states: [
    () =>
      runStates(
        loadAny(LOG, "log.yaml"),
        { node: "sequencer-1", atNanos: 50_000_000, untilNanos: 51_000_000, replication: 0 },
        {},
      ),
  ],
};

describe.each(RESULT_SCHEMAS)("the schema of %s", (kind) => {
  test("accepts real output and rejects anything else", async () => {
    const accepts = new Ajv({ allowUnionTypes: true }).compile((await resultSchema(kind)) as object);
    for (const make of MADE[kind]) {
      const made = JSON.parse(JSON.stringify(await make())) as Record<string, unknown>;
      accepts(made);
      expect(accepts.errors ?? []).toEqual([]);
      expect(accepts({ ...made, unheardOf: 1 })).toBe(false);
      const { bokisimVersion: _, ...lacking } = made;
      expect(accepts(lacking)).toBe(false);
    }
  });
});
