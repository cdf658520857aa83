/**
 * Tests an engine across view changes: pending appends, reads that continue into older views, and restarts.
 */

import { describe, expect, test } from "vitest";
import type { EngineConfig } from "../../../../models/boki/engine/state.ts";
import type { CutEntry } from "../../../../models/boki/metalog/entry.ts";
import { type DefectId, defectsOf } from "../../../../models/boki/protocol/defects.ts";
import { join, SEQNUM_MAX } from "../../../../models/boki/protocol/identifiers.ts";
import type { BokiMessage, LogRecord } from "../../../../models/boki/protocol/messages.ts";
import { Mutation } from "../../../../models/boki/protocol/mutations.ts";
import type { Observation } from "../../../../models/boki/protocol/observations.ts";
import type { View, ViewSpec } from "../../../../models/boki/protocol/view.ts";
import { takeKind, takeSent } from "../fake-effects.ts";
import {
  cutsOf,
  engineAt,
  ids,
  incarnationFor,
  recordOf,
  sequencerAt,
  storageAt,
  viewWith,
} from "../nodes.ts";
import {
  CALL,
  dispatch,
  type EngineNode,
  engineNode,
  installed,
  LIMIT_NANOS,
  LOG,
  NEXT_LOG,
  queryOf,
  WORKERS,
} from "./node.ts";

/** Two entries, each of which orders one record of engine 1. */
const [FIRST, SECOND] = cutsOf(LOG, [
  [1, 0, 0],
  [1, 0, 0],
]) as [CutEntry, CutEntry];

function nextView(spec: Partial<ViewSpec> = {}): View {
  return viewWith({ viewId: 1, ...spec });
}

function published(...ids: DefectId[]): Partial<EngineConfig> {
  return { defects: defectsOf(ids) };
}

/** Returns the outcomes of the appends that have completed since the previous check. */
function ends(node: EngineNode): [number, string][] {
  return node.results().map(({ client, outcome }) => [client, outcome]);
}

/** Returns which components finalized which log, and at which position. */
function ended(node: EngineNode): unknown[] {
  return observed(node).flatMap((each) => (each.kind === "ended" ? [[each.role, each.position]] : []));
}

function observed({ out }: EngineNode): Observation[] {
  return out.observed as unknown as Observation[];
}

describe("a frozen view", () => {
  test("accepts no new appends, and leaves pending appends waiting", () => {
    const node = installed(1);
    node.append(7);
    node.freeze();
    takeSent(node.out);
    node.append(8);
    expect(ends(node)).toEqual([[8, "discarded"]]);
    node.metalog(FIRST);
    expect(ends(node)).toEqual([[7, "ok"]]);
  });

  test("still serves reads", () => {
    const node = installed(1);
    node.freeze();
    node.read(9);
    expect(ends(node)).toEqual([[9, "empty"]]);
  });

  test("accepts appends until finalization under the harmless mutation activeUntilFinalize", () => {
    const node = installed(1, { mutation: Mutation.activeUntilFinalize });
    node.freeze();
    node.append(7);
    node.finalize([]);
    expect(ends(node)).toEqual([[7, "discarded"]]);
  });
});

