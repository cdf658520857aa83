/** The contents of space-time diagrams, and the errors for requests that cannot be drawn. */

import { describe, expect, test } from "vitest";
import { runSpaceTime, type SpaceTimeRequest } from "../../../experiments/explain/run-space-time.ts";
import { runScenario } from "../../../experiments/run/run.ts";
import { spaceTimeChart } from "../../../reports/charts/space-time.ts";
import { chartSvg } from "../../../reports/render/svg.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";

const TEXT = `name: small
duration: 60ms
warmup: 20ms
cluster: { engines: 3, workersPerEngine: 8 }
workload:
  - { name: callers, arrival: { poisson: { rate: 1k/s } }, mix: { append: 1 } }
faults:
  - { at: 40ms, for: 10ms, pause: storage-2 }
  - { at: 55ms, crash: storage-3 }
`;
const scenario = loadAny(TEXT, "small.yaml");
const MILLISECOND = 1_000_000;
const draw = (request: Partial<SpaceTimeRequest>, result?: Parameters<typeof runSpaceTime>[2]) =>
  runSpaceTime(
    scenario,
    { of: { operation: "append", percentile: 50 }, nodes: [], replication: 0, ...request },
    result,
    {},
  );
const interval = (from: number, until: number) => ({
  of: { fromNanos: from * MILLISECOND, untilNanos: until * MILLISECOND },
});

describe("a space-time diagram", () => {
  test("of an operation follows its critical path from the client and back", async () => {
    const diagram = await draw({});
    const { nodes, messages, operation, operations, fromNanos, untilNanos } = diagram;
    expect(operation!.latencyNanos).toBe(untilNanos - fromNanos);
    expect(operations).toHaveLength(1);
    expect(nodes[0]).toMatch(/^worker-/);
    const path = messages.filter(({ onPath }) => onPath);
    expect(path.map(({ kind }) => kind)).toEqual([
      "append",
      "replicate",
      "shardProgress",
      "metalogReplicate",
      "metalogProgress",
      "metalogs",
      "opResult",
    ]);
    // Each message is sent by the recipient of the previous one.
    for (const [i, { from }] of path.slice(1).entries()) expect(nodes[from]).toBe(nodes[path[i]!.to]);
    expect(nodes[path.at(-1)!.to]).toBe(nodes[0]);
    for (const { sentNanos, arrivedNanos } of messages) expect(arrivedNanos).toBeGreaterThan(sentNanos);
    expect(messages.filter(({ kind }) => kind === "replicate")).toHaveLength(3);
  });

  test("of a time window has exactly the messages between the selected processes", async () => {
    const all = await draw({ ...interval(30, 32) });
    const some = await draw({ ...interval(30, 32), nodes: ["sequencer-*", "storage-1"] });
    expect(some.nodes).toEqual(all.nodes.filter((name) => /^(sequencer-.*|storage-1)$/.test(name)));
    const between = all.messages.filter(({ from, to }) =>
      [from, to].every((node) => some.nodes.includes(all.nodes[node]!)),
    );
    expect(between.length).toBeGreaterThan(5);
    expect(some.messages.map(({ kind, sentNanos }) => [kind, sentNanos])).toEqual(
      between.map(({ kind, sentNanos }) => [kind, sentNanos]),
    );
    expect(all.operations.length).toBeGreaterThan(0);
  });

  test("marks the processes that faults affected", async () => {
    const nodes = ["storage-*", "engine-*"];
    const paused = await draw({ ...interval(45, 47), nodes });
    const [pause] = paused.faults;
    expect(paused.faults).toHaveLength(1);
    expect([paused.nodes[pause!.node], pause!.fromNanos, pause!.untilNanos]).toEqual([
      "storage-2",
      45 * MILLISECOND,
      47 * MILLISECOND,
    ]);
    const crashed = await draw({ ...interval(54, 58), nodes });
    expect(crashed.faults.map(({ node }) => crashed.nodes[node])).toEqual(["storage-3"]);
    const svg = await chartSvg(spaceTimeChart(crashed));
    expect(svg).toContain("crash storage-3");
    for (const name of crashed.nodes) expect(svg).toContain(`>${name}<`);
  });

  test("marks the stages of a view change", async () => {
    const text = TEXT.replace(/faults:.*/s, "reconfigure: [{ at: 30ms }]\n").replace("60ms", "90ms");
    const nodes = ["zookeeper", "controller"];
    const of = { ...interval(30, 90), nodes, replication: 0 };
    const diagram = await runSpaceTime(loadAny(text, "small.yaml"), of, undefined, {});
    expect(diagram.marks.map(({ name }) => name)).toEqual([
      "view 0 frozen",
      "sealed",
      "view 1",
      "first append",
    ]);
    const times = diagram.marks.map(({ atNanos }) => atNanos);
    expect(times).toEqual([...times].sort((a, b) => a - b));
    expect(await chartSvg(spaceTimeChart(diagram))).toContain(">view 0 frozen<");
  });

  test("fails if its run does not reproduce the result's digest", async () => {
    const result = await runScenario(scenario, { jobs: 1, checked: false });
    expect((await draw({}, result)).digest).toBe(result.variants[0]!.digests[0]);
    const other = { ...result, variants: result.variants.map((each) => ({ ...each, digests: ["0"] })) };
    await expect(draw({}, other)).rejects.toThrow(/digest/);
  });

  test("draws an arrowhead for every message, and a cross for a lost one", async () => {
    const diagram = await draw({ ...interval(30, 31) });
    const [first, ...rest] = diagram.messages;
    const chart = spaceTimeChart({ ...diagram, messages: [{ ...first!, arrivedNanos: null }, ...rest] });
    expect(chart.rows.map(({ head }) => head).filter((head) => head === "lost")).toHaveLength(1);
    expect(chart.rows).toHaveLength(diagram.messages.length);
    expect(await chartSvg(chart)).toContain("<svg");
  });

  test.each([
    [{ ...interval(0, 80) }, /messages are more than the 400 .* \(--nodes\)/],
    [{ ...interval(500, 501) }, /ends at 0.08 s/],
    [{ ...interval(30, 31), nodes: ["storag-1"] }, /no process is named storag-1; did you mean "storage-1"/],
    [{ of: { operation: "apend", percentile: 50 } }, /no operation "apend"; did you mean "append"/],
    [{ replication: 3 }, /there is no replication 3/],
    [{ variant: "b" }, /no variants, so it has no variant "b"/],
  ])("%j is rejected", async (request, reason) => {
    await expect(draw(request)).rejects.toThrow(reason);
  });
});
