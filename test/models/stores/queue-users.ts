/** Test consumers for a queue service. Each processes one message at a time, and may crash at any moment. */

import type { ApplicationMessage } from "../../../models/applications/messages.ts";
import type { Address, Effects, Machine } from "../../../sim/machine.ts";
import type { Simulation } from "../../../sim/simulation.ts";
import { MILLISECOND, type Nanos } from "../../../sim/units.ts";

export type Command = readonly [command: string, question: unknown];

export interface Delivery {
  readonly consumer: Address;
  readonly message: unknown;
  readonly atNanos: Nanos;
}

export interface UserConfig {
  readonly to: Address;
  /** Returns the next request, given the result of the previous one. There is no result at the start. */
  next(answer: unknown): Command;
  /** Returns the message in a reply, if there is one. */
  messageOf(answer: unknown): unknown;
  readonly deliveries: Delivery[];
  /** How long the consumer processes a message before its next request. */
  readonly workNanos: Nanos;
}

interface UserState {
  readonly config: UserConfig;
  answer: unknown;
}

const user: Machine<UserConfig, UserState, ApplicationMessage, "worked"> = {
  start(config, out) {
    ask(config, undefined, out);
    return { config, answer: undefined };
  },
  receive(state, _from, message, out) {
    if (message.kind !== "storeReply") throw new Error(`a consumer does not take ${message.kind}`);
    const { config } = state;
    const taken = config.messageOf(message.value);
    state.answer = message.value;
    if (taken !== undefined) config.deliveries.push({ consumer: out.self, message: taken, atNanos: out.now });
    out.setTimer("worked", taken === undefined ? 0 : config.workNanos);
  },
  timeout({ config, answer }, _timer, out) {
    ask(config, answer, out);
  },
};

function ask(config: UserConfig, answer: unknown, out: Effects<ApplicationMessage, "worked">): void {
  const [command, question] = config.next(answer);
  out.send(config.to, requestOf(out.now, command, question), 0);
}

export const requestOf = (exchange: number, command: string, question: unknown): ApplicationMessage => ({
  kind: "storeRequest",
  exchange,
  connection: 0,
  units: 1,
  requestBytes: 64,
  replyBytes: 64,
  command,
  question,
});

export const addUser = (simulation: Simulation, name: string, config: UserConfig): Address =>
  simulation.addProcess({ name, role: "probe", machine: user, config });

/** Crashes and restarts the named processes at the given times in milliseconds. */
export function runWithCrashes(
  simulation: Simulation,
  crashes: readonly { readonly atMillis: number; readonly who: Address }[],
  untilNanos: Nanos,
): void {
  simulation.start();
  for (const { atMillis, who } of crashes.toSorted((a, b) => a.atMillis - b.atMillis)) {
    simulation.run(atMillis * MILLISECOND);
    simulation.crash(who);
    simulation.boot(who);
  }
  simulation.run(untilNanos);
}
