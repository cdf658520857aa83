import { type Address, type Effects, type Machine, MILLISECOND } from "bokisim/kernel";
import { always, ask, count, defineSystem, eventually, failed, ok, replyTo, unknown } from "bokisim/system";

type Outcome = { kind: "commit" | "abort"; tx: number };
type Message = Outcome | { kind: "begin" | "prepare" | "yes" | "no" | "inquire"; tx: number };
type Timer = { kind: "synced" | "voteTimeout" | "inDoubt"; tx: number };

interface Coordinator {
  participants: Address[];
  open: Map<number, { client: Address; request: Message; votes: Set<Address> }>;
}

const coordinator: Machine<Address[], Coordinator, Message, Timer> = {
  start: (participants) => ({ participants, open: new Map() }),
  receive(state, from, message, out) {
    const { kind, tx } = message;
    const open = state.open.get(tx);
    if (kind === "begin") {
      state.open.set(tx, { client: from, request: message, votes: new Set() });
      for (const to of state.participants) out.send(to, { kind: "prepare", tx });
      out.setTimer({ kind: "voteTimeout", tx }, 30 * MILLISECOND);
    } else if (kind === "yes" && open) {
      open.votes.add(from);
      if (open.votes.size < state.participants.length) return;
      out.cancelTimer({ kind: "voteTimeout", tx });
      out.put("commits", tx, true, 8);
      out.sync({ kind: "synced", tx });
    } else if (kind === "no") {
      announce(state, { kind: "abort", tx }, out);
    } else if (kind === "inquire" && !open) {
      // Presumed abort: a transaction that is neither open nor on disk did not commit.
      out.send(from, { kind: out.get("commits", tx) ? "commit" : "abort", tx });
    }
  },
  timeout(state, { kind, tx }, out) {
    announce(state, { kind: kind === "synced" ? "commit" : "abort", tx }, out);
  },
};

function announce(state: Coordinator, outcome: Outcome, out: Effects<Message, Timer>): void {
  const open = state.open.get(outcome.tx);
  if (!open) return;
  state.open.delete(outcome.tx);
  for (const to of state.participants) out.send(to, outcome);
  out.send(open.client, replyTo(open.request, outcome));
}

interface Participant {
  coordinator: Address;
  txs: Map<number, "prepared" | "commit" | "abort">;
}

const participant: Machine<Address, Participant, Message, Timer> = {
  start(coordinator, out) {
    const saved = out.get("txs", 0);
    const txs: Participant["txs"] = new Map(saved instanceof Map ? saved : []);
    for (const [tx, status] of txs) if (status === "prepared") out.setTimer({ kind: "inDoubt", tx }, 0);
    return { coordinator, txs };
  },
  receive({ coordinator, txs }, _from, { kind, tx }, out) {
    if (kind === "prepare") {
      // One transaction in ten cannot be prepared, as if it had a lock conflict.
      if (out.choose(10) === 0) return out.send(coordinator, { kind: "no", tx });
      txs.set(tx, "prepared");
      out.put("txs", 0, new Map(txs), 16 * txs.size);
      out.sync({ kind: "synced", tx });
      out.send(coordinator, { kind: "yes", tx });
    } else if ((kind === "commit" || kind === "abort") && txs.get(tx) === "prepared") {
      txs.set(tx, kind);
      out.put("txs", 0, new Map(txs), 16 * txs.size);
    }
  },
  timeout({ coordinator, txs }, { kind, tx }, out) {
    if (txs.get(tx) !== "prepared") return;
    if (kind === "inDoubt") out.send(coordinator, { kind: "inquire", tx });
    out.setTimer({ kind: "inDoubt", tx }, 20 * MILLISECOND);
  },
};

export default defineSystem({
  name: "commit",
  summary: "Two-phase commit with presumed abort",
  settings: { participants: count(2, "The number of participants.", { min: 1, fuzzValues: [2, 3] }) },
  build({ settings, add }) {
    const members: Address[] = [];
    const address = add("coordinator", { machine: coordinator, config: members, hasDisk: true });
    for (let i = 0; i < settings.participants; i++)
      members.push(add("participant", { machine: participant, config: address, hasDisk: true }));
    return { coordinator: address };
  },
  operations: {
    transact: {
      description: "Runs one transaction on all participants.",
      *run({ topology, id }) {
        const reply = yield* ask<Outcome>(topology.coordinator, { kind: "begin", tx: id }, 100 * MILLISECOND);
        return reply === undefined ? unknown() : reply.kind === "commit" ? ok() : failed();
      },
    },
  },
  mayCrash: ({ participants }) => ({ coordinator: 1, participant: participants }),
  mustRecover: { withinNanos: 10_000 * MILLISECOND },
  invariants: {
    atomicity: always("if one participant commits, all others can commit", { participant }, (live) => {
      for (const { name, state } of live.participant)
        for (const [tx, status] of state.txs) {
          if (status !== "commit") continue;
          const other = live.participant.find((each) => (each.state.txs.get(tx) ?? "abort") === "abort");
          if (other) return `${name} committed transaction ${tx}, but ${other.name} is not prepared`;
        }
      return true;
    }),
    termination: eventually("no participant stays in doubt", { participant }, (live) =>
      live.participant.every(({ state }) => ![...state.txs.values()].includes("prepared")),
    ),
  },
});
