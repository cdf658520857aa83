/** The client operations. A client contacts a server that has a replica, and another one after a timeout. */

import type { Address } from "../../../sim/machine.ts";
import { cloneState } from "../../../sim/structures/copy.ts";
import type { Bytes, Nanos } from "../../../sim/units.ts";
import { type Suspects, unsuspected, withSuspect } from "../../logs/log-clients.ts";
import type { ClientArgs, InputContext, Operation } from "../../system/definition.ts";
import {
  ask,
  choose,
  failed,
  now,
  type OperationResult,
  ok,
  recall,
  remember,
  type Step,
  unknown,
} from "../../system/requests.ts";
import type { Message, ServerMessage } from "./messages.ts";
import { type AnyStateMachine, staleName } from "./state-machine.ts";
import { copyInput } from "./user-calls.ts";

export interface Topology {
  /** The servers that replicate each state machine. */
  readonly hosts: readonly (readonly Address[])[];
  readonly commandBytes: Bytes;
  /** The timeout of the first attempt. This name and the next are public, through `defineStateMachine`. */
  readonly patienceNanos: Nanos;
  /** The timeout of the whole operation. */
  readonly giveUpNanos: Nanos;
  /** The factor by which the request timeout grows after each timeout. */
  readonly timeoutBackoff: number;
  /** How long a client prefers other servers to one that timed out. */
  readonly suspectNanos: Nanos;
}

/** The input of an operation. */
export interface OperationInput {
  /** The id of the command in the log. */
  readonly id: number;
  readonly machine: number;
  readonly input?: unknown;
}

/** The output of an operation. The result reflects the log below the position `next`. */
export interface OperationOutput {
  readonly result: unknown;
  readonly next: number;
}

export function operationsOf({
  commands,
  queries = {},
}: AnyStateMachine): Readonly<Record<string, Operation<Topology>>> {
  const inputOf =
    (own: ((draw: InputContext) => unknown) | undefined) =>
    (draw: InputContext & { readonly topology: Topology }): OperationInput => {
      const { id, topology } = draw;
      const machine = draw.choose(topology.hosts.length);
      return own === undefined ? { id, machine } : { id, machine, input: copyInput(own(draw)) };
    };
  const query = (name: string, mayBeStale: boolean) => (client: ClientArgs<Topology>) =>
    askServer(client, failed(), ({ machine, input }) => ({
      kind: "query",
      machine,
      name,
      input,
      mayBeStale,
      bytes: client.topology.commandBytes,
    }));
  return Object.fromEntries([
    ...Object.entries(commands).map(([name, { description, input }]) => [
      name,
      {
        description,
        input: inputOf(input),
        run: (client: ClientArgs<Topology>) =>
          askServer(client, unknown(), ({ id, machine, input }) => ({
            kind: "update",
            command: { id, name, machine, input },
            bytes: client.topology.commandBytes,
          })),
      },
    ]),
    ...Object.entries(queries).flatMap(([name, { description, input }]) => [
      [name, { description, input: inputOf(input), run: query(name, false) }],
      [
        staleName(name),
        {
          description: `${description} The result may be stale.`,
          input: inputOf(input),
          run: query(name, true),
        },
      ],
    ]),
  ]) as Record<string, Operation<Topology>>;
}

function* askServer(
  { topology, input }: ClientArgs<Topology>,
  otherwise: OperationResult,
  messageOf: (given: OperationInput) => ServerMessage,
): Step<OperationResult> {
  const given = input as OperationInput;
  const message = messageOf(given);
  const until = (yield* now()) + topology.giveUpNanos;
  let requestTimeoutNanos = topology.patienceNanos;
  for (let nowNanos = yield* now(); nowNanos < until; nowNanos = yield* now()) {
    const suspects = (yield* recall<Suspects>()) ?? [];
    const servers = unsuspected(topology.hosts[given.machine]!, suspects, nowNanos);
    const to = servers[yield* choose(servers.length)]!;
    const answer = yield* ask<Message<"answer">>(to, message, requestTimeoutNanos);
    // The server keeps the result for retries.
    if (answer !== undefined)
      return ok({ result: cloneState(answer.result), next: answer.next } satisfies OperationOutput);
    const others = (yield* recall<Suspects>()) ?? [];
    yield* remember(withSuspect(others, to, (yield* now()) + topology.suspectNanos));
    // A fixed timeout could be too short for a slow network.
    requestTimeoutNanos *= topology.timeoutBackoff;
  }
  return otherwise;
}
