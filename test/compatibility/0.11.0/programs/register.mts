import { check, historyOf, MODELS } from "bokisim/histories";
import { type Address, type Machine, MILLISECOND, type Nanos } from "bokisim/kernel";
import { askAll, count, defineSystem, failed, history, ok, replyTo, time, unknown } from "bokisim/system";
import type { Operation, Step } from "bokisim/system";

/** A value with its timestamp. The writer's ID breaks ties between equal counters. */
interface Version {
  readonly counter: number;
  readonly writer: number;
  readonly value: number;
}

type Message =
  | { readonly kind: "get" }
  | { readonly kind: "getReply"; readonly version: Version }
  | { readonly kind: "put"; readonly version: Version }
  | { readonly kind: "putAck" };

const isNewer = (a: Version, b: Version) => (a.counter === b.counter ? a.writer > b.writer : a.counter > b.counter);

const replica: Machine<undefined, { version: Version }, Message> = {
  start: () => ({ version: { counter: 0, writer: 0, value: 0 } }),
  receive(state, from, message, out) {
    if (message.kind === "get") {
      out.send(from, replyTo(message, { kind: "getReply", version: state.version }));
    } else if (message.kind === "put") {
      if (isNewer(message.version, state.version)) state.version = message.version;
      out.send(from, replyTo(message, { kind: "putAck" }));
    }
  },
  timeout() {},
};

interface Topology {
  readonly replicas: readonly Address[];
  readonly requestTimeout: Nanos;
}

/** Sends a message to every replica. Returns the replies of a majority, or undefined after a timeout. */
function* askQuorum<Reply extends Message>(topology: Topology, message: Message): Step<Reply[] | undefined> {
  const quorum = Math.floor(topology.replicas.length / 2) + 1;
  const requests = topology.replicas.map((to) => ({ to, message }));
  const results = yield* askAll<Reply>(requests, topology.requestTimeout, quorum);
  const replies = results.filter((reply) => reply !== undefined);
  return replies.length >= quorum ? replies : undefined;
}

/** Returns the latest version in a quorum, or undefined after a timeout. */
function* getLatest(topology: Topology): Step<Version | undefined> {
  const replies = yield* askQuorum<Message & { kind: "getReply" }>(topology, { kind: "get" });
  return replies?.map(({ version }) => version).reduce((a, b) => (isNewer(a, b) ? a : b));
}

export default defineSystem({
  name: "register",
  summary: "A register replicated with majority quorums (ABD)",
  settings: {
    replicas: count(3, "The number of replicas.", { min: 1, max: 99, fuzzValues: [1, 2, 3, 5] }),
    requestTimeout: time(50 * MILLISECOND, "How long a client waits for a quorum."),
  },
  build: ({ settings, add }): Topology => ({
    replicas: Array.from({ length: settings.replicas }, () => add("replica", { machine: replica, config: undefined })),
    requestTimeout: settings.requestTimeout,
  }),
  operations: {
    write: {
      description: "Writes a unique value.",
      input: ({ id }) => id,
      *run({ topology, id, input }) {
        const latest = yield* getLatest(topology);
        if (latest === undefined) return failed();
        const version = { counter: latest.counter + 1, writer: id, value: input };
        const acks = yield* askQuorum(topology, { kind: "put", version });
        return acks === undefined ? unknown() : ok();
      },
    } satisfies Operation<Topology, number>,
    read: {
      description: "Reads the value.",
      *run({ topology }) {
        const version = yield* getLatest(topology);
        if (version === undefined) return failed();
        return ok(version.value);
      },
    },
  },
  invariants: {
    linearizable: history("each operation takes effect at one instant between its start and its end", (events) => {
      const { verdict } = check(historyOf(events, MODELS.register), MODELS.register, { initial: 0 });
      return verdict !== "violated" || "no order of the operations explains the reads";
    }),
  },
});
