/**
 * Two-phase commit with presumed abort (Gray, 1978; Mohan, Lindsay and Obermarck, 1986).
 *
 * 1. `prepare`, `yes` or `no`: each participant votes. A yes vote promises that the participant can commit
 *    even after a crash, so the participant first makes the transaction durable.
 * 2. `commit` or `abort`: the coordinator commits if all voted yes, and first makes that decision durable.
 *    An abort needs no record, because a transaction without a record is presumed to have aborted.
 *
 * A participant that has voted yes is in doubt. It may not decide alone, so it sends `inquire` until it learns
 * the outcome, and blocks while the coordinator is down.
 *
 * The network must not duplicate messages: the coordinator would take a second `begin` for a new transaction.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import type { Address, Effects, Machine } from "../../sim/machine.ts";
import { MILLISECOND } from "../../sim/units.ts";
import { defineSystem } from "../system/definition.ts";
import { always, eventually } from "../system/invariant-forms.ts";
import { ask, failed, ok, replyTo, unknown } from "../system/requests.ts";
import { count } from "../system/settings.ts";

const VOTE_TIMEOUT_NANOS = 30 * MILLISECOND;
const INQUIRY_INTERVAL_NANOS = 20 * MILLISECOND;
const REQUEST_TIMEOUT_NANOS = 100 * MILLISECOND;
const RECORD_BYTES = 16;
/** A participant votes no on one transaction in this many, as if it had a lock conflict. */
const CONFLICT_ODDS = 10;

type Outcome = "commit" | "abort";

interface Message {
  readonly kind: "begin" | "prepare" | "yes" | "no" | "inquire" | Outcome;
  readonly tx: number;
}

interface Timer {
  readonly kind: "synced" | "voteTimeout" | "inDoubt";
  readonly tx: number;
}

interface Coordinator {
  readonly participants: readonly Address[];
  /** The transactions whose outcome has not been announced. */
  readonly open: Map<number, { readonly client: Address; readonly begin: Message; votes: number }>;
}

const coordinator: Machine<readonly Address[], Coordinator, Message, Timer> = {
  start: (participants) => ({ participants, open: new Map() }),

  receive(state, from, message, out) {
    const { kind, tx } = message;
    const open = state.open.get(tx);
    switch (kind) {
      case "begin":
        state.open.set(tx, { client: from, begin: message, votes: 0 });
        for (const to of state.participants) out.send(to, { kind: "prepare", tx });
        return out.setTimer({ kind: "voteTimeout", tx }, VOTE_TIMEOUT_NANOS);
      case "yes":
        if (open === undefined) return;
        open.votes++;
        if (open.votes < state.participants.length) return;
        out.cancelTimer({ kind: "voteTimeout", tx });
        out.put("commits", tx, true, RECORD_BYTES);
        return out.sync({ kind: "synced", tx });
      case "no":
        if (open === undefined) return;
        out.cancelTimer({ kind: "voteTimeout", tx });
        return announce(state, tx, "abort", out);
      case "inquire":
        if (open !== undefined) return;
        if (out.get("commits", tx) === undefined) return out.send(from, { kind: "abort", tx });
        // The previous incarnation may have crashed before its sync, leaving the record only in the cache.
        return out.sync({ kind: "synced", tx });
    }
  },

  timeout: (state, { kind, tx }, out) => announce(state, tx, kind === "synced" ? "commit" : "abort", out),
};

function announce(state: Coordinator, tx: number, kind: Outcome, out: Effects<Message, Timer>): void {
  for (const to of state.participants) out.send(to, { kind, tx });
  const open = state.open.get(tx);
  if (open !== undefined) out.send(open.client, replyTo(open.begin, { kind, tx }));
  state.open.delete(tx);
}

type Status = "prepared" | Outcome;

interface ParticipantConfig {
  readonly coordinator: Address;
  readonly mutation: string | undefined;
}

