/** End-to-end tests of fault models, `fuzz --faults`, and campaigns that test nothing. */

import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { bokisimIn } from "../../launch.ts";

const directory = mkdtempSync(join(tmpdir(), "bokisim-faults-"));
afterAll(() => rmSync(directory, { recursive: true }));

const bokisim = (line: string) => bokisimIn(directory)(...line.split(" "));

/** Writes a system whose server applies a duplicated request twice. `members` override its declaration. */
function program(file: string, members = "") {
  writeFileSync(
    join(directory, file),
    `import { ask, defineSystem, failed, ok, replyTo, unknown } from "bokisim/system";
const server = {
  start: () => ({}),
  receive(state, from, message, out) {
    out.observe?.({ kind: "charged", id: message.id });
    out.send(from, replyTo(message, { kind: "done" }));
  },
  timeout() {},
};
export default defineSystem({
  name: "till",
  summary: "Charges a card",
  settings: {},
  build: ({ add }) => add("server", { machine: server, config: undefined }),
  operations: {
    charge: {
      description: "Charge once.",
      *run({ topology, id }) {
        return (yield* ask(topology, { kind: "charge", id }, 20_000_000)) ? ok() : unknown();
      },
    },
  },
  invariants: { once: "no request is charged twice" },
  check({ reportViolation }) {
    const seen = new Set();
    return { observe: (_, { id }) => (seen.has(id) ? reportViolation("once", "charged twice") : seen.add(id)) };
  },
  ...{ ${members} },
});`,
  );
  return `--load ${file}`;
}

async function fuzz(options: string) {
  const { status, out } = await bokisim(`fuzz --system till --jobs 1 --shrink 100 --json --quiet ${options}`);
  return { status, ...JSON.parse(out) };
}

test("a campaign lists the kinds that it injected and left out", async () => {
  const options = `${program("plain.mjs")} --runs 60`;
  const { status, outcome, faults } = await fuzz(options);
  expect({ status, outcome }).toEqual({ status: 0, outcome: "passed" });
  expect(Object.keys(faults.injected)).toEqual([
    "clientCrash",
    "pause",
    "partition",
    "reset",
    "loss",
    "delay",
  ]);
  expect(faults.leftOut).toEqual(expect.arrayContaining(["crash", "duplicate", "clock", "disk"]));
  const { out } = await bokisim(`fuzz --system till --jobs 1 ${options}`);
  expect(out).toContain("--faults duplicate");
});

test("--faults finds a bug that needs duplicates, and its case replays", async () => {
  const load = program("flag.mjs");
  const { status, findings } = await fuzz(`${load} --runs 100 --faults duplicate`);
  expect(status).toBe(1);
  const { timed, repeated = [] } = findings[0].case.faults;
  expect([...timed, ...repeated]).toMatchObject([
    { fault: { rule: { duplicateShare: expect.any(Number) } } },
  ]);
  expect(readFileSync(join(directory, findings[0].file), "utf8")).toContain("--faults duplicate");
  expect((await bokisim(`run ${findings[0].file} ${load}`)).status).toBe(1);
});

test("the declaration and the scenario opt in too, and --no-faults overrides both", async () => {
  const declared = program("declared.mjs", "faults: { duplicate: true }");
  expect(await fuzz(`${declared} --runs 100`)).toMatchObject({ status: 1, outcome: "failed" });
  writeFileSync(
    join(directory, "till.yaml"),
    `name: till
system: till
duration: 100ms
workload: [{ name: users, arrival: { poisson: { rate: 1k/s } } }]
faults: [{ at: 0s, duplicate: { of: servers, share: 10% } }]`,
  );
  expect(await fuzz(`till.yaml ${program("listed.mjs")} --runs 100`)).toMatchObject({ status: 1 });
  expect(await fuzz(`till.yaml ${declared} --runs 100 --no-faults`)).toMatchObject({
    status: 0,
    outcome: "passed",
  });
});

test("a campaign in which nothing succeeds exits with status 4", async () => {
  const load = program(
    "failing.mjs",
    'operations: { charge: { description: "Fail.", *run() { return failed(); } } }',
  );
  expect(await fuzz(`${load} --runs 10`)).toMatchObject({ status: 4, outcome: "untested", succeeded: 0 });
});

test("a declared fault that never occurs is not a plain success", async () => {
  expect(await fuzz(`${program("diskless.mjs")} --runs 20 --faults disk`)).toMatchObject({
    status: 4,
    outcome: "untested",
    faults: { missedDeclared: ["disk"] },
  });
  // Released command lines keep their status.
  const short = program("short.mjs", "mayCrash: () => ({ server: 1 })");
  expect(await fuzz(`${short} --runs 1 --seed 2`)).toMatchObject({
    status: 0,
    outcome: "incomplete",
    faults: { missedDeclared: ["crash"] },
  });
});

