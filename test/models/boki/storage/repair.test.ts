import { describe, expect, test } from "vitest";
import { defectsOf } from "../../../../models/boki/protocol/defects.ts";
import type { BokiMessage } from "../../../../models/boki/protocol/messages.ts";
import { FLUSH, LOCAL_CUT, REPAIR, type StorageConfig } from "../../../../models/boki/storage/state.ts";
import { takeKind, takeSent } from "../fake-effects.ts";
import { cutsOf, engineAt, recordOf, sequencerAt } from "../nodes.ts";
import { installed, LOG, order, REPAIR_NANOS, type StorageNode, singles } from "./node.ts";

/** Returns a node that has reported a record but has not received its entry. */
function unheard(changes: Partial<StorageConfig> = {}): StorageNode {
  const node = installed(changes);
  node.hold(recordOf(1, 0));
  node.expire(LOCAL_CUT);
  takeSent(node.out);
  return node;
}

describe("the repair tick of a storage node", () => {
  test("is set while work is pending, and acts only on work that was pending at the previous tick", () => {
    const node = unheard();
    expect(node.out.timers.get(REPAIR)).toEqual({ afterNanos: REPAIR_NANOS });
    node.expire(REPAIR);
    expect(takeSent(node.out)).toEqual([]);
    expect(node.out.timers.has(LOCAL_CUT)).toBe(false);
    expect(node.out.timers.has(REPAIR)).toBe(true);
  });

  test("stops when all records are ordered", () => {
    const node = unheard();
    node.metalog(...singles(1));
    takeSent(node.out);
    node.expire(REPAIR);
    expect(takeSent(node.out)).toEqual([]);
    expect(node.out.timers.has(REPAIR)).toBe(false);
  });

  test("repeats the progress report and fetches entries from the primary", () => {
    const node = unheard();
    node.expire(REPAIR);
    node.expire(REPAIR);
    expect(takeSent(node.out)).toEqual([
      { to: sequencerAt(1), message: { kind: "metalogFetch", logspace: LOG, from: 0 } },
    ]);
    node.expire(LOCAL_CUT);
    expect(takeKind(node.out, "shardProgress").map(({ message }) => message.counts)).toEqual([[1, 0, 0]]);
  });

  test("does nothing for shards whose records are being ordered", () => {
    const node = unheard();
    node.expire(REPAIR);
    node.metalog(...singles(1));
    node.hold(recordOf(1, 1));
    takeSent(node.out);
    node.expire(REPAIR);
    expect(takeKind(node.out, "metalogFetch")).toEqual([]);
  });

  test("fetches the entries before one that arrived out of order", () => {
    const node = installed();
    node.hold(recordOf(1, 0), recordOf(1, 1));
    node.metalog(singles(2)[1]!);
    node.expire(LOCAL_CUT);
    takeSent(node.out);
    node.expire(REPAIR);
    node.expire(REPAIR);
    expect(takeKind(node.out, "metalogFetch")).toHaveLength(1);
    node.receive(sequencerAt(1), { kind: "metalogFetched", logspace: LOG, entries: singles(2) });
    expect(takeKind(node.out, "indexData")[0]!.message.positions).toEqual([0, 1]);
  });

  test("keeps fetching the entry that a parked read waits for until it arrives", () => {
    const node = installed({}, { userlogReplicas: 1 });
    const entries = cutsOf(LOG, [
      [0, 1, 0],
      [0, 1, 0],
      [1, 0, 0],
    ]);
    node.hold(recordOf(1, 0));
    node.readAt(2);
    node.out.timers.delete(LOCAL_CUT);
    node.expire(REPAIR);
    takeSent(node.out);
    node.expire(REPAIR);
    expect(takeKind(node.out, "metalogFetch").map(({ message }) => message.from)).toEqual([0]);
    const answer = (from: number, end: number) =>
      node.receive(sequencerAt(1), {
        kind: "metalogFetched",
        logspace: LOG,
        entries: entries.slice(from, end),
      });
    answer(0, 2);
    expect(takeKind(node.out, "metalogFetch").map(({ message }) => message.from)).toEqual([2]);
    answer(2, 3);
    expect(takeKind(node.out, "readResult").map(({ message }) => message.outcome)).toEqual(["ok"]);
  });

  test("is never set in the released code", () => {
    const node = unheard({ defects: defectsOf(["P9"]) });
    node.readAt(7);
    expect(node.out.timers.has(REPAIR)).toBe(false);
  });
});

describe("an index replica that lacks index data", () => {
  const fetch = (from: number, end: number): BokiMessage => ({
    kind: "indexFetch",
    logspace: LOG,
    from,
    end,
  });

  test("is sent the data of ordered records again, from memory or from the database", () => {
    const node = installed({ maxLiveRecords: 1 });
    order(node, 2);
    node.expire(FLUSH);
    node.hold(recordOf(1, 2, { tags: [1, 2] }), recordOf(1, 3));
    node.metalog(singles(3)[2]!);
    takeSent(node.out);
    node.receive(engineAt(2), fetch(1, 9));
    expect(takeSent(node.out)).toEqual([
      {
        to: engineAt(2),
        message: {
          kind: "indexData",
          logspace: LOG,
          positions: [1, 2],
          records: [recordOf(1, 1), recordOf(1, 2, { tags: [1, 2] })],
          tagCount: 2,
        },
      },
    ]);
  });

  test("gets no response from a node that has none of the records", () => {
    const node = installed();
    node.receive(engineAt(2), fetch(0, 9));
    expect(takeSent(node.out)).toEqual([]);
  });
});
