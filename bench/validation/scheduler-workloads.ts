/** The workloads of the recording in data/scheduler/, and their exact arrivals. */

import { MILLISECOND, type Nanos, SECOND } from "../../sim/units.ts";

/** A type of request. It computes `bursts` times for `cpuMs`, and sleeps for `sleepMs` in between. */
export interface RequestType {
  readonly perSecond: number;
  readonly cpuMs: number;
  readonly isExponential?: boolean;
  readonly bursts?: number;
  readonly sleepMs?: number;
}

export interface Workload {
  readonly cores: number;
  readonly types: Readonly<Record<string, RequestType>>;
}

const fixed = (perSecond: number, cpuMs: number): RequestType => ({ perSecond, cpuMs });
const exponential = (perSecond: number, cpuMs: number): RequestType => ({
  perSecond,
  cpuMs,
  isExponential: true,
});

/** A name ends with the load in percent. */
export const WORKLOADS: Readonly<Record<string, Workload>> = {
  "0.2ms-1core-60": { cores: 1, types: { all: fixed(3_000, 0.2) } },
  "0.2ms-2cores-75": { cores: 2, types: { all: fixed(7_500, 0.2) } },
  "2ms-2cores-90": { cores: 2, types: { all: fixed(900, 2) } },
  "exp10ms-1core-70": { cores: 1, types: { all: exponential(70, 10) } },
  "exp10ms-2cores-50": { cores: 2, types: { all: exponential(100, 10) } },
  "exp10ms-2cores-90": { cores: 2, types: { all: exponential(180, 10) } },
  "200ms-2cores-70": { cores: 2, types: { all: fixed(7, 200) } },
  "1+200ms-1core-55": { cores: 1, types: { short: fixed(50, 1), long: fixed(2.5, 200) } },
  "1+200ms-2cores-75": { cores: 2, types: { short: fixed(100, 1), long: fixed(7, 200) } },
  "0.2+20ms-2cores-80": { cores: 2, types: { short: fixed(1_000, 0.2), long: fixed(70, 20) } },
  "chain-2cores-81": { cores: 2, types: { chain: { ...fixed(135, 4), bursts: 3, sleepMs: 2 } } },
  "chain+50ms-2cores-70": {
    cores: 2,
    types: { chain: { ...fixed(160, 0.5), bursts: 5, sleepMs: 1 }, long: fixed(20, 50) },
  },
};

export interface Arrival {
  readonly type: string;
  readonly atNanos: Nanos;
  /** The CPU time of each burst. */
  readonly cpuNanos: Nanos;
}

/** The recording drew its random numbers from the MINSTD generator, seeded by a polynomial hash of a label. */
const MODULUS = 2 ** 31 - 1;
const MULTIPLIER = 48_271;
const HASH_BASE = 131;

function* exponentialSamples(label: string): Generator<number, never> {
  let hash = 0;
  for (const character of label) hash = (hash * HASH_BASE + character.charCodeAt(0)) % (MODULUS - 1);
  for (let state = hash + 1; ;) {
    state = (state * MULTIPLIER) % MODULUS;
    yield -Math.log(state / MODULUS);
  }
}

/** Returns a workload's Poisson arrivals in order. The first is at time 0. */
export function arrivalsOf(workload: string, seconds: number, seed: string): Arrival[] {
  const arrivals: Arrival[] = [];
  for (const [type, { perSecond, cpuMs, isExponential }] of Object.entries(WORKLOADS[workload]!.types)) {
    const samples = exponentialSamples(`${seed} ${workload} ${type}`);
    const gap = (): number => samples.next().value / perSecond;
    for (let second = gap(); second < seconds; second += gap()) {
      const factor = isExponential === true ? samples.next().value : 1;
      arrivals.push({
        type,
        atNanos: Math.round(second * SECOND),
        cpuNanos: Math.ceil(cpuMs * MILLISECOND * factor),
      });
    }
  }
  arrivals.sort((a, b) => a.atNanos - b.atNanos);
  const firstNanos = arrivals[0]!.atNanos;
  return arrivals.map((arrival) => ({ ...arrival, atNanos: arrival.atNanos - firstNanos }));
}
