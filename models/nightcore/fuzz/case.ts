/** Nightcore's fuzz case format. It adds a graph of functions and request loads to the common case fields. */

import { MICROSECOND, MILLISECOND, type Nanos } from "../../../sim/units.ts";
import type { Amount, Application, Instruction, Language } from "../../applications/application.ts";
import type { ClientsConfig } from "../../applications/deployment.ts";
import { NETWORK_DEFAULTS, type NetworkConfig } from "../../applications/network.ts";
import { type Case, LATENCY } from "../../system/fuzz/case.ts";
import { NIGHTCORE_DEFAULTS, type NightcoreConfig } from "../protocol/config.ts";

/** A call of the function named `fn`. */
export interface CaseCall {
  readonly fn: string;
  readonly inputBytes: number;
}

export type CaseStep =
  /** CPU work. It takes time only if the case enables costs. */
  | { readonly op: "work"; readonly micros: number }
  /** A request to a store on another host, which waits for the network without using the CPU. */
  | { readonly op: "store" }
  | ({ readonly op: "call" | "callAsync" } & CaseCall)
  | { readonly op: "parallel"; readonly calls: readonly CaseCall[] };

export interface CaseFunction {
  readonly name: string;
  readonly language: Language;
  readonly minWorkers: number | undefined;
  readonly maxWorkers: number | undefined;
  readonly outputBytes: number;
  /** A function may call only functions later in the list, which rules out recursion. */
  readonly steps: readonly CaseStep[];
}

/** A client that sends `count` evenly spaced requests to one function. */
export interface CaseLoad extends CaseCall {
  /** Counted from the end of start-up. */
  readonly atNanos: Nanos;
  readonly count: number;
  /** With 0, all requests are sent at the same time. */
  readonly gapNanos: Nanos;
  readonly connections: number;
}

export interface RuntimeCase extends Case {
  readonly system: "nightcore";
  readonly population: { readonly nodes?: number };
  readonly settings: Partial<NightcoreConfig>;
  readonly network: Partial<NetworkConfig>;
  readonly requests: readonly CaseLoad[];
  /** The application, which the fuzzer generates too. */
  readonly functions: readonly CaseFunction[];
}

/** Uses few samples and short timers, so that the averages adapt within milliseconds instead of minutes. */
export const CASE_SETTINGS: NightcoreConfig = {
  ...NIGHTCORE_DEFAULTS,
  averageSamplesMin: 8,
  averageWeight: 0.05,
  growthIntervalNanos: 5 * MILLISECOND,
  // A timeout would mask a lost call.
  callTimeoutNanos: 0,
  restartNanos: 20 * MILLISECOND,
};

export const CASE_NETWORK: NetworkConfig = {
  ...NETWORK_DEFAULTS,
  latency: LATENCY,
  bitsPerSecond: 0,
  pipeLatency: { kind: "constant", value: MICROSECOND },
  wakeLatency: { kind: "constant", value: 0 },
  cpuJitter: { kind: "constant", value: 1 },
  keepAliveNanos: 50 * MILLISECOND,
};

/** Returns the names of the functions that the steps call, in order. */
export function callsIn(steps: readonly CaseStep[]): string[] {
  return steps.flatMap((step): string[] => {
    if (step.op === "parallel") return step.calls.map(({ fn }) => fn);
    return "fn" in step ? [step.fn] : [];
  });
}

const STORE_REQUEST_BYTES = 60;
const STORE_REPLY_BYTES = 300;

const bytes = (factor: number): Amount => ({ factor, variables: [] });

/** Compiles a case to an application, with one method per function and one kind of request per load. */
export function applicationOf({
  functions,
  requests,
}: Pick<RuntimeCase, "functions" | "requests">): Application {
  const numberOf = (name: string): number => {
    const fn = functions.findIndex((each) => each.name === name);
    if (fn < 0) throw new Error(`the case has no function ${name}`);
    return fn;
  };
  return {
    name: "case",
    functions: functions.map(({ name, language, minWorkers, maxWorkers }) => ({
      name,
      language,
      minWorkers,
      maxWorkers,
    })),
    methods: functions.map(({ name, steps, outputBytes }, fn) => ({
      name,
      fn,
      code: codeOf(steps, numberOf),
      outputBytes: bytes(outputBytes),
    })),
    stores: [{ name: "store", kind: "redis", machine: "stores" }],
    queues: [],
    variables: [],
    requests: requests.map(({ fn, inputBytes }, i) => ({
      name: `load ${i}`,
      entry: "direct",
      draws: [],
      code: [{ op: "end" }],
      method: numberOf(fn),
      inputBytes: bytes(inputBytes),
    })),
    mix: requests.map(() => 1),
  };
}

function codeOf(steps: readonly CaseStep[], numberOf: (fn: string) => number): Instruction[] {
  const code: Instruction[] = [];
  for (const step of steps) {
    switch (step.op) {
      case "work":
        code.push({ op: "work", work: "compute", amount: bytes(step.micros) });
        break;
      case "store":
        code.push({
          op: "store",
          store: 0,
          command: "get",
          units: bytes(1),
          requestBytes: bytes(STORE_REQUEST_BYTES),
          replyBytes: bytes(STORE_REPLY_BYTES),
        });
        break;
      case "call":
      case "callAsync":
        code.push({ op: step.op, method: numberOf(step.fn), inputBytes: bytes(step.inputBytes) });
        break;
      case "parallel": {
        const first = code.length + 1;
        const branches = step.calls.map((_, i) => first + 2 * i);
        code.push({ op: "parallel", branches, behind: first + 2 * branches.length });
        for (const { fn, inputBytes } of step.calls) {
          code.push({ op: "call", method: numberOf(fn), inputBytes: bytes(inputBytes) }, { op: "end" });
        }
      }
    }
  }
  code.push({ op: "end" });
  return code;
}

/** The part of a case that determines its clients. */
export interface Loads {
  readonly requests: readonly Omit<CaseLoad, "fn">[];
}

export const clientNames = ({ requests }: Loads): string[] => requests.map((_, i) => `client-load${i}`);

/** Returns the runtime's processes other than workers, which start on demand and are selected by role. */
export const runtimeNames = (nodes: number, functions: readonly Pick<CaseFunction, "name">[]): string[] => [
  "gateway",
  ...Array.from({ length: nodes }, (_, i) => [
    `engine-${i + 1}`,
    ...functions.map(({ name }) => `launcher-${i + 1}.${name}`),
  ]).flat(),
];

/** Returns the faults of a case that has lost some loads of `before`. A client is named by its load's position. */
export function withClientsRenumbered(subject: Loads & Pick<Case, "faults">, before: Loads): Case["faults"] {
  if (subject.requests.length === before.requests.length) return subject.faults;
  const faults = JSON.stringify(subject.faults).replaceAll(/client-load(\d+)/g, (_, place) => {
    const now = subject.requests.indexOf(before.requests[Number(place)]!);
    return now < 0 ? "nobody" : `client-load${now}`;
  });
  return JSON.parse(faults);
}

/** Returns one client for each load, named `client-load0`, `client-load1` and so on. */
export function clientsOf({ requests }: Loads): ClientsConfig[] {
  return requests.map(({ atNanos, count, gapNanos, connections }, i) => {
    const moments = Array.from({ length: count }, (_, n) => atNanos + n * gapNanos);
    return {
      name: `load${i}`,
      load: { kind: "moments", atNanos: moments, connections },
      mix: requests.map((_, kind) => (kind === i ? 1 : 0)),
    };
  });
}
