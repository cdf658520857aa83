/** Tests the view change checks by feeding them observations directly. */

import { expect, test } from "vitest";
import type { Inspected } from "../../../../models/boki/invariants/context.ts";
import { createInvariants } from "../../../../models/boki/invariants/invariants.ts";
import type { MetalogEntry } from "../../../../models/boki/metalog/entry.ts";
import type { ViewEvent } from "../../../../models/boki/protocol/messages.ts";
import type { Observation } from "../../../../models/boki/protocol/observations.ts";
import { cutsOf, engineAt, recordOf, sequencerAt, storageAt, viewWith } from "../nodes.ts";

const VIEW = viewWith();
const LOG = VIEW.logspaces[0]!;
const [FIRST, SECOND, THIRD] = cutsOf(LOG, [
  [1, 0, 0],
  [0, 1, 0],
  [0, 0, 1],
]) as [MetalogEntry, MetalogEntry, MetalogEntry];
const NEW: ViewEvent = { topic: "view", phase: "new", view: VIEW };
const FREEZE: ViewEvent = { topic: "view", phase: "freeze", viewId: 0 };
const NEXT: ViewEvent = { topic: "view", phase: "new", view: viewWith({ viewId: 1 }) };

function finalize(final: number): ViewEvent {
  return { topic: "view", phase: "finalize", viewId: 0, logs: [{ logspace: LOG, final, tail: [] }] };
}

/** A stub cluster in which no process has restarted and no state is visible. */
const BLIND = {
  simulation: {
    processes: new Proxy([], { get: () => ({ boots: 1 }) }),
    stateOf: () => undefined,
    recorder: { pending: () => [] },
  },
  engines: [],
  storages: [],
} as unknown as Inspected;

/**
 * Returns the violations that these observations cause. Each observation comes with the process that made it.
 */
function brokenBy(observations: readonly [number, Observation][]): string[] {
  const invariants = createInvariants({ inspected: () => BLIND, blockingReadLimitNanos: 1 });
  observations.forEach(([at, observation], i) => {
    invariants.observe(at, observation as never, i);
  });
  return invariants.violations.map(({ invariant, message }) => `${invariant}: ${message}`);
}

function hears(node: number, event: ViewEvent): [number, Observation] {
  const viewId = event.phase === "new" ? event.view.viewId : event.viewId;
  return [engineAt(node), { kind: "viewEvent", role: "engine", node, viewId, event }];
}

function cuts(entry: MetalogEntry, replicatedPosition: number): [number, Observation] {
  return [sequencerAt(1), { kind: "cutMade", entry, replicatedPosition, view: VIEW }];
}

function applies(role: "backup" | "storage", node: number, entry: MetalogEntry): [number, Observation] {
  return [role === "backup" ? sequencerAt(node) : storageAt(node), { kind: "applied", role, node, entry }];
}

function issues(engine: number, counter: number, logspace = LOG): [number, Observation] {
  const record = recordOf(engine, counter);
  return [engineAt(engine), { kind: "appendIssued", engine, logspace, record, call: 1 }];
}

/** The start of an append. Without it, the checkers would report a record that no function appended. */
function begins(engine: number, counter: number): [number, Observation] {
  const { logBook, data, tags } = recordOf(engine, counter);
  return [engineAt(engine), { kind: "appendBegun", logBook, data, tags }];
}

const STARTED = [hears(1, NEW), hears(2, NEW), hears(3, NEW)];
const APPENDS = [1, 2, 3].flatMap((engine) => [begins(engine, 0), issues(engine, 0)]);
const COMMITTED = [cuts(FIRST, 0), applies("backup", 2, FIRST), applies("storage", 1, FIRST)];

test("a view that is installed, used and finalized causes no violation", () => {
  const ends: [number, Observation] = [
    storageAt(1),
    { kind: "ended", role: "storage", node: 1, log: { logspace: LOG, final: 1, tail: [] }, position: 1 },
  ];
  const over = [hears(1, FREEZE), hears(1, finalize(1)), ends, hears(1, NEXT)];
  expect(brokenBy([...STARTED, ...APPENDS, ...COMMITTED, ...over])).toEqual([]);
});

