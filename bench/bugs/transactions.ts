/**
 * Kafka transactions. For each record, a producer registers the partition with the transaction coordinator and
 * then writes to it. The producer's EndTxn request commits or aborts the transaction. The coordinator replies,
 * and writes a marker to each registered partition, which decides the producer's open records there.
 *
 * `keepsEpoch`: KAFKA-17754, from Kyle Kingsbury, "Jepsen: Bufstream 0.1.0", 2024,
 * https://jepsen.io/analyses/bufstream-0.1.0. A producer uses one epoch for all its transactions, so EndTxn
 * does not identify a transaction. The producer retries after a timeout, and a late copy can commit or abort
 * part of a later transaction. The corrected version increments the epoch at the end of every transaction, as
 * in KIP-890, "Transactions Server-Side Defense". It omits the implicit registration of partitions in that KIP.
 *
 * As in Bufstream, brokers have no state, and any broker serves any request. The coordinator and the partitions
 * stand for replicated storage and do not crash. Producers do not crash either, so the model has neither
 * InitProducerId nor transaction timeouts. A producer has one request in flight. Partitions discard duplicates
 * by sequence number, of markers as well as records, which excludes the other late messages in KIP-890.
 */

import { type Address, type Effects, type Machine, MILLISECOND, type Nanos, SECOND } from "bokisim/kernel";
import {
  ask,
  type ChecksWithMemory,
  count,
  defineSystem,
  eventually,
  type Operation,
  ok,
  replyTo,
  time,
  unknown,
} from "bokisim/system";

const BACKOFF_NANOS = 20 * MILLISECOND;
/** How many request timeouts a client waits for its transaction. */
const CLIENT_TIMEOUT_FACTOR = 5;

type Outcome = "commit" | "abort";
/** Only the invariant uses the ID of a transaction. To a partition, it is the content of a record. */
type Decided = { readonly kind: "decided"; readonly transaction: number; readonly outcome: Outcome };

interface Plan {
  readonly producer: Address;
  readonly partitions: readonly Address[];
}

type Transact = Omit<Decided, "kind"> & Plan & { readonly kind: "transact" };
type Command =
  | { readonly kind: "addPartition" | "produce"; readonly partition: Address; readonly transaction: number }
  | { readonly kind: "endTxn"; readonly outcome: Outcome };
/** A retry repeats the sequence number. The coordinator only copies it to the response. */
type Header = { readonly producer: Address; readonly sequence: number; readonly epoch: number };
type Request = Command & Header;
type Status = "done" | "concurrentTransactions" | "rejected";
type Response = Header & { readonly kind: Status };
type Marker = { readonly producer: Address; readonly sequence: number; readonly outcome: Outcome };

type Message =
  | Transact
  | { readonly kind: "finished" }
  | Request
  | Response
  | (Marker & { readonly kind: "writeMarker" | "markerWritten" });
type Out = Effects<Message>;

interface Config {
  readonly producers: readonly Address[];
  readonly brokers: readonly Address[];
  readonly coordinator: Address;
  readonly partitions: readonly Address[];
  readonly requestTimeout: Nanos;
  readonly mutation: string | undefined;
}

interface Producer {
  readonly config: Config;
  epoch: number;
  sequence: number;
  brokerIndex: number;
  /** The first transaction is in progress, and its first command is in flight. */
  readonly queue: { readonly client: Address; readonly request: Transact; readonly commands: Command[] }[];
}

const producer: Machine<Config, Producer, Message> = {
  start(config, out) {
    return { config, epoch: 0, sequence: 1, brokerIndex: config.producers.indexOf(out.self), queue: [] };
  },

  receive(state, from, message, out) {
    if (message.kind === "transact") {
      const { partitions, transaction, outcome } = message;
      const commands = partitions.flatMap((partition): Command[] => [
        { kind: "addPartition", partition, transaction },
        { kind: "produce", partition, transaction },
      ]);
      commands.push({ kind: "endTxn", outcome });
      state.queue.push({ client: from, request: message, commands });
      if (state.queue.length === 1) sendCommand(state, out);
    } else if (isResponse(message) && message.sequence === state.sequence) {
      onResponse(state, message, out);
    }
  },

  timeout(state, timer, out) {
    if (timer === "request") state.brokerIndex++;
    sendCommand(state, out);
  },
};

