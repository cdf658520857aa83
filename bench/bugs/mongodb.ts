/**
 * A MongoDB replica set, after Zhou and Mu, "Fault-Tolerant Replication with Pull-Based Consensus in MongoDB",
 * NSDI 2021. Elections follow Raft, but each secondary pulls the oplog from a sync source that it chooses.
 *
 * `adoptsAnyCommitPoint`: SERVER-27123 and SERVER-39367, and the action `LearnCommitPoint` in early versions
 * of the RaftMongo TLA+ specification. A node adopts any newer commit point from a heartbeat, even if its own
 * oplog is on another branch of history. It then treats entries as majority-committed that it later rolls
 * back. The corrected version requires the commit point of a heartbeat to have the term of the node's last
 * entry, and caps the commit point of a sync source at that entry (SERVER-39831).
 *
 * An index replaces the timestamp of an optime. Secondaries poll instead of tailing a cursor, receive all
 * missing entries in one batch, and report their positions directly to the primary. There are no dry-run
 * elections and no catch-up phase, and a primary steps down only when it learns of a later term.
 */

import { type Address, type Effects, jitter, type Machine, MILLISECOND, type Nanos } from "bokisim/kernel";
import {
  always,
  askAll,
  type ChecksWithMemory,
  count,
  defineSystem,
  ok,
  replyTo,
  time,
  unknown,
} from "bokisim/system";

const FETCH_INTERVAL = 50 * MILLISECOND;
const WRITE_BYTES = 512;

/** The term of each entry. A term has one primary, so an index and a term identify an entry. */
type Oplog = readonly number[];

/** An oplog index, counted from 1, and the term of the entry there. Optimes are ordered by term first. */
interface OpTime {
  readonly term: number;
  readonly index: number;
}

interface Durable {
  readonly term: number;
  readonly hasVoted: boolean;
  readonly oplog: Oplog;
}

type Heartbeat = {
  readonly kind: "heartbeat";
  readonly isPrimary: boolean;
  readonly last: OpTime;
  readonly commitPoint: OpTime;
};
/** A response repeats the optime of its fetch, so that the secondary can recognize a stale response. */
type FetchResponse = { readonly after: OpTime } & (
  | { readonly kind: "batch"; readonly entries: Oplog; readonly commitPoint: OpTime }
  | { readonly kind: "diverged"; readonly oplog: Oplog }
);
type Body =
  | Heartbeat
  | FetchResponse
  | { readonly kind: "fetch" | "updatePosition" | "requestVote"; readonly last: OpTime }
  | { readonly kind: "grantVote" };
type PeerMessage = Body & { readonly term: number };
type Message = { readonly kind: "write" } | { readonly kind: "committed" } | PeerMessage;

type Sync = { readonly kind: "synced"; readonly version: number };
type Timer = "election" | "heartbeat" | "fetch" | "silentSource" | Sync;
type Out = Effects<Message, Timer>;

/** A node has removed the entry `first` and all later ones. */
type Rollback = { readonly kind: "rollback"; readonly first: OpTime; readonly commitPoint: OpTime };

interface Config {
  readonly nodes: readonly Address[];
  readonly electionTimeout: Nanos;
  readonly mutation: string | undefined;
}

interface Primary {
  readonly kind: "primary";
  /** The index of the last entry of this term that each secondary has reported. */
  readonly positions: Record<Address, number>;
  waiting: { readonly index: number; readonly client: Address; readonly reply: Message }[];
}

interface Secondary {
  readonly kind: "secondary";
  primary?: Address;
  syncSource?: Address | undefined;
}

interface Node extends Durable {
  readonly config: Config;
  role: Primary | Secondary | { readonly kind: "candidate"; readonly votes: Address[] };
  /** The node treats each of its entries up to this optime as majority-committed. */
  commitPoint: OpTime;
  /** The number of disk writes since the node started, and the number of those that are durable. */
  version: number;
  syncedVersion: number;
  held: { readonly version: number; readonly to: Address; readonly message: PeerMessage }[];
}

const node: Machine<Config, Node, Message, Timer> = {
  start(config, out) {
    resetElectionTimer(config, out);
    out.setTimer("heartbeat", heartbeatInterval(config));
    return {
      ...(out.get("durable", 0) as Durable),
      config,
      role: { kind: "secondary" },
      commitPoint: { term: 0, index: 0 },
      version: 0,
      syncedVersion: 0,
      held: [],
    };
  },

  receive(state, from, message, out) {
    if (message.kind === "write") {
      if (state.role.kind !== "primary") return;
      persist(state, { oplog: [...state.oplog, state.term] }, out);
      const reply = replyTo(message, { kind: "committed" } as const);
      state.role.waiting.push({ index: state.oplog.length, client: from, reply });
    } else if (message.kind !== "committed") {
      if (message.term > state.term) enterTerm(state, message.term, out);
      onPeerMessage(state, from, message, out);
    }
  },

  timeout(state, timer, out) {
    if (timer === "election") {
      resetElectionTimer(state.config, out);
      persist(state, { term: state.term + 1, hasVoted: true }, out);
      state.role = { kind: "candidate", votes: [out.self] };
      sendToPeers(state, { kind: "requestVote", last: lastOf(state) }, out);
    } else if (timer === "heartbeat") {
      sendHeartbeats(state, out);
    } else if (timer === "fetch") {
      fetchFromSource(state, out);
    } else if (timer === "silentSource") {
      if (state.role.kind === "secondary") state.role.syncSource = undefined;
    } else {
      state.syncedVersion = Math.max(state.syncedVersion, timer.version);
      for (const { version, to, message } of state.held) {
        if (version <= state.syncedVersion) out.send(to, message);
      }
      state.held = state.held.filter(({ version }) => version > state.syncedVersion);
    }
  },
};

