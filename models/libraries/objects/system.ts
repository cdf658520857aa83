/**
 * BokiStore as a standalone system for fuzzing (`bokisim fuzz --system boki-store`). Clients run the same
 * library code as functions do, on a single-process log that never fails. Faults target the clients, which
 * may crash, pause or be partitioned between any two steps of the library.
 */

import { MILLISECOND } from "../../../sim/units.ts";
import { OperationError, RequestError } from "../../boki/client/log-api.ts";
import { withCollection } from "../../functions/collection-settings.ts";
import type { Bug } from "../../system/bugs.ts";
import { defineSystem } from "../../system/definition.ts";
import { choose, failed, type OperationResult, ok, type Step, unknown } from "../../system/requests.ts";
import { count, onOff, time } from "../../system/settings.ts";
import {
  addCollectors,
  type CollectedLog,
  collectionGoals,
  FUZZED_COLLECTION,
  fuzzedCollection,
} from "../collection/fuzzing.ts";
import { OBJECT_COLLECTION_BUGS } from "../collection-mutations.ts";
import { type Appended, addLog, onLog } from "../queue/log.ts";
import {
  OBJECT_INVARIANTS,
  type ObjectInvariant,
  type ObjectObservation,
  violatedInvariants,
} from "./checks.ts";
import { type Action, act, look, OBJECTS, VARIATIONS } from "./clients.ts";
import { openObjects } from "./objects.ts";
import type { ObjectsMutation, ObjectsOptions } from "./replay.ts";

interface Topology extends CollectedLog {
  readonly options: ObjectsOptions;
  readonly otherCalls: boolean;
}

/** The number of unique write IDs reserved for each operation. */
const IDS_PER_OPERATION = 10;

// biome-ignore format: one bug per line reads as a table.
export const OBJECT_MUTATIONS = {
  viewOfNewest: { description: "an object view is cached on the newest record that was read, instead of the record that produced it", breaks: ["S1"] },
  missingOutcomeCommits: { description: "a commit record with no cached outcome is treated as committed", breaks: ["S3", "S8"] },
  readsNewest: { description: "a transaction reads the latest objects instead of those at its start", breaks: ["S3"] },
  firstObjectOnly: { description: "only the first object of a transaction is checked for conflicts", breaks: ["S4", "S5"] },
  writesIgnored: { description: "conflicts with non-transactional writes are ignored", breaks: ["S5"] },
  abortedConflicts: { description: "aborted transactions are treated as conflicts", breaks: ["S6"] },
  outcomeGuessed: { description: "the committing client caches a successful outcome without checking for conflicts", breaks: ["S7", "S4", "S5"] },
  secondUnchecked: { description: "a reader checks a transaction's outcome only if it is reading the transaction's first object", breaks: ["S8", "S3"] },
  staleResult: { description: "a write's result is computed from the writer's cached object", breaks: ["S9"] },
  snapshotPerObject: { description: "a new snapshot is taken for each object", breaks: ["S10", "S8"] },
  ...OBJECT_COLLECTION_BUGS,
} as const satisfies Readonly<Record<ObjectsMutation | keyof typeof OBJECT_COLLECTION_BUGS, Bug<ObjectInvariant>>>;