describe("finalizing a view", () => {
  test("completes the appends that the tail orders, discards the rest, and reports the final position", () => {
    const node = installed(1);
    for (const data of [7, 8, 9]) node.append(data);
    const records = takeKind(node.out, "replicate").map(({ message }) => message.record);
    node.metalog(FIRST);
    node.freeze();
    takeSent(node.out);
    node.finalize([FIRST, SECOND]);
    expect(ends(node)).toEqual([
      [8, "ok"],
      [9, "discarded"],
    ]);
    expect(node.progress()).toBe(join(LOG, 2));
    expect(ended(node)).toEqual([["producer", 2]]);
    const outcomes = observed(node).flatMap((each) => (each.kind === "appendDone" ? [each.outcome] : []));
    expect(outcomes).toEqual(["ok", "ok", "discarded"]);
    // The index still lacks the index data that the storage nodes send at finalization.
    node.announce([0, 1], [records[0]!, records[3]!]);
    expect(ended(node)).toEqual([
      ["producer", 2],
      ["index", 2],
    ]);
  });

  test("applies the tail only to components that are behind", () => {
    const node = installed(1);
    node.append(7);
    node.finalize([], { final: 1 });
    expect(ends(node)).toEqual([]);
    const asked = () => takeKind(node.out, "metalogFetch").map(({ to, message }) => [to, message.from]);
    asked();
    node.repair();
    node.repair();
    expect(asked().every(([, from]) => from === 0)).toBe(true);
    expect(ended(node)).toEqual([]);
    node.receive(sequencerAt(2), { kind: "metalogFetched", logspace: LOG, entries: [FIRST] });
    expect(ends(node)).toEqual([[7, "ok"]]);
    expect(ended(node)).toEqual([["producer", 1]]);
  });

  test("fetches entries older than the tail from the log's sequencers, round-robin", () => {
    const node = installed(1);
    node.finalize([], { final: 1 });
    const asked: number[] = [];
    for (let i = 0; i < 4; i++) {
      asked.push(...takeKind(node.out, "metalogFetch").map(({ to }) => to));
      node.repair();
    }
    expect(asked).toEqual([1, 2, 3].map(sequencerAt));
  });

  test("aborts an engine that is behind in the released code (P6)", () => {
    const node = installed(1, published("P6"));
    node.append(7);
    node.finalize([], { final: 1 });
    expect(node.state.aborted).toMatch(new RegExp(`log ${LOG} .*position 0.* 1$`));
    takeSent(node.out);
    node.read(9);
    expect(takeSent(node.out)).toEqual([]);
  });

  test("is incorrect under the mutations failsBeforeTail and finalizeSkippedWhenThere", () => {
    const early = installed(1, { mutation: Mutation.failsBeforeTail });
    early.append(7);
    early.finalize([FIRST]);
    expect(ends(early)).toEqual([[7, "discarded"]]);
    const skipped = installed(1, { mutation: Mutation.finalizeSkippedWhenThere });
    skipped.append(7);
    skipped.finalize([]);
    expect(ends(skipped)).toEqual([]);
    expect(ended(skipped)).toEqual([]);
  });
});

describe("the next view", () => {
  test("accepts appends again, numbered from 0, and drops entries of the previous view", () => {
    const node = installed(1);
    node.append(7);
    node.freeze();
    node.finalize([]);
    node.append(8);
    takeSent(node.out);
    node.install(nextView());
    node.append(9);
    expect(takeKind(node.out, "replicate").map(({ message }) => message)).toMatchObject(
      [1, 2, 3].map(() => ({ logspace: NEXT_LOG, record: { localid: join(1, 0), data: 9 } })),
    );
    node.metalog(FIRST);
    expect(ends(node)).toEqual([]);
    node.metalog(cutsOf(NEXT_LOG, [[1, 0, 0]])[0]!);
    expect(ends(node)).toEqual([[9, "ok"]]);
  });

  test("keeps the old counter under one mutation, and starts a phase early under another", () => {
    const carried = installed(1, { mutation: Mutation.countersCarriedOver });
    carried.append(7);
    carried.finalize([]);
    carried.install(nextView());
    takeSent(carried.out);
    carried.append(8);
    expect(takeKind(carried.out, "replicate")[0]!.message.record.localid).toBe(join(1, 1));
    const early = installed(1, { mutation: Mutation.activeAtFinalize });
    early.freeze();
    early.finalize([]);
    early.append(7);
    expect(ends(early)).toEqual([]);
  });

  test("still accepts late index data of the previous view", () => {
    for (const [mutation, complete] of [
      [Mutation.none, true],
      [Mutation.pastIndexDataDropped, false],
    ] as const) {
      const node = installed(1, { mutation });
      node.metalog(FIRST);
      node.finalize([FIRST]);
      node.install(nextView());
      node.announce([0], [recordOf(1, 0)]);
      expect(node.state.indexes.get(LOG)!.complete).toBe(complete);
    }
  });
});

