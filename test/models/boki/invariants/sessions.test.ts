/** Tests the black-box session checks by feeding them observations directly. */

import { describe, expect, test } from "vitest";
import type { Inspected } from "../../../../models/boki/invariants/context.ts";
import { createInvariants } from "../../../../models/boki/invariants/invariants.ts";
import type { Observation } from "../../../../models/boki/protocol/observations.ts";

type Of<Kind> = Extract<Observation, { kind: Kind }>;
type Told = readonly [worker: number, Observation];

const BOOK = 7;
/** Each worker runs one call: worker 1 runs call 1. */
const ALICE = 1;
const BOB = 2;

/** Returns the violations that these observations cause, with their messages. */
function brokenBy(...observations: readonly (readonly Told[])[]): string[] {
  const invariants = createInvariants({ inspected: () => ({}) as Inspected, blockingReadLimitNanos: 1 });
  for (const [at, observation] of observations.flat()) invariants.observe(at, observation as never, 0);
  return invariants.violations.map(({ invariant, message }) => `${invariant}: ${message}`);
}

/** Returns the distinct invariants that these observations violate. */
function rulesOf(...observations: readonly (readonly Told[])[]): string[] {
  return [...new Set(brokenBy(...observations).map((each) => each.slice(0, 2)))];
}

function begins(data: number, tags: readonly number[] = [], logBook = BOOK): Told {
  return [ALICE, { kind: "appendBegun", logBook, data, tags }];
}

let requests = 0;

function appended(worker: number, data: number, seqnum: number, request = ++requests): Told {
  return [worker, { kind: "appendReturned", call: worker, request, data, outcome: "ok", seqnum }];
}

/** The observations of one complete append. By default, its data is 100 times its seqnum. */
function appends(worker: number, seqnum: number, tags: readonly number[] = [], data = 100 * seqnum): Told[] {
  return [begins(data, tags), appended(worker, data, seqnum)];
}

interface Read {
  readonly tag?: number;
  readonly found?: number;
  readonly data?: number;
  readonly tags?: readonly number[];
  readonly request?: number;
  readonly outcome?: "trimmed";
}

function reads(worker: number, op: Of<"readReturned">["op"], asked: number, read: Read = {}): Told[] {
  const { tag = 0, found, tags = [], request = ++requests } = read;
  const data = read.data ?? 100 * (found ?? 0);
  const record = found === undefined ? undefined : { localid: 0, logBook: BOOK, tags, dataBytes: 1, data };
  const outcome: Of<"readReturned">["outcome"] = read.outcome ?? (found === undefined ? "empty" : "ok");
  const given = { op, asked, tag, logBook: BOOK, outcome, seqnum: found ?? 0, record };
  return [[worker, { kind: "readReturned", call: worker, request, ...given }]];
}

function trims(worker: number, seqnum: number, tag = 0): Told[] {
  const request = ++requests;
  return [
    [worker, { kind: "trimBegun", logBook: BOOK, tag, seqnum }],
    [worker, { kind: "trimReturned", call: worker, request, tag, seqnum, outcome: "ok" }],
  ];
}

function invokes(worker: number, child: number): Told[] {
  return [[worker, { kind: "invokeBegun", call: worker, request: ++requests, child }]];
}

function invoked(worker: number, child: number): Told[] {
  return [[worker, { kind: "invokeReturned", call: worker, request: requests, child }]];
}

test("results that are consistent with one log cause no violation", () => {
  const all = [
    appends(ALICE, 10, [1]),
    appends(BOB, 20, [2, 2]),
    reads(ALICE, "readPrev", 15, { found: 10, tags: [1] }),
    reads(ALICE, "checkTail", Number.MAX_SAFE_INTEGER, { found: 10, tags: [1] }),
    reads(BOB, "readNext", 0, { found: 10, tags: [1] }),
    reads(BOB, "readNext", 11, { tag: 2, found: 20, tags: [2] }),
    reads(BOB, "readNext", 21),
    trims(BOB, 15),
    reads(BOB, "readNext", 0, { found: 20, tags: [2] }),
    reads(BOB, "readPrev", 15),
  ];
  expect(brokenBy(...all)).toEqual([]);
});

