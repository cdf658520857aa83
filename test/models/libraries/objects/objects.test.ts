/** BokiStore on a log that reorders replies, has lagging indexes and loses aux data. */

import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { checkTransactions, type MicroOperation, type Transaction } from "../../../../api/histories.ts";
import { join, logspaceId } from "../../../../models/boki/protocol/identifiers.ts";
import type { FunctionSteps } from "../../../../models/functions/requests.ts";
import {
  idsOf,
  type LogValues,
  type ObjectObservation,
  violatedInvariants,
} from "../../../../models/libraries/objects/checks.ts";
import {
  type Action,
  act,
  look,
  OBJECTS,
  type ObservationLog,
} from "../../../../models/libraries/objects/clients.ts";
import { openObjects } from "../../../../models/libraries/objects/objects.ts";
import type { ObjectsRecord } from "../../../../models/libraries/objects/records.ts";
import type { ObjectsOptions } from "../../../../models/libraries/objects/replay.ts";
import { createWorld } from "../driver.ts";

const some = fc.uniqueArray(fc.constantFrom(...OBJECTS), { minLength: 1, maxLength: 2 });

const { actions } = fc.letrec<{ action: Action; actions: Action[] }>((tie) => ({
  actions: fc.array(tie("action"), { maxLength: 5, depthIdentifier: "actions" }),
  action: fc.oneof(
    { depthIdentifier: "actions", depthSize: "small", withCrossShrink: true },
    fc.record({ does: fc.constant("push" as const), object: fc.constantFrom(...OBJECTS) }),
    fc.record({ does: fc.constant("look" as const), reads: fc.constant(["a", "b"]) }),
    fc.record({ does: fc.constantFrom("add" as const, "keep" as const) }),
    fc.record({ does: fc.constant("change" as const), writes: some, reads: some, meanwhile: tie("actions") }),
  ),
}));

/**
 * Converts the observations to list-append transactions for the isolation checker. A plain write is its own
 * transaction.
 */
function transactionsOf(records: LogValues, seen: readonly ObjectObservation[]): Transaction[] {
  return records.flatMap(({ value }, process): Transaction[] => {
    const record = value as ObjectsRecord;
    if (record.store !== "commit" && record.store !== "write") return [];
    const writes = record.writes.flatMap(({ object, change }): MicroOperation[] =>
      change.change === "push" ? [["append", object, change.value]] : [],
    );
    if (writes.length === 0) return [];
    const own = seen.filter(
      (event) => "begun" in event && record.store === "commit" && event.begun === record.begun,
    );
    const reads = own.flatMap((event): MicroOperation[] =>
      event.kind === "read"
        ? Object.entries(event.documents).map(([object, document]) => ["r", object, idsOf(document)])
        : [],
    );
    const ended = own.find((event) => event.kind === "ended");
    const outcome =
      record.store === "write" || ended?.committed === true
        ? "ok"
        : ended === undefined
          ? "unknown"
          : "failed";
    return [{ process, outcome, invoked: 0, returned: 1, operations: [...reads, ...writes] }];
  });
}

const FIRST = join(logspaceId(0, 1), 0);

/** A final read reveals the order of all writes. */
function* readAll(): FunctionSteps<Transaction> {
  const transaction = yield* openObjects().begin();
  const operations: MicroOperation[] = [];
  for (const object of OBJECTS) operations.push(["r", object, idsOf(yield* transaction.get(object))]);
  return { process: "last", outcome: "ok", invoked: 0, returned: 1, operations };
}

/** Runs concurrent clients, and returns the log and their observations. */
function playAtOnce(
  clients: readonly (readonly Action[])[],
  draws: Iterator<number>,
  options: ObjectsOptions,
  crash = false,
) {
  const choose = (count: number) => draws.next().value % count;
  let crashing = false;
  const world = createWorld({
    isIndexLate: true,
    choose,
    keepsAux: () => choose(4) > 0,
    crashes: () => crashing && choose(30) === 0,
  });
  const witness: ObservationLog = { next: 1, seen: [] };
  crashing = crash;
  const runs = clients.map((each) => world.begin(act(each, options, witness)));
  world.finish();
  crashing = false;
  expect(runs.filter(({ state }) => state !== "ended" && !(crash && state === "crashed"))).toEqual([]);
  world.run(look(options, witness));
  const last = world.run(readAll());
  return { records: world.records, seen: witness.seen, last };
}

