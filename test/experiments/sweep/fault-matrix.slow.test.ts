/** Uses `sweep --faults` from the command line. */

import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { chromium } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { faultPlan } from "../../../experiments/sweep/fault-plan.ts";
import { subjectOf } from "../../../experiments/sweep/run-plan.ts";
import { renderComparison } from "../../../reports/documents/studies/comparison.ts";
import { COST_METRICS, FAULT_METRICS } from "../../../scenarios/format/metrics.ts";
import { commandIn } from "../../cli/command.ts";

const directory = mkdtempSync(join(tmpdir(), "bokisim-matrix-"));
afterAll(() => rmSync(directory, { recursive: true }));
const bokisim = commandIn(directory);
const read = (file) => readFileSync(join(directory, file), "utf8");
const APPLICATION = `application: ${resolve("scenarios/apps/guestbook.yaml")}`;
const LOAD = "name: t\nduration: 1s\nworkload: [{ name: w, arrival: { poisson: { rate: 80/s } } }]";
const MATRIX = "sweep logs.yaml --faults --role primary,leader --kind crash,delay --seeds 2 --out m".split(
  " ",
);

let summary = "";
beforeAll(async () => {
  writeFileSync(
    join(directory, "logs.yaml"),
    `${LOAD}
replications: 2
faults: [{ at: 700ms, pause: leader }]
heal: 900ms
expect: [outage < 1s]
variants:
  - name: Boki's log
    set: { cluster: { engines: 1, spareSequencers: 1 }, boki: { localCut: 2ms, globalCut: 2ms, zookeeperSessionTimeout: 200ms } }
  - { name: Raft, set: { system: raft, settings.electionTimeout: 400ms } }`,
  );
  const { status, out, err } = await bokisim(...MATRIX);
  expect(status, err).toBe(0);
  summary = out;
}, 120_000);

test("each cell equals the result of its own run command", { timeout: 120_000 }, async () => {
  const { points } = JSON.parse(read("m/sweep.json"));
  expect(points).toHaveLength(4);
  for (const { commands, runs } of points) {
    const words = execFileSync("sh", ["-c", `printf '%s\\n' ${commands[1]}`], { encoding: "utf8" })
      .trim()
      .split("\n");
    const { variants } = JSON.parse((await bokisim(...words.slice(2), "--json", "--no-cache")).out);
    expect(variants.map(({ digests, faults }) => [digests, faults.service])).toEqual([
      [[runs[1].digest], runs[1].service],
    ]);
  }
});

test("the fault outlasts the failover, and a resumed matrix is the same", async () => {
  expect(summary).toMatch(
    /^t: the worst single faults\s+1\. .*own faults and reconfigurations are left out/s,
  );
  const [page, first] = [read("m/sweep.html"), JSON.parse(read("m/sweep.json"))];
  for (const { service } of first.points.flatMap(({ values, runs }) => (values[2] === "crash" ? runs : []))) {
    expect(service[0].outageNanos).toBeGreaterThan(1e8);
    expect(service[0].outageNanos).toBeLessThan(first.faults.forNanos);
    expect(service[0].notRecovered).toBeUndefined();
  }
  await bokisim(...MATRIX);
  expect(JSON.parse(read("m/sweep.json"))).toEqual({ ...first, resumed: 8 });
  expect(read("m/sweep.html") === page).toBe(true);
});

