import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { EventQueue } from "../../../sim/events/event-queue.ts";
import { FOREVER } from "../../../sim/units.ts";

/** A small seeded generator, so that the tests are repeatable. */
function uniformFrom(seed: number): () => number {
  let state = (seed ^ 0x9e3779b9) | 1;
  return () => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return (state >>> 0) / 2 ** 32;
  };
}

interface Pending {
  readonly time: number;
  readonly order: number;
}

/** The reference model: a binary heap ordered by time, then by insertion order. */
class Reference {
  private readonly heap: Pending[] = [];

  push(pending: Pending): void {
    let i = this.heap.push(pending) - 1;
    for (; i > 0 && earlier(pending, this.heap[(i - 1) >> 1]!); i = (i - 1) >> 1)
      this.heap[i] = this.heap[(i - 1) >> 1]!;
    this.heap[i] = pending;
  }

  pop(): Pending | undefined {
    const [top] = this.heap;
    const last = this.heap.pop();
    if (last === undefined || last === top) return top;
    let i = 0;
    for (;;) {
      let child = 2 * i + 1;
      if (child >= this.heap.length) break;
      if (child + 1 < this.heap.length && earlier(this.heap[child + 1]!, this.heap[child]!)) child++;
      if (!earlier(this.heap[child]!, last)) break;
      this.heap[i] = this.heap[child]!;
      i = child;
    }
    this.heap[i] = last;
    return top;
  }

  peek(): Pending | undefined {
    return this.heap[0];
  }
}

function earlier(a: Pending, b: Pending): boolean {
  return a.time < b.time || (a.time === b.time && a.order < b.order);
}

/** Samples a delay. `pushes` counts the calls. */
type Law = (uniform: () => number, pushes: number) => number;

const exponential: Law = (uniform) => -Math.log(1 - uniform());

const laws: Record<string, Law> = {
  constant: () => 1_000,
  zero: () => 0,
  "uniform reals": (uniform) => uniform(),
  "uniform integers": (uniform) => Math.floor(uniform() * 1_000_000),
  "exponential reals": exponential,
  "exponential nanoseconds": (uniform, n) => Math.floor(exponential(uniform, n) * 20_000),
  ticks: (uniform) => 1_000 * Math.floor(uniform() * 10),
  "half zero delay": (uniform, n) => (uniform() < 0.5 ? 0 : exponential(uniform, n)),
  bimodal: (uniform) => (uniform() < 0.9 ? uniform() * 10 : 100_000 + uniform() * 10),
  Pareto: (uniform) => (1 - uniform()) ** (-1 / 1.1),
  "heavy Pareto": (uniform) => (1 - uniform()) ** -4,
  "rare far outliers": (uniform, n) => (uniform() < 0.001 ? 1e9 : 1) * exponential(uniform, n),
  "two humps": (uniform) => (uniform() < 0.5 ? 1 : 1_000) + 0.1 * uniform(),
  descending: (_, pushes) => Math.max(0, 100_000 - pushes),
  ascending: (_, pushes) => pushes % 5_000,
  "log-uniform": (uniform) => 10 ** (24 * uniform() - 12),
  "a few values": (uniform) => [0, 1, 1, 5, 70][Math.floor(uniform() * 5)]!,
};

const sizes = [1, 2, 17, 32, 33, 65, 130, 1_000, 6_000];

/**
 * Keeps about `size` events pending, with phases of growth and draining, and compares every pop with the
 * reference model.
 */
