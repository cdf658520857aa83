import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { type CutEntry, vectorAt } from "../../../../models/boki/metalog/entry.ts";
import { type DefectId, defectsOf, NO_DEFECTS } from "../../../../models/boki/protocol/defects.ts";
import { highOf, join } from "../../../../models/boki/protocol/identifiers.ts";
import type { LogRecord } from "../../../../models/boki/protocol/messages.ts";
import { Mutation } from "../../../../models/boki/protocol/mutations.ts";
import { FLUSH, LOCAL_CUT } from "../../../../models/boki/storage/state.ts";
import { takeKind, takeSent } from "../fake-effects.ts";
import { cutsOf, engineAt, recordOf, sequencerAt, viewSpec, viewWith } from "../nodes.ts";
import { installed, LOG, NEXT_LOG, order, type StorageNode, singles, storageNode } from "./node.ts";

const NEXT_VIEW = viewWith({ viewId: 1 });

function only(...ids: DefectId[]) {
  return { defects: defectsOf(ids) };
}

function endedAt(node: StorageNode): unknown[] {
  return node.out.observed.filter(({ kind }) => kind === "ended").map(({ position }) => position);
}

function results(node: StorageNode) {
  return takeKind(node.out, "readResult").map(({ message }) => message);
}

describe("after a freeze, a storage node", () => {
  test("keeps storing, ordering and reporting", () => {
    const node = installed();
    node.tell({ topic: "view", phase: "freeze", viewId: 0 });
    node.hold(recordOf(1, 0));
    node.expire(LOCAL_CUT);
    expect(takeKind(node.out, "shardProgress")).toHaveLength(1);
    node.metalog(...singles(1));
    expect(takeKind(node.out, "indexData")).toHaveLength(3);
  });
});

describe("when a view is finalized, a storage node", () => {
  test("applies the tail, sends its index data, and answers the parked reads", () => {
    const node = installed();
    node.hold(recordOf(1, 0), recordOf(1, 1));
    node.readAt(1);
    takeSent(node.out);
    node.finalize(singles(2));
    const sent = takeSent(node.out).map(({ message }) => message);
    expect(sent.map(({ kind }) => kind)).toEqual(["indexData", "indexData", "indexData", "readResult"]);
    expect(sent[0]).toMatchObject({ positions: [0, 1] });
    expect(sent[3]).toMatchObject({ outcome: "ok", record: recordOf(1, 1) });
    expect(endedAt(node)).toEqual([2]);
  });

  test("sends index data only for newly ordered records", () => {
    const node = installed();
    order(node, 1);
    node.hold(recordOf(1, 1));
    takeSent(node.out);
    node.finalize(singles(2));
    expect(takeKind(node.out, "indexData").map(({ message }) => message.positions)).toEqual([[1], [1], [1]]);
  });

  test("orders records twice under the mutation tailWithoutDuplicateCheck", () => {
    const node = installed({ mutation: Mutation.tailWithoutDuplicateCheck });
    order(node, 1);
    node.finalize(singles(1));
    expect(node.out.counters.get("storage.orderedButMissing")).toBe(1);
  });

  test("discards unordered records and stops reporting", () => {
    const node = installed();
    node.hold(recordOf(1, 0));
    node.finalize([]);
    expect(node.state.logs.get(LOG)!.unordered.count).toBe(0);
    node.expire(LOCAL_CUT);
    node.hold(recordOf(1, 1));
    expect(node.out.timers.has(LOCAL_CUT)).toBe(false);
    expect(takeSent(node.out)).toEqual([]);
  });

  test("answers reads parked on positions that will never be ordered", () => {
    const node = installed();
    node.readAt(5);
    node.finalize([]);
    node.readAt(6);
    expect(results(node).map(({ op, outcome }) => [op, outcome])).toEqual([
      [45, "dataLost"],
      [46, "dataLost"],
    ]);
  });

  test("finalizes logs for which it received no message", () => {
    const node = installed({}, { userlogReplicas: 1 });
    node.finalize(cutsOf(LOG, [[0, 1, 0]]));
    expect(endedAt(node)).toEqual([1]);
    expect(takeSent(node.out)).toEqual([]);
  });

  test("does nothing at the final position under the mutation finalizeSkippedWhenThere", () => {
    const node = installed({ mutation: Mutation.finalizeSkippedWhenThere });
    order(node, 1);
    node.readAt(7);
    takeSent(node.out);
    node.finalize(singles(1));
    expect(takeSent(node.out)).toEqual([]);
    expect(endedAt(node)).toEqual([]);
  });

  test("aborts if it has applied an entry that the seal dropped", () => {
    const node = installed();
    order(node, 2);
    node.finalize(singles(1));
    expect(node.state.aborted).toMatch(new RegExp(`position 2 of log ${LOG}.* 1$`));
  });
});

