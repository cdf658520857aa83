/**
 * Workflows while workers, engines and storage nodes crash. Each effect must happen exactly once, except with
 * the unsafe library.
 */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { runReplication } from "../../experiments/replication/replication.ts";
import { useFunctions } from "../../models/applications/program-registry.ts";
import { sleep } from "../../models/boki/client/log-api.ts";
import type { Functions } from "../../models/functions/functions.ts";
import { checkEffects } from "../../models/libraries/workflows/effect-checks.ts";
import { FUZZ_WORKFLOWS } from "../../models/libraries/workflows/fuzz-workflows.ts";
import { workflow } from "../../models/libraries/workflows/workflow.ts";
import type { DynamodbState } from "../../models/stores/dynamodb.ts";
import type { Running } from "../../models/system/run/running.ts";
import { loadAny } from "../../scenarios/systems/load.ts";

const METHODS = Object.entries(FUZZ_WORKFLOWS);
const programOf = (method: string) => method.replace(".", "-");
useFunctions(
  Object.fromEntries(
    METHODS.map(([method, body]) => [
      programOf(method),
      workflow({ description: "", run: (flow, _, input) => body(flow, input) }),
    ]),
  ) as Functions,
);

useFunctions({
  lend: workflow({
    description: "",
    arguments: { book: 0 },
    *run(flow, { book }) {
      yield* flow.read("books", book);
      yield* flow.write("loans", flow.id, [book, yield* flow.call("Library.Find")]);
    },
  }),
  find: workflow({
    description: "",
    arguments: { book: 0 },
    *run(flow, { book }) {
      yield* flow.read("shelves", book);
      return book;
    },
  }),
} as unknown as Functions);
const runFor = (program: string) => ({ steps: [{ run: { program, with: { book: "book" } } }] });
const library = {
  name: "loans",
  variables: { book: { integer: [1, 100] } },
  stores: { tables: { kind: "dynamodb" } },
  functions: { Library: { language: "go", methods: { Lend: runFor("lend"), Find: runFor("find") } } },
  requests: { lend: { call: "Library.Lend" } },
};

const application = {
  name: "shop",
  stores: { tables: { kind: "dynamodb" } },
  functions: Object.fromEntries(
    METHODS.map(([method]) => {
      const [name, action] = method.split(".") as [string, string];
      return [name, { language: "go", methods: { [action]: { steps: [{ run: programOf(method) }] } } }];
    }),
  ),
  requests: { buy: { call: "Shop.Buy" }, move: { call: "Bank.Move" } },
};
const folder = mkdtempSync(join(tmpdir(), "bokisim-workflows-"));
afterAll(() => rmSync(folder, { recursive: true }));
writeFileSync(join(folder, "shop.app.yaml"), JSON.stringify(application));
writeFileSync(join(folder, "loans.app.yaml"), JSON.stringify(library));

const scenario = {
  name: "shop",
  system: "nightcore-boki",
  application: "shop.app.yaml",
  warmup: "0s",
  duration: "8s",
  cluster: { nodes: 3 },
  nightcore: { callTimeout: "1s" },
  workflows: { restartEvery: "500ms" },
  workload: [{ name: "visitors", arrival: { poisson: { rate: "40/s" } }, stop: "2s" }],
  faults: [
    { at: "300ms", for: "200ms", crash: "engine-1" },
    { at: "600ms", for: "200ms", crash: "storage-1" },
    ...[400, 700, 800, 900, 1000, 1200, 1300].map((at) => ({
      at: `${at}ms`,
      for: "50ms",
      crash: "any running worker",
    })),
    { at: "1500ms", for: "100ms", crash: "engine-2" },
  ],
};

function tablesAfter(content: object, library: string): DynamodbState["tables"] {
  const set = [`workflows.library=${library}`];
  let running: Running | undefined;
  runReplication(
    {
      scenario: loadAny(JSON.stringify(content), join(folder, "shop.yaml"), { set }),
      seed: 1,
      replication: 0,
      mode: "fast",
    },
    undefined,
    (built) => {
      running = built;
    },
  );
  const { simulation } = running!;
  const store = simulation.processes.findIndex(({ name }) => name === "store-tables");
  return (simulation.stateOf(store) as DynamodbState).tables;
}

function leftBehind(library: string): { readonly broken: string[]; readonly payments: number } {
  const tables = tablesAfter(scenario, library);
  const broken: string[] = [];
  checkEffects(tables, [], (promise) => broken.push(promise));
  return { broken, payments: tables.get("payments")?.size ?? 0 };
}