describe("a restarted engine", () => {
  /**
   * Returns engine 1 after it has read a view that lists its earlier incarnation, and the events that
   * followed.
   */
  function reborn(...later: ("freeze" | "finalize")[]): EngineNode {
    return rebornWith({}, ...later);
  }

  function rebornWith(changes: Partial<EngineConfig>, ...later: ("freeze" | "finalize")[]): EngineNode {
    const node = engineNode(1, changes);
    const births = {
      ...node.view.births,
      engines: [4_711, ...ids(3).slice(1).map(engineAt).map(incarnationFor)],
    };
    const view = { ...node.view, births };
    node.install(view);
    for (const phase of later) {
      if (phase === "freeze") node.freeze();
      else node.finalize([FIRST], { final: 40 });
    }
    takeSent(node.out);
    return node;
  }

  test("does not participate in a view that lists its earlier incarnation", () => {
    for (const node of [reborn(), reborn("freeze", "finalize")]) {
      node.append(7);
      expect(ends(node)).toEqual([[7, "discarded"]]);
      node.metalog(FIRST);
      node.announce([0], [recordOf(1, 0)]);
      expect(node.state.indexes.size).toBe(0);
      expect(node.state.aborted).toBeUndefined();
    }
  });

  test("is treated as the same member in the released code, so its appends hang and its reads find nothing (P8)", () => {
    const node = rebornWith({ defects: defectsOf(["P8", "P9"]) });
    dispatch(node, CALL);
    node.append(7);
    expect(takeKind(node.out, "replicate")).toHaveLength(3);
    // The log continues after the records that the earlier incarnation appended.
    const [, second] = cutsOf(LOG, [
      [1, 0, 0],
      [1, 0, 0],
    ]);
    node.metalog(second!);
    expect(ends(node)).toEqual([]);
    node.read(8, { seqnum: SEQNUM_MAX });
    expect(ends(node)).toEqual([[8, "empty"]]);
  });

  test("forwards a query for a lost index to the next replica, and returns notHere after the last one", () => {
    const node = reborn();
    const query = queryOf({ origin: 2 });
    node.receive(engineAt(2), { kind: "remoteRead", query });
    const [passed, ...rest] = takeSent(node.out);
    expect(rest).toEqual([]);
    expect(passed).toMatchObject({ message: { kind: "remoteRead", query: { ...query, passedOn: 1 } } });
    expect(passed!.to).not.toBe(engineAt(node.state.config.id));
    node.receive(engineAt(2), { kind: "remoteRead", query: { ...query, passedOn: 1 } });
    expect(takeSent(node.out)).toMatchObject([{ message: { kind: "remoteRead", query: { passedOn: 2 } } }]);
    node.receive(engineAt(2), { kind: "remoteRead", query: { ...query, passedOn: 2 } });
    expect(takeSent(node.out)).toMatchObject([
      { to: engineAt(2), message: { kind: "readResult", op: 8, outcome: "notHere" } },
    ]);
  });

  test("is a member of the next view that lists its incarnation", () => {
    const node = reborn("freeze", "finalize");
    node.install(nextView());
    node.append(7);
    expect(takeKind(node.out, "replicate")).toHaveLength(3);
  });

  test("notifies its workers, and uses operation numbers that no earlier incarnation used", () => {
    const node = engineNode(1);
    expect(node.state.idleWorkers.length + 1).toBe(WORKERS.length);
    expect(node.state.nextOp).toBe(0);
  });
});