function sendCommand({ config, epoch, sequence, brokerIndex, queue }: Producer, out: Out): void {
  out.cancelTimer("backoff");
  if (queue[0] === undefined) return;
  const command = queue[0].commands[0]!;
  if (command.kind === "endTxn") {
    const { transaction, outcome } = queue[0].request;
    out.observe?.({ kind: "decided", transaction, outcome } satisfies Decided);
  }
  const to = config.brokers[brokerIndex % config.brokers.length]!;
  out.send(to, { ...command, producer: out.self, sequence, epoch });
  out.setTimer("request", config.requestTimeout);
}

function onResponse(state: Producer, { kind, epoch }: Response, out: Out): void {
  out.cancelTimer("request");
  if (kind === "concurrentTransactions") {
    out.setTimer("backoff", BACKOFF_NANOS);
    return;
  }
  const { client, request, commands } = state.queue[0]!;
  state.epoch = epoch;
  state.sequence++;
  commands.shift();
  if (kind === "rejected" || commands.length === 0) {
    state.queue.shift();
    if (kind === "done") out.send(client, replyTo(request, { kind: "finished" }));
  }
  sendCommand(state, out);
}

const broker: Machine<Config, { readonly config: Config }, Message> = {
  start: (config) => ({ config }),
  receive({ config }, _from, message, out) {
    if (isResponse(message)) out.send(message.producer, message);
    else out.send(message.kind === "produce" ? message.partition : config.coordinator, message);
  },
  timeout() {},
};

/** The coordinator's state for one producer. */
interface Session {
  epoch: number;
  phase: "ongoing" | "writingMarkers" | "complete";
  /** The registered partitions that have not yet acknowledged the marker. */
  partitions: Address[];
  /** The last EndTxn that took effect, and the sequence number of its markers. */
  lastEnd: (Marker & { readonly epoch: number }) | undefined;
}

interface Coordinator {
  readonly config: Config;
  readonly sessions: Record<Address, Session>;
}

type Resend = { readonly kind: "resend"; readonly producer: Address };

const coordinator: Machine<Config, Coordinator, Message, Resend> = {
  start: (config) => ({ config, sessions: {} }),

  receive({ config, sessions }, from, message, out) {
    if (!("sequence" in message)) return;
    const { producer, sequence } = message;
    sessions[producer] ??= { epoch: 0, phase: "complete", partitions: [], lastEnd: undefined };
    const session = sessions[producer];
    if (message.kind === "addPartition" || message.kind === "endTxn") {
      const wasOngoing = session.phase === "ongoing";
      const kind = onRequest(config, session, message);
      out.send(from, { kind, producer, sequence, epoch: session.epoch });
      if (wasOngoing && session.phase === "writingMarkers") sendMarkers(config, session, out);
    } else if (session.phase === "writingMarkers" && sequence === session.lastEnd?.sequence) {
      session.partitions = session.partitions.filter((partition) => partition !== from);
      if (session.partitions.length > 0) return;
      session.phase = "complete";
      out.cancelTimer({ kind: "resend", producer });
    }
  },

  timeout({ config, sessions }, { producer }, out) {
    sendMarkers(config, sessions[producer]!, out);
  },
};

function onRequest(config: Config, session: Session, request: Request): Status {
  const { phase, lastEnd } = session;
  if (phase === "writingMarkers") return "concurrentTransactions";
  if (request.kind === "endTxn" && phase === "complete") {
    const isRetry = request.epoch === lastEnd?.epoch && request.outcome === lastEnd.outcome;
    return isRetry ? "done" : "rejected";
  }
  if (request.epoch !== session.epoch) return "rejected";
  if (request.kind === "endTxn") {
    const { producer, epoch, outcome } = request;
    session.phase = "writingMarkers";
    session.lastEnd = { producer, epoch, outcome, sequence: (lastEnd?.sequence ?? 0) + 1 };
    if (config.mutation !== "keepsEpoch") session.epoch++;
  } else {
    session.phase = "ongoing";
    if (!session.partitions.includes(request.partition)) session.partitions.push(request.partition);
  }
  return "done";
}

function sendMarkers(config: Config, { partitions, lastEnd }: Session, out: Effects<Message, Resend>): void {
  const { producer, sequence, outcome } = lastEnd!;
  for (const to of partitions) out.send(to, { kind: "writeMarker", producer, sequence, outcome });
  out.setTimer({ kind: "resend", producer }, config.requestTimeout);
}