describe("H1: a function sees only records that were appended", () => {
  test("rejects a record that no function appended", () => {
    expect(brokenBy(reads(BOB, "readNext", 0, { found: 10 }))).toEqual([
      expect.stringMatching(/^H1: readNext of call 2 .* append 1000, .*no function/),
    ]);
  });

  test("rejects a record of another LogBook", () => {
    const broken = brokenBy([begins(1_000, [], 8)], reads(BOB, "readNext", 0, { found: 10 }));
    expect(broken[0]).toMatch(/^H1: .* LogBook 8$/);
  });

  test("rejects changed tags, but allows a repeated tag", () => {
    const [alike, other] = [[3, 4, 3], [3]].map((tags) =>
      brokenBy(appends(ALICE, 10, tags), reads(BOB, "readNext", 0, { found: 10, tags: [3, 4] })),
    );
    expect(alike).toEqual([]);
    expect(other![0]).toMatch(/^H1: .* \[3, 4\].* \[3\]$/);
  });

  test("rejects a result without its record", () => {
    const [[worker, read]] = reads(BOB, "readNext", 0, { found: 10 }) as [Told];
    const bare = { ...read, record: undefined } as Observation;
    expect(brokenBy(appends(ALICE, 10), [[worker, bare]])[0]).toMatch(/^H1: .* without its record$/);
  });

  test("rejects a discarded record, whichever is observed first", () => {
    const request = ++requests;
    const discarded: Told = [
      ALICE,
      { kind: "appendReturned", call: ALICE, request, data: 1_000, outcome: "discarded", seqnum: 0 },
    ];
    const read = reads(BOB, "readNext", 0, { found: 10 });
    expect(brokenBy([begins(1_000), discarded], read)[0]).toMatch(/^H1: .* which was discarded$/);
    expect(brokenBy([begins(1_000)], read, [discarded])).toEqual([
      expect.stringMatching(/^H1: append 1000 of call 1 .*discarded.* 000000000000000a$/),
    ]);
  });

  test("rejects one record at two seqnums, and two records at one seqnum", () => {
    const twice = brokenBy(appends(ALICE, 10), reads(BOB, "readNext", 11, { found: 20, data: 1_000 }));
    expect(twice[0]).toMatch(/^H1: .* earlier at 000000000000000a$/);
    const both = brokenBy(appends(ALICE, 10), appends(BOB, 10, [], 55));
    expect(both[0]).toMatch(/^H1: .* 000000000000000a.* append 1000 /);
  });

  test("allows the record of an append with an unknown outcome, and then fixes its seqnum", () => {
    const met = [[begins(1_000)], reads(BOB, "readNext", 0, { found: 10 })];
    expect(brokenBy(...met)).toEqual([]);
    expect(rulesOf(...met, reads(BOB, "readNext", 20, { found: 20, data: 1_000 }))).toEqual(["H1"]);
  });

  test("allows data that several appends share to appear at several seqnums", () => {
    const all = [appends(ALICE, 10, [], 5), appends(ALICE, 20, [], 5)];
    expect(brokenBy(...all, reads(BOB, "readNext", 11, { found: 20, data: 5 }))).toEqual([]);
  });
});

describe("O3: the order agrees with real time", () => {
  test("an append is ordered after those that returned before it began", () => {
    expect(brokenBy(appends(ALICE, 10), appends(BOB, 5))).toEqual([
      expect.stringMatching(
        /^O3: .*call 2 .* append 500 at 0000000000000005.* 000000000000000a of LogBook 7/,
      ),
    ]);
  });

  test("concurrent appends may be in any order", () => {
    expect(brokenBy([begins(500), begins(1_000), appended(ALICE, 1_000, 10), appended(BOB, 500, 5)])).toEqual(
      [],
    );
  });

  test("an append with an unknown outcome is checked when its record is read", () => {
    expect(rulesOf(appends(ALICE, 10), [begins(500)], reads(BOB, "readNext", 0, { found: 5 }))).toEqual([
      "O3",
    ]);
  });
});