describe("a read across views", () => {
  /**
   * Sets up views 0 and 1, each with at most one record of engine 1. The indexes are complete unless the test
   * omits data.
   */
  function twoViews(
    { older = true, newer = true, announced = true } = {},
    changes: Partial<EngineConfig> = {},
    spec: Partial<ViewSpec> = {},
  ): EngineNode {
    const node = installed(1, changes);
    const entries = older ? [FIRST] : [];
    node.freeze();
    node.finalize(entries);
    if (older && announced) node.announce([0], [recordOf(1, 0)]);
    node.install(nextView(spec));
    if (newer) {
      node.metalog(cutsOf(NEXT_LOG, [[1, 0, 0]])[0]!);
      node.announce([0], [recordOf(1, 0)], NEXT_LOG);
    }
    takeSent(node.out);
    return node;
  }
  const asked = (node: EngineNode) => takeKind(node.out, "readAt").map(({ message }) => message.seqnum);

  test("backwards continues into the older view if the newer one has no match", () => {
    const node = twoViews({ newer: false });
    node.read(1, { seqnum: SEQNUM_MAX });
    expect(asked(node)).toEqual([join(LOG, 0)]);
    const full = twoViews();
    full.read(1, { seqnum: SEQNUM_MAX });
    expect(asked(full)).toEqual([join(NEXT_LOG, 0)]);
  });

  test("forwards prefers the older view's match, and otherwise returns the newer view's", () => {
    const both = twoViews();
    both.read(1, { direction: "next", seqnum: 0 });
    expect(asked(both)).toEqual([join(LOG, 0)]);
    const fallback = twoViews({ older: false });
    fallback.read(1, { direction: "next", seqnum: 0 });
    expect(asked(fallback)).toEqual([join(NEXT_LOG, 0)]);
    const mutant = twoViews({}, { mutation: Mutation.newerHitKept });
    mutant.read(1, { direction: "next", seqnum: 0 });
    expect(asked(mutant)).toEqual([join(NEXT_LOG, 0)]);
  });

  test("returns the position of the first index as its progress", () => {
    const node = twoViews();
    node.read(1, { seqnum: join(LOG, 5), tag: 9 });
    expect(ends(node)).toEqual([[1, "empty"]]);
    expect(node.progress()).toBe(join(NEXT_LOG, 1));
  });

  test("waits until the older index is complete", () => {
    const node = twoViews({ newer: false, announced: false });
    node.read(1, { seqnum: SEQNUM_MAX });
    expect(takeSent(node.out)).toEqual([]);
    node.announce([0], [recordOf(1, 0)]);
    expect(asked(node)).toEqual([join(LOG, 0)]);
  });

  test("does not wait under P3 or the mutation, and waits forever under P1", () => {
    for (const changes of [published("P3"), { mutation: Mutation.continuationBeforeComplete }]) {
      const hasty = twoViews({ newer: false, announced: false }, changes);
      hasty.read(1, { seqnum: SEQNUM_MAX });
      expect(ends(hasty)).toEqual([[1, "empty"]]);
    }
    const stuck = twoViews({ newer: false }, published("P1"));
    stuck.read(1, { seqnum: SEQNUM_MAX });
    expect(takeSent(stuck.out)).toEqual([]);
    // It also keeps waiting if the index completes after the view is finalized.
    const late = twoViews({ newer: false, announced: false }, published("P1"));
    late.read(1, { seqnum: SEQNUM_MAX });
    late.announce([0], [recordOf(1, 0)]);
    expect(late.state.indexes.get(LOG)!.complete).toBe(true);
    expect(takeSent(late.out)).toEqual([]);
  });

  test("reads from the storage nodes of the record's own view", () => {
    const storages = { storages: [4, 5, 6] };
    const node = twoViews({}, {}, storages);
    node.read(1, { seqnum: join(LOG, 0) });
    expect(takeKind(node.out, "readAt").map(({ to }) => to)).toEqual([]);
    const known = node.state.session.directory!;
    node.state.session.directory = { ...known, storage: [undefined, ...ids(6).map(storageAt)] };
    node.read(2, { seqnum: join(LOG, 0) });
    node.read(3, { seqnum: join(NEXT_LOG, 0) });
    expect(takeKind(node.out, "readAt").map(({ to }) => to)).toEqual([storageAt(1), storageAt(4)]);
  });

  test("is marked as a continuation when it moves to another engine", () => {
    const node = installed(1, {}, { engines: [2, 3, 1], indexReplicas: 2 });
    node.finalize([]);
    node.install(nextView());
    takeSent(node.out);
    node.read(1, { seqnum: SEQNUM_MAX });
    expect(takeKind(node.out, "remoteRead")).toMatchObject([
      { to: engineAt(2), message: { query: { logspace: LOG, initial: false, progress: join(NEXT_LOG, 0) } } },
    ]);
  });

  test("aborts the index replica that treats a continuation as a new read (P2, or the mutation)", () => {
    const onward = queryOf({ origin: 2, progress: join(NEXT_LOG, 3), initial: false });
    const node = twoViews({}, published("P2"));
    node.receive(engineAt(2), { kind: "remoteRead", query: onward });
    expect(node.state.aborted).toMatch(/view 0 .* view 1$/);
    const mutant = twoViews({ newer: false }, { mutation: Mutation.continuationIsInitial });
    mutant.read(1, { seqnum: SEQNUM_MAX });
    expect(mutant.state.aborted).toMatch(/view 0 .* view 1$/);
  });

  test("returns notHere if the older view's index is unreachable, but gets no response in the released code (P19)", () => {
    for (const [changes, answers] of [
      [{}, ["notHere"]],
      [published("P19"), []],
    ] as const) {
      const node = installed(1, changes, { engines: [2, 3, 1], indexReplicas: 2 });
      node.finalize([]);
      node.install(nextView());
      node.state.session.directory = { ...node.state.session.directory!, engine: [] };
      node.state.session.directory = {
        ...node.state.session.directory,
        engine: [undefined, undefined, undefined, undefined, engineAt(4)],
      };
      takeSent(node.out);
      const query = queryOf({ origin: 4, logspace: NEXT_LOG, seqnum: SEQNUM_MAX });
      node.receive(engineAt(4), { kind: "remoteRead", query });
      expect(takeKind(node.out, "readResult").map(({ message }) => message.outcome)).toEqual(answers);
    }
  });

  test("is also answered before it continues, under the mutation foundAndEmptyBoth", () => {
    const node = twoViews({ newer: false }, { mutation: Mutation.foundAndEmptyBoth });
    node.read(1, { seqnum: SEQNUM_MAX });
    expect(takeSent(node.out).map(({ message }) => message.kind)).toEqual(["readAt", "opResult"]);
  });
});

