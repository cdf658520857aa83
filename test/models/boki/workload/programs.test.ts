import fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { LogRequest, ProgramEnd, RequestResult } from "../../../../models/boki/client/log-api.ts";
import { join, logspaceId } from "../../../../models/boki/protocol/identifiers.ts";
import type { OperationOutcome } from "../../../../models/boki/protocol/messages.ts";
import type { WorkloadConfig } from "../../../../models/boki/workload/config.ts";
import type { OperationName } from "../../../../models/boki/workload/operations.ts";
import { createPrograms, PROGRAM_LOOP, PROGRAM_ONCE } from "../../../../models/boki/workload/programs.ts";

const LOG = logspaceId(2, 1);

function workload(operation: OperationName, changes: Partial<WorkloadConfig> = {}): WorkloadConfig {
  return {
    name: "w",
    arrival: { kind: "closedLoop", clients: 1, think: { kind: "constant", value: 0 } },
    mix: { [operation]: 1 },
    logBooks: { count: 1, zipfExponent: 0 },
    tags: { count: 0, zipfExponent: 0 },
    tagsPerRecord: 0,
    recordBytes: { kind: "constant", value: 100 },
    auxBytes: { kind: "constant", value: 10 },
    readPosition: { kind: "next" },
    keepRecords: 10,
    nestedShare: 0,
    startNanos: 0,
    ...changes,
  };
}

/** The host and the clock of a program. Only sleeps advance the clock. */
interface Surroundings {
  readonly host?: number;
  readonly nowNanos?: number;
}

/** Runs a program to completion. Log operations return the given results, and random choices return 0. */
function runProgram(
  config: WorkloadConfig,
  program: string,
  args: object,
  results: RequestResult[] = [],
  { host = 1, nowNanos = 0 }: Surroundings = {},
) {
  let clock = nowNanos;
  const asked: LogRequest[] = [];
  const body = createPrograms([config], 10_000_000)[program]! as (
    args: object,
  ) => Generator<LogRequest, ProgramEnd, RequestResult>;
  const generator = body({ workload: config.name, ...args });
  let step = generator.next();
  while (step.done !== true) {
    const { op } = step.value;
    if (op === "sample") {
      const { distribution } = step.value;
      step = generator.next(distribution.kind === "constant" ? distribution.value : 0);
    } else if (op === "now") {
      step = generator.next(clock);
    } else if (op === "place") {
      step = generator.next(host);
    } else if (op === "choose" || op === "measured") {
      step = generator.next(0);
    } else {
      if (op === "sleep") clock += step.value.nanos;
      asked.push(step.value);
      step = generator.next(results.shift()!);
    }
  }
  return { asked, end: step.value };
}

function resultOf(outcome: OperationOutcome, seqnum = 0): RequestResult {
  const record = { localid: 0, logBook: 1, tags: [], dataBytes: 1, data: 1 };
  return { outcome, seqnum, record: outcome === "ok" ? record : undefined, aux: undefined };
}

const LOOP = { stopNanos: 1_000, index: 0, rounds: 1 };

describe("a loop", () => {
  test("remembers the newest record and continues", () => {
    const { end } = runProgram(workload("append"), PROGRAM_LOOP, LOOP, [resultOf("ok", 5)]);
    expect(end).toMatchObject({ again: { rounds: 2, newest: 5 } });
  });

  test.each(["discarded", "timedOut", "dataLost"] as const)(
    "pauses after an operation that ends with %s, and keeps its state",
    (outcome) => {
      const known = { ...LOOP, newest: 7, cursor: 6 };
      const { asked, end } = runProgram(workload("append"), PROGRAM_LOOP, known, [resultOf(outcome), 0]);
      expect(asked.map(({ op }) => op)).toEqual(["append", "sleep"]);
      expect(end).toMatchObject({ again: { rounds: 2, newest: 7, cursor: 6 } });
    },
  );
});

