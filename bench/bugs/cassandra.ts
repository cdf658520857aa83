/**
 * Cassandra's lightweight transactions (Paxos v1) on one row. A coordinator prepares a ballot, finishes any
 * proposal that is in progress, reads the row, and then proposes and commits its update.
 *
 * `skipsEmptyProposal`: CASSANDRA-12126, "CAS reads inconsistencies",
 * https://issues.apache.org/jira/browse/CASSANDRA-12126. A serial read proposes nothing, and neither does a
 * compare-and-set whose condition is false. Such an operation can miss a timed-out write that a minority has
 * accepted, and a later operation can still finish that write. In the corrected version, these operations
 * propose an empty update, which supersedes the write. An empty update is neither committed nor finished.
 *
 * Linearizability allows a timed-out write to take effect at any later time, so it does not expose this bug.
 * `noResurrection` is the stronger property that the regression tests of the fix assert.
 *
 * Each client is its own coordinator, so a write proposes nothing after it has returned. An update replaces
 * the whole row, so a replica's most recent commit is also its data. Every phase uses a majority of a fixed
 * set of replicas. Paxos state never expires, and there are no hints or read repairs.
 */

import { type Address, type HistoryEvent, type Machine, MILLISECOND, type Nanos } from "bokisim/kernel";
import type { Step } from "bokisim/system";
import {
  askAll,
  count,
  defineSystem,
  failed,
  history,
  jitter,
  now,
  ok,
  replyTo,
  sleep,
  time,
  unknown,
} from "bokisim/system";

const WRITE_BYTES = 256;
const ATTEMPTS_MAX = 8;

/** The ID of the operation makes a ballot unique, like the random part of a time UUID. */
type Ballot = { readonly micros: number; readonly id: number };
/** `writer` is the ID of the operation that wrote this version. */
type Row = { readonly version: number; readonly writer: number };
/** A proposal without a row is an empty update. */
type Proposal = { readonly ballot: Ballot; readonly row: Row | undefined };
type Commit = { readonly ballot: Ballot; readonly row: Row };
type PaxosState = { readonly promised: Ballot; readonly accepted: Proposal; readonly committed: Commit };

type Request =
  | { readonly kind: "prepare"; readonly ballot: Ballot }
  | { readonly kind: "read" }
  | { readonly kind: "propose"; readonly proposal: Proposal }
  | { readonly kind: "commit"; readonly commit: Commit };

interface Responses {
  readonly prepare: { readonly kind: "promise" | "refused" } & PaxosState;
  readonly read: { readonly kind: "data"; readonly committed: Commit };
  readonly propose: { readonly kind: "accepted" | "refused" };
  readonly commit: { readonly kind: "committed" };
}
type Response = Responses[Request["kind"]];
/** `unsynced` maps the number of each sync in progress to the response that waits for it. */
type Replica = { paxos: PaxosState; syncs: number; readonly unsynced: Map<number, [Address, Response]> };

const NO_BALLOT: Ballot = { micros: 0, id: -1 };
const INITIAL: PaxosState = {
  promised: NO_BALLOT,
  accepted: { ballot: NO_BALLOT, row: undefined },
  committed: { ballot: NO_BALLOT, row: { version: 0, writer: -1 } },
};

const isAfter = (a: Ballot, b: Ballot): boolean => (a.micros - b.micros || a.id - b.id) > 0;
const latestOf = <P extends Proposal>(proposals: readonly P[]): P =>
  proposals.reduce((a, b) => (isAfter(b.ballot, a.ballot) ? b : a));