describe("a read from a newer view", () => {
  test("is held by an engine that has not installed that view", () => {
    const node = installed(1);
    node.finalize([]);
    takeSent(node.out);
    const query = queryOf({ origin: 2, initial: false, progress: join(NEXT_LOG, 3) });
    node.receive(engineAt(2), { kind: "remoteRead", query });
    expect(takeSent(node.out)).toEqual([]);
    node.install(nextView());
    expect(takeKind(node.out, "readResult")).toMatchObject([
      { message: { outcome: "empty", progress: join(NEXT_LOG, 3) } },
    ]);
  });
});

describe("a blocking read", () => {
  function blocking(changes: Partial<EngineConfig> = {}): EngineNode {
    const node = installed(1, changes);
    node.read(1, { direction: "nextBlock", seqnum: 0 });
    takeSent(node.out);
    return node;
  }
  const own = (counter: number): LogRecord => recordOf(1, counter);

  test("in a finalized view moves to the next view and is woken there", () => {
    const node = blocking();
    node.finalize([]);
    node.install(nextView());
    expect(node.state.indexes.get(LOG)!.blocked).toEqual([]);
    node.metalog(cutsOf(NEXT_LOG, [[1, 0, 0]])[0]!);
    node.announce([0], [own(0)], NEXT_LOG);
    expect(takeKind(node.out, "readAt")).toMatchObject([{ message: { seqnum: join(NEXT_LOG, 0), op: 0 } }]);
  });

  test("in a finalized view still finds records that the tail orders late", () => {
    const node = blocking();
    node.finalize([FIRST]);
    node.install(nextView());
    expect(takeKind(node.out, "readAt")).toEqual([]);
    node.announce([0], [own(0)]);
    expect(takeKind(node.out, "readAt")).toMatchObject([{ message: { seqnum: join(LOG, 0) } }]);
  });

  test("is forgotten at finalization in the released code (P4)", () => {
    const node = blocking(published("P4"));
    node.finalize([]);
    node.install(nextView());
    expect(node.state.indexes.get(LOG)!.blocked).toHaveLength(1);
    expect(node.out.timers.has(LOG)).toBe(false);
  });

  test("expires only when the index advances in the released code (P4)", () => {
    const node = blocking(published("P4"));
    node.out.now = 2 * LIMIT_NANOS;
    node.metalog(cutsOf(LOG, [[0, 1, 0]])[0]!);
    node.announce([0], [recordOf(2, 0, { logBook: 2 })]);
    expect(ends(node)).toEqual([[1, "empty"]]);
  });

  test("that starts in an older view searches it first, then blocks in the newest view", () => {
    const node = installed(1);
    node.finalize([FIRST]);
    node.install(nextView());
    takeSent(node.out);
    node.read(1, { direction: "nextBlock", seqnum: 0, tag: 9 });
    expect(node.state.indexes.get(LOG)!.continuations).toHaveLength(1);
    node.announce([0], [own(0)]);
    const { blocked } = node.state.indexes.get(NEXT_LOG)!;
    expect(blocked.map(({ query }) => query.seqnum)).toEqual([join(NEXT_LOG, 0)]);
    node.out.now = LIMIT_NANOS;
    node.expire(NEXT_LOG);
    expect(ends(node)).toEqual([[1, "empty"]]);
  });

  test("that starts in an older view does not block in the released code (P17)", () => {
    const node = installed(1, published("P17"));
    node.finalize([]);
    node.install(nextView());
    takeSent(node.out);
    node.read(1, { direction: "nextBlock", seqnum: 0 });
    expect(ends(node)).toEqual([[1, "empty"]]);
  });
});

