/**
 * Single-decree Paxos (Lamport, "Paxos Made Simple", 2001), as a register that can be written once.
 *
 * Every server is proposer, acceptor and learner. A server that receives a write picks a new ballot and runs
 * two phases, each of which needs a quorum:
 *
 * 1. `prepare`, `promise`: the acceptors promise to ignore lower ballots, and report what they have accepted.
 * 2. `accept`, `accepted`: the acceptors accept the reported proposal with the highest ballot, or the new
 *    write if they reported none.
 *
 * A proposal is chosen once a quorum has accepted it. Any two quorums share an acceptor, so every later ballot
 * learns of that proposal in phase 1 and proposes it again.
 *
 * To stay small, a server proposes only once, retransmits nothing and has no disk. A write that loses times
 * out, and a read waits until its server has learned the decision.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import type { Address, Effects, Machine } from "../../sim/machine.ts";
import { MILLISECOND, type Nanos } from "../../sim/units.ts";
import { clientOf } from "../system/defined/client-operations.ts";
import { defineSystem } from "../system/definition.ts";
import { always } from "../system/invariant-forms.ts";
import { ask, ok, unknown } from "../system/requests.ts";
import { count, time } from "../system/settings.ts";
import { linearizable } from "./linearizable.ts";

/** round * number of servers + the proposer's address, so that no two servers use the same ballot. */
type Ballot = number;

/** A client's write, with what is needed to acknowledge it. */
interface Proposal {
  readonly client: Address;
  readonly request: number;
  readonly value: number;
}

interface Vote {
  readonly ballot: Ballot;
  readonly proposal: Proposal;
}

type Message =
  | { readonly kind: "write"; readonly request: number; readonly value: number }
  | { readonly kind: "writeOk"; readonly request: number }
  | { readonly kind: "read"; readonly request: number }
  | { readonly kind: "readOk"; readonly request: number; readonly value: number }
  | { readonly kind: "prepare"; readonly ballot: Ballot }
  | { readonly kind: "promise"; readonly ballot: Ballot; readonly vote: Vote | null }
  | { readonly kind: "accept"; readonly ballot: Ballot; readonly proposal: Proposal }
  | { readonly kind: "accepted"; readonly ballot: Ballot }
  | { readonly kind: "decided"; readonly ballot: Ballot; readonly proposal: Proposal };

interface Config {
  readonly servers: readonly Address[];
  readonly quorum: number;
  readonly mutation: string | undefined;
}

interface Server extends Config {
  /** Acceptor: the highest ballot that it has seen, and the last proposal that it accepted. */
  ballot: Ballot;
  vote: Vote | null;
  /** Proposer: its proposal, the replies of phase 1, and the acceptors of phase 2. */
  proposal: Proposal | null;
  readonly promises: Record<Address, Vote | null>;
  readonly acceptedBy: Record<Address, true>;
  /** Learner: whether `vote` is known to be chosen. */
  isDecided: boolean;
}

const server: Machine<Config, Server, Message> = {
  start: (config) => ({
    ...config,
    ballot: 0,
    vote: null,
    proposal: null,
    promises: {},
    acceptedBy: {},
    isDecided: false,
  }),

  receive(state, from, message, out) {
    if (isObsolete(state, message)) return;
    switch (message.kind) {
      case "write": {
        const { length } = state.servers;
        state.proposal = { client: from, request: message.request, value: message.value };
        state.ballot = (Math.floor(state.ballot / length) + 1) * length + out.self;
        state.promises[out.self] = state.vote;
        return broadcast(state, { kind: "prepare", ballot: state.ballot }, out);
      }
      case "prepare":
        state.ballot = message.ballot;
        return out.send(from, { kind: "promise", ballot: message.ballot, vote: state.vote });
      case "promise": {
        if (message.ballot !== state.ballot) return;
        state.promises[from] = message.vote;
        if (Object.keys(state.promises).length !== state.quorum) return;
        // An earlier proposal may already be chosen, so it takes precedence over this server's own.
        const earlier = highest(Object.values(state.promises));
        // The copy keeps exploration from telling states apart by which promise shares the proposal.
        if (earlier !== undefined && state.mutation !== "ignoresVotes")
          state.proposal = { ...earlier.proposal };
        state.vote = { ballot: state.ballot, proposal: state.proposal! };
        state.acceptedBy[out.self] = true;
        return broadcast(state, { kind: "accept", ...state.vote }, out);
      }
      case "accept":
        state.ballot = message.ballot;
        state.vote = { ballot: message.ballot, proposal: message.proposal };
        return out.send(from, { kind: "accepted", ballot: message.ballot });
      case "accepted": {
        if (message.ballot !== state.ballot) return;
        state.acceptedBy[from] = true;
        if (Object.keys(state.acceptedBy).length < state.quorum) return;
        const proposal = state.proposal!;
        state.isDecided = true;
        broadcast(state, { kind: "decided", ballot: state.ballot, proposal }, out);
        return out.send(proposal.client, { kind: "writeOk", request: proposal.request });
      }
      case "decided":
        state.ballot = message.ballot;
        state.vote = { ballot: message.ballot, proposal: message.proposal };
        state.isDecided = true;
        return;
      case "read":
        if (state.isDecided)
          out.send(from, { kind: "readOk", request: message.request, value: chosen(state) });
        return;
    }
  },

  timeout() {},
};

