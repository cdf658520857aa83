/** The load generator of a defined system: runs the system's operations as coroutines and measures them. */

import type { Effects, Machine, OperationId, Tagged } from "../../../sim/machine.ts";
import type { Nanos } from "../../../sim/units.ts";
import { type Coroutines, coroutineDriver, noCoroutines } from "../coroutines.ts";
import type { Operation } from "../definition.ts";
import {
  ARRIVAL,
  armAtStart,
  armNextArrival,
  continueLane,
  createSchedule,
  hasStopped,
  replayedOperation,
  type Schedule,
  startLanes,
  wakeLane,
} from "../load/arrival-scheduler.ts";
import type { Arrival, Script } from "../load/arrivals.ts";
import type { OperationResult } from "../requests.ts";
import { beginOperation, completeOperation, operationPrograms } from "./client-operations.ts";

export interface ClientConfig {
  readonly topology: unknown;
  readonly arrival: Arrival | Script;
  /** The weight of each operation. */
  readonly mix: Readonly<Record<string, number>>;
  readonly startNanos: Nanos;
  /** No operation starts at or after this time. */
  readonly stopNanos: Nanos;
}

interface InFlightOperation {
  readonly operation: OperationId;
  /** The lane that continues when the operation completes, or `NO_LANE`. */
  readonly lane: number;
}

export interface ClientState extends Coroutines<InFlightOperation> {
  readonly config: ClientConfig;
  /** The operations that have a positive weight. */
  readonly names: readonly string[];
  readonly schedule: Schedule;
}

type LaneTimer = `loop ${number}`;
type ProbeTimer = `probe ${string}`;
/** Numbered timers belong to the coroutines. */
type ClientTimer = typeof ARRIVAL | LaneTimer | ProbeTimer | number;
type ClientEffects = Effects<Tagged, ClientTimer>;

const NO_LANE = -1;
const PROBE = "probe ";

/** Returns the timer that makes a scripted client begin one more operation. */
export const probeTimer = (operation: string): ProbeTimer => `${PROBE}${operation}`;

/** Once `isStopped` returns true, no further operation starts. It lets a run settle after its measurement. */
export function createClient(
  operations: Readonly<Record<string, Operation<unknown>>>,
  isStopped: () => boolean = () => false,
): Machine<ClientConfig, ClientState, Tagged, ClientTimer> {
  const driver = coroutineDriver<InFlightOperation, ClientState, OperationResult>({
    ...operationPrograms(operations),
    onReturn: complete,
  });
  // Building, hashing and parsing a timer's name for every operation is slow (`npm run bench -- --only echo`).
  const laneTimers: LaneTimer[] = [];
  const lanes = new Map<string, number>();

  return {
    start(config, out) {
      const { arrival, mix, startNanos, stopNanos } = config;
      const schedule = createSchedule(arrival, startNanos, stopNanos);
      if (arrival.kind === "poisson" || arrival.kind === "replay") armNextArrival(schedule, startNanos, out);
      else if (arrival.kind === "constantRate") armAtStart(schedule, out);
      else startLanes<ClientTimer>(schedule, laneTimer, out);
      const names = Object.keys(mix).filter((name) => mix[name]! > 0);
      return { ...noCoroutines(out.now), config, names, schedule };
    },

    receive(state, _from, message, out) {
      if (!driver.receive(state, message, out)) out.count("client.unknownReply");
    },

    timeout(state, timer, out) {
      if (typeof timer === "number") {
        driver.timeout(state, timer, out);
        return;
      }
      const { schedule, config } = state;
      if (hasStopped(schedule, out.now) || isStopped()) return;
      if (timer === ARRIVAL) {
        const replayed = replayedOperation(schedule);
        armNextArrival(schedule, out.now, out);
        begin(state, replayed ?? sampleOperation(state, out), NO_LANE, undefined, out);
        return;
      }
      if (config.arrival.kind === "script" && timer.startsWith(PROBE))
        return begin(state, timer.slice(PROBE.length), NO_LANE, undefined, out);
      const lane = lanes.get(timer) ?? Number(timer.slice("loop ".length));
      const { arrival } = config;
      const name =
        arrival.kind === "script" ? arrival.operations[lane]!.operation : sampleOperation(state, out);
      begin(state, name, lane, wakeLane(schedule, lane, out.now), out);
    },
  };

  function laneTimer(lane: number): LaneTimer {
    const known = laneTimers[lane];
    if (known !== undefined) return known;
    const timer: LaneTimer = `loop ${lane}`;
    laneTimers[lane] = timer;
    lanes.set(timer, lane);
    return timer;
  }

  function begin(state: ClientState, name: string, lane: number, due: Nanos | undefined, out: ClientEffects) {
    const number = state.next++;
    const { args, operation } = beginOperation(operations, name, number, state.config.topology, due, out);
    driver.start(state, number, name, args, { operation, lane }, out);
  }

  function complete(
    state: ClientState,
    { operation, lane }: InFlightOperation,
    result: OperationResult,
    name: string,
    out: ClientEffects,
    timedOut: boolean,
  ): void {
    completeOperation(operation, result, name, out);
    // Every request got its reply, so the failure is the system's decision and not a sign of overload.
    if (result.outcome === "failed" && !timedOut) out.count(`aborted.${name}`);
    const { schedule } = state;
    if (lane === NO_LANE || hasStopped(schedule, out.now) || isStopped()) return;
    const due = continueLane<ClientTimer>(schedule, lane, laneTimer(lane), out);
    if (due !== undefined) begin(state, sampleOperation(state, out), lane, due, out);
  }
}

/** Picks an operation according to the weights of the mix. */
function sampleOperation({ names, config: { mix } }: ClientState, out: ClientEffects): string {
  if (names.length === 1) return names[0]!;
  let left = out.sample() * names.reduce((sum, name) => sum + mix[name]!, 0);
  for (const name of names) {
    left -= mix[name]!;
    if (left < 0) return name;
  }
  return names.at(-1)!;
}