test.for(["bokiflow", "beldi"])("on %s no effect is lost or duplicated", (library) => {
  const { broken, payments } = leftBehind(library);
  expect(broken).toEqual([]);
  expect(payments).toBeGreaterThan(10);
});

test.for(["bokiflow", "beldi"])(
  "on %s a re-executed workflow gets the arguments of its original request",
  (library) => {
    const loans = tablesAfter(
      {
        ...scenario,
        application: "loans.app.yaml",
        duration: "3s",
        workload: [{ name: "readers", arrival: { poisson: { rate: "100/s" } }, stop: "1s" }],
        faults: [{ every: "300ms", for: "20ms", until: "1s", crash: "any running worker of Library" }],
      },
      library,
    ).get("loans")!;
    const rows = [...loans.values()].flatMap((item) => [...item.values()]);
    // Beldi has rows without a value.
    const pairs = rows.flatMap(({ V }) => (V === undefined ? [] : [V as number[]]));
    expect(pairs.length).toBeGreaterThan(10);
    for (const [own, called] of pairs) expect(own).toBe(called);
    expect(Math.min(...pairs.flat())).toBeGreaterThan(0);
  },
);

test("the restarter completes a crashed workflow while 3,000 others start per second", () => {
  const busy = {
    ...library,
    functions: {
      Library: { ...library.functions.Library, minWorkers: 4 },
      Empty: { language: "go", minWorkers: 32, methods: { Run: { steps: [{ run: "operations.noop" }] } } },
    },
    requests: { ...library.requests, empty: { call: "Empty.Run" } },
    mixes: { lend: { lend: "100%" }, empty: { empty: "100%" } },
  };
  writeFileSync(join(folder, "busy.app.yaml"), JSON.stringify(busy));
  const content = {
    name: "busy",
    system: "nightcore-boki",
    application: "busy.app.yaml",
    warmup: "0s",
    duration: "400ms",
    nightcore: { restart: "50ms" },
    workload: [
      { name: "reader", arrival: { closedLoop: { clients: 1 } }, mix: "lend", requests: 1 },
      { name: "others", arrival: { poisson: { rate: "3k/s" } }, mix: "empty" },
    ],
    operationFaults: [{ in: "Library.Lend", operation: 3, crash: "after" }],
  };
  const loansWith = (restartEvery: string) =>
    tablesAfter({ ...content, workflows: { restartEvery, restartAfter: "100ms" } }, "bokiflow").get("loans");
  expect(loansWith("250ms")?.size).toBe(1);
  expect(loansWith("0s")).toBeUndefined();
});

test("the unsafe library loses or duplicates effects", () => {
  expect(leftBehind("unsafe").broken).not.toEqual([]);
});

test.each([
  ["book", "bokiflow", true],
  [7, "bokiflow", false],
  ["book", "beldi", false],
])("with logBook %s on %s, a scenario warns that workflows are not restarted: %s", (logBook, name, warns) => {
  writeFileSync(join(folder, "books.app.yaml"), JSON.stringify({ ...library, logBook }));
  const content = { ...scenario, application: "books.app.yaml", workflows: { library: name } };
  const { remarks } = loadAny(JSON.stringify(content), join(folder, "books.yaml"));
  expect(JSON.stringify(remarks ?? []).includes("only the workflows in LogBook 0")).toBe(warns);
});

test.each(["bokiflow", "beldi"])(
  "on %s, the restarts of a slow workflow end when it has finished",
  (name) => {
    let executions = 0;
    useFunctions({
      dawdle: workflow({
        description: "",
        *run(flow) {
          executions++;
          yield* sleep(500e6);
          yield* flow.write("loans", 1, true);
        },
      }),
    } as unknown as Functions);
    // With one worker, the duplicates start only after the original has finished.
    const Library = {
      language: "go",
      minWorkers: 1,
      maxWorkers: 1,
      methods: { Lend: { steps: [{ run: "dawdle" }] } },
    };
    writeFileSync(join(folder, "slow.app.yaml"), JSON.stringify({ ...library, functions: { Library } }));
    const content = {
      ...scenario,
      application: "slow.app.yaml",
      duration: "5s",
      workflows: { restartEvery: "200ms", restartAfter: "100ms" },
      workload: [{ name: "reader", arrival: { closedLoop: { clients: 1 } }, requests: 1 }],
      faults: [],
    };
    expect(tablesAfter(content, name).get("loans")?.size).toBe(1);
    // The original, and one for each round during its 500 ms.
    expect(executions).toBe(3);
  },
);
