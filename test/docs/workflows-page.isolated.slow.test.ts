/** Runs the shop example of docs/guides/workflows.md on every workflow library. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, expect, test } from "vitest";
import { loadAny } from "../../scenarios/systems/load.ts";
import { loadSystems } from "../../scenarios/systems/load-systems.ts";
import { replicate } from "./replicate.ts";

const [, program = "", application = "", scenario = ""] = readFileSync("docs/guides/workflows.md", "utf8")
  .split(/^```(?:ts|yaml)\n/m)
  .map((each) => each.split("```")[0]!);

const SHORT = ["warmup=0s", "duration=300ms"];
const folder = mkdtempSync(join(tmpdir(), "bokisim-workflows-"));
afterAll(() => rmSync(folder, { recursive: true }));
mkdirSync(join(folder, "node_modules"));
symlinkSync(resolve("."), join(folder, "node_modules", "bokisim"));
writeFileSync(join(folder, "shop.mts"), program);
writeFileSync(join(folder, "shop.app.yaml"), application);

test("orders succeed on every library, and BokiFlow is slower than unsafe but faster than Beldi", async () => {
  await loadSystems([join(folder, "shop.mts")]);
  const variantsWith = (set: string[]) => loadAny(scenario, join(folder, "shop.yaml"), { set }).variants;
  const medians: number[] = [];
  for (const { scenario: variant } of variantsWith(["duration=1s"])) {
    const request = (await replicate(variant)).operations.find(({ operation }) => operation === "request")!;
    expect(request.count).toBeGreaterThan(10);
    expect(request.failed).toBe(0);
    medians.push(request.p50Nanos);
  }
  for (const { scenario: variant } of variantsWith(SHORT))
    expect((await replicate(variant, "checked")).digest).toBe((await replicate(variant)).digest);
  const [bokiflow, beldi, unsafe] = medians as [number, number, number];
  expect(unsafe).toBeLessThan(bokiflow);
  expect(bokiflow).toBeLessThan(beldi);
});

/** The same shop as generators, with a workflow that compares the revenue with the orders. */
const GENERATORS = `import { defineFunctions, measured, now, TransactionAborted, workflow } from "bokisim/functions";

export default defineFunctions({
  buy: workflow({
    description: "Atomically removes an article from the stock and charges for it.",
    arguments: { article: 1 },
    *run(flow, { article }) {
      const bought = yield* flow.transaction(function* () {
        const left = yield* flow.read("stock", article);
        if (left === 0) throw new TransactionAborted();
        yield* flow.write("stock", article, left - 1);
        yield* flow.call("Money.Charge", 12);
        return true;
      });
      if (bought) yield* flow.write("orders", flow.id, article);
    },
  }),
  pay: workflow({
    description: "Adds a payment to today's revenue.",
    *run(flow, _, cents) {
      yield* flow.change("revenue", "today", { add: { cents } });
    },
  }),
  audit: workflow({
    description: "Checks that the revenue matches the number of orders.",
    measures: ["consistent", "inconsistent"],
    *run(flow) {
      const since = yield* now();
      const revenue = yield* flow.read("revenue", "today");
      const orders = yield* flow.scan("orders");
      yield* measured(revenue.cents === 12 * orders.length ? "consistent" : "inconsistent", since);
    },
  }),
});
`;

const AUDITOR = `  Auditor: { language: go, methods: { Audit: { steps: [{ run: audit }] } } }
requests: { order: { call: Shop.Order }, audit: { call: Auditor.Audit } }
mixes: { orders: { order: 1 }, audits: { audit: 1 } }
`;

/** Crashes workers for two seconds, and starts the audits after the restarted workflows have finished. */
const CRASHES = `name: shop-crashes
system: nightcore-boki
application: audited.app.yaml
warmup: 0s
duration: 6s
check: on
workflows: { restartEvery: 1s }
workload:
  - { name: visitors, arrival: { poisson: { rate: 60/s } }, mix: orders, stop: 2s }
  - { name: auditors, arrival: { poisson: { rate: [{ from: 4500ms, rate: 4/s }] } }, mix: audits }
heal: 2s
faults: [{ every: 150ms, for: 50ms, crash: any running worker of Shop }]
variants:
  - { name: BokiFlow, set: { workflows.library: bokiflow } }
  - { name: no guarantee, set: { workflows.library: unsafe } }
`;

test.each([
  ["async functions", application],
  ["generators", application.replace("program: order", "program: buy").replace("run: charge", "run: pay")],
])(
  "after crashes of %s, the data is inconsistent without a guarantee, but not on BokiFlow",
  async (_, text) => {
    writeFileSync(join(folder, "generators.mts"), GENERATORS);
    writeFileSync(join(folder, "audited.app.yaml"), text.replace(/^requests: .*\n/m, AUDITOR));
    await loadSystems([join(folder, "shop.mts"), join(folder, "generators.mts")]);
    const found: string[][] = [];
    for (const { scenario: variant } of loadAny(CRASHES, join(folder, "shop-crashes.yaml")).variants) {
      const { operations, violations } = await replicate(variant);
      expect(violations).toEqual([]);
      const names = operations.map(({ operation }) => operation);
      found.push(["consistent", "inconsistent"].filter((each) => names.includes(each)));
    }
    expect(found).toEqual([["consistent"], ["inconsistent"]]);
  },
);