describe("H2: a call never sees less than it has seen", () => {
  test("it sees its own append, in both read directions and with checkTail", () => {
    const own = appends(ALICE, 10, [1]);
    expect(brokenBy(own, reads(ALICE, "readPrev", 10, { tag: 1 }))).toEqual([
      expect.stringMatching(/^H2: readPrev of call 1 .* nothing .* 000000000000000a.* 000000000000000a$/),
    ]);
    expect(rulesOf(own, reads(ALICE, "checkTail", Number.MAX_SAFE_INTEGER))).toEqual(["H2"]);
    expect(rulesOf(own, reads(ALICE, "readNextBlock", 10, { tag: 1 }))).toEqual(["H2"]);
    // Another call need not see it.
    expect(brokenBy(own, reads(BOB, "checkTail", Number.MAX_SAFE_INTEGER))).toEqual([]);
  });

  test("it sees the records that it has read, and all earlier records that other calls have seen", () => {
    const all = [appends(ALICE, 10, [1]), appends(ALICE, 20), reads(BOB, "readNext", 11, { found: 20 })];
    expect(rulesOf(...all, reads(BOB, "readPrev", 15, { tag: 1 }))).toEqual(["H2"]);
    expect(rulesOf(...all, reads(BOB, "checkTail", 30, { found: 10, tags: [1] }))).toEqual(["H2"]);
  });

  test("a read need not reflect results that returned while it was in flight", () => {
    const request = ++requests;
    const beside = [begins(1_000), appended(ALICE, 1_000, 10, request)];
    expect(brokenBy(beside, reads(ALICE, "checkTail", 30, { request }))).toEqual([]);
    expect(rulesOf(beside, reads(ALICE, "checkTail", 30))).toEqual(["H2"]);
  });

  test("a nested call sees what its caller had seen", () => {
    expect(rulesOf(appends(1, 10), invokes(1, 2), reads(2, "checkTail", 30))).toEqual(["H2"]);
  });

  test("a caller sees what its nested call has seen", () => {
    const inside = [invokes(1, 2), appends(2, 10)];
    expect(brokenBy(...inside, reads(1, "checkTail", 30, { request: requests }))).toEqual([]);
    expect(rulesOf(...inside, invoked(1, 2), reads(1, "checkTail", 30))).toEqual(["H2"]);
  });

  test("a worker's next call inherits nothing", () => {
    const next: Told[] = reads(1, "checkTail", 30).map(([at, read]) => [
      at,
      { ...read, call: 9 } as Observation,
    ]);
    expect(brokenBy(appends(1, 10), next)).toEqual([]);
  });

  test("a read may miss records that a trim covers, even if the trim's outcome is unknown", () => {
    const begun: Told = [BOB, { kind: "trimBegun", logBook: BOOK, tag: 1, seqnum: 11 }];
    const [own, read] = [appends(ALICE, 10, [1]), reads(ALICE, "readNext", 0, { tag: 1 })];
    expect(brokenBy(own, [begun], read)).toEqual([]);
    // The trim covered only that tag.
    expect(rulesOf(own, [begun], reads(ALICE, "readNext", 0))).toEqual(["H2"]);
  });
});

describe("H3: a read returns what it requested", () => {
  test("in the requested direction", () => {
    expect(rulesOf(appends(ALICE, 10), reads(BOB, "readNext", 11, { found: 10 }))).toEqual(["H3"]);
    expect(rulesOf(appends(ALICE, 10), reads(BOB, "readPrev", 9, { found: 10 }))).toEqual(["H3"]);
  });

  test("with the requested tag", () => {
    const broken = brokenBy(
      appends(ALICE, 10, [1]),
      reads(BOB, "readNext", 0, { tag: 2, found: 10, tags: [1] }),
    );
    expect(broken[0]).toMatch(/^H3: .* 000000000000000a, .* tag$/);
  });

  test("and skips no record that any call has seen", () => {
    const broken = brokenBy(appends(ALICE, 10), appends(ALICE, 20), reads(BOB, "readNext", 0, { found: 20 }));
    expect(broken[0]).toMatch(/^H3: .* 0000000000000014 .* 000000000000000a/);
  });
});

describe("T1: a call does not see records that it has trimmed", () => {
  const both = () => [...appends(ALICE, 10, [1]), ...appends(ALICE, 20, [1])];

  test("after a trim of all tags", () => {
    expect(brokenBy(both(), trims(ALICE, 15), reads(ALICE, "readNext", 0, { found: 10, tags: [1] }))).toEqual(
      [expect.stringMatching(/^T1: readNext of call 1 .* 000000000000000a.* 000000000000000f$/)],
    );
  });

  test("after a trim of one tag, in reads of that tag", () => {
    const seen = (tag: number) => reads(ALICE, "readPrev", 12, { tag, found: 10, tags: [1] });
    expect(rulesOf(both(), trims(ALICE, 15, 1), seen(1))).toEqual(["T1"]);
    expect(brokenBy(both(), trims(ALICE, 15, 1), seen(0))).toEqual([]);
  });

  test("records newer than any that it had seen may survive the trim", () => {
    const read = reads(ALICE, "readNext", 21, { found: 30 });
    expect(brokenBy(both(), trims(ALICE, 99), appends(BOB, 30), read)).toEqual([]);
  });

  test("the trim also binds its nested calls, but not other calls", () => {
    const seen = (worker: number) => reads(worker, "readNext", 0, { found: 10, tags: [1] });
    expect(rulesOf(both(), trims(1, 15), invokes(1, 2), seen(2))).toEqual(["T1"]);
    expect(brokenBy(both(), trims(1, 15), seen(2))).toEqual([]);
  });

  test("no record is reported as trimmed without a trim", () => {
    expect(rulesOf(both(), reads(BOB, "readNext", 0, { outcome: "trimmed" }))).toEqual(["T1"]);
    expect(brokenBy(both(), trims(ALICE, 15), reads(BOB, "readNext", 0, { outcome: "trimmed" }))).toEqual([]);
  });
});