/** By producer: the latest sequence numbers, and the records that wait for a marker. */
type Partition = Record<Address, { lastRecord: number; lastMarker: number; open: number[] }>;

const partition: Machine<undefined, Partition, Message> = {
  start: () => ({}),

  receive(state, from, message, out) {
    if (message.kind !== "produce" && message.kind !== "writeMarker") return;
    const { producer, sequence } = message;
    state[producer] ??= { lastRecord: 0, lastMarker: 0, open: [] };
    const entry = state[producer];
    if (message.kind === "produce") {
      out.send(from, { kind: "done", producer, sequence, epoch: message.epoch });
      if (sequence <= entry.lastRecord) return;
      entry.lastRecord = sequence;
      entry.open.push(message.transaction);
    } else if (message.kind === "writeMarker") {
      out.send(from, { ...message, kind: "markerWritten" });
      if (sequence <= entry.lastMarker) return;
      entry.lastMarker = sequence;
      for (const transaction of entry.open.splice(0))
        out.observe?.({ kind: "decided", transaction, outcome: message.outcome } satisfies Decided);
    }
  },

  timeout() {},
};

const isResponse = (message: Message): message is Response =>
  message.kind === "done" || message.kind === "concurrentTransactions" || message.kind === "rejected";

const transactionThat = (outcome: Outcome): Operation<Config, Plan> => ({
  description: `Has a producer write to two partitions and ${outcome} the transaction.`,
  input({ topology: { producers, partitions }, choose }) {
    const first = partitions[choose(partitions.length)]!;
    const others = partitions.filter((other) => other !== first);
    return {
      producer: producers[choose(producers.length)]!,
      partitions: [first, others[choose(others.length)]!],
    };
  },
  *run({ topology, id, input }) {
    const request: Transact = { kind: "transact", transaction: id, outcome, ...input };
    const reply = yield* ask(input.producer, request, CLIENT_TIMEOUT_FACTOR * topology.requestTimeout);
    return reply === undefined ? unknown() : ok();
  },
});

export default defineSystem({
  name: "bugs-transactions",
  summary: "Kafka transactions with producer epochs and a transaction coordinator",
  settings: {
    producers: count(1, "The number of transactional producers.", { min: 1, fuzzValues: [1, 2] }),
    brokers: count(3, "The number of stateless brokers.", { min: 1, fuzzValues: [2, 3] }),
    partitions: count(2, "The number of partitions.", { min: 2, fuzzValues: [2, 3] }),
    requestTimeout: time(SECOND, "How long a producer or the coordinator waits before it retries."),
  },
  mayCrash: ({ brokers }) => ({ broker: brokers }),
  build({ settings, mutation, add }): Config {
    const producers: Address[] = [];
    const brokers: Address[] = [];
    const partitions = Array.from({ length: settings.partitions }, () =>
      add("partition", { machine: partition, config: undefined }),
    );
    const { requestTimeout } = settings;
    const config = { producers, brokers, coordinator: -1, partitions, requestTimeout, mutation };
    config.coordinator = add("coordinator", { machine: coordinator, config });
    for (let i = 0; i < settings.brokers; i++) brokers.push(add("broker", { machine: broker, config }));
    for (let i = 0; i < settings.producers; i++)
      producers.push(add("producer", { machine: producer, config }));
    return config;
  },
  operations: { commit: transactionThat("commit"), abort: transactionThat("abort") },
  invariants: {
    atomicity: "every record of a transaction has the outcome that its producer requests",
    completion: eventually(
      "every transaction ends, and every record has a marker",
      { producer, partition },
      (live) =>
        live.producer.every(({ state }) => state.queue.length === 0) &&
        live.partition.every(({ state }) => Object.values(state).every(({ open }) => open.length === 0)),
    ),
  },
  check({ reportViolation }): ChecksWithMemory<Decided> {
    const firstOutcomes: Record<number, Outcome> = {};
    return {
      observe(_at, { transaction, outcome }) {
        firstOutcomes[transaction] ??= outcome;
        if (firstOutcomes[transaction] !== outcome)
          reportViolation("atomicity", `transaction ${transaction} was both committed and aborted`);
      },
      memory: () => firstOutcomes,
    };
  },
  mutations: {
    keepsEpoch: "the coordinator does not increment the producer's epoch when a transaction ends",
  },
});
