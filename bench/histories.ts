/**
 * Generates linearizable histories of a given length and concurrency. Each client runs operations
 * sequentially, and each operation takes effect at a random time between its invocation and its return. About
 * half of the operations are reads.
 */

import type { Operation } from "../histories/history.ts";
import { type RandomStream, streamFor } from "../sim/random/streams.ts";

export interface HistoryShape {
  readonly object: keyof typeof OBJECTS;
  /** The number of operations. */
  readonly length: number;
  /** The number of clients. Each has an operation in flight almost all the time. */
  readonly concurrency: number;
  readonly seed: number;
}

interface Call {
  readonly name: string;
  readonly key?: string;
  readonly input: unknown;
}

/** A sequential object: `call` generates an operation, and `answer` executes it. */
interface Live {
  call(random: RandomStream): Call;
  answer(call: Call): unknown;
  /** The initial fraction of an operation's duration within which it takes effect. Default: 1. */
  readonly effectiveWithin?: number;
}

const THINK_NANOS = 10_000;
const SHORTEST_NANOS = 50_000;
const SPREAD_NANOS = 100_000;

export function generateHistory({ object, length, concurrency, seed }: HistoryShape): Operation[] {
  const live = OBJECTS[object]();
  const random = streamFor(seed, `history ${object} ${length} ${concurrency}`);
  const freeAt = new Float64Array(concurrency);
  const calls = Array.from({ length }, () => {
    let process = 0;
    for (let other = 1; other < concurrency; other++) if (freeAt[other]! < freeAt[process]!) process = other;
    const invoked = freeAt[process]! + Math.floor(random.uniform() * THINK_NANOS);
    const takes = SHORTEST_NANOS + Math.floor(random.uniform() * SPREAD_NANOS);
    const effective = invoked + random.uniform() * takes * (live.effectiveWithin ?? 1);
    freeAt[process] = invoked + takes;
    return {
      call: live.call(random),
      process,
      invoked,
      effective,
      returned: invoked + takes,
      output: undefined as unknown,
    };
  });
  for (const each of calls.toSorted((a, b) => a.effective - b.effective))
    each.output = live.answer(each.call);
  return calls
    .sort((a, b) => a.invoked - b.invoked)
    .map(({ call: { name, key, input }, process, invoked, returned, output }, index) => ({
      index,
      process,
      name,
      key,
      input,
      output,
      outcome: "ok" as const,
      invoked,
      returned,
    }));
}

const OBJECTS = {
  /** Every write has a unique value. */
  register: (): Live => {
    let value: unknown = null;
    let written = 0;
    return {
      call: (random) =>
        random.uniform() < 0.5 ? { name: "read", input: undefined } : { name: "write", input: written++ },
      answer({ name, input }) {
        if (name === "read") return value;
        value = input;
        return undefined;
      },
    };
  },

  /**
   * Compare-and-set over five values. This is the hardest case, because a value does not identify its writer.
   */
  cas: (): Live => {
    let value: unknown = null;
    const draw = (random: RandomStream): number => Math.floor(random.uniform() * 5);
    return {
      call(random) {
        const kind = random.uniform();
        if (kind < 1 / 3) return { name: "read", input: undefined };
        if (kind < 2 / 3) return { name: "write", input: draw(random) };
        return { name: "cas", input: { from: draw(random), to: draw(random) } };
      },
      answer({ name, input }) {
        if (name === "read") return value;
        if (name === "write") value = input;
        else {
          const { from, to } = input as { from: number; to: number };
          if (value !== from) return false;
          value = to;
          return true;
        }
        return undefined;
      },
    };
  },

  /** Ten keys. Half of the writes are appends. */
  kv: (): Live => {
    const values = new Map<string, string>();
    let written = 0;
    return {
      call(random) {
        const key = `k${Math.floor(random.uniform() * 10)}`;
        const kind = random.uniform();
        if (kind < 0.5) return { name: "get", key, input: undefined };
        return { name: kind < 0.75 ? "put" : "append", key, input: `${written++},` };
      },
      answer({ name, key, input }) {
        const value = values.get(key!);
        if (name === "get") return value ?? null;
        values.set(key!, name === "put" ? (input as string) : (value ?? "") + (input as string));
        return undefined;
      },
    };
  },

  /**
   * Ten keys, as in tests of replicated stores: most writes are appends, and operations take effect in
   * roughly the order in which they reach the leader.
   */
  "replicated kv": (): Live => {
    const values = new Map<string, string>();
    let written = 0;
    return {
      effectiveWithin: 0.1,
      call(random) {
        const key = `k${Math.floor(random.uniform() * 10)}`;
        const kind = random.uniform();
        if (kind < 0.5) return { name: "get", key, input: undefined };
        return { name: kind < 0.6 ? "put" : "append", key, input: `x${written++}y` };
      },
      answer({ name, key, input }) {
        const value = values.get(key!) ?? null;
        if (name === "get") return value;
        values.set(key!, name === "put" ? (input as string) : (value ?? "") + (input as string));
        return undefined;
      },
    };
  },

  /** Five tags. Reads are at the tail or up to 100 seqnums before it. */
  log: (): Live => {
    const byTag = Array.from({ length: 5 }, () => [] as { seqnum: number; data: number }[]);
    let tail = 0;
    let appended = 0;
    return {
      call(random) {
        const tag = Math.floor(random.uniform() * 5);
        const kind = random.uniform();
        if (kind < 0.5) return { name: "append", input: { data: appended++, tags: [tag] } };
        if (kind < 0.75) return { name: "checkTail", input: { tag } };
        // Estimate the tail, which is not known until the calls are executed. Each append advances it by 2.
        const seqnum = Math.max(0, 2 * appended - Math.floor(random.uniform() * 100));
        return { name: kind < 0.875 ? "readNext" : "readPrev", input: { seqnum, tag } };
      },
      answer({ name, input }) {
        const { seqnum, tag, data, tags } = input as {
          seqnum: number;
          tag: number;
          data: number;
          tags: number[];
        };
        if (name === "append") {
          tail += 2;
          byTag[tags[0]!]!.push({ seqnum: tail, data });
          return { seqnum: tail };
        }
        const records = byTag[tag]!;
        let place = records.length;
        while (name !== "checkTail" && place > 0 && records[place - 1]!.seqnum >= seqnum) place--;
        if (name === "readPrev" && records[place]?.seqnum === seqnum) place++;
        return records[name === "readNext" ? place : place - 1] ?? null;
      },
    };
  },

  /** Every enqueued value is unique. */
  queue: (): Live => {
    const values: number[] = [];
    let first = 0;
    let entered = 0;
    return {
      call: (random) =>
        random.uniform() < 0.5
          ? { name: "enqueue", input: entered++ }
          : { name: "dequeue", input: undefined },
      answer({ name, input }) {
        if (name === "enqueue") values.push(input as number);
        else return first < values.length ? values[first++] : null;
        return undefined;
      },
    };
  },
};