describe("a storage node that is still behind after the tail", () => {
  const entries = singles(3);

  function behind(defects = NO_DEFECTS): StorageNode {
    const node = installed({ defects });
    node.hold(recordOf(1, 0), recordOf(1, 1), recordOf(1, 2));
    node.finalize(entries, { tail: entries.slice(1) });
    return node;
  }
  const fetched = (node: StorageNode, from: number, end: number) =>
    node.receive(sequencerAt(2), {
      kind: "metalogFetched",
      logspace: LOG,
      entries: entries.slice(from, end),
    });

  test("fetches from the log's sequencers round-robin until it has caught up", () => {
    const node = behind();
    node.expire("repair");
    node.expire("repair");
    node.expire("repair");
    expect(takeKind(node.out, "metalogFetch").map(({ to, message }) => [to, message.from])).toEqual([
      [sequencerAt(1), 0],
      [sequencerAt(2), 0],
      [sequencerAt(3), 0],
      [sequencerAt(1), 0],
    ]);
    expect(endedAt(node)).toEqual([]);
    fetched(node, 0, 1);
    expect(takeKind(node.out, "indexData")).toHaveLength(3);
    expect(endedAt(node)).toEqual([3]);
    node.expire("repair");
    expect(node.out.timers.has("repair")).toBe(false);
  });

  test("fetches again immediately if a response is not enough", () => {
    const node = installed();
    node.hold(recordOf(1, 0), recordOf(1, 1), recordOf(1, 2));
    node.finalize(entries, { tail: [] });
    takeSent(node.out);
    fetched(node, 0, 2);
    expect(takeKind(node.out, "metalogFetch").map(({ message }) => message.from)).toEqual([2]);
    fetched(node, 2, 3);
    expect(endedAt(node)).toEqual([3]);
  });

  test("keeps its records and continues fetching in later views", () => {
    const node = behind();
    node.install(NEXT_VIEW);
    takeSent(node.out);
    fetched(node, 0, 1);
    node.readAt(2);
    expect(results(node)[0]).toMatchObject({ outcome: "ok", record: recordOf(1, 2) });
    expect(endedAt(node)).toEqual([3]);
  });

  test("aborts in the released code", () => {
    const node = behind(defectsOf(["P6"]));
    expect(node.state.aborted).toMatch(new RegExp(`position 0 of log ${LOG}.* 3$`));
    expect(takeKind(node.out, "metalogFetch")).toEqual([]);
  });
});

