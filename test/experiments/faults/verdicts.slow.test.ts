/** Situations in which a report can easily blame the wrong fault, operation or party. */

import { simulate } from "bokisim";
import { describe, expect, test } from "vitest";
import { assess, healthOf } from "../../../experiments/run/health.ts";
import { runScenario } from "../../../experiments/run/run.ts";
import { renderTable } from "../../../reports/render/table.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";

const APPLICATION = `name: shop
variables: { number: { client: 1000 } }
functions:
  Api: { language: go, minWorkers: 8, methods: { Ping: { steps: [{ cpu: 200us }] } } }
  Report: { language: go, minWorkers: 24, methods: { Make: { steps: [{ sleep: 1500ms }] } } }
  Video: { language: go, minWorkers: 8, methods: { Cut: { steps: [{ cpu: 1500ms }] } } }
requests: { ping: { call: Api.Ping }, report: { call: Report.Make }, cut: { call: Video.Cut } }
mixes: { pings: { ping: 1 }, reports: { report: 1 }, cuts: { cut: 1 } }`;

async function run(text: string, ...set: string[]) {
  const scenario = loadAny(`name: t\n${text}`, "t.yaml", { set, applications: { "shop.yaml": APPLICATION } });
  const result = await runScenario(scenario, { jobs: 1, checked: false });
  const [variant] = result.variants;
  const of = (operation: string) => variant.faults?.service.find((each) => each.operation === operation);
  const summary = renderTable(result, { colour: false }).replace(/\s+/g, " ");
  return { ...variant, of, summary, findings: assess([healthOf(variant)]) };
}

const shop = (slow: string, fault: string) =>
  run(`system: nightcore
application: shop.yaml
duration: 6s
cluster: { nodes: 2, coresPerNode: 2 }
workload:
  - { name: fast, arrival: { constantRate: { rate: 80/s } }, mix: pings }
  - { name: slow, arrival: { constantRate: { rate: 3/s } }, mix: ${slow} }
faults: [${fault}]`);

const log = (arrival: string, faults: string, ...set: string[]) =>
  run(
    `duration: 4s
cluster: { engines: 2, spareSequencers: 1 }
boki: { localCut: 2ms, globalCut: 2ms, zookeeperSessionTimeout: 300ms }
workload: [{ name: w, arrival: ${arrival}, mix: { append: 1 } }]
faults: [${faults}]`,
    ...set,
  );
const PACED = "{ paced: { clients: 3, interval: 20ms } }";

describe("slow requests among fast ones", () => {
  test("are healthy while they are in flight", async () => {
    const { failures, findings } = await shop("reports", "{ at: 1s, for: 1ms, pause: engine-1 }");
    expect([failures, findings]).toEqual([undefined, []]);
  });

  test("cost all requests only their own share when they fail", async () => {
    const { of } = await shop("reports", "{ at: 3s, for: 100ms, crash: service Report }");
    expect(of("request report").availability).toBeLessThan(0.9);
    expect(of("request").availability).toBeGreaterThan(0.98);
  });

  test("can be overloaded, whatever the fault", async () => {
    const { findings } = await shop("cuts", "{ at: 1s, for: 5ms, pause: engine-2 }");
    const kinds = findings.map(({ kind }) => kind);
    expect(kinds).toContain("overload");
    expect(kinds).not.toContain("notRecovered");
  });
});

