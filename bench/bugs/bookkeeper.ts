/**
 * A log of BookKeeper ledgers. The broker that owns the log adds entries to its ledger, and confirms them in
 * order once a quorum of bookies has stored them. When its session expires, the next owner recovers that
 * ledger: it fences the bookies, reads forward until an entry is missing, and closes the ledger there.
 *
 * `unfencedRecoveryReads`: Vanlightly, "Existing fencing not enough to prevent data loss",
 * https://github.com/apache/bookkeeper/issues/2614, fixed by pull request 2616. The bookies that answer the
 * fence request need not be those that report an entry as missing. An unfenced bookie can report the entry as
 * missing and store it afterwards, so the old owner confirms an entry beyond the end of the closed ledger. In
 * the corrected version, a recovery read also fences the bookie.
 *
 * Every entry goes to all bookies, and the ack quorum is a majority. Retransmission replaces ensemble
 * changes. Recovery handles one entry at a time. Entries have no payload, because a ledger has one writer.
 * One process that never crashes replaces ZooKeeper, and closes a ledger and creates the next in one step.
 */

import { type Address, type Effects, jitter, type Machine, MILLISECOND, type Nanos } from "bokisim/kernel";
import type { ChecksWithMemory } from "bokisim/system";
import { askAll, count, defineSystem, ok, replyTo, time, unknown } from "bokisim/system";

const WRITE_BYTES = 512;

/** `confirmed` is the number of entries that the writer has confirmed, which is BookKeeper's LAC plus one. */
type Request = { readonly ledger: number } & (
  | { readonly kind: "add"; readonly entry: number; readonly confirmed: number }
  | { readonly kind: "fence" }
  | { readonly kind: "read" | "writeBack"; readonly entry: number }
);
type Response = { readonly ledger: number } & (
  | { readonly kind: "fenced"; readonly confirmed: number }
  | { readonly kind: "added" | "rejected" | "found" | "missing" | "writtenBack"; readonly entry: number }
);
/** A session has the number of the ledger that it creates. The number 0 means no session or no ledger. */
type SessionMessage = { readonly session: number } & (
  | { readonly kind: "heartbeat" | "expired" | "created" }
  | { readonly kind: "granted"; readonly openLedger: number }
  | { readonly kind: "close"; readonly length: number }
);
type Message =
  { readonly kind: "append" } | { readonly kind: "appended" } | Request | Response | SessionMessage;
type Out = Effects<Message>;

type Observation = {
  readonly kind: "confirmed" | "closed";
  readonly ledger: number;
  readonly length: number;
};

interface Config {
  readonly brokers: readonly Address[];
  readonly bookies: readonly Address[];
  readonly store: Address;
  readonly sessionTimeout: Nanos;
  readonly mutation: string | undefined;
}

type Store = { readonly config: Config; session: number; isOwned: boolean; openLedger: number };

const store: Machine<Config, Store, Message> = {
  start: (config) => ({ config, session: 0, isOwned: false, openLedger: 0 }),

  receive(state, from, message, out) {
    if (message.kind !== "heartbeat" && message.kind !== "close") return;
    const { session } = message;
    if (session === 0) {
      if (state.isOwned) return;
      // A grant is sent only once, so a restarted broker cannot write to a ledger a second time.
      state.isOwned = true;
      out.send(from, { kind: "granted", session: ++state.session, openLedger: state.openLedger });
      out.setTimer("expiry", state.config.sessionTimeout);
    } else if (session !== state.session || !state.isOwned) {
      out.send(from, { kind: "expired", session });
    } else if (message.kind === "close") {
      if (state.openLedger !== session)
        out.observe?.({
          kind: "closed",
          ledger: state.openLedger,
          length: message.length,
        } satisfies Observation);
      state.openLedger = session;
      out.send(from, { kind: "created", session });
    } else {
      out.setTimer("expiry", state.config.sessionTimeout);
    }
  },

  timeout(state) {
    state.isOwned = false;
  },
};

type Journaled = { readonly kind: "journaled"; readonly to: Address; readonly response: Response };

