/** The client operations. A client contacts a server that has a replica, and another one after a timeout. */

import type { Address } from "../../../sim/machine.ts";
import type { Bytes, Nanos } from "../../../sim/units.ts";
import { answering, type Silent, withSilent } from "../../logs/log-clients.ts";
import type { ClientArgs, InputDraw, Operation } from "../../system/definition.ts";
import {
  ask,
  choose,
  type Ended,
  failed,
  now,
  ok,
  recall,
  remember,
  type Step,
  unknown,
} from "../../system/requests.ts";
import type { Message, ServerMessage } from "./messages.ts";
import { type AnyStateMachine, staleName } from "./state-machine.ts";

export interface Places {
  /** The servers that replicate each state machine. */
  readonly hosts: readonly (readonly Address[])[];
  readonly commandBytes: Bytes;
  /** The timeout of the first attempt. */
  readonly patienceNanos: Nanos;
  readonly giveUpNanos: Nanos;
}

/** The input of an operation. */
export interface Given {
  /** The id of the command in the log. */
  readonly id: number;
  readonly machine: number;
  readonly input?: unknown;
}

/** The output of an operation. The result reflects the log below the position `next`. */
export interface Output {
  readonly result: unknown;
  readonly next: number;
}

export function operationsOf({
  commands,
  queries = {},
}: AnyStateMachine): Readonly<Record<string, Operation<Places>>> {
  const inputOf =
    (own: ((draw: InputDraw) => unknown) | undefined) =>
    (draw: InputDraw & { readonly places: Places }): Given => {
      const { id, places } = draw;
      const machine = draw.choose(places.hosts.length);
      return own === undefined ? { id, machine } : { id, machine, input: own(draw) };
    };
  const query = (name: string, mayBeStale: boolean) => (client: ClientArgs<Places>) =>
    askServer(client, failed(), ({ machine, input }) => ({
      kind: "query",
      machine,
      name,
      input,
      mayBeStale,
      bytes: client.places.commandBytes,
    }));
  return Object.fromEntries([
    ...Object.entries(commands).map(([name, { says, input }]) => [
      name,
      {
        says,
        input: inputOf(input),
        run: (client: ClientArgs<Places>) =>
          askServer(client, unknown(), ({ id, machine, input }) => ({
            kind: "update",
            command: { id, name, machine, input },
            bytes: client.places.commandBytes,
          })),
      },
    ]),
    ...Object.entries(queries).flatMap(([name, { says, input }]) => [
      [name, { says, input: inputOf(input), run: query(name, false) }],
      [
        staleName(name),
        {
          says: `${says} The result may be stale.`,
          input: inputOf(input),
          run: query(name, true),
        },
      ],
    ]),
  ]) as Record<string, Operation<Places>>;
}

function* askServer(
  { places, input }: ClientArgs<Places>,
  otherwise: Ended,
  messageOf: (given: Given) => ServerMessage,
): Step<Ended> {
  const given = input as Given;
  const message = messageOf(given);
  const until = (yield* now()) + places.giveUpNanos;
  let { patienceNanos } = places;
  for (let nowNanos = yield* now(); nowNanos < until; nowNanos = yield* now()) {
    const silent = (yield* recall<Silent>()) ?? [];
    const servers = answering(places.hosts[given.machine]!, silent, nowNanos);
    const to = servers[yield* choose(servers.length)]!;
    const answer = yield* ask<Message<"answer">>(to, message, patienceNanos);
    if (answer !== undefined) return ok({ result: answer.result, next: answer.next } satisfies Output);
    const others = (yield* recall<Silent>()) ?? [];
    yield* remember(withSilent(others, to, yield* now(), places.patienceNanos));
    // A fixed timeout could be too short for a slow network.
    patienceNanos *= 2;
  }
  return otherwise;
}
