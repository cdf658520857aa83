import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { backupsOf, createView, isMember, logspaceOfLogBook } from "../../../../models/boki/protocol/view.ts";
import { ids, incarnationFor, sequencerAt, viewSpec, viewWith } from "../nodes.ts";

describe("a view's assignment of roles", () => {
  test("depends on list position, not on node id", () => {
    const view = viewWith({
      sequencers: [7, 3, 5],
      physicalLogs: 2,
      engines: [20, 10, 30, 40],
      storages: [9, 8, 6],
      userlogReplicas: 2,
      indexReplicas: 1,
    });
    expect(view.logspaces).toEqual([7, 3]);
    expect(view.storageSets).toEqual([
      [9, 8],
      [6, 9],
      [8, 6],
      [9, 8],
    ]);
    expect(view.indexSets).toEqual([[20], [10], [30]]);
    // Positions in the engine list, in its order.
    expect(view.sourceEngines).toEqual([
      [0, 1, 3],
      [0, 2, 3],
      [1, 2],
    ]);
  });

  test("wraps storage sets around the storage list, and index sets around the engine list", () => {
    const view = viewWith({ engines: ids(5), storages: ids(4), userlogReplicas: 3, indexReplicas: 2 });
    expect(view.storageSets).toEqual([
      [1, 2, 3],
      [4, 1, 2],
      [3, 4, 1],
      [2, 3, 4],
      [1, 2, 3],
    ]);
    expect(view.indexSets).toEqual([
      [1, 2],
      [3, 4],
      [5, 1],
    ]);
  });

  test("makes the following sequencers a sequencer's backups, wrapping around", () => {
    const view = viewWith({ sequencers: [4, 2, 9, 1], metalogReplicas: 3 });
    expect(ids(4).map((_, position) => backupsOf(view, position))).toEqual([
      [2, 9],
      [9, 1],
      [1, 4],
      [4, 2],
    ]);
  });

  test("lists an engine as a source of exactly its storage nodes, in list order", () => {
    fc.assert(
      fc.property(
        fc.shuffledSubarray(ids(9), { minLength: 1 }),
        fc.shuffledSubarray(ids(9), { minLength: 1 }),
        fc.integer({ min: 1, max: 9 }),
        (engines, storages, replicas) => {
          const userlogReplicas = Math.min(replicas, storages.length);
          const view = createView(viewSpec({ engines, storages, userlogReplicas }));
          for (const set of view.storageSets) expect(new Set(set).size).toBe(userlogReplicas);
          view.sourceEngines.forEach((sources, at) => {
            const expected = engines.flatMap((_, position) =>
              view.storageSets[position]!.includes(storages[at]!) ? [position] : [],
            );
            expect(sources).toEqual(expected);
          });
        },
      ),
    );
  });

  test("balances the storage nodes to within one engine", () => {
    fc.assert(
      fc.property(fc.integer({ min: 1, max: 20 }), fc.integer({ min: 3, max: 12 }), (engines, storages) => {
        const view = viewWith({
          engines: ids(engines),
          storages: ids(storages),
          userlogReplicas: 3,
          indexReplicas: 1,
        });
        const loads = view.sourceEngines.map(({ length }) => length);
        expect(Math.max(...loads) - Math.min(...loads)).toBeLessThanOrEqual(1);
      }),
    );
  });

  test("places the replicas of a metalog and of an index on distinct nodes", () => {
    fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 7 }),
        fc.integer({ min: 1, max: 7 }),
        fc.integer({ min: 0, max: 3 }),
        (metalogReplicas, indexReplicas, more) => {
          const sequencers = ids(metalogReplicas + more);
          const engines = ids(indexReplicas + more);
          const view = viewWith({ sequencers, engines, metalogReplicas, indexReplicas });
          sequencers.forEach((sequencer, position) => {
            expect(new Set([sequencer, ...backupsOf(view, position)]).size).toBe(metalogReplicas);
            expect(new Set(view.indexSets[position]).size).toBe(indexReplicas);
          });
        },
      ),
    );
  });
});

describe("a LogBook", () => {
  test("maps to one active physical log, which is fixed within a view", () => {
    const view = viewWith({ physicalLogs: 3, hashTokens: [2, 1, 3, 2, 1] });
    const logs = ids(1_000).map((logBook) => logspaceOfLogBook(view, logBook));
    expect(new Set(logs)).toEqual(new Set(view.logspaces));
    expect(ids(1_000).map((logBook) => logspaceOfLogBook(view, logBook))).toEqual(logs);
  });

  test("may map to another physical log when the tokens are reassigned", () => {
    const before = viewWith({ physicalLogs: 2, hashTokens: [1, 2] });
    const after = viewWith({ physicalLogs: 2, hashTokens: [2, 1] });
    expect(logspaceOfLogBook(after, 1)).not.toBe(logspaceOfLogBook(before, 1));
  });
});

describe("a member", () => {
  test("is only the incarnation of the node that the view lists", () => {
    const view = viewWith({ sequencers: [3, 1, 2] });
    const birth = incarnationFor(sequencerAt(1));
    expect(isMember(view, "sequencers", 1, birth)).toBe(true);
    expect(isMember(view, "sequencers", 1, birth + 1)).toBe(false);
    expect(isMember(view, "sequencers", 1, undefined)).toBe(false);
    expect(isMember(view, "sequencers", 4, birth)).toBe(false);
  });
});
