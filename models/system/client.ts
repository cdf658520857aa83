/** The clients of a system: carry out its operations, as many at a time as their load has it, and measure them. */

import type { Effects, Machine, OperationId, Tagged } from "../../sim/machine.ts";
import type { Distribution } from "../../sim/random/distribution.ts";
import { nothingInFlight } from "../../sim/structures/in-flight.ts";
import { type Nanos, SECOND } from "../../sim/units.ts";
import type { Arrival } from "./arrivals.ts";
import { runSeveral, type Several } from "./coroutines.ts";
import type { ClientArgs, Operation } from "./definition.ts";
import { firstNumber } from "./first-number.ts";
import type { Ended } from "./requests.ts";
import {
  dueNanos,
  firstDueNanos,
  newProgress,
  type Progress as OnTimetable,
  sendNanos,
  waitNanos,
} from "./timetable.ts";
import { expectSteps, slip } from "./user-code-error.ts";

/** Operations at set moments, as campaigns have them. */
export interface Script {
  readonly kind: "script";
  /** In the order of their moments, which count from the start of the load. */
  readonly operations: readonly { readonly atNanos: Nanos; readonly operation: string }[];
}

export interface ClientConfig {
  readonly places: unknown;
  readonly arrival: Arrival | Script;
  /** Weight of each operation. */
  readonly mix: Readonly<Record<string, number>>;
  readonly startNanos: Nanos;
  /** No operation begins after this. */
  readonly stopNanos: Nanos;
}

/** What is to be known of an operation that is under way. */
interface Begun {
  readonly operation: OperationId;
  /** The loop or the connection that goes on when it ends; -1: none. */
  readonly index: number;
}

export interface ClientState extends Several<Begun> {
  readonly config: ClientConfig;
  readonly names: readonly string[];
  /** Kept as an object because a compiled sampler is found by its distribution. */
  readonly gap: Distribution;
  /** Of a timetable. */
  readonly connections: (OnTimetable & { readonly originNanos: Nanos })[];
}

/** A timer that is a number: that operation has waited long enough. */
type ClientTimer = "arrival" | `loop ${number}` | number;
type ClientEffects = Effects<Tagged, ClientTimer>;

const ARRIVAL = "arrival";
const loopTimer = (index: number): `loop ${number}` => `loop ${index}`;