test("plot draws every fault metric of a matrix, a comparison and a sweep", {
  timeout: 120_000,
}, async () => {
  await bokisim(..."compare logs.yaml --min-replications 2 --max-replications 2 --out c".split(" "));
  const { out } = await bokisim(
    ..."sweep logs.yaml --variant Raft --over heal=800ms,900ms --seeds 1 --out s".split(" "),
  );
  expect(out).toMatch(/^t: append outage\s+append outage ranges from/);
  for (const page of ["c/comparison.html", "s/sweep.html"])
    expect(read(page)).toMatch(/data-chart="0" aria-label="Throughput of .* over time/);
  for (const [folder, count] of Object.entries({ m: 4, c: 2, s: 2 })) {
    expect((await bokisim("plot", folder, "--out", "figure.csv")).out).toMatch(
      /^.* of .*(outage|throughput kept)/,
    );
    for (const metric of [...FAULT_METRICS, ...COST_METRICS]) {
      const { status, err } = await bokisim("plot", folder, "--y", metric, "--out", "figure.csv");
      expect(status, err).toBe(0);
      expect(read("figure.csv").match(new RegExp(`\\.${metric},\\d`, "g"))).toHaveLength(count);
    }
  }
});

test.skipIf(!existsSync("/usr/bin/chromium"))(
  "a click on a cell opens its timeline and command",
  async () => {
    const args = ["--no-sandbox", "--disable-background-networking"];
    const browser = await chromium.launch({ executablePath: "/usr/bin/chromium", args });
    try {
      const page = await browser.newPage();
      await page.goto(pathToFileURL(join(directory, "m/sweep.html")).href);
      await page.waitForSelector("body[data-state=ready]");
      await page
        .locator("figure .mark-rect path")
        .nth(1)
        .click({ position: { x: 5, y: 5 } });
      await page.waitForSelector("details.variant[open] figure[data-state=drawn]");
      expect(await page.locator("details.variant[open] code").textContent()).toContain("delay: {of: primary");
    } finally {
      await browser.close();
    }
  },
  60_000,
);

test.each([
  ["--faults --role primry", /no "primry".*primary/],
  ["--faults --kind flood", /no "flood".*crash/],
  ["--faults --fault-duration 5", /--fault-duration "5"/],
  ["--faults --role gateway --kind disk", /none of the chosen kinds/],
  ["--faults --over seed=1,2", /cannot be combined/],
  ["--role primary", /only with --faults/],
])("rejects %s", async (flags, message) => {
  expect(await bokisim("sweep", "logs.yaml", ...flags.split(" "))).toMatchObject({
    status: 2,
    err: expect.stringMatching(message),
  });
});

test.each([
  ["boki", "", "primary crash, backup pause, storage disk, zookeeper pause", "zookeeper crash, engine disk"],
  ["raft", "", "leader crash, follower disk", "node crash, client crash"],
  ["erwin", "", "leader crash, other replica crash, storage disk", "auxiliary crash"],
  ["boki-store", "", "log pause", "log crash"],
  ["nightcore", APPLICATION, "gateway crash, worker-Feed pause, store-notes delay", "engine disk"],
  ["nightcore-boki", APPLICATION, "primary crash, worker-Notes crash, storage disk", "operator crash"],
  ["nightcore-boki", APPLICATION.replace("guestbook", "travel"), "worker-Restarter crash", "client crash"],
  ["rpc", APPLICATION, "server-Feed loss, server-Notes slowCpu", "gateway crash"],
  ["openfaas", APPLICATION, "gateway crash, watchdog crash, worker-Feed crash", "engine crash"],
  ["lambda", APPLICATION, "gateway partition, worker-Feed crash", "engine crash"],
])("the matrix of %s has its roles", async (system, more, present, absent) => {
  const subject = subjectOf(`${LOAD}\nsystem: ${system}\n${more}`, "t.yaml", {
    set: more.includes("travel") ? ["workload.w.mix=bookings"] : [],
  });
  const { points } = await faultPlan(subject, { faults: {}, seeds: 1, jobs: 1 });
  const cells = points.map(({ values }) => values.join(" "));
  expect(cells).toEqual(expect.arrayContaining(present.split(", ")));
  expect(cells.filter((each) => absent.split(", ").includes(each))).toEqual([]);
});

test("invariants are checked unless the user turns them off", async () => {
  const flags = "--faults --variant Raft --role leader --kind crash --set mutation=answersBeforeSync".split(
    " ",
  );
  writeFileSync(join(directory, "raft.yaml"), `${LOAD}\nsystem: raft\nvariants: [{ name: Raft }]`);
  const checked = await bokisim("sweep", "raft.yaml", ...flags);
  expect(checked).toMatchObject({
    status: 1,
    out: expect.stringContaining("1. crash of leader: invariants were violated"),
  });
  const unchecked = await bokisim("sweep", "raft.yaml", ...flags, "--set", "check=off", "--renew");
  expect(unchecked).toMatchObject({
    status: 0,
    out: expect.stringMatching(/Invariants\s+were\s+not\s+checked/),
  });
});

test("a busy worker represents the idle ones", async () => {
  const { out } = await bokisim(
    ..."sweep fault-matrix --faults --variant Boki --role worker --kind pause".split(" "),
  );
  expect(out).toContain("1. pause of worker: append kept 83.");
});

test("plot draws a wide interval as the table shows it", async () => {
  const saved = resolve("test/compatibility/0.29.0/results/comparison");
  await bokisim("plot", saved, "--y", "p50", "--out", "wide.json");
  const { yLow, yHigh } = JSON.parse(read("wide.json")).data.values[1];
  const table = renderComparison(JSON.parse(readFileSync(join(saved, "comparison.json"), "utf8")), false);
  expect(table).toContain(`(${yLow.toFixed(2)} to ${yHigh.toFixed(2)})`);
});

test("a matrix without load does not call its faults harmless", async () => {
  writeFileSync(join(directory, "idle.yaml"), `${LOAD}\nsystem: raft`);
  const { out } = await bokisim(
    ..."sweep idle.yaml --faults --kind crash --set workload.w.stop=600ms".split(" "),
  );
  expect(out).toMatch(/^t: the worst single faults\s+The matrix measured nothing/);
});