const replica: Machine<undefined, Replica, Request | Response, number> = {
  start: (_config, out) => ({
    paxos: (out.get("paxos", 0) as PaxosState | undefined) ?? INITIAL,
    syncs: 0,
    unsynced: new Map(),
  }),

  receive(state, from, message, out) {
    const { promised, committed } = state.paxos;
    const save = (change: Partial<PaxosState>): void => {
      state.paxos = { ...state.paxos, ...change };
      out.put("paxos", 0, state.paxos, WRITE_BYTES);
    };
    // Every response waits for a sync, because it may depend on an earlier write that is not yet durable.
    const respond = (response: Response): void => {
      state.unsynced.set(++state.syncs, [from, replyTo(message, response)]);
      out.sync(state.syncs);
    };
    if (message.kind === "prepare") {
      const isPromised = isAfter(message.ballot, promised);
      if (isPromised) save({ promised: message.ballot });
      respond({ kind: isPromised ? "promise" : "refused", ...state.paxos });
    } else if (message.kind === "read") {
      respond({ kind: "data", committed });
    } else if (message.kind === "propose") {
      const isAccepted = !isAfter(promised, message.proposal.ballot);
      if (isAccepted) save({ promised: message.proposal.ballot, accepted: message.proposal });
      respond({ kind: isAccepted ? "accepted" : "refused" });
    } else if (message.kind === "commit") {
      if (isAfter(message.commit.ballot, committed.ballot)) save({ committed: message.commit });
      respond({ kind: "committed" });
    }
  },

  timeout(state, sync, out) {
    const [to, response] = state.unsynced.get(sync)!;
    state.unsynced.delete(sync);
    out.send(to, response);
  },
};

interface Topology {
  readonly replicas: readonly Address[];
  readonly requestTimeout: Nanos;
  readonly backoff: Nanos;
  readonly mutation: string | undefined;
}

/** Sends a request to every replica. Returns the responses of a majority, or undefined after a timeout. */
function* askQuorum<R extends Request>(
  { replicas, requestTimeout }: Topology,
  message: R,
): Step<Responses[R["kind"]][] | undefined> {
  const majority = Math.floor(replicas.length / 2) + 1;
  const requests = replicas.map((to) => ({ to, message }));
  const results = yield* askAll<Responses[R["kind"]]>(requests, requestTimeout, majority);
  const responses = results.filter((response) => response !== undefined);
  return responses.length < majority ? undefined : responses;
}

function* readRow(topology: Topology): Step<Row | undefined> {
  const responses = yield* askQuorum(topology, { kind: "read" });
  return responses && latestOf(responses.map(({ committed }) => committed)).row;
}

function* propose(topology: Topology, proposal: Proposal): Step<"accepted" | "refused" | "timedOut"> {
  const responses = yield* askQuorum(topology, { kind: "propose", proposal });
  if (responses === undefined) return "timedOut";
  return responses.every(({ kind }) => kind === "accepted") ? "accepted" : "refused";
}

function* commit(topology: Topology, chosen: Commit): Step<boolean> {
  return (yield* askQuorum(topology, { kind: "commit", commit: chosen })) !== undefined;
}

/** The result of a successful operation: the row that it read, and the row that it wrote, if any. */
type Result = { readonly read: Row; readonly written: Row | undefined };

/** Runs one transaction, which writes the next version if the current version is `expected`. */
function* transact(topology: Topology, id: number, expected: number | undefined) {
  let highestMicros = 0;
  let isContended = false;
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    if (isContended) yield* sleep(yield* jitter(topology.backoff));
    const ballot = { micros: Math.max(Math.floor((yield* now()) / 1000), highestMicros + 1), id };
    const promises = yield* askQuorum(topology, { kind: "prepare", ballot });
    if (promises === undefined) return failed();
    highestMicros = Math.max(...promises.map(({ promised }) => promised.micros));
    isContended = promises.some(({ kind }) => kind === "refused");
    if (isContended) continue;

    const inProgress = latestOf(promises.map(({ accepted }) => accepted));
    const mostRecent = latestOf(promises.map(({ committed }) => committed));
    if (inProgress.row !== undefined && isAfter(inProgress.ballot, mostRecent.ballot)) {
      const refreshed = { ballot, row: inProgress.row };
      const outcome = yield* propose(topology, refreshed);
      isContended = outcome === "refused";
      if (isContended) continue;
      if (outcome === "timedOut" || !(yield* commit(topology, refreshed))) return failed();
      // A ballot has only one proposal, so the operation itself needs a new ballot.
      continue;
    }
    // A majority must store the previous update before a new proposal replaces it in the Paxos state.
    const needsRepair = promises.some(({ committed }) => isAfter(mostRecent.ballot, committed.ballot));
    if (needsRepair && !(yield* commit(topology, mostRecent))) return failed();

    const read = yield* readRow(topology);
    if (read === undefined) return failed();
    const written = read.version === expected ? { version: expected + 1, writer: id } : undefined;
    const result: Result = { read, written };
    if (written === undefined && topology.mutation === "skipsEmptyProposal") return ok(result);
    const outcome = yield* propose(topology, { ballot, row: written });
    if (written !== undefined) {
      // Another coordinator may finish this proposal even if some replicas refused it, so there is no retry.
      const isCommitted = outcome === "accepted" && (yield* commit(topology, { ballot, row: written }));
      return isCommitted ? ok(result) : unknown();
    }
    if (outcome !== "refused") return outcome === "accepted" ? ok(result) : failed();
    isContended = true;
  }
  return failed();
}