describe("messages", () => {
  test("of an earlier view are dropped, except reads", () => {
    const node = installed();
    order(node, 1);
    node.hold(recordOf(1, 1));
    node.finalize(singles(1));
    node.install(NEXT_VIEW);
    takeSent(node.out);
    node.hold(recordOf(1, 2));
    node.metalog(...singles(3).slice(1));
    node.readAt(0);
    expect(takeSent(node.out).map(({ message }) => message.kind)).toEqual(["readResult"]);
    expect(node.state.logs.has(NEXT_LOG)).toBe(false);
  });

  test("of an earlier view are stored in the current view under the mutation oldReplicateAccepted", () => {
    const node = installed({ mutation: Mutation.oldReplicateAccepted });
    node.finalize([]);
    node.install(NEXT_VIEW);
    node.hold(recordOf(1, 0));
    expect(node.state.logs.get(NEXT_LOG)!.counts).toEqual([1, 0, 0]);
  });

  test("of a future view are lost under the mutation futureDropped", () => {
    const node = installed({ mutation: Mutation.futureDropped });
    node.receive(engineAt(1), { kind: "replicate", logspace: NEXT_LOG, record: recordOf(1, 0) });
    node.finalize([]);
    node.install(NEXT_VIEW);
    expect(node.state.logs.has(NEXT_LOG)).toBe(false);
  });

  test("of a new view are counted from 0 again", () => {
    const node = installed();
    order(node, 2);
    node.finalize(singles(2));
    node.install(NEXT_VIEW);
    takeSent(node.out);
    node.receive(engineAt(1), { kind: "replicate", logspace: NEXT_LOG, record: recordOf(1, 0) });
    node.expire(LOCAL_CUT);
    expect(takeKind(node.out, "shardProgress")[0]!.message).toMatchObject({
      logspace: NEXT_LOG,
      counts: [1, 0, 0],
    });
  });

  test("of a new view send index data to that view's index replicas", () => {
    const node = installed({}, { indexReplicas: 1, engines: [3, 2, 1] });
    node.hold(recordOf(3, 0));
    const [entry] = cutsOf(LOG, [[1, 0, 0]]);
    node.finalize([entry!], { tail: [] });
    node.install(viewWith({ viewId: 1, indexReplicas: 1, engines: [1, 2, 3] }));
    takeSent(node.out);
    node.receive(sequencerAt(1), { kind: "metalogFetched", logspace: LOG, entries: [entry!] });
    expect(takeKind(node.out, "indexData").map(({ to }) => to)).toEqual([engineAt(3)]);
  });
});

describe("a finalized, fully flushed log", () => {
  test("is removed from memory and read from the database", () => {
    const node = installed();
    order(node, 3);
    node.finalize(singles(3));
    expect(node.state.logs.get(LOG)!.live.size).toBe(3);
    node.expire(FLUSH);
    const log = node.state.logs.get(LOG)!;
    expect([log.retired, log.live.size, log.ordered.length]).toEqual([true, 0, 0]);
    expect(node.out.observed.filter(({ kind }) => kind === "evicted")).toHaveLength(3);
    takeSent(node.out);
    for (const position of [0, 1, 2, 3]) node.readAt(position);
    expect(results(node).map(({ record }) => record)).toEqual([
      recordOf(1, 0),
      recordOf(1, 1),
      recordOf(1, 2),
      undefined,
    ]);
    expect(node.out.worked.get("databaseRead")).toBe(3);
  });

  test("is removed from memory even if it was flushed before finalization", () => {
    const node = installed();
    order(node, 1);
    node.expire(FLUSH);
    node.finalize(singles(1));
    node.expire(FLUSH);
    expect(node.state.logs.get(LOG)!.retired).toBe(true);
  });

  test("stays in memory in the released code", () => {
    const node = installed(only("P1"));
    order(node, 1);
    node.finalize(singles(1));
    node.expire(FLUSH);
    expect(node.state.logs.get(LOG)!).toMatchObject({ retired: false, live: { size: 1 } });
  });
});

describe("a restarted storage node", () => {
  function reborn(before: StorageNode): StorageNode {
    const node = storageNode(1, {}, [], before.out.disk);
    // The view lists a different incarnation from the one that ZooKeeper has just assigned.
    const births = { ...viewSpec().births, storages: [1, 2, 3] };
    node.install(viewWith({ births }));
    takeSent(node.out);
    return node;
  }

  test("serves the records on its disk, and returns notHere for the others", () => {
    const before = installed();
    order(before, 2);
    before.expire(FLUSH);
    before.hold(recordOf(1, 2));
    const node = reborn(before);
    for (const position of [1, 2]) node.readAt(position);
    expect(results(node).map(({ outcome, record, progress }) => [outcome, record, progress])).toEqual([
      ["ok", recordOf(1, 1), 9],
      ["notHere", undefined, 9],
    ]);
  });

  test("does not participate in the view or finalize it", () => {
    const node = reborn(installed());
    node.hold(recordOf(1, 0));
    node.metalog(...singles(1));
    node.finalize(singles(1));
    expect(node.state.logs.size).toBe(0);
    expect(takeSent(node.out)).toEqual([]);
    expect(endedAt(node)).toEqual([]);
  });

  test("is a member of the next view that lists its incarnation", () => {
    const node = reborn(installed());
    node.finalize([]);
    node.install(NEXT_VIEW);
    node.receive(engineAt(1), { kind: "replicate", logspace: NEXT_LOG, record: recordOf(1, 0) });
    node.expire(LOCAL_CUT);
    expect(takeKind(node.out, "shardProgress")).toHaveLength(1);
  });
});

