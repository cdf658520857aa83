/** Edge cases of CORFU's roles, tested one message at a time. */

import { describe, expect, test } from "vitest";
import { auxiliaryOf } from "../../../../models/logs/auxiliary.ts";
import {
  chainOf,
  nextJoiningUnit,
  type Projection,
  successor,
} from "../../../../models/logs/corfu/projection.ts";
import { sequencer } from "../../../../models/logs/corfu/sequencer.ts";
import { storage } from "../../../../models/logs/corfu/storage.ts";
import { DAMAGED } from "../../../../sim/faults/damage.ts";
import type { Effects, Machine, Tagged } from "../../../../sim/machine.ts";
import { type FakeEffects, fakeEffects, takeSent } from "../../boki/fake-effects.ts";

/** Drives one role with individual messages and collects its replies. */
function begin<Config, State, Message extends Tagged>(
  machine: Machine<Config, State, Message, never>,
  config: Config,
  out: FakeEffects = fakeEffects(),
) {
  const effects = out as unknown as Effects<Message, never>;
  const state = machine.start(config, effects);
  const answers = (): unknown[] => takeSent(out).map(({ message }) => message);
  return {
    state,
    out,
    /** Returns the messages that the step sends immediately. */
    give(message: Message): unknown[] {
      machine.receive(state, 1, message, effects);
      return answers();
    },
    /** Completes a sync and returns the messages that this releases. */
    synced(): unknown[] {
      machine.timeout(state, "synced" as never, effects);
      return answers();
    },
  };
}

const badEpoch = { kind: "badEpoch" };

describe("a sequencer", () => {
  const token = (epoch: number) => ({ kind: "token", epoch }) as const;

  test("issues each position once, and only to clients of its epoch", () => {
    const { give } = begin(sequencer, { isFirst: true });
    expect([give(token(0)), give(token(0)), give(token(1))]).toEqual([
      [{ kind: "position", position: 0 }],
      [{ kind: "position", position: 1 }],
      [badEpoch],
    ]);
    expect(give({ kind: "checkTail", epoch: 0 })).toEqual([{ kind: "tail", next: 2 }]);
  });

  test("serves no client after a crash, until a new epoch starts on it", () => {
    const { give } = begin(sequencer, { isFirst: true }, fakeEffects({ now: 1 }));
    expect(give(token(0))).toEqual([badEpoch]);
    give({ kind: "startEpoch", epoch: 3, next: 40 });
    // A delayed message from an older reconfiguration.
    give({ kind: "startEpoch", epoch: 2, next: 30 });
    expect(give(token(3))).toEqual([{ kind: "position", position: 40 }]);
  });
});