const bookie: Machine<Config, { readonly config: Config }, Request | Response, Journaled> = {
  start: (config) => ({ config }),

  receive({ config }, from, message, out) {
    const { ledger } = message;
    const entries = `ledger-${ledger}`;
    const isFenced = out.get("fenced", ledger) === true;
    const confirmed = (out.get("confirmed", ledger) as number | undefined) ?? 0;
    // Every response waits for a sync, because it may depend on an earlier write that is not yet durable.
    const respond = (response: Response) => out.sync({ kind: "journaled", to: from, response });
    if (message.kind === "fence") {
      if (!isFenced) out.put("fenced", ledger, true, WRITE_BYTES);
      respond({ kind: "fenced", ledger, confirmed });
    } else if (message.kind === "read") {
      if (!isFenced && config.mutation !== "unfencedRecoveryReads")
        out.put("fenced", ledger, true, WRITE_BYTES);
      respond({ kind: out.get(entries, message.entry) ? "found" : "missing", ledger, entry: message.entry });
    } else if (message.kind === "writeBack") {
      out.put(entries, message.entry, true, WRITE_BYTES);
      respond({ kind: "writtenBack", ledger, entry: message.entry });
    } else if (message.kind === "add") {
      if (!isFenced) out.put(entries, message.entry, true, WRITE_BYTES);
      if (!isFenced && message.confirmed > confirmed)
        out.put("confirmed", ledger, message.confirmed, WRITE_BYTES);
      respond({ kind: isFenced ? "rejected" : "added", ledger, entry: message.entry });
    }
  },

  timeout(_state, { to, response }, out) {
    out.send(to, response);
  },
};

type Recovering = {
  readonly kind: "recovering";
  readonly request: Request;
  responses: Record<Address, Response>;
};
type Pending = { readonly client: Address; readonly reply: Message; readonly acks: Record<Address, true> };
/** `pending[0]` is the entry with the number `confirmed`. */
type Writing = { readonly kind: "writing"; confirmed: number; readonly pending: Pending[] };

interface Broker {
  readonly config: Config;
  session: number;
  role:
    | { readonly kind: "standby" }
    | Recovering
    | { readonly kind: "closing"; readonly length: number }
    | Writing;
}

const broker: Machine<Config, Broker, Message> = {
  start(config, out) {
    // Brokers do not start at the same instant, so any of them can become the first owner.
    out.setTimer("tick", 1 + jitter(out, tickInterval(config)));
    return { config, session: 0, role: { kind: "standby" } };
  },

  receive(state, from, message, out) {
    const { role, session } = state;
    if (message.kind === "append") {
      if (role.kind !== "writing") return;
      const length = role.pending.push({
        client: from,
        reply: replyTo(message, { kind: "appended" }),
        acks: {},
      });
      sendAdd(state, role, length - 1, out);
    } else if (message.kind === "granted") {
      if (message.session <= session) return;
      state.session = message.session;
      if (message.openLedger === 0) close(state, 0, out);
      else recover(state, { kind: "fence", ledger: message.openLedger }, out);
    } else if (message.kind === "created") {
      if (message.session === session && role.kind === "closing")
        state.role = { kind: "writing", confirmed: 0, pending: [] };
    } else if (message.kind === "expired" || message.kind === "rejected") {
      if (("ledger" in message ? message.ledger : message.session) !== session) return;
      state.session = 0;
      state.role = { kind: "standby" };
    } else if (message.kind === "added") {
      if (role.kind === "writing" && message.ledger === session)
        onAdded(state, role, from, message.entry, out);
    } else if (role.kind === "recovering" && "ledger" in message && message.ledger === role.request.ledger) {
      onRecoveryResponse(state, role, from, message as Response, out);
    }
  },

  timeout(state, _timer, out) {
    const { config, role, session } = state;
    out.send(config.store, { kind: "heartbeat", session });
    out.setTimer("tick", tickInterval(config));
    if (role.kind === "closing") close(state, role.length, out);
    else if (role.kind === "recovering") sendToBookies(state, role.request, role.responses, out);
    else if (role.kind === "writing")
      for (const index of role.pending.keys()) sendAdd(state, role, index, out);
  },
};

function sendAdd(state: Broker, { confirmed, pending }: Writing, index: number, out: Out): void {
  const request: Request = { kind: "add", ledger: state.session, entry: confirmed + index, confirmed };
  sendToBookies(state, request, pending[index]!.acks, out);
}

function onAdded(state: Broker, role: Writing, from: Address, entry: number, out: Out): void {
  const pending = role.pending[entry - role.confirmed];
  if (pending === undefined) return;
  pending.acks[from] = true;
  while (Object.keys(role.pending[0]?.acks ?? {}).length >= ackQuorumOf(state)) {
    const { client, reply } = role.pending.shift()!;
    role.confirmed++;
    out.observe?.({ kind: "confirmed", ledger: state.session, length: role.confirmed } satisfies Observation);
    out.send(client, reply);
  }
}