describe("a paced loop", () => {
  interface Loop extends Surroundings {
    readonly index?: number;
    readonly together?: boolean;
  }

  /** Returns when a round starts and when the next is due. `dueNanos` is undefined for the first round. */
  function roundOf(
    { index = 0, together = false, ...surroundings }: Loop,
    phases: number,
    dueNanos?: number,
  ) {
    const paced = workload("append", {
      arrival: { kind: "paced", clients: 8, intervalNanos: 1_000, together },
    });
    const args = {
      stopNanos: 1e9,
      index,
      rounds: 0,
      phases,
      ...(dueNanos === undefined ? {} : { dueNanos }),
    };
    const results = [resultOf("ok", 1), resultOf("ok", 1)];
    const { asked, end } = runProgram(paced, PROGRAM_LOOP, args, results, surroundings);
    const slept = asked[0]!.op === "sleep" ? asked[0].nanos : 0;
    const { dueNanos: next } = (end as { again: { dueNanos: number } }).again;
    return { begins: (surroundings.nowNanos ?? 0) + slept, next };
  }

  const eight = [1, 2, 3, 4, 5, 6, 7, 8];

  test("has its own phase within the interval, regardless of its host", () => {
    const begins = (phases: number) => eight.map((index) => roundOf({ index, host: 3 }, phases).begins);
    expect(new Set(begins(7)).size).toBe(8);
    expect(begins(8)).not.toEqual(begins(7));
    expect(roundOf({ index: 1, host: 4 }, 7)).toEqual(roundOf({ index: 1, host: 3 }, 7));
  });

  test("with `together` shares its phase with the other clients of its host", () => {
    const first = roundOf({ host: 3, nowNanos: 5_000, together: true }, 7);
    for (const nowNanos of [5_001, 5_400, 5_999]) {
      const other = roundOf({ host: 3, index: 5, nowNanos, together: true }, 7);
      expect((other.begins - first.begins) % 1_000).toBe(0);
      if (other.begins === first.begins) expect(other.next).toBe(first.next);
    }
    const begins = eight.map((host) => roundOf({ host, together: true }, 7).begins);
    expect(new Set(begins).size).toBe(8);
  });

  test("keeps its pace, and restarts it after a round that overran", () => {
    const next = roundOf({ nowNanos: 5_100 }, 7, 5_300).next;
    expect(Math.abs(next - 6_300)).toBeLessThanOrEqual(20);
    const late = roundOf({ nowNanos: 5_400 }, 7, 5_300).next;
    expect(Math.abs(late - 6_400)).toBeLessThanOrEqual(20);
  });

  test("has jitter, and keeps its interval on average", () => {
    let due = 0;
    const lengths = Array.from({ length: 500 }, () => {
      const before = due;
      due = roundOf({ nowNanos: due }, 7, due).next;
      return due - before;
    });
    expect(new Set(lengths).size).toBeGreaterThan(30);
    expect(Math.abs(due / 500 - 1_000)).toBeLessThan(2);
  });
});

test("a consumer pops from the shard with its index, and remembers its view of the shard", () => {
  const config = workload("pop", { tags: { count: 4, zipfExponent: 0 } });
  const { asked, end } = runProgram(config, PROGRAM_LOOP, { ...LOOP, index: 6 }, [resultOf("empty")]);
  expect(asked).toMatchObject([{ op: "readPrev", tag: 2 ** 28 + 4 }]);
  expect(end).toMatchObject({ again: { index: 6, queue: { consumed: 0, tail: 0 } } });
});

describe("a producer", () => {
  /** Returns the shards of successive pushes. */
  function shardsOf(tags: WorkloadConfig["tags"], pushes: number, order: number): number[] {
    let args: object = { ...LOOP, turn: { order, taken: 0 } };
    return Array.from({ length: pushes }, () => {
      const { asked, end } = runProgram(workload("push", { tags }), PROGRAM_LOOP, args, [resultOf("ok", 1)]);
      args = (end as { again: object }).again;
      const { tags: given } = asked[0] as Extract<LogRequest, { op: "append" }>;
      return (Math.min(...given) - 2 ** 28) / 2;
    });
  }

  test("uses all shards round-robin, in its own order", () => {
    const orders = fc.integer({ min: 0, max: 2 ** 31 - 1 });
    fc.assert(
      fc.property(fc.integer({ min: 1, max: 40 }), orders, (count, order) => {
        const shards = shardsOf({ count, zipfExponent: 0 }, 2 * count, order);
        expect(shards.slice(0, count).sort((a, b) => a - b)).toEqual(
          Array.from({ length: count }, (_, i) => i),
        );
        expect(shards.slice(count)).toEqual(shards.slice(0, count));
      }),
      { numRuns: 50, seed: 1 },
    );
    const sixteen = { count: 16, zipfExponent: 0 };
    expect(shardsOf(sixteen, 16, 1)).not.toEqual(shardsOf(sixteen, 16, 2));
  });

  test("samples a shard for each push if popularity is skewed", () => {
    expect(shardsOf({ count: 16, zipfExponent: 1 }, 3, 1)).toEqual([0, 0, 0]);
  });
});

test("a message has no tag that another workload's records may have in the same LogBook", () => {
  const config = workload("push", { tags: { count: 100_000_000, zipfExponent: 0 } });
  const { asked } = runProgram(config, PROGRAM_LOOP, LOOP, [resultOf("ok", 5)]);
  const tags = asked.flatMap((request) => (request.op === "append" ? request.tags : []));
  expect(tags).toHaveLength(2);
  expect(Math.min(...tags)).toBeGreaterThan(config.tags.count);
});

describe("a trim", () => {
  test.each([
    {
      name: "removes all but the newest keepRecords records",
      position: 25,
      from: 16,
    },
    {
      name: "of a view with exactly keepRecords records removes only older views",
      position: 10,
      from: 1,
    },
    { name: "of a shorter log does nothing", position: 9, from: undefined },
  ])("$name", ({ position, from }) => {
    const results = [resultOf("ok", join(LOG, position)), resultOf("ok")];
    const { asked, end } = runProgram(workload("trim"), PROGRAM_LOOP, { ...LOOP, cursor: 3 }, results);
    const trims = asked.filter(({ op }) => op === "trim");
    expect(trims).toEqual(from === undefined ? [] : [{ op: "trim", tag: 0, seqnum: join(LOG, from) }]);
    // A trim does not move the cursor of a client that follows the log.
    expect(end).toMatchObject({ again: { newest: join(LOG, position), cursor: 3 } });
  });
});

test("a failed operation fails a single-operation call", () => {
  expect(() => runProgram(workload("append"), PROGRAM_ONCE, {}, [resultOf("discarded")])).toThrow(
    "append: discarded",
  );
});