/** The client of a system, whose operations these are. */
export function createClient(
  operations: Readonly<Record<string, Operation<unknown>>>,
): Machine<ClientConfig, ClientState, Tagged, ClientTimer> {
  const programs = Object.fromEntries(
    Object.entries(operations).map(([name, { run }]) => [
      name,
      (args: ClientArgs<unknown>) => expectSteps(run(args), `the operation ${name}`),
    ]),
  );
  const whoOf = (name: string): string => `the operation ${name}`;
  const running = runSeveral<Begun, ClientState, Ended>(
    programs,
    whoOf,
    (state, { operation, index }, ended, name, out) => {
      if (ended?.outcome === undefined)
        throw slip(`${whoOf(name)} ends without a word of how: it returns ok(), failed() or unknown()`);
      out.complete(operation, ended.outcome, ended.output);
      goOnAfter(state, index, out as ClientEffects);
    },
  );
  return {
    start(config, out) {
      const { arrival, mix, startNanos } = config;
      const perSecond = "perSecond" in arrival ? arrival.perSecond : 1;
      const state: ClientState = {
        config,
        names: Object.keys(mix).filter((name) => mix[name]! > 0),
        next: firstNumber(out.now),
        open: nothingInFlight(),
        asked: nothingInFlight(),
        memory: undefined,
        gap:
          arrival.kind === "poisson"
            ? { kind: "exponential", mean: SECOND / perSecond }
            : { kind: "constant", value: SECOND / perSecond },
        connections: [],
      };
      const waitsNanos = Math.max(0, startNanos - out.now);
      switch (arrival.kind) {
        case "closedLoop":
          for (let index = 0; index < arrival.clients; index++) out.setTimer(loopTimer(index), waitsNanos);
          break;
        case "paced":
          for (let index = 0; index < arrival.clients; index++)
            out.setTimer(loopTimer(index), waitsNanos + offsetNanos(arrival, index));
          break;
        case "poisson":
          out.setTimer(ARRIVAL, waitsNanos + out.sample(state.gap));
          break;
        case "constantRate":
          out.setTimer(ARRIVAL, waitsNanos);
          break;
        case "timetable":
          for (let i = 0; i < arrival.connections; i++) {
            const originNanos = firstDueNanos(startNanos, i, arrival.connections, arrival.threads);
            state.connections.push({ originNanos, ...newProgress() });
            out.setTimer(loopTimer(i), waitNanos(originNanos, out));
          }
          break;
        case "script":
          for (const [index, { atNanos }] of arrival.operations.entries()) {
            // What was to be done before a crash is not done again.
            if (startNanos + atNanos >= out.now)
              out.setTimer(loopTimer(index), startNanos + atNanos - out.now);
          }
      }
      return state;
    },

    receive(state, _from, message, out) {
      if (!running.take(state, message, out)) out.count("client.unknownReply");
    },

    timeout(state, timer, out) {
      if (typeof timer === "number") {
        running.goOn(state, timer, out);
        return;
      }
      const { arrival, stopNanos } = state.config;
      if (out.now >= stopNanos) return;
      const index = timer === ARRIVAL ? -1 : Number(timer.slice("loop ".length));
      switch (arrival.kind) {
        case "closedLoop":
        case "paced":
          begin(state, chosen(state, out), index, undefined, out);
          return;
        case "poisson":
        case "constantRate":
          out.setTimer(ARRIVAL, out.sample(state.gap));
          begin(state, chosen(state, out), index, undefined, out);
          return;
        case "timetable":
          // Whoever is woken late has fallen behind by that.
          sendNanos(state.connections[index]!, dueOf(state, index), out.now);
          beginDue(state, index, out);
          return;
        case "script":
          begin(state, arrival.operations[index]!.operation, -1, undefined, out);
      }
    },
  };

  function begin(
    state: ClientState,
    name: string,
    index: number,
    due: Nanos | undefined,
    out: ClientEffects,
  ) {
    const number = state.next++;
    // Clients of a run count apart: no two of their operations are alike.
    const id = number * CLIENTS_MAX + (out.self % CLIENTS_MAX);
    const { input: draw } = operations[name]!;
    const input =
      draw === undefined
        ? { id }
        : draw({ id, places: state.config.places, choose: (options) => out.choose(options) });
    const args = { places: state.config.places, id, input };
    const operation = out.begin(name, input, due);
    running.begin(state, number, name, args, { operation, index }, out);
  }

  /** What a loop or a connection does when its operation has ended. */
  function goOnAfter(state: ClientState, index: number, out: ClientEffects): void {
    const { arrival, startNanos, stopNanos } = state.config;
    if (index < 0 || out.now >= stopNanos) return;
    if (arrival.kind === "closedLoop") out.setTimer(loopTimer(index), out.sample(arrival.think));
    else if (arrival.kind === "paced") {
      const { intervalNanos } = arrival;
      const phaseNanos = (startNanos + offsetNanos(arrival, index)) % intervalNanos;
      out.setTimerAtTick(loopTimer(index), intervalNanos, phaseNanos);
    } else if (arrival.kind === "timetable") {
      const at = sendNanos(state.connections[index]!, dueOf(state, index), out.now);
      // Only who waits meets the timer and its whole milliseconds.
      if (at > out.now) out.setTimer(loopTimer(index), waitNanos(at, out));
      else beginDue(state, index, out);
    }
  }

  /** A connection of a timetable makes its next request now. */
  function beginDue(state: ClientState, index: number, out: ClientEffects): void {
    const due = dueOf(state, index);
    state.connections[index]!.sent++;
    begin(state, chosen(state, out), index, due, out);
  }
}

const CLIENTS_MAX = 1_024;

/** How long after the first a paced client begins its rounds: they are spread over the interval, unless they begin together. */
function offsetNanos(
  { clients, intervalNanos, together = false }: Extract<Arrival, { readonly kind: "paced" }>,
  index: number,
): Nanos {
  return together ? 0 : Math.floor((index * intervalNanos) / clients);
}

/** When the next request of a timetable's connection is due. */
function dueOf({ config, connections }: ClientState, index: number): Nanos {
  const { arrival } = config;
  if (arrival.kind !== "timetable") throw new Error(`a connection of ${arrival.kind} has no timetable`);
  const { originNanos, sent } = connections[index]!;
  return dueNanos(originNanos, sent, (arrival.connections * SECOND) / arrival.perSecond);
}

/** An operation, by the weights of the mix. */
function chosen({ names, config: { mix } }: ClientState, out: ClientEffects): string {
  if (names.length === 1) return names[0]!;
  let left = out.sample() * names.reduce((sum, name) => sum + mix[name]!, 0);
  for (const name of names) {
    left -= mix[name]!;
    if (left < 0) return name;
  }
  return names.at(-1)!;
}