interface Participant extends ParticipantConfig {
  /** The disk has a copy. A transaction that the participant refused has no entry. */
  readonly txs: Map<number, Status>;
}

const participant: Machine<ParticipantConfig, Participant, Message, Timer> = {
  start(config, out) {
    const txs = new Map(out.get("txs", 0) as Participant["txs"] | undefined);
    for (const [tx, status] of txs)
      if (status === "prepared") out.setTimer({ kind: "inDoubt", tx }, INQUIRY_INTERVAL_NANOS);
    return { ...config, txs };
  },

  receive(state, from, { kind, tx }, out) {
    switch (kind) {
      case "prepare":
        if (out.choose(CONFLICT_ODDS) === 0) return out.send(from, { kind: "no", tx });
        record(state, tx, "prepared", out);
        out.setTimer({ kind: "inDoubt", tx }, INQUIRY_INTERVAL_NANOS);
        if (state.mutation === "votesBeforeSync") return out.send(from, { kind: "yes", tx });
        return out.sync({ kind: "synced", tx });
      case "commit":
      case "abort":
        if (state.txs.get(tx) !== "prepared") return;
        // No sync is needed. If this write is lost, the participant is in doubt again and inquires.
        record(state, tx, kind, out);
        return out.cancelTimer({ kind: "inDoubt", tx });
    }
  },

  timeout(state, { kind, tx }, out) {
    if (kind === "synced") return out.send(state.coordinator, { kind: "yes", tx });
    out.send(state.coordinator, { kind: "inquire", tx });
    out.setTimer({ kind: "inDoubt", tx }, INQUIRY_INTERVAL_NANOS);
  },
};

function record({ txs }: Participant, tx: number, status: Status, out: Effects<Message, Timer>): void {
  txs.set(tx, status);
  out.put("txs", 0, new Map(txs), RECORD_BYTES);
}

export const twoPhaseCommit = defineSystem({
  name: "two-phase-commit",
  summary: "Two-phase commit with presumed abort, for teaching",
  settings: { participants: count(2, "Number of participants.", { min: 1, fuzzValues: [2, 3] }) },

  build({ settings, mutation, add }) {
    const participants: Address[] = [];
    const address = add("coordinator", { machine: coordinator, config: participants, hasDisk: true });
    const config = { coordinator: address, mutation };
    while (participants.length < settings.participants)
      participants.push(add("participant", { machine: participant, config, hasDisk: true }));
    return { coordinator: address };
  },

  operations: {
    transact: {
      description: "Run one transaction on all participants.",
      *run({ topology, id }) {
        const reply = yield* ask<Message>(
          topology.coordinator,
          { kind: "begin", tx: id },
          REQUEST_TIMEOUT_NANOS,
        );
        if (reply === undefined) return unknown();
        return reply.kind === "commit" ? ok() : failed();
      },
    },
  },

  invariants: {
    atomicity: always("if one participant commits, all others can commit", { participant }, (live) => {
      for (const { name, state } of live.participant)
        for (const [tx, status] of state.txs) {
          if (status !== "commit") continue;
          const other = live.participant.find((each) => (each.state.txs.get(tx) ?? "abort") === "abort");
          if (other !== undefined) return `${name} committed transaction ${tx}, but ${other.name} cannot`;
        }
      return true;
    }),
    termination: eventually("no participant stays in doubt", { participant }, (live) => {
      const inDoubt = live.participant.find(({ state }) => [...state.txs.values()].includes("prepared"));
      return inDoubt === undefined || `${inDoubt.name} is still in doubt`;
    }),
  },

  mutations: {
    votesBeforeSync: {
      description: "a participant votes yes without making the transaction durable",
      breaks: ["atomicity"],
    },
  },

  mayCrash: ({ participants }) => ({ coordinator: 1, participant: participants }),
  mustRecover: {},

  explore: {
    defaults: { clients: 1, operations: 1, crashes: 1, timeouts: 1 },
    symmetric: ["participant"],
    unorderedCollections: true,
  },
});