describe("a gap without waiting operations", () => {
  test.each(["crash", "pause", "for: 100ms, crash"])("is no outage after `%s: clients`", async (fault) => {
    const { of, summary } = await shop("reports", `{ at: 2s, ${fault}: clients }`);
    expect(of("request")).toMatchObject({ outageNanos: 0, availability: 1 });
    expect(summary).toContain("the clients were down");
  });

  test("does not hide the wait of requests whose client crashes later", async () => {
    const faults = "{ at: 1s, for: 2s, pause: service Api }, { at: 2800ms, for: 10ms, crash: client-fast }";
    expect((await shop("reports", faults)).of("request ping").outageNanos).toBeGreaterThan(1.7e9);
  });

  test("is an outage if all engines have crashed", async () => {
    const { of } = await log(PACED, "{ at: 1013ms, crash: engines }");
    expect(of("append").notRecovered).toBe("stopped");
  });

  test("is no outage of the log while consumers restart, and running consumers have not failed", async () => {
    const { variants } = await simulate("queue-dying-consumers", {
      jobs: 1,
      set: [
        "variants=[]",
        "duration=3s",
        "variables.messages=10",
        "variables.consumerInterval=20000000",
        "expect=[]",
      ],
    });
    const [{ faults, failures }] = variants;
    expect(faults.service.filter(({ outageNanos, notRecovered }) => outageNanos || notRecovered)).toEqual([]);
    expect(failures.find(({ operation }) => operation === "request")).toMatchObject({ unanswered: 0 });
  });
});

test("a harmless fault is not blamed for the outage of a later one", async () => {
  const faults =
    "{ at: 1s, for: 3s, slowCpu: { of: gateway, factor: 2x } }, { at: 2s, for: 200ms, pause: storage-1 }";
  const { of } = await log(PACED, faults);
  expect(of("append").faults).toEqual(["pause storage-1"]);
  expect(of("append").recoveryNanos).toBeLessThan(300e6);
});

