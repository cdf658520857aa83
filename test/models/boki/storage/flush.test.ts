import { describe, expect, test } from "vitest";
import { defectsOf, NO_DEFECTS } from "../../../../models/boki/protocol/defects.ts";
import { FLUSH, LOCAL_CUT } from "../../../../models/boki/storage/state.ts";
import { DAMAGED } from "../../../../sim/faults/damage.ts";
import { MILLISECOND } from "../../../../sim/units.ts";
import { takeKind, takeSent } from "../fake-effects.ts";
import { recordOf } from "../nodes.ts";
import { installed, LOG, order, type StorageNode, singles, storageNode } from "./node.ts";

function outcomes(node: StorageNode) {
  return takeKind(node.out, "readResult").map(({ message }) => message.outcome);
}

describe("a log's database table", () => {
  test("is created a few milliseconds after the view is installed, and the flush waits for it", () => {
    // The scripted choices are the phases of the local cut and the flush, and then the fourth possible
    // creation time.
    const node = storageNode(1, {}, [0, 0, 3]);
    node.install();
    expect(node.out.timers.get("tables 0")).toEqual({ afterNanos: 4 * MILLISECOND });
    order(node, 2);
    node.expire(FLUSH);
    expect(node.out.disk.size).toBe(0);
    node.expire("tables 0");
    node.expire(FLUSH);
    expect(node.out.disk.get(`log ${LOG}`)!.size).toBe(2);
  });

  test("is not awaited in the released code, which drops early writes and counts them as persisted", () => {
    const node = storageNode(1, { maxLiveRecords: 1, defects: defectsOf(["P7"]) });
    node.install();
    order(node, 2);
    node.expire(FLUSH);
    node.makeTables();
    expect(node.out.counters.get("storage.writeDropped")).toBe(2);
    takeSent(node.out);
    node.readAt(0);
    node.readAt(1);
    expect(outcomes(node)).toEqual(["dataLost", "ok"]);
  });
});

describe("a disk that fails writes", () => {
  test("leaves the records in memory for the next flush", () => {
    const node = installed({ maxLiveRecords: 1 });
    order(node, 3);
    node.out.diskFull = true;
    node.expire(FLUSH);
    expect(node.state.logs.get(LOG)!).toMatchObject({ live: { size: 3 }, persistedPosition: 0 });
    node.expire(FLUSH);
    node.out.diskFull = false;
    node.expire(FLUSH);
    expect(node.state.logs.get(LOG)!).toMatchObject({ live: { size: 1 }, persistedPosition: 3 });
    expect(node.out.timers.has(FLUSH)).toBe(false);
    expect(node.out.counters.get("storage.writeRefused")).toBe(2);
  });

  test("keeps a finalized log in memory", () => {
    const node = installed();
    order(node, 1);
    node.out.diskFull = true;
    node.finalize(singles(1));
    node.expire(FLUSH);
    expect(node.state.logs.get(LOG)!.retired).toBe(false);
    node.out.diskFull = false;
    node.expire(FLUSH);
    expect(node.state.logs.get(LOG)!.retired).toBe(true);
  });
});

test.each(Object.values(DAMAGED))(
  "a record that the disk returns as $damage is answered with notHere",
  (damaged) => {
    const node = installed({ maxLiveRecords: 0 });
    order(node, 1);
    node.expire(FLUSH);
    node.out.disk.get(`log ${LOG}`)!.set(0, damaged);
    node.readAt(0);
    expect(outcomes(node)).toEqual(["notHere"]);
    expect(node.out.observed.filter(({ kind }) => kind === "damageFound")).toMatchObject([
      { storage: 1, origin: 3, op: 40 },
    ]);
  },
);

describe("when the flush cannot keep up", () => {
  const limits = { unflushedRecordsMax: 3, unflushedRecordsTarget: 1 };

  function overloaded(defects = NO_DEFECTS): StorageNode {
    const node = installed({ ...limits, defects });
    node.out.diskFull = true;
    order(node, 4);
    node.expire(FLUSH);
    node.hold(recordOf(1, 4));
    takeSent(node.out);
    node.expire(LOCAL_CUT);
    return node;
  }

  test("progress is withheld until the backlog has dropped to the target", () => {
    const node = overloaded();
    expect(takeSent(node.out)).toEqual([]);
    expect(node.out.counters.get("storage.progressWithheld")).toBe(1);
    node.out.diskFull = false;
    node.expire(FLUSH);
    node.expire(LOCAL_CUT);
    expect(takeKind(node.out, "shardProgress").map(({ message }) => message.counts)).toEqual([[5, 0, 0]]);
  });

  test("unordered records do not count toward the backlog, since they could then never be ordered", () => {
    const node = installed(limits);
    node.hold(...[0, 1, 2, 3, 4, 5].map((counter) => recordOf(1, counter)));
    node.expire(LOCAL_CUT);
    expect(takeKind(node.out, "shardProgress")).toHaveLength(1);
  });

  test("the released code keeps reporting progress", () => {
    const node = overloaded(defectsOf(["P12"]));
    expect(takeKind(node.out, "shardProgress")).toHaveLength(1);
  });
});