describe("a read whose call has seen a later view than the engine", () => {
  test.each([
    { name: "is held until that view", defects: defectsOf([]), again: 0 },
    { name: "is registered twice in the release (P13)", defects: defectsOf(["P13"]), again: 1 },
  ])("$name", ({ defects, again }) => {
    const node = installed(1, { defects });
    node.state.contexts.get(CALL)!.progress = join(NEXT_LOG, 0);
    node.read(1, { tag: 9, seqnum: join(NEXT_LOG, 3) });
    expect(takeSent(node.out)).toEqual([]);
    node.finalize([]);
    node.install(nextView());
    expect(ends(node)).toEqual([[1, "empty"]]);
    expect(node.out.counters.get("engine.readRegisteredTwice") ?? 0).toBe(again);
  });
});

describe("the repair tick", () => {
  test("is set only while work is pending", () => {
    const node = installed(1);
    expect(node.out.timers.has("repair")).toBe(false);
    node.append(7);
    const [record] = takeKind(node.out, "replicate").map(({ message }) => message.record);
    expect(node.out.timers.has("repair")).toBe(true);
    node.metalog(FIRST);
    node.announce([0], [record!]);
    node.repair();
    expect(node.out.timers.has("repair")).toBe(false);
  });

  test("retransmits an append that was pending at the previous tick, and fetches its entry", () => {
    const node = installed(1);
    node.append(7);
    takeSent(node.out);
    node.repair();
    expect(takeSent(node.out)).toEqual([]);
    node.append(8);
    takeSent(node.out);
    node.repair();
    const sent = takeSent(node.out);
    const again = sent.flatMap(({ message }) => (message.kind === "replicate" ? [message.record.data] : []));
    expect(again).toEqual([7, 7, 7]);
    expect(sent.at(-1)).toEqual({
      to: sequencerAt(1),
      message: { kind: "metalogFetch", logspace: LOG, from: 0 },
    });
  });

  test("retransmits at most the 64 oldest appends at a time", () => {
    const node = installed(1);
    for (let data = 0; data < 100; data++) node.append(data);
    node.repair();
    takeSent(node.out);
    node.repair();
    const again = takeKind(node.out, "replicate").map(({ message }) => message.record.data);
    expect(new Set(again)).toEqual(new Set(Array.from({ length: 64 }, (_, data) => data)));
  });

  test("fetches missing entries until a gap is closed", () => {
    const node = installed(2);
    node.metalog(SECOND);
    node.repair();
    takeSent(node.out);
    node.repair();
    expect(takeKind(node.out, "metalogFetch")).toEqual([
      { to: sequencerAt(1), message: { kind: "metalogFetch", logspace: LOG, from: 0 } },
    ]);
    node.receive(sequencerAt(1), { kind: "metalogFetched", logspace: LOG, entries: [FIRST] });
    expect(node.state.indexes.get(LOG)!.applier.metalogPosition).toBe(2);
    expect(takeKind(node.out, "metalogFetch")).toEqual([]);
  });

  test("fetches missing index data from each shard's storage nodes, round-robin", () => {
    const node = installed(2);
    node.metalog(cutsOf(LOG, [[2, 0, 1]])[0]!);
    node.announce([0], [recordOf(1, 0)]);
    const asked: unknown[] = [];
    for (let i = 0; i < 4; i++) {
      node.repair();
      asked.push(takeKind(node.out, "indexFetch").map(({ to, message }) => [to, message.from, message.end]));
    }
    expect(asked.slice(1)).toEqual(
      [1, 2, 3].map((storage) => [
        [storageAt(storage), 1, 2],
        [storageAt(storage), 2, 3],
      ]),
    );
  });

  test("never runs in the released code (P9)", () => {
    const node = installed(1, published("P9"));
    node.append(7);
    node.metalog(SECOND);
    expect(node.out.timers.has("repair")).toBe(false);
  });
});