function onPeerMessage(state: Node, from: Address, message: PeerMessage, out: Out): void {
  const { role, oplog, commitPoint } = state;
  const isCurrent = message.term === state.term;
  switch (message.kind) {
    case "requestVote":
      if (!isCurrent || state.hasVoted || compare(message.last, lastOf(state)) < 0) return;
      persist(state, { hasVoted: true }, out);
      resetElectionTimer(state.config, out);
      send(state, from, { kind: "grantVote" }, out);
      return;
    case "grantVote":
      if (!isCurrent || role.kind !== "candidate" || role.votes.includes(from)) return;
      if (role.votes.push(from) > peersInMajority(state)) becomePrimary(state, out);
      return;
    case "heartbeat":
    case "updatePosition":
      if (role.kind === "primary") {
        // A report from an earlier term has no entry of this term. One from a later term has ended this role.
        if (message.last.term === state.term) onPosition(state, role, from, message.last.index, out);
      } else if (message.kind === "heartbeat") {
        onHeartbeat(state, from, message, out);
      }
      return;
    case "fetch": {
      const after = message.last;
      if (compare(after, lastOf(state)) > 0) return;
      if (!hasEntry(state, after)) send(state, from, { kind: "diverged", after, oplog }, out);
      else send(state, from, { kind: "batch", after, entries: oplog.slice(after.index), commitPoint }, out);
      return;
    }
    case "batch":
    case "diverged":
      if (
        role.kind === "secondary" &&
        role.syncSource === from &&
        compare(message.after, lastOf(state)) === 0
      )
        onFetchResponse(state, role, message, out);
      return;
  }
}

function onHeartbeat(state: Node, from: Address, message: Heartbeat & PeerMessage, out: Out): void {
  // One primary wrote all entries of a term, so equal terms put the node on the commit point's branch.
  const isOnBranch = message.commitPoint.term === lastOf(state).term;
  if (isOnBranch || state.config.mutation === "adoptsAnyCommitPoint") learn(state, message.commitPoint);

  const isFromPrimary = message.isPrimary && message.term === state.term;
  if (isFromPrimary) {
    state.role = { ...(state.role.kind === "secondary" && state.role), kind: "secondary", primary: from };
    resetElectionTimer(state.config, out);
  }
  // Any node that is ahead can be the sync source, but the primary is preferred.
  const { role } = state;
  if (role.kind !== "secondary" || role.syncSource === from) return;
  if (compare(message.last, lastOf(state)) > 0 && (isFromPrimary || role.syncSource === undefined)) {
    role.syncSource = from;
    out.setTimer("silentSource", state.config.electionTimeout);
    fetchFromSource(state, out);
  }
}

function onFetchResponse(state: Node, role: Secondary, response: FetchResponse, out: Out): void {
  const { oplog, commitPoint } = state;
  out.setTimer("silentSource", state.config.electionTimeout);
  if (response.kind === "diverged") {
    const common = oplog.findIndex((term, i) => term !== response.oplog[i]);
    out.observe?.({ kind: "rollback", first: opTimeAt(state, common + 1), commitPoint } satisfies Rollback);
    persist(state, { oplog: oplog.slice(0, common) }, out);
  } else {
    if (response.entries.length > 0) persist(state, { oplog: [...oplog, ...response.entries] }, out);
    const last = lastOf(state);
    learn(state, compare(response.commitPoint, last) < 0 ? response.commitPoint : last);
    if (response.entries.length === 0) return;
    if (role.primary !== undefined) send(state, role.primary, { kind: "updatePosition", last }, out);
  }
  fetchFromSource(state, out);
}

/** The primary need not wait for its own disk, because it sends only entries that are durable. */
function onPosition(state: Node, primary: Primary, from: Address, position: number, out: Out): void {
  primary.positions[from] = Math.max(primary.positions[from] ?? 0, position);
  const committed = Object.values(primary.positions).sort((a, b) => b - a)[peersInMajority(state) - 1];
  if (committed === undefined) return;
  learn(state, opTimeAt(state, committed));
  for (const { index, client, reply } of primary.waiting) {
    if (index <= committed) out.send(client, reply);
  }
  primary.waiting = primary.waiting.filter(({ index }) => index > committed);
}

function learn(state: Node, commitPoint: OpTime): void {
  if (compare(commitPoint, state.commitPoint) > 0) state.commitPoint = commitPoint;
}