function onRecoveryResponse(
  state: Broker,
  role: Recovering,
  from: Address,
  response: Response,
  out: Out,
): void {
  const { request, responses } = role;
  const { ledger } = request;
  const record = (): number => Object.keys(Object.assign(responses, { [from]: response })).length;
  // Any set of this many bookies intersects every ack quorum.
  const coverage = state.config.bookies.length - ackQuorumOf(state) + 1;
  if (request.kind === "fence") {
    if (response.kind !== "fenced" || record() < coverage) return;
    const entry = Math.max(...Object.values(responses).map((r) => (r.kind === "fenced" ? r.confirmed : 0)));
    recover(state, { kind: "read", ledger, entry }, out);
  } else if (response.kind !== "fenced" && response.entry === request.entry) {
    const { entry } = request;
    if (request.kind === "writeBack") {
      if (response.kind === "writtenBack" && record() >= ackQuorumOf(state))
        recover(state, { kind: "read", ledger, entry: entry + 1 }, out);
    } else if (response.kind === "found") {
      recover(state, { kind: "writeBack", ledger, entry }, out);
    } else if (response.kind === "missing" && record() >= coverage) {
      close(state, entry, out);
    }
  }
}

function recover(state: Broker, request: Request, out: Out): void {
  state.role = { kind: "recovering", request, responses: {} };
  sendToBookies(state, request, {}, out);
}

function close(state: Broker, length: number, out: Out): void {
  state.role = { kind: "closing", length };
  out.send(state.config.store, { kind: "close", session: state.session, length });
}

function sendToBookies({ config }: Broker, request: Request, responded: object, out: Out): void {
  for (const address of config.bookies) if (!(address in responded)) out.send(address, request);
}

const ackQuorumOf = ({ config }: Broker): number => Math.floor(config.bookies.length / 2) + 1;
const tickInterval = ({ sessionTimeout }: Config): Nanos => Math.ceil(sessionTimeout / 3);

export default defineSystem({
  name: "bugs-bookkeeper",
  summary: "A log of BookKeeper ledgers, with fencing and ledger recovery",
  settings: {
    brokers: count(2, "The number of brokers.", { min: 2, fuzzValues: [2, 3] }),
    bookies: count(3, "The number of bookies.", { min: 3, fuzzValues: [3, 5] }),
    sessionTimeout: time(600 * MILLISECOND, "How long the store waits for the owner's heartbeat."),
  },
  startUpNanos: ({ sessionTimeout }) => sessionTimeout,
  mayCrash: ({ brokers, bookies }) => ({ broker: brokers, bookie: bookies }),
  build({ settings, mutation, add }): Config {
    const brokers: Address[] = [];
    const bookies: Address[] = [];
    const config = { brokers, bookies, store: -1, sessionTimeout: settings.sessionTimeout, mutation };
    config.store = add("store", { machine: store, config });
    for (let i = 0; i < settings.brokers; i++) brokers.push(add("broker", { machine: broker, config }));
    for (let i = 0; i < settings.bookies; i++)
      bookies.push(add("bookie", { machine: bookie, config, hasDisk: true }));
    return config;
  },
  operations: {
    append: {
      description: "Sends an entry to every broker, and waits until an owner has confirmed it.",
      *run({ topology }) {
        const requests = topology.brokers.map((to) => ({ to, message: { kind: "append" } }));
        const replies = yield* askAll(requests, topology.sessionTimeout, 1);
        return replies.some((reply) => reply !== undefined) ? ok() : unknown();
      },
    },
  },
  invariants: { durability: "a closed ledger includes every entry that its writer confirms" },
  // The invariant uses observations because a broker forgets its confirmations when it loses the log.
  check({ reportViolation }): ChecksWithMemory<Observation> {
    const seen: Record<Observation["kind"], Record<number, number>> = { confirmed: {}, closed: {} };
    return {
      observe(_at, { kind, ledger, length }) {
        seen[kind][ledger] = length;
        const [confirmed, closed] = [seen.confirmed[ledger] ?? 0, seen.closed[ledger]];
        if (closed !== undefined && confirmed > closed)
          reportViolation("durability", `ledger ${ledger} was closed without the confirmed entry ${closed}`);
      },
      memory: () => seen,
    };
  },
  mutations: { unfencedRecoveryReads: "a recovery read does not fence the bookie" },
});