function compareUnder(law: Law, size: number, start: number): void {
  const uniform = uniformFrom(size);
  const queue = new EventQueue();
  queue.reset(start);
  const reference = new Reference();
  let pushes = 0;
  const push = () => {
    const time = queue.now + law(uniform, pushes);
    const slot = queue.push(time, pushes, 0, 0, undefined);
    // An `expect` for each event would take longer than the queue itself.
    if (slot < 0) expect(slot).toBeGreaterThanOrEqual(0);
    reference.push({ time, order: pushes++ });
  };
  const popAndCompare = () => {
    const expected = reference.pop()!;
    const slot = queue.pop(Number.POSITIVE_INFINITY);
    if (queue.times[slot] !== expected.time || queue.targets[slot] !== expected.order) {
      expect([queue.times[slot], queue.targets[slot]]).toEqual([expected.time, expected.order]);
    }
    const hasTie = reference.peek()?.time === expected.time;
    if (queue.hasTie !== hasTie) expect(queue.hasTie).toBe(hasTie);
  };
  for (let i = 0; i < size; i++) push();
  for (let i = 0; i < 2 * size + 500; i++) {
    popAndCompare();
    push();
  }
  for (let i = 0; i < size >> 1; i++) popAndCompare();
  for (let i = 0; i < size; i++) {
    push();
    popAndCompare();
    push();
  }
  while (queue.size > 0) popAndCompare();
  expect(reference.peek()).toBeUndefined();
  expect(queue.pop(Number.POSITIVE_INFINITY)).toBe(-1);
}

describe("the order of events", () => {
  for (const [name, law] of Object.entries(laws)) {
    it(`is by time, then FIFO, with the delay distribution "${name}"`, () => {
      for (const size of sizes) compareUnder(law, size, 0);
    });
  }

  it("is exact for integer times close to the maximum", () => {
    const law: Law = (uniform) => Math.floor(uniform() * 4);
    for (const size of sizes) compareUnder(law, size, 2 ** 52);
    compareUnder((uniform) => Math.floor(uniform() * 2 ** 30), 5_000, 2 ** 52);
    compareUnder((uniform) => (uniform() < 0.5 ? 1 : 2 ** 51), 5_000, 2 ** 52);
  });

  it("holds while events at infinity are pending", () => {
    const queue = new EventQueue();
    for (let i = 0; i < 300; i++)
      queue.push(i % 3 === 0 ? Number.POSITIVE_INFINITY : i % 3 === 1 ? FOREVER : i, i, 0, 0, undefined);
    const order = drain(queue);
    const key = (i: number) => (i % 3 === 0 ? 2 : i % 3 === 1 ? 1 : 0);
    expect(order).toEqual([...order].sort((a, b) => key(a) - key(b) || a - b));
    expect(order.length).toBe(300);
  });

  it("is that of a sorted list for any sequence of pushes, bounded pops and cancellations", () => {
    const delay = fc.oneof(
      fc.constant(0),
      fc.nat(3),
      fc.nat(1_000_000),
      fc.double({ min: 0, max: 100, noNaN: true }).map((x) => (x < 1e-200 ? 0 : x)),
      fc.integer({ min: 0, max: 2 ** 50 }),
    );
    const command = fc.oneof(
      {
        weight: 6,
        arbitrary: fc.record({
          kind: fc.constant("push"),
          amount: delay,
          count: fc.integer({ min: 1, max: 90 }),
        }),
      },
      {
        weight: 6,
        arbitrary: fc.record({
          kind: fc.constant("pop"),
          amount: delay,
          count: fc.integer({ min: 1, max: 90 }),
        }),
      },
      {
        weight: 2,
        arbitrary: fc.record({
          kind: fc.constant("cancel"),
          amount: fc.nat(1_000),
          count: fc.integer({ min: 1, max: 60 }),
        }),
      },
    );
    fc.assert(
      fc.property(fc.array(command, { size: "+1", maxLength: 60 }), (commands) => {
        const queue = new EventQueue();
        let list: { time: number; order: number; ticket: number }[] = [];
        let order = 0;
        for (const { kind, amount, count } of commands) {
          for (let i = 0; i < count; i++) {
            if (kind === "push") {
              // Some events are simultaneous, and others are spread out.
              const time = queue.now + (i % 2 === 0 ? amount : amount * (i / 8));
              const slot = queue.push(time, order, 0, 0, undefined);
              list.push({ time, order: order++, ticket: queue.ticket(slot) });
              // Swapping only with strictly larger successors keeps simultaneous events in FIFO order.
              for (let j = list.length - 1; j > 0 && list[j - 1]!.time > time; j--) {
                [list[j - 1], list[j]] = [list[j]!, list[j - 1]!];
              }
            } else if (kind === "pop") {
              const limit = queue.now + amount;
              const slot = queue.pop(limit);
              const expected = list.length > 0 && list[0]!.time <= limit ? list.shift() : undefined;
              expect(slot < 0 ? undefined : queue.targets[slot]).toBe(expected?.order);
              if (expected !== undefined) expect(queue.cancel(expected.ticket)).toBe(false);
            } else if (list.length > 0) {
              const [victim] = list.splice((amount + i * 7) % list.length, 1);
              expect(queue.cancel(victim!.ticket)).toBe(true);
              expect(queue.cancel(victim!.ticket)).toBe(false);
            }
          }
          expect(queue.size).toBe(list.length);
        }
        const inOrder: number[] = [];
        queue.forEachInOrder((slot) => inOrder.push(queue.targets[slot]!));
        expect(inOrder).toEqual(list.map((pending) => pending.order));
        expect(drain(queue)).toEqual(inOrder);
        list = [];
      }),
      { numRuns: 150 },
    );
  });
});