/** Returns the rows in the result of an event, oldest first. */
function rowsOf(event: HistoryEvent): Row[] {
  if (event.type !== "ok") return [];
  const { read, written } = event.value as Result;
  return written === undefined ? [read] : [read, written];
}

function checkVersions(events: readonly HistoryEvent[]): true | string {
  const writers = new Map<number, number>();
  const minimums = new Map<number, number>();
  let latest = 0;
  for (const event of events) {
    if (event.type === "invoke") minimums.set(event.operation, latest);
    for (const { version, writer } of rowsOf(event)) {
      if ((writers.get(version) ?? writer) !== writer) return `version ${version} has two writers`;
      if (version < minimums.get(event.operation)!)
        return `operation ${event.operation} read the stale version ${version}`;
      writers.set(version, writer);
      latest = Math.max(latest, version);
    }
  }
  return true;
}

function checkNoResurrection(events: readonly HistoryEvent[]): true | string {
  const versionsByWriter = new Map(events.flatMap(rowsOf).map(({ version, writer }) => [writer, version]));
  const minimums = new Map<number, number>();
  const writers = new Map<number, number>();
  // The latest version that took effect, at any time, among the writes that have ended without success.
  let latest = 0;
  for (const event of events) {
    if (event.type === "invoke") {
      minimums.set(event.operation, latest);
      if (event.name === "cas") writers.set(event.operation, event.value as number);
    } else if (event.type !== "ok") {
      const writer = writers.get(event.operation);
      if (writer !== undefined) latest = Math.max(latest, versionsByWriter.get(writer) ?? 0);
    } else if ((event.value as Result).read.version < minimums.get(event.operation)!) {
      return `version ${minimums.get(event.operation)} took effect, although operation ${event.operation} missed it after its write had ended`;
    }
  }
  return true;
}

export default defineSystem({
  name: "bugs-cassandra",
  summary: "Cassandra's lightweight transactions on one row",
  settings: {
    replicas: count(3, "The replication factor.", { min: 3, fuzzValues: [3, 5] }),
    requestTimeout: time(2000 * MILLISECOND, "How long a coordinator waits for a majority in each phase."),
    backoff: time(100 * MILLISECOND, "The longest time that a coordinator sleeps after a refusal."),
  },
  mayCrash: ({ replicas }) => ({ replica: replicas }),
  build: ({ settings, mutation, add }): Topology => ({
    replicas: Array.from({ length: settings.replicas }, () =>
      add("replica", { machine: replica, config: undefined, hasDisk: true }),
    ),
    requestTimeout: settings.requestTimeout,
    backoff: settings.backoff,
    mutation,
  }),
  operations: {
    cas: {
      description: "Reads the row at QUORUM, and then writes the next version if the row has not changed.",
      input: ({ id }) => id,
      *run({ topology, id }) {
        const row = yield* readRow(topology);
        return row === undefined ? failed() : yield* transact(topology, id, row.version);
      },
    },
    read: {
      description: "Reads the row at SERIAL.",
      *run({ topology, id }) {
        return yield* transact(topology, id, undefined);
      },
    },
  },
  invariants: {
    versionOrder: history(
      "each version has one writer, and no operation reads an older version than an earlier one returned",
      checkVersions,
    ),
    noResurrection: history(
      "a timed-out write never takes effect if an operation that began after the timeout has missed it",
      checkNoResurrection,
    ),
  },
  mutations: {
    skipsEmptyProposal: "a serial read or a compare-and-set whose condition is false proposes nothing",
  },
});