function enterTerm(state: Node, term: number, out: Out): void {
  if (state.role.kind === "primary") resetElectionTimer(state.config, out);
  persist(state, { term, hasVoted: false }, out);
  state.role = { kind: "secondary" };
}

function becomePrimary(state: Node, out: Out): void {
  state.role = { kind: "primary", positions: {}, waiting: [] };
  out.cancelTimer("election");
  // Entries of earlier terms commit together with this no-op.
  persist(state, { oplog: [...state.oplog, state.term] }, out);
  sendHeartbeats(state, out);
}

function fetchFromSource(state: Node, out: Out): void {
  if (state.role.kind !== "secondary" || state.role.syncSource === undefined) return;
  send(state, state.role.syncSource, { kind: "fetch", last: lastOf(state) }, out);
  out.setTimer("fetch", FETCH_INTERVAL);
}

function sendHeartbeats(state: Node, out: Out): void {
  const { commitPoint, role } = state;
  const isPrimary = role.kind === "primary";
  sendToPeers(state, { kind: "heartbeat", isPrimary, last: lastOf(state), commitPoint }, out);
  out.setTimer("heartbeat", heartbeatInterval(state.config));
}

function persist(state: Node, change: Partial<Durable>, out: Out): void {
  const { term, hasVoted, oplog } = Object.assign(state, change);
  out.put("durable", 0, { term, hasVoted, oplog } satisfies Durable, WRITE_BYTES);
  out.sync({ kind: "synced", version: ++state.version });
}

/** Holds a message until the state that it describes is durable. */
function send(state: Node, to: Address, body: Body, out: Out): void {
  const message = { ...body, term: state.term };
  if (state.syncedVersion === state.version) out.send(to, message);
  else state.held.push({ version: state.version, to, message });
}

function sendToPeers(state: Node, body: Body, out: Out): void {
  for (const address of state.config.nodes) {
    if (address !== out.self) send(state, address, body, out);
  }
}

function resetElectionTimer({ electionTimeout }: Config, out: Out): void {
  out.setTimer("election", electionTimeout + jitter(out, electionTimeout));
}

const compare = (a: OpTime, b: OpTime): number => a.term - b.term || a.index - b.index;
const opTimeAt = ({ oplog }: Node, index: number): OpTime => ({ term: oplog[index - 1] ?? 0, index });
const lastOf = (state: Node): OpTime => opTimeAt(state, state.oplog.length);
const hasEntry = (state: Node, { term, index }: OpTime): boolean => opTimeAt(state, index).term === term;
const peersInMajority = ({ config }: Node): number => Math.floor(config.nodes.length / 2);
const heartbeatInterval = ({ electionTimeout }: Config): Nanos => Math.ceil(electionTimeout / 5);

export default defineSystem({
  name: "bugs-mongodb",
  summary: "A MongoDB replica set with pull-based replication",
  settings: {
    nodes: count(3, "The number of nodes. All of them vote.", { min: 3, fuzzValues: [3, 5] }),
    electionTimeout: time(500 * MILLISECOND, "The minimum election timeout. The maximum is twice as long."),
  },
  startUpNanos: ({ electionTimeout }) => 3 * electionTimeout,
  mayCrash: ({ nodes }) => ({ node: nodes }),
  build({ settings, mutation, add }): Config {
    const nodes: Address[] = [];
    const config = { nodes, electionTimeout: settings.electionTimeout, mutation };
    const onDisk = [["durable", 0, { term: 0, hasVoted: false, oplog: [] } satisfies Durable]] as const;
    for (let i = 0; i < settings.nodes; i++)
      nodes.push(add("node", { machine: node, config, hasDisk: true, onDisk }));
    return config;
  },
  operations: {
    write: {
      description: "Sends a write to every node, and waits until a primary has committed it on a majority.",
      *run({ topology }) {
        const requests = topology.nodes.map((to) => ({ to, message: { kind: "write" } }));
        const replies = yield* askAll(requests, topology.electionTimeout, 1);
        return replies.some((reply) => reply !== undefined) ? ok() : unknown();
      },
    },
  },
  invariants: {
    neverRollBackCommitted: "a node never rolls back an entry at or before its commit point",
    leaderCompleteness: always(
      "a primary has the commit point of each node in its own or an earlier term",
      { node },
      ({ node: all }) => {
        for (const { name, state } of all) {
          if (state.role.kind !== "primary") continue;
          const witness = all.find(
            ({ state: other }) => other.term <= state.term && !hasEntry(state, other.commitPoint),
          );
          if (witness)
            return `${name}, primary of term ${state.term}, lacks the commit point of ${witness.name}`;
        }
        return true;
      },
    ),
  },
  check: ({ reportViolation }): ChecksWithMemory<Rollback> => ({
    observe(_at, { first, commitPoint }) {
      if (compare(first, commitPoint) > 0) return;
      reportViolation(
        "neverRollBackCommitted",
        `a node rolled back entry ${first.index} of term ${first.term}, which it treated as committed`,
      );
    },
    memory: () => null,
  }),
  mutations: {
    adoptsAnyCommitPoint: "a node adopts a newer commit point from a heartbeat without checking its term",
  },
});