describe("a storage unit", () => {
  const config = { durable: true, recordBytes: 10, mutation: undefined };
  const write = (position: number, content: number | "junk", epoch = 0) =>
    ({ kind: "write", epoch, position, content, bytes: 10 }) as const;
  const read = (position: number, epoch = 0) => ({ kind: "read", epoch, position }) as const;
  const started = (given = config) => {
    const unit = begin(storage, given);
    unit.synced();
    return unit;
  };

  test("acknowledges and serves a write only once it is durable", () => {
    const { give, synced } = started();
    expect([give(write(5, 1)), give(write(5, 2)), give(read(5))]).toEqual([[], [], [{ kind: "unwritten" }]]);
    // The second write arrived after the sync had started.
    expect([synced(), synced()]).toEqual([[{ kind: "written" }], [{ kind: "overwritten" }]]);
    expect(give(read(5))).toEqual([{ kind: "content", content: 1, bytes: 10 }]);
  });

  test("acknowledges immediately if it is not durable", () => {
    expect(started({ ...config, durable: false }).give(write(0, 1))).toEqual([{ kind: "written" }]);
  });

  test("is write-once: a late record does not replace junk, and a duplicate write succeeds", () => {
    const { give, synced } = started();
    give(write(0, "junk"));
    synced();
    expect([give(write(0, 7)), give(write(0, "junk"))]).toEqual([
      [{ kind: "overwritten" }],
      [{ kind: "written" }],
    ]);
  });

  test("rejects epochs up to its sealed epoch, even after a crash", () => {
    const { give, synced, out } = started();
    give(write(8, 1));
    expect(give({ kind: "seal", epoch: 2 })).toEqual([]);
    synced();
    expect(synced()).toEqual([{ kind: "sealed", highest: 8 }]);
    out.now = 1;
    const again = begin(storage, config, out);
    expect(again.give(write(9, 1, 3))).toEqual([]);
    again.synced();
    expect([
      again.give(write(9, 1, 2)),
      again.give(read(8, 1)),
      again.give({ kind: "seal", epoch: 1 }),
    ]).toEqual([[badEpoch], [badEpoch], [badEpoch]]);
    expect(again.give(read(8, 3))).toEqual([{ kind: "content", content: 1, bytes: 10 }]);
  });

  test("never replies again after losing acknowledged writes", () => {
    const lost = begin(storage, config, fakeEffects({ now: 1 }));
    const inMemory = begin(storage, { ...config, durable: false }, fakeEffects({ now: 1 }));
    for (const { give, synced } of [lost, inMemory]) {
      synced();
      expect([give({ kind: "probe" }), give(write(0, 1))]).toEqual([[], []]);
    }
  });

  test("does not reply if its disk fails", () => {
    const { give, synced, out } = started();
    give(write(0, 1));
    synced();
    out.disk.get("log")!.set(0, DAMAGED.corrupt);
    out.diskFull = true;
    const asked = [read(0), write(0, 1), write(1, 1), { kind: "seal", epoch: 0 } as const];
    expect(asked.flatMap(give)).toEqual([]);
  });
});

const projection: Projection = {
  epoch: 0,
  sequencer: 9,
  next: 0,
  spares: [5, 6],
  ranges: [
    {
      from: 0,
      chains: [
        [1, 2],
        [3, 4],
      ],
    },
  ],
};

test("the auxiliary keeps the first projection of an epoch", () => {
  const { give } = begin(auxiliaryOf<Projection>(), { first: projection, replaces: false });
  const put = (sequencer: number) =>
    give({ kind: "putProjection", projection: { ...projection, epoch: 1, sequencer } });
  expect([put(7), put(8)]).toEqual([[{ kind: "put" }], [{ kind: "exists" }]]);
  expect(give({ kind: "getProjection" })).toMatchObject([{ projection: { epoch: 1, sequencer: 7 } }]);
});

describe("the projection after a failure", () => {
  const change = { sequencer: 9, next: 11, spares: [5, 6], replicas: 2, joining: undefined };
  const after = successor(projection, { ...change, survivors: new Set([2, 3, 4]) });

  test("uses the survivors for old positions, and adds a spare unit from the tail on", () => {
    expect([after.epoch, after.next, after.spares]).toEqual([1, 11, [6]]);
    expect([9, 10, 11, 12].map((position) => chainOf(after, position))).toEqual([
      [3, 4],
      [2],
      [3, 4],
      [2, 5],
    ]);
  });

  test("is followed by one in which the new unit serves all positions", () => {
    const joining = nextJoiningUnit(after);
    expect(joining).toEqual({ unit: 5, chain: 0, below: 11 });
    const survivors = new Set([2, 3, 4, 5]);
    const whole = successor(after, { ...change, next: 20, spares: [6], survivors, joining });
    expect(whole.ranges).toEqual([
      {
        from: 0,
        chains: [
          [2, 5],
          [3, 4],
        ],
      },
    ]);
    expect(nextJoiningUnit(whole)).toBeUndefined();
  });

  test("has shorter chains if no spare unit is left", () => {
    const { ranges } = successor(projection, { ...change, spares: [], survivors: new Set([2, 4]) });
    expect(ranges).toEqual([{ from: 0, chains: [[2], [4]] }]);
  });
});
