import { expect, test } from "vitest";
import { START_UP_NANOS } from "../../../../models/boki/deployment/cluster.ts";
import { NETWORK_DEFAULTS } from "../../../../models/boki/protocol/config.ts";
import { boki } from "../../../../models/boki/system.ts";
import { formatCase } from "../../../../scenarios/cases/case-file.ts";
import { drawCase } from "../../../../scenarios/cases/generate-case.ts";
import { runCase } from "../../../../scenarios/cases/run-case.ts";
import { parseCase } from "../../../../scenarios/systems/boki/legacy-cases.ts";

const caseOf = (run, given = {}) =>
  drawCase(boki, { system: "boki", seed: 5, mutation: "none", calm: true, given }, run);

/** Returns the nodes that have not installed the first view when the start-up ends. */
function lateNodes(subject) {
  const run = { quietNanos: Infinity, history: false, periods: () => [], fail() {} };
  const { simulation } = boki.fuzz.deploy(subject, run);
  simulation.start();
  simulation.run(boki.fuzz.startUpOf(subject) - 1);
  return simulation.processes
    .filter(({ role }) => ["engine", "storage", "sequencer"].includes(role))
    .filter(({ address }) => simulation.stateOf(address).view === undefined)
    .map(({ name }) => name);
}

const { latency, zookeeperDelay } = NETWORK_DEFAULTS;

test.each([
  ["generated", 300, {}],
  ["default", 30, { network: { latency, zookeeperDelay } }],
  ["slow", 30, { network: { latency, zookeeperDelay: { kind: "exponential", mean: 4e6 } } }],
])("the cluster is ready after a case's short start-up, with a %s network", (_, runs, given) => {
  for (let run = 0; run < runs; run++) {
    const subject = caseOf(run, given);
    expect(subject.startUpNanos).toBeLessThan(START_UP_NANOS / 4);
    expect({ run, late: lateNodes(subject) }).toEqual({ run, late: [] });
  }
});

test("a start-up that is too short leaves nodes without a view", () => {
  expect(lateNodes({ ...caseOf(0), startUpNanos: 1_000 })).not.toEqual([]);
});

test("a case file keeps its start-up, and one without the field has that of a scenario", () => {
  const subject = caseOf(1);
  const text = formatCase(boki, subject, runCase(boki, subject), []);
  expect(parseCase(text, "new.yaml").case.startUpNanos).toBe(subject.startUpNanos);
  expect(parseCase(text.replace(/ *startUpNanos.*\n/, ""), "old.yaml").case.startUpNanos).toBe(
    START_UP_NANOS,
  );
});