test("a storage node returns notHere for a log in which it does not participate", () => {
  const node = installed();
  node.receive(engineAt(2), { kind: "readAt", seqnum: join(7, 0), origin: 2, op: 1, progress: 0 });
  expect(results(node).map(({ outcome }) => outcome)).toEqual(["notHere"]);
});

describe("despite reordered, duplicated and lost messages", () => {
  const rows = fc.array(
    fc
      .array(fc.integer({ min: 0, max: 2 }), { minLength: 3, maxLength: 3 })
      .filter((deltas) => deltas.some((delta) => delta > 0)),
    { minLength: 1, maxLength: 10 },
  );
  const histories = rows.chain((deltas) => {
    const entries = cutsOf(LOG, deltas);
    const records = deltas[0]!.flatMap((_, shard) => {
      const count = deltas.reduce((sum, row) => sum + row[shard]!, 0);
      return Array.from({ length: count }, (_each, counter) => recordOf(shard + 1, counter));
    });
    return fc.record({
      entries: fc.constant(entries),
      records: fc.shuffledSubarray(records, { minLength: records.length }),
      arriving: fc.shuffledSubarray([...entries, ...entries]),
      tail: fc.integer({ min: 0, max: entries.length }),
      userlogReplicas: fc.constantFrom(1, 3),
      flushes: fc.boolean(),
    });
  });

  /** Answers fetches two entries at a time and fires repair ticks, until the node stops fetching. */
  function catchUp(node: StorageNode, entries: readonly CutEntry[]): void {
    for (let round = 0; round < 100; round++) {
      const asked = takeKind(node.out, "metalogFetch");
      for (const { to, message } of asked) {
        const more = entries.slice(message.from, message.from + 2);
        node.receive(to, { kind: "metalogFetched", logspace: LOG, entries: more });
      }
      if (asked.length > 0) continue;
      if (!node.out.timers.has("repair")) return;
      node.expire("repair");
    }
    throw new Error("the node never stopped fetching");
  }

  test("a storage node reaches the final position with every record of its shards correctly ordered", () => {
    fc.assert(
      fc.property(histories, ({ entries, records, arriving, tail, userlogReplicas, flushes }) => {
        const node = installed({ maxLiveRecords: 2 }, { userlogReplicas });
        const isHere = ({ localid }: LogRecord) => userlogReplicas === 3 || highOf(localid) === 1;
        // A cut orders only stored records, so all records arrive before the entries, in an independent
        // order.
        node.hold(...records.filter(isHere));
        for (const entry of arriving) {
          node.metalog(entry);
          if (flushes && node.out.timers.has(FLUSH)) node.expire(FLUSH);
        }
        node.finalize(entries, { tail: entries.slice(tail) });
        catchUp(node, entries);
        expect(endedAt(node)).toEqual([entries.length]);
        expect(node.out.counters.get("storage.orderedButMissing")).toBeUndefined();
        while (node.out.timers.has(FLUSH)) node.expire(FLUSH);
        expect(node.state.logs.get(LOG)!.live.size).toBe(0);
        for (const entry of entries) {
          entry.shards.forEach((shard, i) => {
            for (let j = 0; j < entry.deltas[i]!; j++) {
              const expected = recordOf(shard + 1, vectorAt(entry.starts, shard) + j);
              takeSent(node.out);
              node.readAt(entry.firsts[i]! + j);
              const [result] = results(node);
              expect(result!.record).toEqual(isHere(expected) ? expected : undefined);
            }
          });
        }
      }),
      { numRuns: 300, seed: 7 },
    );
  });
});