function drain(queue: EventQueue): number[] {
  const order: number[] = [];
  for (
    let slot = queue.pop(Number.POSITIVE_INFINITY);
    slot >= 0;
    slot = queue.pop(Number.POSITIVE_INFINITY)
  ) {
    order.push(queue.targets[slot]!);
  }
  return order;
}

describe("pop", () => {
  it("takes events up to and including the limit", () => {
    const queue = new EventQueue();
    queue.push(10, 1, 0, 0, undefined);
    queue.push(20, 2, 0, 0, undefined);
    expect(queue.pop(9)).toBe(-1);
    expect(queue.targets[queue.pop(10)]).toBe(1);
    expect(queue.pop(19)).toBe(-1);
    expect(queue.now).toBe(10);
    expect(queue.targets[queue.pop(20)]).toBe(2);
    expect(queue.pop(Number.POSITIVE_INFINITY)).toBe(-1);
    expect(queue.now).toBe(20);
  });

  it("allows a push before the next event after the limit has stopped a pop, at any queue size", () => {
    for (const size of sizes) {
      const queue = new EventQueue();
      for (let i = 0; i < size; i++) queue.push(1_000_000 + (i % 100), i, 0, 0, undefined);
      for (let time = 0; time < 2_000; time += 10) {
        expect(queue.pop(time)).toBe(-1);
        queue.push(time + 5, -1, 0, 0, undefined);
        expect(queue.targets[queue.pop(time + 5)]).toBe(-1);
        expect(queue.now).toBe(time + 5);
      }
      for (let time = 900_000; time > 400_000; time -= 1_000) {
        expect(queue.pop(300_000)).toBe(-1);
        queue.push(time, time, 0, 0, undefined);
      }
      const order = drain(queue);
      expect(order.slice(0, 500)).toEqual(Array.from({ length: 500 }, (_, i) => 401_000 + 1_000 * i));
      expect(order.length).toBe(500 + size);
    }
  });

  it("honours a limit before the current time", () => {
    const queue = new EventQueue();
    queue.push(10, 1, 0, 0, undefined);
    queue.pop(10);
    queue.push(10, 2, 0, 0, undefined);
    expect(queue.pop(9)).toBe(-1);
    expect(queue.targets[queue.pop(10)]).toBe(2);
  });

  it("keeps every field of the event readable until the next call", () => {
    const queue = new EventQueue();
    const payload = { kind: "hello" };
    for (let i = 0; i < 1_000; i++) queue.push(i, i, 2 * i, 7 - i, i % 2 === 0 ? payload : undefined);
    for (let i = 0; i < 1_000; i++) {
      const slot = queue.pop(FOREVER);
      expect([queue.times[slot], queue.targets[slot], queue.sources[slot], queue.metas[slot]]).toEqual([
        i,
        i,
        2 * i,
        7 - i,
      ]);
      expect(queue.payloads[slot]).toBe(i % 2 === 0 ? payload : undefined);
    }
  });
});

