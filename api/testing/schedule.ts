/** Everything that distinguishes one run of a test from another, and its text for the option `replay`. */

import { type Duration, nanosIn } from "../../models/async/timers.ts";
import { longTime } from "../../models/system/operations/explanation.ts";
import {
  FUNCTION_FAULTS,
  NODE_FAULTS,
  type OperationFault,
  TEST_FAULTS,
} from "../../models/system/operations/faults.ts";
import { methodOf, type TestDeployment } from "./deployment.ts";
import type { Probe } from "./races/referees.ts";
import type { WaitEnds } from "./waits.ts";

export interface Schedule {
  readonly seed: number;
  /** Whether requests are held back at random, which varies the interleaving of concurrent calls. */
  readonly hasDelays: boolean;
  /** Whether the gateway sends each call to a random node. */
  readonly isSpread?: boolean;
  /**
   * Whether heartbeats never pause and the restarter re-executes every unfinished workflow in each round. Versions before
   * 0.27 made only such runs, so a replay string means one unless it has the word `v2`.
   */
  readonly isPeriodic?: boolean;
  /**
   * Whether indirect calls of fakes (see `IssuedRequest`) are no operations, and timeouts have no `code`. Versions before 0.32
   * made only such runs, so a replay string means one unless it has the word `v3`.
   */
  readonly isBeforeV3?: boolean;
  /**
   * Whether a request can overtake a delayed one on the same connection. Versions before 0.39 made only such runs, so a replay
   * string means one unless it has the word `v4`, which implies `v3`.
   */
  readonly isBeforeV4?: boolean;
  /** Whether a replay must first find the synchronous overloads of fakes, because its faults do not count their calls. */
  readonly hasOverloads?: boolean;
  /** Whether a replay uses program order, as its search did. See `CallOrder`. */
  readonly keepsOrder?: boolean;
  /** Whether a replay must first find awaited objects and the callbacks whose results fakes need. See `ObjectRemedies` and `CallbackResults`. */
  readonly relaysObjects?: boolean;
  /** Whether a replay gives fakes their own objects in place of stand-ins, as its search did. See `HandedBack`. */
  readonly givesOriginals?: boolean;
  readonly faults: readonly OperationFault[];
  /** The waits of the body end no earlier than this. Such a run is only compared with another, and has no text. */
  readonly waits?: WaitEnds;
  /** Whether the run warns about calls on objects that have escaped from fakes. This changes no operation, so it has no text. */
  readonly watchesEscapes?: boolean;
  /** The method of a fake whose timeouts get the `TypeError` of `fetch`. Such a run only decides a warning, and has no replay string. */
  readonly failsLikeFetch?: string;
  /** Set for a run that only examines a possible race. Such a run has no replay string. */
  readonly probe?: Probe;
}

/** For example `seed 1, crash after order#1.6`: a crash after request 6 of the first execution of `order`. */
export function formatSchedule(
  {
    seed,
    hasDelays,
    isSpread,
    isPeriodic,
    isBeforeV3,
    isBeforeV4,
    hasOverloads,
    keepsOrder,
    relaysObjects,
    givesOriginals,
    faults,
  }: Schedule,
  { nameOf }: TestDeployment,
): string {
  const placed = faults.map(
    ({ kind, when, method, call, operation, isLong, forNanos }) =>
      `${kind} ${when} ${nameOf(method)}#${call}.${operation}${isLong ? ` for ${longTime(forNanos!)}` : ""}`,
  );
  const earlierVersion = isBeforeV3 ? !isPeriodic && "v2" : "v3";
  return [
    `seed ${seed}`,
    isBeforeV4 ? earlierVersion : "v4",
    hasOverloads && "overloads",
    keepsOrder && "ordered",
    relaysObjects && "objects",
    givesOriginals && "originals",
    hasDelays && "delays",
    isSpread && "spread",
    ...placed,
  ]
    .filter(Boolean)
    .join(", ");
}

const WORDS = ["v2", "v3", "v4", "overloads", "ordered", "objects", "originals", "delays", "spread"];
const KINDS = [...FUNCTION_FAULTS, ...NODE_FAULTS, ...TEST_FAULTS].join("|");
const FAULT = new RegExp(`^(${KINDS}) (before|after) (\\S+)#(\\d+)\\.(\\d+)(?: for (\\d+ ?(?:s|min)))?$`);

export function parseSchedule(text: string, { functions }: TestDeployment): Schedule {
  const invalid = (): TypeError =>
    new TypeError(
      `the option replay must be the text that a failure of this test has printed, such as "seed 1, crash after order#1.6", but it is ${JSON.stringify(text)}`,
    );
  const [first = "", ...parts] = String(text).split(", ");
  if (!/^seed \d+$/.test(first)) throw invalid();
  const faults = parts
    .filter((part) => !WORDS.includes(part))
    .map((part) => {
      const [, kind, when, name = "", call, operation, length] = FAULT.exec(part) ?? [];
      // Call 0 is the test's client, whose calls can only be duplicated.
      if (call === "0" ? kind !== "duplicate" : !Object.hasOwn(functions, name)) throw invalid();
      const method = call === "0" ? name : methodOf(name);
      const long = length && { isLong: true, forNanos: nanosIn(length as Duration, "the option replay") };
      return {
        kind,
        when,
        method,
        call: Number(call),
        operation: Number(operation),
        ...long,
      } as OperationFault;
    });
  const isBefore = (version: number): boolean =>
    !parts.some((part) => /^v\d$/.test(part) && Number(part[1]) >= version);
  return {
    seed: Number(first.slice("seed ".length)),
    hasDelays: parts.includes("delays"),
    isSpread: parts.includes("spread"),
    isPeriodic: isBefore(2),
    isBeforeV3: isBefore(3),
    isBeforeV4: isBefore(4),
    ...(parts.includes("overloads") && { hasOverloads: true }),
    ...(parts.includes("ordered") && { keepsOrder: true }),
    ...(parts.includes("objects") && { relaysObjects: true }),
    ...(parts.includes("originals") && { givesOriginals: true }),
    faults,
  };
}
