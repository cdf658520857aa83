/**
 * An M/M/1 queue on the bare event queue. At most two events are pending, so this measures the overhead per
 * event and not the cost of ordering.
 */

import { EventQueue } from "../sim/events/event-queue.ts";
import { exponential } from "./generator.ts";
import { cpp, simpy } from "./peers.ts";
import { type Contender, compare, cpuSecondsOf, type Options, type Row, roundsOf } from "./suite.ts";

const LOAD = 0.8;
const MEAN_WAIT = LOAD / (1 - LOAD);

const ARRIVAL = 0;
const DEPARTURE = 1;

export async function run(options: Options): Promise<Row[]> {
  const customers = options.quick ? 1_000_000 : 4_000_000;
  return compare(
    {
      measure: "M/M/1, load 0.8",
      unit: "customers",
      expected: MEAN_WAIT,
      // Waiting times are autocorrelated: one in ten SimPy runs of 100,000 customers is off by 3%.
      toleranceRatio: 0.1,
      contenders: [
        inTypeScript("bokisim", meanWait, customers),
        cpp("mm1", 0, customers),
        inTypeScript("TypeScript, no queue", meanWaitWithoutQueue, customers),
        simpy("mm1", 0, customers / 20),
      ],
    },
    roundsOf(options),
  );
}

function inTypeScript(
  program: string,
  simulate: (customers: number) => number,
  customers: number,
): Contender {
  return {
    program,
    round() {
      let result = 0;
      const cpuSeconds = cpuSecondsOf(() => {
        result = simulate(customers);
      });
      return { count: customers, cpuSeconds, result };
    },
  };
}

function meanWait(customers: number): number {
  const queue = new EventQueue();
  const waiting = new TimeQueue();
  let arrivalsLeft = customers;
  let busy = false;
  // The sum is kept in a typed array, because V8 would allocate a captured double on every update.
  const sums = new Float64Array(1);

  const serve = (now: number, arrived: number) => {
    busy = true;
    sums[0]! += now - arrived;
    queue.push(now + exponential(), DEPARTURE, 0, 0, undefined);
  };
  const handlers: ((slot: number) => void)[] = [];
  handlers[ARRIVAL] = (slot) => {
    const now = queue.times[slot]!;
    if (--arrivalsLeft > 0) queue.push(now + exponential() / LOAD, ARRIVAL, 0, 0, undefined);
    if (busy) waiting.push(now);
    else serve(now, now);
  };
  handlers[DEPARTURE] = (slot) => {
    const now = queue.times[slot]!;
    busy = false;
    if (waiting.size > 0) serve(now, waiting.shift());
  };

  queue.push(0, ARRIVAL, 0, 0, undefined);
  for (
    let slot = queue.pop(Number.POSITIVE_INFINITY);
    slot >= 0;
    slot = queue.pop(Number.POSITIVE_INFINITY)
  ) {
    handlers[queue.targets[slot]!]!(slot);
  }
  return sums[0]! / customers;
}

/** The upper bound: the same events and random numbers, with two variables instead of an event queue. */
function meanWaitWithoutQueue(customers: number): number {
  const waiting = new TimeQueue();
  let [arrival, departure, arrivalsLeft, sum] = [0, Infinity, customers, 0];
  while (arrival < Infinity || departure < Infinity) {
    if (arrival <= departure) {
      if (departure < Infinity) waiting.push(arrival);
      else departure = arrival + exponential();
      arrival = --arrivalsLeft > 0 ? arrival + exponential() / LOAD : Infinity;
    } else if (waiting.size > 0) {
      sum += departure - waiting.shift();
      departure += exponential();
    } else departure = Infinity;
  }
  return sum / customers;
}

/** A FIFO ring buffer of arrival times. */
class TimeQueue {
  size = 0;
  private times = new Float64Array(64);
  private head = 0;

  push(time: number): void {
    const { times, head } = this;
    if (this.size === times.length) {
      this.times = new Float64Array(2 * times.length);
      this.times.set(times.subarray(head));
      this.times.set(times.subarray(0, head), times.length - head);
      this.head = 0;
    }
    this.times[(this.head + this.size++) & (this.times.length - 1)] = time;
  }

  shift(): number {
    const time = this.times[this.head]!;
    this.head = (this.head + 1) & (this.times.length - 1);
    this.size--;
    return time;
  }
}