function brokenBy(...play: Parameters<typeof playAtOnce>): readonly string[] {
  const { records, seen } = playAtOnce(...play);
  const log = records.map(({ value }, i) => ({ seqnum: FIRST + i, value }));
  return [...violatedInvariants(log, seen)].sort();
}

const clients = fc.array(actions, { minLength: 2, maxLength: 4 });
const draws = () => fc.infiniteStream(fc.nat(1_000_000));

test("all invariants hold with concurrent clients that crash", () => {
  fc.assert(
    fc.property(clients, draws(), fc.boolean(), (each, drawn, crash) => {
      expect(brokenBy(each, drawn, {}, crash)).toEqual([]);
    }),
    { numRuns: 400 },
  );
});

test("transactions have snapshot isolation, but are not serializable because of write skew", () => {
  const anomalies = new Set<string>();
  const change = fc.record({
    does: fc.constant("change" as const),
    writes: some,
    reads: some,
    meanwhile: fc.constant([]),
  });
  const writers = fc.array(fc.array(change, { minLength: 1, maxLength: 3 }), { minLength: 2, maxLength: 4 });
  fc.assert(
    fc.property(fc.oneof(clients, writers), draws(), fc.boolean(), (each, drawn, crash) => {
      const { records, seen, last } = playAtOnce(each, drawn, {}, crash);
      const transactions = [...transactionsOf(records, seen), last];
      const result = checkTransactions(transactions, { consistencyModels: ["snapshot-isolation"] });
      expect(result.verdict).not.toBe("invalid");
      const serial = checkTransactions(transactions, { consistencyModels: ["serializable"] });
      for (const { name, harmless } of serial.anomalies) if (!harmless) anomalies.add(name);
    }),
    { numRuns: 400 },
  );
  expect([...anomalies]).toEqual(["G2-item"]);
});

describe("each injected bug violates its invariant:", () => {
  test.each<[string, ObjectsOptions]>([
    ["S1", { mutation: "viewOfNewest" }],
    ["S3", { mutation: "readsNewest" }],
    ["S4", { mutation: "firstObjectOnly" }],
    ["S5", { mutation: "writesIgnored" }],
    ["S6", { mutation: "abortedConflicts" }],
    ["S7", { mutation: "outcomeGuessed" }],
    ["S8", { mutation: "secondUnchecked" }],
    ["S9", { mutation: "staleResult" }],
    ["S10", { mutation: "snapshotPerObject" }],
    ["S11", { defects: { fullArrayLosesPush: true } }],
  ])("%s", (invariant, options) => {
    const found = fc.check(
      fc.property(clients, draws(), (each, drawn) => !brokenBy(each, drawn, options).includes(invariant)),
      { numRuns: 2_000, endOnFailure: true },
    );
    expect(found.failed).toBe(true);
  });
});

/**
 * Returns the observations of sequential clients. `keepsAux` decides for each read whether it finds aux data.
 */
function playInTurn(all: readonly Action[], options: ObjectsOptions, keepsAux: () => boolean) {
  const world = createWorld({ keepsAux });
  const witness: ObservationLog = { next: 1, seen: [] };
  world.run(act(all, options, witness));
  world.run(look(options, witness));
  return witness.seen.filter(({ kind }) => kind !== "attached");
}

const differs = (all: readonly Action[], kept: Iterator<boolean>, options: ObjectsOptions) =>
  JSON.stringify(playInTurn(all, options, () => true)) !==
  JSON.stringify(playInTurn(all, options, () => kept.next().value));

test("results do not depend on aux data (S2), unless a missing outcome is treated as a commit", () => {
  const kept = () => fc.infiniteStream(fc.boolean());
  fc.assert(
    fc.property(actions, kept(), (all, each) => !differs(all, each, {})),
    { numRuns: 300 },
  );
  const withBug = fc.check(
    fc.property(actions, kept(), (all, each) => !differs(all, each, { mutation: "missingOutcomeCommits" })),
    { numRuns: 3_000, endOnFailure: true },
  );
  expect(withBug.failed).toBe(true);
});
