/**
 * Bank transfers on the full stack while engines, storage nodes, sequencers and workers crash. Every audit
 * must see the same total balance.
 */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { runReplication } from "../../experiments/replication/replication.ts";
import { useFunctions } from "../../models/applications/program-registry.ts";
import { choose, measured, now } from "../../models/boki/client/log-api.ts";
import { openObjects } from "../../models/libraries/objects/objects.ts";
import type { ObjectsOptions } from "../../models/libraries/objects/replay.ts";
import { defineFunctions } from "../../models/public/define-functions.ts";
import { loadAny } from "../../scenarios/systems/load.ts";

const ACCOUNTS = 8;
const optionsOf = (slips: number): ObjectsOptions => (slips > 0 ? { mutation: "secondUnchecked" } : {});

const { functions } = defineFunctions({
  transfer: {
    description: "Moves money between two accounts.",
    arguments: { slips: 0 },
    *run({ slips }) {
      const transaction = yield* openObjects(optionsOf(slips)).begin();
      const from = yield* choose(ACCOUNTS);
      const to = (from + 1 + (yield* choose(ACCOUNTS - 1))) % ACCOUNTS;
      yield* transaction.get(`${to}`);
      transaction.write(`${from}`, { change: "add", path: "balance", by: -1 });
      transaction.write(`${to}`, { change: "add", path: "balance", by: 1 });
      return yield* transaction.commit();
    },
  },
  audit: {
    description: "Adds up all accounts.",
    arguments: { slips: 0 },
    measures: ["missing"],
    *run({ slips }) {
      const begun = yield* now();
      const accounts = yield* openObjects(optionsOf(slips)).snapshot();
      let sum = 0;
      for (let i = 0; i < ACCOUNTS; i++) sum += Number((yield* accounts.get(`${i}`, "balance")) ?? 0);
      if (sum !== 0) yield* measured("missing", begun);
    },
  },
});
useFunctions(functions);

const folder = mkdtempSync(join(tmpdir(), "bokisim-objects-faults-"));
afterAll(() => rmSync(folder, { recursive: true }));
writeFileSync(
  join(folder, "accounts.yaml"),
  `
name: accounts
variables: { slips: 0 }
functions:
  Bank:
    language: go
    methods:
      Transfer: { steps: [{ run: { program: transfer, with: { slips: slips } } }] }
      Audit: { steps: [{ run: { program: audit, with: { slips: slips } } }] }
requests: { transfer: { call: Bank.Transfer }, audit: { call: Bank.Audit } }
`,
);

function play(faults: readonly string[], seed: number, slips = 0) {
  const text = `
name: accounts
system: nightcore-boki
application: accounts.yaml
warmup: 0s
duration: 1500ms
check: on
variables: { slips: ${slips} }
cluster: { nodes: 3 }
log: { storages: 4 }
boki: { engineCache: on, propagateAuxData: on }
nightcore: { callTimeout: 500ms }
workload: [{ name: people, arrival: { poisson: { rate: 300/s } } }]
faults: [${faults.join(", ")}]
`;
  const scenario = loadAny(text, join(folder, "bank.yaml"));
  const { operations, violations } = runReplication({ scenario, seed, replication: 0, mode: "fast" });
  const countOf = (name: string) => operations.find(({ operation }) => operation === name)?.count ?? 0;
  return { violations, audits: countOf("request audit"), missing: countOf("missing") };
}

const fault = fc
  .tuple(
    fc.integer({ min: 100, max: 1_200 }),
    fc.constantFrom("engine-1", "engine-2", "storage-1", "primary", "any running worker"),
  )
  .map(([at, of]) => `{ at: ${at}ms, for: 100ms, crash: ${of} }`);

test("the total balance is preserved whichever process crashes", () => {
  let audits = 0;
  fc.assert(
    fc.property(fc.array(fault, { maxLength: 3 }), fc.nat(1_000), (faults, seed) => {
      const played = play(faults, seed);
      expect([played.violations, played.missing]).toEqual([[], 0]);
      audits += played.audits;
    }),
    { numRuns: 4 },
  );
  expect(audits).toBeGreaterThan(200);
});

test("the audit detects a reader that ignores whether transactions committed", () => {
  expect(play([], 1, 1).missing).toBeGreaterThan(0);
});
