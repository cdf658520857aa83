/**
 * The ABD register (Attiya, Bar-Noy and Dolev, 1995) with several writers: linearizable reads and writes
 * without a leader and without consensus.
 *
 * Each replica stores the newest version that it has seen. The clients run the protocol, in two phases:
 *
 * 1. `query`: get the versions of a quorum, and take the newest.
 * 2. `store`: a write stores a newer version at a quorum. A read stores the version that it found.
 *
 * Any two quorums share a replica, so phase 1 sees every operation that has completed. A read needs phase 2
 * because the version that it found may be at one replica only, where a later read could miss it.
 *
 * Replicas have no disk. A minority may be unreachable, but a replica must not restart.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import type { Address, Machine } from "../../sim/machine.ts";
import { MILLISECOND, type Nanos } from "../../sim/units.ts";
import { defineSystem } from "../system/definition.ts";
import { always } from "../system/invariant-forms.ts";
import { askAll, failed, ok, replyTo, type Step, unknown } from "../system/requests.ts";
import { count, time } from "../system/settings.ts";
import { linearizable } from "./linearizable.ts";

/** Versions are ordered by their counter. The ID of the write breaks ties. */
interface Version {
  readonly counter: number;
  readonly write: number;
  readonly value: number | null;
}

const compare = (a: Version, b: Version): number => a.counter - b.counter || a.write - b.write;

type Message =
  | { readonly kind: "query" }
  | { readonly kind: "queried"; readonly version: Version }
  | { readonly kind: "store"; readonly version: Version }
  | { readonly kind: "stored" };

const replica: Machine<undefined, { version: Version }, Message> = {
  start: () => ({ version: { counter: 0, write: 0, value: null } }),

  receive(state, from, message, out) {
    switch (message.kind) {
      case "query":
        return out.send(from, replyTo(message, { kind: "queried", version: state.version }));
      case "store":
        if (compare(message.version, state.version) > 0) state.version = message.version;
        return out.send(from, replyTo(message, { kind: "stored" }));
    }
  },

  timeout() {},
};

interface Topology {
  readonly replicas: readonly Address[];
  readonly quorum: number;
  readonly timeoutNanos: Nanos;
  readonly mutation: string | undefined;
}

/** Sends a message to all replicas. Returns the replies of a quorum, or undefined after a timeout. */
function* askQuorum<Reply extends Message>(topology: Topology, message: Message): Step<Reply[] | undefined> {
  const { replicas, quorum, timeoutNanos } = topology;
  const requests = replicas.map((to) => ({ to, message }));
  const replies = (yield* askAll<Reply>(requests, timeoutNanos, quorum)).filter((each) => each !== undefined);
  return replies.length < quorum ? undefined : replies;
}

/** Phase 1. Returns the newest version of a quorum, or undefined after a timeout. */
function* query(topology: Topology): Step<Version | undefined> {
  const replies = yield* askQuorum<Message & { kind: "queried" }>(topology, { kind: "query" });
  const versions = replies?.map(({ version }) => version);
  return versions?.sort(compare).at(-1);
}

/** Phase 2. Returns whether a quorum has this version or a newer one. */
function* store(topology: Topology, version: Version): Step<boolean> {
  return (yield* askQuorum(topology, { kind: "store", version })) !== undefined;
}

export const abd = defineSystem({
  name: "abd",
  summary: "The ABD quorum register, for teaching",
  settings: {
    replicas: count(3, "Number of replicas.", { min: 1, fuzzValues: [3, 5] }),
    requestTimeout: time(100 * MILLISECOND, "How long a client waits for a quorum."),
  },

  build({ settings, mutation, add }): Topology {
    const majority = Math.floor(settings.replicas / 2) + 1;
    return {
      replicas: Array.from({ length: settings.replicas }, () =>
        add("replica", { machine: replica, config: undefined }),
      ),
      quorum: mutation === "quorumTooSmall" ? majority - 1 : majority,
      timeoutNanos: settings.requestTimeout,
      mutation,
    };
  },

  operations: {
    write: {
      description: "Write a unique value.",
      input: ({ id }) => id,
      *run({ topology, id }) {
        const newest = yield* query(topology);
        if (newest === undefined) return failed();
        // After a timeout, some replicas may have the version, so the write may still take effect.
        const isStored = yield* store(topology, { counter: newest.counter + 1, write: id, value: id });
        return isStored ? ok() : unknown();
      },
    },
    read: {
      description: "Read the value.",
      input: () => null,
      *run({ topology }) {
        const newest = yield* query(topology);
        if (newest === undefined) return failed();
        const isStored = topology.mutation === "noWriteBack" || (yield* store(topology, newest));
        return isStored ? ok(newest.value) : failed();
      },
    },
  },

  invariants: {
    uniqueVersions: always("replicas with the same version have the same value", { replica }, (live) => {
      const versions = live.replica.map(({ state }) => state.version);
      return versions.every((a) => versions.every((b) => compare(a, b) !== 0 || a.value === b.value));
    }),
    linearizable,
  },

  mutations: {
    quorumTooSmall: {
      description: "a quorum is one replica short of a majority, so two quorums need not intersect",
      breaks: ["linearizable"],
    },
    noWriteBack: {
      description: "a read returns the newest version without storing it at a quorum",
      breaks: ["linearizable"],
    },
  },

  faults: { duplicate: true },
  mustRecover: {},

  explore: {
    defaults: { clients: 2, operations: 1, timeouts: 0 },
    symmetric: ["replica"],
  },
});