describe("push", () => {
  it("rejects a time before the last popped event, and an invalid time", () => {
    const queue = new EventQueue();
    queue.push(10, 0, 0, 0, undefined);
    queue.pop(10);
    expect(() => queue.push(9, 0, 0, 0, undefined)).toThrow("before the current time 10");
    expect(() => queue.push(Number.NaN, 0, 0, 0, undefined)).toThrow(RangeError);
  });
});

describe("times", () => {
  it("that are too close to distinguish throw instead of looping forever", () => {
    const queue = new EventQueue();
    expect(() => {
      for (let i = 0; i < 100; i++) queue.push(i * Number.MIN_VALUE, i, 0, 0, undefined);
    }).toThrow("too close to tell apart");
  });
});

describe("payloads", () => {
  it("are released once their event is popped or cancelled", () => {
    const queue = new EventQueue();
    const tickets: number[] = [];
    for (let i = 0; i < 500; i++) {
      const slot = queue.push(1 + (i % 90), i, 0, 0, { i });
      if (i % 3 === 0) tickets.push(queue.ticket(slot));
    }
    for (let i = 0; i < 100; i++) queue.pop(FOREVER);
    for (const ticket of tickets) queue.cancel(ticket);
    while (queue.pop(FOREVER) >= 0);
    expect(queue.payloads.filter((payload) => payload !== undefined)).toEqual([]);
  });

  it("of an earlier event do not leak into an event without one", () => {
    const queue = new EventQueue();
    queue.push(1, 0, 0, 0, "old");
    queue.pop(FOREVER);
    const slot = queue.push(2, 0, 0, 0, undefined);
    expect(queue.payloads[slot]).toBeUndefined();
  });
});

describe("cancel", () => {
  it("returns false for an event that has fired, even if its slot has been reused", () => {
    const queue = new EventQueue();
    const ticket = queue.ticket(queue.push(1, 0, 0, 0, undefined));
    queue.pop(FOREVER);
    const slot = queue.push(2, 0, 0, 0, undefined);
    expect(queue.cancel(ticket)).toBe(false);
    const second = queue.ticket(slot);
    expect(queue.cancel(ticket)).toBe(false);
    expect(queue.cancel(second)).toBe(true);
    expect(queue.size).toBe(0);
    expect(queue.pop(FOREVER)).toBe(-1);
  });

  it("returns false for an invalid ticket and for tickets from before a reset", () => {
    const queue = new EventQueue();
    expect(queue.cancel(0)).toBe(false);
    expect(queue.cancel(-1)).toBe(false);
    expect(queue.cancel(12_345)).toBe(false);
    const ticket = queue.ticket(queue.push(1, 0, 0, 0, undefined));
    queue.reset(0);
    queue.ticket(queue.push(1, 0, 0, 0, undefined));
    expect(queue.cancel(ticket)).toBe(false);
    expect(queue.size).toBe(1);
  });

  it("frees the slots of cancelled events, so that resetting timers does not grow the queue", () => {
    const queue = new EventQueue();
    for (let i = 0; i < 100; i++) queue.push(1e9 + i, i, 0, 0, undefined);
    for (let i = 0; i < 100_000; i++) {
      const ticket = queue.ticket(queue.push(1_000 + i, 0, 0, 0, undefined));
      if (!queue.cancel(ticket)) expect.fail(`event ${i} could not be cancelled`);
    }
    expect(queue.times.length).toBeLessThanOrEqual(512);
    expect(drain(queue).length).toBe(100);
  });

  it("does not advance the clock to cancelled events", () => {
    const queue = new EventQueue();
    const tickets = Array.from({ length: 200 }, () => queue.ticket(queue.push(50, 0, 0, 0, undefined)));
    queue.push(90, 1, 0, 0, undefined);
    for (let i = 0; i < 150; i++) queue.push(95, 2, 0, 0, undefined);
    for (const ticket of tickets) queue.cancel(ticket);
    expect(queue.pop(60)).toBe(-1);
    expect(queue.now).toBe(0);
    queue.push(40, 3, 0, 0, undefined);
    expect(queue.targets[queue.pop(60)]).toBe(3);
    expect(queue.targets[queue.pop(90)]).toBe(1);
  });

  for (const [name, law] of Object.entries(laws)) {
    it(`never pops a cancelled event or loses another, with the delay distribution "${name}"`, () => {
      for (const [size, share] of [
        [50, 0.5],
        [400, 0.2],
        [3_000, 0.9],
      ] as const)
        cancelUnder(law, size, share);
    });
  }
});