test("an applied entry at or after the final position violates S1, whichever is observed first", () => {
  const two = [...COMMITTED, cuts(SECOND, 1), applies("backup", 2, SECOND)];
  const before = brokenBy([
    ...STARTED,
    ...APPENDS,
    ...two,
    applies("storage", 1, SECOND),
    hears(1, FREEZE),
    hears(1, finalize(1)),
  ]);
  expect(before).toEqual([expect.stringMatching(/^S1: log 1 .*position 1.* storage of node 1 .*entry 1$/)]);
  const after = brokenBy([
    ...STARTED,
    ...APPENDS,
    ...two,
    hears(1, FREEZE),
    hears(1, finalize(1)),
    applies("storage", 1, SECOND),
  ]);
  expect(after).toEqual([expect.stringMatching(/^S1: the storage of node 1 .*entry 1 of log 1.* 1$/)]);
});

test("a sequencer may keep an entry that the seal dropped, and the entry's cut is rolled back", () => {
  const dropped = [...COMMITTED, cuts(SECOND, 1), hears(1, FREEZE), hears(1, finalize(1))];
  const ends: [number, Observation] = [
    sequencerAt(1),
    { kind: "ended", role: "primary", node: 1, log: { logspace: LOG, final: 1, tail: [] }, position: 2 },
  ];
  expect(brokenBy([...STARTED, ...APPENDS, ...dropped, ends, cuts(THIRD, 2)])).toEqual([]);
});

test("a node that finishes at another position than the final one violates S2", () => {
  const ends: [number, Observation] = [
    storageAt(1),
    { kind: "ended", role: "storage", node: 1, log: { logspace: LOG, final: 1, tail: [] }, position: 0 },
  ];
  const broken = brokenBy([
    ...STARTED,
    ...APPENDS,
    ...COMMITTED,
    hears(1, FREEZE),
    hears(1, finalize(1)),
    ends,
  ]);
  expect(broken).toEqual([expect.stringMatching(/^S2: the storage of node 1 .*log 1 at position 0.* 1$/)]);
});

test("a node that sees view events out of order, or skips one, violates S3", () => {
  expect(brokenBy([hears(1, NEW), hears(1, finalize(0))])).toEqual([
    expect.stringMatching(/^S3: engine 1 .*finalize of view 0.* new of view 0$/),
  ]);
  expect(brokenBy([hears(1, NEW), hears(1, FREEZE), hears(1, NEXT)])[0]).toMatch(
    /^S3: engine 1 .*new of view 1/,
  );
  expect(brokenBy([hears(1, FREEZE)])[0]).toMatch(/^S3: .* nothing$/);
});

test("an append in a finalized view violates S3", () => {
  const broken = brokenBy([
    hears(1, NEW),
    hears(1, FREEZE),
    hears(1, finalize(0)),
    begins(1, 0),
    issues(1, 0),
  ]);
  expect(broken).toEqual([expect.stringMatching(/^S3: engine 1 .*record 0 .*finalize of view 0$/)]);
});

test("a discarded append violates D2 if it is in the log, but not if its cut was dropped", () => {
  const record = recordOf(1, 0);
  const discarded: [number, Observation] = [
    engineAt(1),
    {
      kind: "appendDone",
      engine: 1,
      call: 1,
      outcome: "discarded",
      logspace: LOG,
      record,
      seqnum: 0,
      progress: 0,
    },
  ];
  const over = (final: number) => [hears(1, FREEZE), hears(1, finalize(final)), discarded];
  expect(brokenBy([...STARTED, ...APPENDS, ...COMMITTED, ...over(1)])[0]).toMatch(
    /^D2: engine 1 discarded append \d+.* 0000000100000000$/,
  );
  expect(brokenBy([...STARTED, ...APPENDS, cuts(FIRST, 0), ...over(0)])).toEqual([]);
});

test("a process that aborts violates L1", () => {
  const reason = "it is behind";
  const aborted: [number, Observation] = [
    storageAt(1),
    { kind: "aborted", role: "storage", node: 1, reason },
  ];
  expect(brokenBy([aborted])).toEqual([expect.stringMatching(/^L1: storage 1 .*it is behind$/)]);
});