test("a fault that begins after an outage is not blamed for it", async () => {
  const faults = "{ at: 1s, for: 4s, crash: primary }, { at: 2s, for: 1s, delay: { of: storages, by: 5ms } }";
  const { summary } = await log(PACED, faults);
  expect(summary).toMatch(/unavailable for [\d.]+ ms after crash primary \(/);
  expect(summary).toMatch(/slower[^.]*delay storages/);
});

test("a later fault does not shorten an outage in which no operation waits", async () => {
  const { of } = await log(PACED, "{ at: 1013ms, crash: engines }, { at: 3s, for: 1ms, pause: gateway }");
  expect(of("append").outageNanos).toBeGreaterThan(3.4e9);
});

test("an outage begins no earlier than its workload", async () => {
  const { of } = await run(`system: abd
duration: 3s
workload: [{ name: w, arrival: { poisson: { rate: 100/s } }, mix: { read: 1 }, start: 2s }]
faults: [{ at: 1s, for: 1500ms, crash: replicas }]`);
  expect(of("read").outageNanos / 1e9).toBeCloseTo(0.5, 1);
});

test("a closed loop that has lost half of its clients has not recovered", async () => {
  const { of } = await run(`system: rpc
application: shop.yaml
duration: 4s
cluster: { nodes: 2 }
workload: [{ name: w, arrival: { closedLoop: { clients: 4, think: 100ms } }, mix: pings }]
faults: [{ at: 2s, partition: node-2 }]`);
  expect(of("request").notRecovered).toBe("reduced");
  expect(of("request").availability).toBeCloseTo(0.69, 1);
});

test("a fault with a late effect is still blamed for it", async () => {
  const faults =
    "{ at: 1s, for: 1500ms, partition: zookeeper }, { at: 1250ms, slowCpu: { of: storages, factor: 1.1x } }";
  const { of } = await log(PACED, faults);
  expect(of("append").outageNanos).toBeGreaterThan(0);
  expect(of("append").faults).toContain("partition zookeeper");
});

test.each([2, 3, 5, 6])(
  "a closed loop that drifts by itself recovers from a failover, with seed %i",
  async (seed) => {
    const { of } = await log("{ closedLoop: { clients: 2 } }", "{ at: 1s, crash: primary }", `seed=${seed}`);
    expect(of("append").notRecovered).toBeUndefined();
    expect(of("append").recoveryNanos).toBeLessThan(500e6);
  },
);

test("different faults on one target have their own windows, but repetitions share one", async () => {
  const delay = (at, by) => `{ at: ${at}, for: 300ms, delay: { of: storages, by: ${by} } }`;
  const causesOf = async (...faults) =>
    (await log(PACED, faults.join(), "duration=1500ms")).windows.flatMap(({ kind, causes }) =>
      kind === "during" ? causes : [],
    );
  expect(await causesOf(delay("700ms", "1ms"), delay("1200ms", "9ms"))).toEqual([
    "delay storages at 700ms",
    "delay storages at 1.2s",
  ]);
  expect(await causesOf(delay("700ms", "9ms"), delay("1200ms", "9ms"))).toEqual(["delay storages"]);
});

test("the first line names the stopped operation that lost most", async () => {
  const { findings } = await run(`system: raft
duration: 2s
workload: [{ name: w, arrival: { poisson: { rate: 500/s } }, mix: { read: 10, tail: 1 } }]
faults: [{ at: 1s, crash: nodes }]`);
  expect(findings[0]).toMatchObject({ kind: "notRecovered", worst: { operation: "read" } });
});

test("a fault that begins during an outage is not named as its cause", async () => {
  const { summary } = await log(
    PACED,
    "{ at: 1s, crash: engines }, { at: 3s, for: 10ms, pause: controller }",
  );
  expect(summary).toContain("did not recover after crash engines:");
  expect(summary).toContain("The outage had begun before pause controller");
});

test("a bound on the outage warns if the clients were stopped", async () => {
  const { summary } = await log(PACED, "{ at: 600ms, pause: clients }", "expect=[outage < 1ms]");
  expect(summary).toContain("held, but a fault stopped clients");
});

test("a slowdown does not hide the outages of a recurring pause", async () => {
  const { of } = await log(
    "{ closedLoop: { clients: 3, think: 46ms } }",
    "{ every: 300ms, for: 100ms, from: 1s, until: 3s, pause: engines }, { every: 300ms, for: 290ms, from: 1080ms, until: 3s, slowCpu: { of: storages, factor: 2x } }",
  );
  expect(of("append").outages.count).toBeGreaterThanOrEqual(6);
});

test("a partial outage of long requests is no longer than its fault", async () => {
  const { of } = await shop("reports", "{ at: 2s, crash: node-2 }");
  expect(of("request report").partial.totalNanos).toBeLessThanOrEqual(4.5e9);
});

test("a fault is not blamed for a backlog that the twin has too", async () => {
  const { failures } = await run(`system: nightcore
application: shop.yaml
duration: 30s
cluster: { nodes: 2, coresPerNode: 2 }
workload: [{ name: w, arrival: { constantRate: { rate: 6/s } }, mix: cuts }]
faults: [{ at: 2s, for: 100ms, crash: node-2 }]`);
  expect(failures[0].backlog).toBeGreaterThan(50);
  expect(failures[0].usual).toBeGreaterThanOrEqual(0.9 * failures[0].backlog);
});

test("an outage whose clients stop before the failover has an unknown end", async () => {
  const { of, summary } = await run(`system: raft
duration: 4s
workload: [{ name: w, arrival: { poisson: { rate: 500/s } }, mix: { append: 1 } }]
faults: [{ at: 1s, crash: leader }, { at: 1250ms, crash: clients }]`);
  expect([of("append").notRecovered, of("append").outageNanos]).toEqual([
    undefined,
    expect.closeTo(250e6, -7.5),
  ]);
  expect(summary).toContain("does not show whether append recovered");
});

test("one operation that the scheduler stalls at the start of a fault is no outage", async () => {
  const { of } = await run(`system: abd
duration: 2s
workload: [{ name: w, arrival: { poisson: { rate: 60/s } } }]
faults: [{ at: 1s, for: 1s, crash: replica-1 }]`);
  expect(of("write")).toMatchObject({ outageNanos: 0, availability: 1 });
});
