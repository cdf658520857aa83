import { describe, expect, test } from "vitest";
import { defectsOf } from "../../../../models/boki/protocol/defects.ts";
import { METALOG_VIEWS_KEPT } from "../../../../models/boki/protocol/view.ts";
import { FLUSH, LOCAL_CUT, REPAIR } from "../../../../models/boki/storage/state.ts";
import { DAMAGED } from "../../../../sim/faults/damage.ts";
import { takeKind, takeSent } from "../fake-effects.ts";
import { cutsOf, recordOf, sequencerAt, viewSpec, viewWith } from "../nodes.ts";
import { installed, LOG, order, type StorageNode, singles, storageNode } from "./node.ts";

const JOURNAL = { journal: true };
const SYNC = "journal";

function reported(node: StorageNode): readonly number[] | undefined {
  if (!node.out.timers.has(LOCAL_CUT)) return undefined;
  node.expire(LOCAL_CUT);
  return takeKind(node.out, "shardProgress")[0]?.message.counts;
}

describe("with a journal a record", () => {
  test("counts toward progress once it is durable", () => {
    const node = installed(JOURNAL);
    node.hold(recordOf(1, 0));
    expect([...node.out.disk.get(`journal ${LOG}`)!.values()]).toEqual([recordOf(1, 0)]);
    expect(reported(node)).toBeUndefined();
    expect(node.out.observed.filter(({ kind }) => kind === "stored")).toEqual([]);
    node.expire(SYNC);
    expect(reported(node)).toEqual([1, 0, 0]);
    expect(node.out.observed.filter(({ kind }) => kind === "stored")).toHaveLength(1);
  });

  test("that arrives during a sync becomes durable with the next sync", () => {
    const node = installed(JOURNAL);
    node.hold(recordOf(1, 0));
    node.hold(recordOf(1, 1), recordOf(2, 0));
    node.expire(SYNC);
    expect(reported(node)).toEqual([1, 0, 0]);
    node.expire(SYNC);
    expect(reported(node)).toEqual([2, 1, 0]);
    expect(node.out.timers.has(SYNC)).toBe(false);
  });

  test("is covered by the repair tick once it is durable", () => {
    const node = installed(JOURNAL);
    node.hold(recordOf(1, 0));
    node.expire(REPAIR);
    expect(node.out.timers.has(REPAIR)).toBe(false);
    node.expire(SYNC);
    expect(node.out.timers.has(REPAIR)).toBe(true);
  });

  test("whose write fails is dropped until it is retransmitted", () => {
    const node = installed(JOURNAL);
    node.out.diskFull = true;
    node.hold(recordOf(1, 0));
    expect(node.out.timers.has(SYNC)).toBe(false);
    node.out.diskFull = false;
    node.hold(recordOf(1, 0));
    node.expire(SYNC);
    expect(reported(node)).toEqual([1, 0, 0]);
  });

  test("that is sent twice is written once", () => {
    const node = installed(JOURNAL);
    node.hold(recordOf(1, 1));
    node.out.disk.clear();
    node.hold(recordOf(1, 1));
    expect(node.out.disk.size).toBe(0);
  });

  test("counts immediately in the released code", () => {
    const node = installed({ ...JOURNAL, defects: defectsOf(["P11"]) });
    node.hold(recordOf(1, 0));
    expect(reported(node)).toEqual([1, 0, 0]);
    expect(node.out.disk.size).toBe(0);
  });
});

