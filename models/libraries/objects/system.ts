/**
 * BokiStore by itself, for campaigns (`bokisim fuzz --system boki-store`): clients read and write objects by the library that functions use, on a log that is one process
 * and never fails. What is attacked is the library: clients that crash, pause and are cut off between any two of its steps.
 */

import { MILLISECOND } from "../../../sim/units.ts";
import { LogError, type LogRequest, RequestError, type RequestResult } from "../../boki/client/log-api.ts";
import type { FunctionSteps } from "../../functions/requests.ts";
import type { Bug } from "../../system/bugs.ts";
import { defineSystem } from "../../system/definition.ts";
import { choose, failed, type OperationResult, ok, type Step, unknown } from "../../system/requests.ts";
import { time } from "../../system/settings.ts";
import { type Appended, FIRST, log, onLog } from "../queue/log.ts";
import { OBJECT_PROMISES, type ObjectPromise, type Seen, violatedInvariants } from "./checks.ts";
import { type Action, act, look, OBJECTS } from "./clients.ts";
import type { ObjectsMutation, ObjectsOptions } from "./replay.ts";

interface Topology {
  readonly log: number;
  readonly patienceNanos: number;
  readonly options: ObjectsOptions;
}

/** Identities that an operation may give to what it writes. */
const IDENTITIES = 10;

// biome-ignore format: one bug per line reads as a table.
const MUTATIONS = {
  viewOfNewest: { description: "an object is attached to the newest record that was read instead of the one that it is behind", breaks: ["S1"] },
  missingOutcomeCommits: { description: "a transaction whose outcome nobody has attached is taken for committed", breaks: ["S3", "S8"] },
  readsNewest: { description: "a transaction reads the newest objects instead of those at its beginning", breaks: ["S3"] },
  firstObjectOnly: { description: "only the first object of a transaction is checked for conflicts", breaks: ["S4", "S5"] },
  writesIgnored: { description: "writes outside transactions are no conflicts", breaks: ["S5"] },
  abortedConflicts: { description: "transactions that were aborted are conflicts", breaks: ["S6"] },
  outcomeGuessed: { description: "who commits attaches that it has, without having looked", breaks: ["S7", "S4", "S5"] },
  secondUnchecked: { description: "a reader asks for the outcome of a transaction only where its object is the first of it", breaks: ["S8", "S3"] },
  staleResult: { description: "the result of a write comes from the object that its writer knew", breaks: ["S9"] },
  snapshotPerObject: { description: "a snapshot is taken anew for each object", breaks: ["S10", "S8"] },
} as const satisfies Readonly<Record<ObjectsMutation, Bug<ObjectPromise>>>;

export const bokiStore = defineSystem({
  name: "boki-store",
  summary: "BokiStore: what its clients do, on a log that never fails",
  settings: {
    requestTimeout: time(100 * MILLISECOND, "A client waits for the log this long.", {
      formerName: "patience",
    }),
  },
  build: ({ settings, mutation, add }): Topology => ({
    log: add("log", { machine: log, config: undefined }),
    patienceNanos: settings.requestTimeout,
    options: mutation === undefined ? {} : { mutation: mutation as ObjectsMutation },
  }),
  operations: {
    change: {
      description: "Read an object or two in a transaction, and write one or two.",
      run: ({ topology, id }) =>
        doing(topology, id, function* () {
          const [reads, writes] = [yield* some(), yield* some()];
          return { does: "change", reads, writes, meanwhile: [] };
        }),
    },
    push: {
      description: "Write an object outside transactions.",
      run: ({ topology, id }) =>
        doing(topology, id, function* () {
          return { does: "push", object: OBJECTS[yield* choose(OBJECTS.length)]! };
        }),
    },
    look: {
      description: "Read two objects of a snapshot.",
      run: ({ topology, id }) => doing(topology, id, always({ does: "look", reads: ["a", "b"] })),
    },
    add: {
      description: "Add to a number.",
      run: ({ topology, id }) => doing(topology, id, always({ does: "add" })),
    },
    keep: {
      description: "Write to an array that keeps its newest values, and read it.",
      run: ({ topology, id }) => doing(topology, id, always({ does: "keep" })),
    },
  },
  invariants: OBJECT_PROMISES,
  check({ reportViolation }) {
    const appended: Appended[] = [];
    return {
      observe: (_, observation) => void appended.push(observation as unknown as Appended),
      finish(history) {
        const seen = history.flatMap(({ type, value }) => (type === "ok" ? (value as readonly Seen[]) : []));
        for (const promise of violatedInvariants(appended, FIRST, seen))
          reportViolation(promise, OBJECT_PROMISES[promise]);
      },
    };
  },
  mutations: MUTATIONS,
});

function* some(): Step<readonly string[]> {
  const first = yield* choose(OBJECTS.length);
  const further = yield* choose(OBJECTS.length);
  return further === 0 ? [OBJECTS[first]!] : [OBJECTS[first]!, OBJECTS[(first + further) % OBJECTS.length]!];
}

const always = (action: Action) =>
  // biome-ignore lint/correctness/useYield: there is nothing to draw.
  function* (): Step<Action> {
    return action;
  };

/** What an operation has seen. One whose library has given up: nobody knows what has become of it, unless it was refused. */
function* doing(topology: Topology, id: number, actionOf: () => Step<Action>): Step<OperationResult> {
  const witness = { next: id * IDENTITIES, seen: [] as Seen[] };
  try {
    const action = yield* actionOf();
    yield* onLog(topology, ofLog(act([action], topology.options, witness)));
    if (action.does === "keep") yield* onLog(topology, ofLog(look(topology.options, witness)));
    return ok(witness.seen);
  } catch (error) {
    if (!(error instanceof RequestError)) throw error;
    return error instanceof LogError ? unknown() : failed();
  }
}

/** The steps of a function without its computing: there is only a log. */
function* ofLog<Result>(steps: FunctionSteps<Result>): Generator<LogRequest, Result, RequestResult> {
  let step = steps.next();
  while (step.done !== true) {
    const { value: request } = step;
    step = steps.next(request.op === "work" ? { output: undefined } : yield request as LogRequest);
  }
  return step.value;
}