export const bokiStore = defineSystem({
  name: "boki-store",
  summary: "BokiStore's client library, on a log that never fails",
  settings: {
    requestTimeout: time(100 * MILLISECOND, "How long a client waits for a reply from the log.", {
      formerName: "patience",
    }),
    ...FUZZED_COLLECTION,
    controllers: count(1, "Number of competing controllers of garbage collection.", {
      min: 1,
      max: 4,
      fuzzValues: [1, 1, 1, 2],
    }),
    otherCalls: onOff(
      false,
      "Replace half of the operations `push` and `look` with `refresh`, `load`, `abort` and similar calls.",
      { fuzzValues: [false, true] },
    ),
  },
  build({ settings, mutation, add, lowLevel }): Topology {
    const topology = {
      log: addLog({ add, lowLevel }),
      requestTimeoutNanos: settings.requestTimeout,
      options: mutation === undefined ? {} : { mutation: mutation as ObjectsMutation },
      otherCalls: settings.otherCalls,
      collection: fuzzedCollection(settings, mutation),
    };
    addCollectors(add, topology, settings.controllers);
    return topology;
  },
  operations: {
    change: {
      description: "Run a transaction that reads one or two objects and writes one or two.",
      run: ({ topology, id }) =>
        runAction(topology, id, function* () {
          const [reads, writes] = [yield* some(), yield* some()];
          return { does: "change", reads, writes, meanwhile: [] };
        }),
    },
    push: {
      description: "Write an object outside any transaction.",
      run: ({ topology, id }) =>
        runAction(topology, id, function* () {
          return { does: "push", object: OBJECTS[yield* choose(OBJECTS.length)]! };
        }),
    },
    look: {
      description: "Read two objects from a snapshot.",
      run: ({ topology, id }) => runAction(topology, id, always({ does: "look", reads: ["a", "b"] })),
    },
    add: {
      description: "Increment a counter with fetch-and-add.",
      run: ({ topology, id }) => runAction(topology, id, always({ does: "add" })),
    },
    keep: {
      description: "Push to a bounded array, then read it.",
      run: ({ topology, id }) => runAction(topology, id, always({ does: "keep" })),
    },
  },
  invariants: OBJECT_INVARIANTS,
  check({ reportViolation }) {
    const appended: Appended[] = [];
    return {
      observe: (_, observation) => void appended.push(observation as unknown as Appended),
      finish(history) {
        const seen = history.flatMap(({ type, value }) =>
          type === "ok" ? (value as readonly ObjectObservation[]) : [],
        );
        for (const invariant of violatedInvariants(appended, seen))
          reportViolation(invariant, OBJECT_INVARIANTS[invariant]);
      },
    };
  },
  mayCrash: ({ collectors, controllers }) => ({ collector: collectors && collectors + controllers }),
  mustRecover: { operations: ["change"] },
  recoveryGoals: (run) => collectionGoals(run),
  mutations: OBJECT_MUTATIONS,
  explore: { defaults: { mix: ["change", "push", "look"], timeouts: 0, choices: 2 } },
});

function* some(): Step<readonly string[]> {
  const first = yield* choose(OBJECTS.length);
  const further = yield* choose(OBJECTS.length);
  return further === 0 ? [OBJECTS[first]!] : [OBJECTS[first]!, OBJECTS[(first + further) % OBJECTS.length]!];
}

const always = (action: Action) =>
  // biome-ignore lint/correctness/useYield: a constant action needs no random choice.
  function* (): Step<Action> {
    return action;
  };

/**
 * Runs one action as an operation whose output is its observations. The outcome is unknown after a failed
 * operation, and failed after any other request error.
 */
function* runAction(topology: Topology, id: number, actionOf: () => Step<Action>): Step<OperationResult> {
  const witness = { next: id * IDS_PER_OPERATION, seen: [] as ObjectObservation[] };
  try {
    const action = yield* actionOf();
    const isReplaced =
      topology.otherCalls && ["push", "look"].includes(action.does) && (yield* choose(2)) === 0;
    const steps = isReplaced
      ? VARIATIONS[yield* choose(VARIATIONS.length)]!(
          openObjects(topology.options),
          OBJECTS[yield* choose(OBJECTS.length)]!,
          witness,
        )
      : act([action], topology.options, witness);
    yield* onLog(topology, withCollection(topology.collection, steps));
    if (action.does === "keep")
      yield* onLog(topology, withCollection(topology.collection, look(topology.options, witness)));
    return ok(witness.seen);
  } catch (error) {
    if (!(error instanceof RequestError)) throw error;
    return error instanceof OperationError ? unknown() : failed();
  }
}