/** Whether a server ignores a message from now on. This is where an acceptor keeps its promise. */
function isObsolete(state: Server, message: Message): boolean {
  if (state.isDecided) return message.kind !== "read";
  switch (message.kind) {
    case "write":
      return state.proposal !== null;
    case "prepare":
      return message.ballot <= state.ballot;
    case "promise":
    case "accept":
    case "accepted":
      return message.ballot < state.ballot;
    default:
      return false;
  }
}

function broadcast({ servers }: Server, message: Message, out: Effects<Message>): void {
  for (const to of servers) if (to !== out.self) out.send(to, message);
}

const highest = (votes: readonly (Vote | null)[]): Vote | undefined =>
  votes.filter((vote) => vote !== null).sort((a, b) => b.ballot - a.ballot)[0];

const chosen = ({ vote }: Server): number => vote!.proposal.value;

interface Topology {
  readonly servers: readonly Address[];
  readonly timeoutNanos: Nanos;
}

export const paxos = defineSystem({
  name: "paxos",
  summary: "Single-decree Paxos as a write-once register, for teaching",
  settings: {
    servers: count(3, "Number of servers.", { min: 2, fuzzValues: [3, 5] }),
    requestTimeout: time(100 * MILLISECOND, "How long a client waits for a reply."),
  },

  build({ settings, mutation, add }): Topology {
    const servers: Address[] = [];
    const config = { servers, quorum: Math.floor(settings.servers / 2) + 1, mutation };
    while (servers.length < settings.servers) servers.push(add("server", { machine: server, config }));
    return { servers, timeoutNanos: settings.requestTimeout };
  },

  operations: {
    write: {
      description: "Propose a unique value at the client's own server.",
      input: ({ id }) => id,
      *run({ topology: { servers, timeoutNanos }, id }) {
        const to = servers[clientOf(id) % servers.length]!;
        const reply = yield* ask(to, { kind: "write", value: id }, timeoutNanos);
        return reply === undefined ? unknown() : ok();
      },
    },
    read: {
      description: "Read the chosen value at the next server.",
      input: () => null,
      *run({ topology: { servers, timeoutNanos }, id }) {
        const to = servers[(clientOf(id) + 1) % servers.length]!;
        const reply = yield* ask<Message & { kind: "readOk" }>(to, { kind: "read" }, timeoutNanos);
        return reply === undefined ? unknown() : ok(reply.value);
      },
    },
  },

  invariants: {
    agreement: always("no two servers decide on different values", { server }, (live) => {
      const values = new Set(live.server.flatMap(({ state }) => (state.isDecided ? [chosen(state)] : [])));
      return values.size <= 1 || `the servers decided on ${[...values].join(" and ")}`;
    }),
    linearizable,
  },

  mutations: {
    ignoresVotes: {
      description: "a proposer proposes its own value even if an acceptor has accepted another one",
      breaks: ["agreement", "linearizable"],
    },
  },

  faults: { duplicate: true },

  explore: {
    defaults: { clients: 2, operations: 2, script: ["write", "read"], timeouts: 0 },
    obsolete: { server: isObsolete },
    // A read that a server ignores makes its client time out, which violates nothing.
    keepsIgnoredMessages: true,
  },
});