describe("calls", () => {
  const callOf = (call: number): BokiMessage => ({ kind: "callDone", call, output: 1 });

  test("are lost when their worker restarts, and the next queued call gets the worker", () => {
    const node = installed(1);
    for (const call of [1_001, 1_002, 1_003]) dispatch(node, call);
    takeSent(node.out);
    // The first call runs on the last worker of the list.
    const worker = node.state.contexts.get(CALL)!.worker!;
    node.receive(worker, { kind: "workerStarted" });
    expect(takeSent(node.out)).toMatchObject([
      { message: { kind: "complete", call: CALL, output: { error: "lost" } } },
      { to: worker, message: { kind: "call", call: 1_003 } },
    ]);
    node.receive(worker, callOf(CALL));
    expect(node.state.idleWorkers).toEqual([]);
    node.receive(worker, callOf(1_003));
    expect(node.state.idleWorkers).toEqual([worker]);
  });

  test("abort the engine when their worker restarts, in the released code (P8)", () => {
    const node = installed(1, published("P8"));
    node.receive(node.state.contexts.get(CALL)!.worker!, { kind: "workerStarted" });
    expect(node.state.aborted).toContain("exited");
  });

  test("are lost when the engine's ZooKeeper session expires, which frees the workers", () => {
    const node = installed(1);
    for (const call of [1_001, 1_002, 1_003]) dispatch(node, call);
    takeSent(node.out);
    // A late expiry for an earlier boot must not affect this one.
    node.receive(0, { kind: "zkExpired", boot: -1 });
    expect(takeSent(node.out)).toEqual([]);
    node.receive(0, { kind: "zkExpired", boot: 0 });
    expect(takeKind(node.out, "complete").map(({ message }) => message.call)).toEqual([
      CALL,
      1_001,
      1_002,
      1_003,
    ]);
    expect(node.state.idleWorkers).toEqual(WORKERS);
    node.append(7);
    expect(ends(node)).toEqual([[7, "cancelled"]]);
  });

  test("that are dispatched twice run once", () => {
    const node = installed(1);
    node.state.contexts.get(CALL)!.progress = 5;
    dispatch(node, CALL);
    expect(takeKind(node.out, "call")).toEqual([]);
    expect(node.progress()).toBe(5);
  });
});