test("unknown roles and kinds exit with status 2", async () => {
  const typo = await bokisim(
    `fuzz --system till --runs 1 ${program("typo.mjs", "mayCrash: () => ({ node: 1 })")}`,
  );
  expect(typo).toMatchObject({ status: 2, err: expect.stringContaining("server") });
  expect((await bokisim("fuzz --faults duplicates")).status).toBe(2);
  expect((await bokisim("fuzz --system nightcore --faults disk")).status).toBe(2);
});

test("a search of a scenario that runs functions reports its kinds and outcome too", async () => {
  writeFileSync(
    join(directory, "echo.app.yaml"),
    `name: echo
functions: { Echo: { language: go, methods: { Say: { steps: [{ cpu: 10us }] } } } }
requests: { say: { call: Echo.Say } }`,
  );
  const search = async (fault: string, options = "") => {
    writeFileSync(
      join(directory, "echo.yaml"),
      `name: echo
system: nightcore
application: echo.app.yaml
warmup: 10ms
duration: 100ms
workload: [{ name: users, arrival: { poisson: { rate: 100/s } } }]
faults: [{ at: 1ms, ${fault} }]
expect: [request.failed < 1000]`,
    );
    const { status, out } = await bokisim(`fuzz echo.yaml --runs 3 --jobs 1 --json --quiet${options}`);
    return { status, ...JSON.parse(out) };
  };
  expect(await search("for: 1ms, pause: gateway")).toMatchObject({
    status: 0,
    outcome: "passed",
    faultKinds: { injected: ["pause"], leftOut: expect.arrayContaining(["crash"]) },
  });
  // At this load, a worker is almost never running when the fault begins.
  expect(await search("crash: any running worker")).toMatchObject({ status: 0, outcome: "incomplete" });
  expect(await search("crash: any running worker", " --time 0s")).toMatchObject({
    status: 4,
    outcome: "untested",
  });
});

test("a search finds a bug between two operations of an async function, and `run` explains it again", async () => {
  const writeBank = (isWorkflow: boolean) =>
    writeFileSync(
      join(directory, "bank.mjs"),
      `import { defineFunctions, workflow } from "bokisim/functions";
const debit = workflow(async (flow) => flow.write("debits", flow.id, 5));
const credit = workflow(async (flow) => flow.write("credits", flow.id, 5));
const separately = async ({ call }) => {
  await call("Ledger.Debit");
  await call("Ledger.Credit");
};
const together = workflow(async (flow) => {
  await flow.call("Ledger.Debit");
  await flow.call("Ledger.Credit");
});
const audit = workflow(async (flow) => {
  const [debits, credits] = [await flow.scan("debits"), await flow.scan("credits")];
  if (debits.length !== credits.length) throw new Error("the books do not balance");
});
export default defineFunctions({ debit, credit, audit, move: ${isWorkflow ? "together" : "separately"} });`,
    );
  writeFileSync(
    join(directory, "bank.app.yaml"),
    `name: bank
stores: { tables: { kind: dynamodb } }
functions:
  Bank: { language: go, methods: { Move: { steps: [{ run: move }] } } }
  Ledger: { language: go, methods: { Debit: { steps: [{ run: debit }] }, Credit: { steps: [{ run: credit }] } } }
  Auditor: { language: go, methods: { Audit: { steps: [{ run: audit }] } } }
requests: { move: { call: Bank.Move }, audit: { call: Auditor.Audit } }
mixes: { moves: { move: 1 }, audits: { audit: 1 } }`,
  );
  writeFileSync(
    join(directory, "bank.yaml"),
    `name: bank
system: nightcore-boki
application: bank.app.yaml
warmup: 0s
duration: 6s
workflows: { restartEvery: 1s }
workload:
  - { name: users, arrival: { constantRate: { rate: 3/s } }, mix: moves, stop: 2s }
  - { name: auditors, arrival: { constantRate: { rate: [{ from: 5500ms, rate: 4/s }] } }, mix: audits }
heal: 2s
expect: [request audit.failed = 0, request audit.count > 0]`,
  );
  const search = "fuzz bank.yaml --load bank.mjs --runs 8 --jobs 1 --json --quiet --out bank-found";
  writeBank(false);
  const found = await bokisim(search);
  const [finding, ...others] = JSON.parse(found.out).findings;
  expect([found.status, others, readdirSync(join(directory, "bank-found")).length]).toEqual([1, [], 1]);
  expect(finding).toMatchObject({
    faults: [],
    operationFaults: [{ in: "Bank.Move", call: 1, operation: 1, crash: "after" }],
    requests: { users: 1, auditors: 1 },
    operationTrace: { faults: [expect.stringMatching(/Ledger\.Debit.*bank\.mjs:5/)] },
  });
  const replayed = await bokisim(`run ${finding.file} --load bank.mjs --quiet`);
  expect(replayed.status).toBe(1);
  for (const line of finding.operationTrace.lines) expect(replayed.out).toContain(line);
  expect(replayed.out).not.toContain("p99");

  writeBank(true);
  expect((await bokisim(search)).status).toBe(0);
});