describe("a node that restarts with its journal", () => {
  const births = { ...viewSpec().births, storages: [1, 2, 3] };

  /** Boots a node with an earlier incarnation's disk, in a view that lists that incarnation. */
  function reborn(before: StorageNode, changes = JOURNAL): StorageNode {
    const node = storageNode(1, changes, [], before.out.disk);
    node.install(viewWith({ births }));
    takeSent(node.out);
    return node;
  }

  /** Four ordered records: two are in the database, and two only in the journal. */
  function crashed(): StorageNode {
    const before = installed(JOURNAL);
    order(before, 2);
    before.expire(FLUSH);
    before.hold(recordOf(1, 2), recordOf(1, 3));
    return before;
  }

  function outcomesOf(node: StorageNode, count: number): string[] {
    takeSent(node.out);
    for (let position = 0; position < count; position++) node.readAt(position);
    return takeKind(node.out, "readResult").map(({ message }) => message.outcome);
  }

  test("recovers its records when the view is finalized", () => {
    const node = reborn(crashed());
    expect(outcomesOf(node, 4)).toEqual(["ok", "ok", "notHere", "notHere"]);
    node.finalize(singles(4));
    expect(outcomesOf(node, 4)).toEqual(["ok", "ok", "ok", "ok"]);
    expect(node.out.counters.get("storage.recordRecovered")).toBe(2);
    expect(node.out.timers.has(REPAIR)).toBe(false);
  });

  test("fetches the entries between its checkpoint and the tail from the sequencers", () => {
    const node = reborn(crashed());
    node.finalize(singles(4), { tail: singles(4).slice(3) });
    node.expire(REPAIR);
    expect(takeKind(node.out, "metalogFetch").map(({ to, message }) => [to, message.from])).toEqual([
      [sequencerAt(1), 2],
      [sequencerAt(2), 2],
    ]);
    const answer = (from: number, end: number) =>
      node.receive(sequencerAt(1), {
        kind: "metalogFetched",
        logspace: LOG,
        entries: singles(4).slice(from, end),
      });
    answer(2, 3);
    expect(takeKind(node.out, "metalogFetch").map(({ message }) => message.from)).toEqual([3]);
    answer(3, 4);
    expect(outcomesOf(node, 4)).toEqual(["ok", "ok", "ok", "ok"]);
  });

  test("recovers records of several shards to the positions that the entry gives", () => {
    const before = installed(JOURNAL);
    before.hold(recordOf(3, 0), recordOf(1, 0), recordOf(2, 0));
    const node = reborn(before);
    node.finalize(cutsOf(LOG, [[1, 1, 1]]));
    expect([...node.out.disk.get(`log ${LOG}`)!]).toEqual([
      [0, recordOf(1, 0)],
      [1, recordOf(2, 0)],
      [2, recordOf(3, 0)],
    ]);
  });

  test("fetches nothing for a log that it had completed", () => {
    const before = installed(JOURNAL);
    order(before, 1);
    before.finalize(singles(1));
    before.expire(FLUSH);
    const node = reborn(before);
    node.finalize(singles(1), { tail: [] });
    expect(node.state.recoveries.size).toBe(0);
    expect(node.out.timers.has(REPAIR)).toBe(false);
  });

  test("stops fetching once the sequencers no longer keep the log", () => {
    const node = reborn(crashed());
    node.finalize(singles(4), { tail: [] });
    for (let viewId = 1; viewId <= METALOG_VIEWS_KEPT; viewId++) node.install(viewWith({ viewId }));
    takeSent(node.out);
    node.expire(REPAIR);
    expect(takeSent(node.out)).toEqual([]);
    expect(node.state.recoveries.size).toBe(0);
  });

  test("resumes recovery after a temporary read or write failure", () => {
    const node = reborn(crashed());
    const journal = node.out.disk.get(`journal ${LOG}`)!;
    const kept = journal.get(recordOf(1, 2).localid);
    journal.set(recordOf(1, 2).localid, DAMAGED.unreadable);
    node.finalize(singles(4));
    expect(outcomesOf(node, 4)).toEqual(["ok", "ok", "notHere", "notHere"]);
    journal.set(recordOf(1, 2).localid, kept);
    node.out.diskFull = true;
    node.expire(REPAIR);
    const answer = () =>
      node.receive(sequencerAt(1), { kind: "metalogFetched", logspace: LOG, entries: singles(4).slice(2) });
    answer();
    expect(outcomesOf(node, 4)).toEqual(["ok", "ok", "notHere", "notHere"]);
    node.out.diskFull = false;
    node.expire(REPAIR);
    answer();
    expect(outcomesOf(node, 4)).toEqual(["ok", "ok", "ok", "ok"]);
    expect(node.state.recoveries.size).toBe(0);
  });

  test("skips records that are permanently corrupted", () => {
    const node = reborn(crashed());
    node.out.disk.get(`journal ${LOG}`)!.set(recordOf(1, 2).localid, DAMAGED.corrupt);
    node.finalize(singles(4));
    expect(outcomesOf(node, 4)).toEqual(["ok", "ok", "notHere", "ok"]);
    expect(node.state.recoveries.size).toBe(0);
  });

  test("has only its database if the journal is disabled", () => {
    const node = reborn(crashed(), { journal: false });
    node.finalize(singles(4));
    expect(outcomesOf(node, 4)).toEqual(["ok", "ok", "notHere", "notHere"]);
  });
});