/**
 * Keeps a ticket for every event. After each pop, cancels an arbitrary pending event with probability
 * `share`.
 */
function cancelUnder(law: Law, size: number, share: number): void {
  const uniform = uniformFrom(size + 7);
  const queue = new EventQueue();
  const reference = new Reference();
  const tickets = new Map<number, number>();
  let pushes = 0;
  const push = () => {
    const time = queue.now + law(uniform, pushes);
    tickets.set(pushes, queue.ticket(queue.push(time, pushes, 0, 0, undefined)));
    reference.push({ time, order: pushes++ });
  };
  const wrong: string[] = [];
  for (let i = 0; i < size; i++) push();
  for (let i = 0; queue.size > 0; i++) {
    let expected = reference.pop();
    while (expected !== undefined && !tickets.has(expected.order)) expected = reference.pop();
    const slot = queue.pop(Number.POSITIVE_INFINITY);
    const order = queue.targets[slot]!;
    if (order !== expected?.order) wrong.push(`${order} instead of ${expected?.order}`);
    if (queue.cancel(tickets.get(order)!)) wrong.push(`${order} fired and could be cancelled`);
    tickets.delete(order);
    if (i < 2 * size) push();
    if (uniform() >= share) continue;
    const victim = pushes - 1 - Math.floor(uniform() * Math.min(pushes, 2 * size));
    const ticket = tickets.get(victim);
    if (ticket === undefined) continue;
    if (!queue.cancel(ticket)) wrong.push(`${victim} is pending and could not be cancelled`);
    tickets.delete(victim);
    if (i < 2 * size && uniform() < 0.9) push();
  }
  expect(wrong).toEqual([]);
  expect(tickets.size).toBe(0);
}

describe("a copy made with forEachInOrder", () => {
  it("has as many events as the original", () => {
    const queue = new EventQueue();
    for (let i = 0; i < 300_000; i++) queue.push(1 + (i % 2), i, 0, 0, undefined);
    let visited = 0;
    let ordered = true;
    queue.forEachInOrder((slot) => {
      ordered &&= queue.targets[slot] === (visited < 150_000 ? 2 * visited : 2 * (visited - 150_000) + 1);
      visited++;
    });
    expect([visited, ordered]).toEqual([300_000, true]);
  });

  for (const [name, law] of Object.entries(laws)) {
    it(`continues exactly like the original, with the delay distribution "${name}"`, () => {
      for (const size of [3, 64, 500, 2_000]) {
        const uniform = uniformFrom(size + 99);
        const original = new EventQueue();
        let pushes = 0;
        for (let i = 0; i < size; i++) original.push(law(uniform, pushes), pushes++, 0, 0, undefined);
        for (let i = 0; i < size; i++) {
          original.pop(Number.POSITIVE_INFINITY);
          const slot = original.push(original.now + law(uniform, pushes), pushes++, 0, 0, undefined);
          if (i % 5 === 0) original.cancel(original.ticket(slot));
        }
        const copy = new EventQueue();
        copy.push(1, 0, 0, 0, "forgotten by reset");
        copy.reset(original.now);
        original.forEachInOrder((slot) => {
          copy.push(original.times[slot]!, original.targets[slot]!, 0, 0, undefined);
        });
        expect(copy.size).toBe(original.size);
        // Both queues get the same further events, some of them at the current time.
        for (let i = 0; i < size; i++) {
          const time = original.now + (i % 4 === 0 ? 0 : law(uniform, pushes));
          for (const queue of [original, copy]) queue.push(time, pushes, 0, 0, undefined);
          pushes++;
          for (const queue of [original, copy]) queue.pop(Number.POSITIVE_INFINITY);
          expect(copy.now).toBe(original.now);
        }
        expect(drain(copy)).toEqual(drain(original));
      }
    });
  }
});
