/**
 * BokiFlow and Beldi as standalone systems for fuzzing (`bokisim fuzz --system boki-flow` or `beldi`).
 * Functions run on workers. The log and the store are single processes that never fail. Faults target the
 * workers and clients, which may crash, pause or be partitioned between any two steps of a workflow.
 */

import { MILLISECOND, type Nanos, SECOND } from "../../../sim/units.ts";
import { LogError } from "../../boki/client/log-api.ts";
import { type CollectionSettings, withCollection } from "../../functions/collection-settings.ts";
import { type Functions, programsOf } from "../../functions/functions.ts";
import {
  BELDI_BUGS,
  BOKIFLOW_BUGS,
  WORKFLOW_INVARIANTS,
  type WorkflowBug,
  type WorkflowInvariant,
} from "../../functions/workflow-mutations.ts";
import { WORKFLOW_DEFAULTS, type WorkflowSettings } from "../../functions/workflow-settings.ts";
import type { Bug } from "../../system/bugs.ts";
import { sequentialRole } from "../../system/coroutines.ts";
import { defineSystem, type Operation } from "../../system/definition.ts";
import {
  ask,
  choose,
  now,
  type OperationResult,
  ok,
  type Step,
  sleep,
  unknown,
} from "../../system/requests.ts";
import { count, time, type ValuesOf } from "../../system/settings.ts";
import {
  addCollectors,
  type CollectedLog,
  collectionGoals,
  FUZZED_COLLECTION,
  fuzzedCollection,
} from "../collection/fuzzing.ts";
import { WORKFLOW_COLLECTION_BUGS } from "../collection-mutations.ts";
import { type FuzzLogState, log, onLog } from "../queue/log.ts";
import { WORKFLOW_OPERATIONS, type WorkflowOperation } from "./fuzz-operations.ts";
import { FUZZ_WORKFLOWS } from "./fuzz-workflows.ts";
import { type Id, type Invocation, idOf, inEnvelope } from "./invocation.ts";
import { restart } from "./restart.ts";
import { appendRecord, type Intent, ROOTS } from "./steps.ts";
import { type FuzzStoreState, store } from "./store.ts";
import { isQuiescent, type SimulationView, workflowChecks } from "./system-checks.ts";
import { createWorker, type FuzzWorkerMessage, type FuzzWorkerState } from "./worker.ts";
import { workflow } from "./workflow.ts";

interface Topology extends CollectedLog {
  readonly store: number;
  readonly workers: readonly number[];
  readonly retryAfterNanos: Nanos;
  readonly attempts: number;
  readonly workflows: WorkflowSettings;
}

// biome-ignore format: one defect per line reads as a table.
const DEFECTS = {
  lostUpdates: { description: "as released: an update is dropped if it reaches an item after one with a later log record", breaks: ["ended"] },
  lostWrites: { description: "as released: a write is dropped if it reaches an item after a conditional write with a later log record", breaks: ["serial"] },
  calleesCommitLast: { description: "as released: a commit applies a function's writes before those of its callees", breaks: ["serial"] },
  repeatedCommits: { description: "as released: a callee is committed once per logged call record, including duplicates", breaks: ["exception", "skipped", "once", "whole", "serial"] },
  abortsKeepLocks: { description: "as released: an aborted transaction keeps its write locks", breaks: ["unlocked"] },
  rowsLoseLocks: { description: "as released: a new row of an item copies the value of the previous row, but not its lock", breaks: ["serial", "whole", "unlocked"] },
  locksOutlive: { description: "as released: a finished transaction keeps some of its locks", breaks: ["unlocked"] },
} as const satisfies Readonly<Record<string, Bug<WorkflowInvariant | "exception">>>;

const UNSAFE = {
  description: "no library: functions use the store directly, so a crash leaves partial effects",
  breaks: ["once", "ended", "whole", "serial", "same"],
} as const satisfies Bug<WorkflowInvariant>;

const SETTINGS = {
  workers: count(2, "Number of workers that run functions.", { min: 1, max: 64, fuzzValues: [1, 2, 3] }),
  requestTimeout: time(SECOND, "How long a function waits for a reply.", { formerName: "patience" }),
  retryAfter: time(SECOND, "How long a client waits for a reply before it retries.", {
    fuzzValues: [10 * MILLISECOND, 100 * MILLISECOND, SECOND],
  }),
  attempts: count(3, "How many times a client sends a request before it reports an unknown outcome.", {
    min: 1,
    max: 1_000,
  }),
  restartEvery: time(SECOND, "How often the restarter looks for unfinished workflows to re-execute.", {
    min: MILLISECOND,
    fuzzValues: [300 * MILLISECOND, SECOND],
  }),
  restartAfter: time(500 * MILLISECOND, "An unfinished workflow is re-executed once it is this old.", {
    fuzzValues: [100 * MILLISECOND, 2 * SECOND],
  }),
};

const BELDI_SETTINGS = {
  rowCapacity: count(3, "Writes that one row of a Beldi item logs before a new row is linked.", {
    min: 1,
    max: 1_000_000,
    fuzzValues: [1, 2, 1_000],
  }),
};

export function settingsWith(
  library: WorkflowSettings["library"],
  mutation: string | undefined,
): Partial<WorkflowSettings> {
  if (mutation === undefined) return { library };
  if (mutation === "unsafe") return { library: "unsafe" };
  return mutation in DEFECTS ? { library, [mutation]: true } : { library, bug: mutation as WorkflowBug };
}

const OPERATIONS = Object.fromEntries(
  Object.entries(WORKFLOW_OPERATIONS).map(([name, operation]) => [name, clientOperation(operation)]),
);

function clientOperation({ description, method, input }: WorkflowOperation): Operation<Topology> {
  return {
    description,
    ...(input !== undefined && { input: ({ choose }) => input(choose) }),
    run: (request) => call(request.topology, method, idOf("client", request.id), request.input),
  };
}

function workflowsOn(
  library: "bokiflow" | "beldi",
  about: {
    readonly name: string;
    readonly summary: string;
    readonly mutations: Readonly<Record<string, Bug>>;
  },
) {
  return defineSystem({
    ...about,
    settings:
      library === "beldi" ? { ...SETTINGS, ...BELDI_SETTINGS } : { ...SETTINGS, ...FUZZED_COLLECTION },
    build({ settings, mutation, add, lowLevel }): Topology {
      const { requestTimeout: requestTimeoutNanos, retryAfter: retryAfterNanos, restartAfter } = settings;
      const { rowCapacity = WORKFLOW_DEFAULTS.rowCapacity } = settings as Partial<
        ValuesOf<typeof BELDI_SETTINGS>
      >;
      const workflows: WorkflowSettings = {
        ...WORKFLOW_DEFAULTS,
        restartAfterNanos: restartAfter,
        rowCapacity,
        ...settingsWith(library, mutation),
      };
      const collection = "collectors" in settings ? fuzzedCollection(settings, mutation) : undefined;
      const machine = createWorker(methodsOn(workflows, collection));
      // The workers share this array, so each one sees the complete list.
      const workers: number[] = [];
      const topology = {
        log: add("log", { machine: log, config: undefined }),
        store: add("store", { machine: store, config: undefined }),
        workers,
        requestTimeoutNanos,
        retryAfterNanos,
        attempts: settings.attempts,
        workflows,
        collection,
      };
      lowLevel.markNeverFailing(topology.store);
      // Beldi does not use the log.
      if (library === "bokiflow") lowLevel.markNeverFailing(topology.log);
      for (let i = 0; i < settings.workers; i++) workers.push(add("worker", { machine, config: topology }));
      const restarter = { topology, everyNanos: settings.restartEvery };
      add("restarter", { machine: sequentialRole(restartUnfinished), config: restarter });
      addCollectors(add, topology);
      return topology;
    },
    operations: OPERATIONS,
    invariants: WORKFLOW_INVARIANTS,
    check: ({ topology, stateOf, reportViolation, reportUndecided }) =>
      workflowChecks(viewOf(topology, stateOf), reportViolation, reportUndecided),
    hasSettled: ({ topology, stateOf }) => isQuiescent(viewOf(topology, stateOf)),
    mustRecover: { operations: ["buy"] },
    recoveryGoals: (run) => collectionGoals(run),
    mayCrash: (settings) => ({
      worker: settings.workers,
      restarter: 1,
      ...("collectors" in settings && { collector: settings.collectors && settings.collectors + 1 }),
    }),
    explore: {
      defaults: {
        clients: 1,
        mix: ["buy"],
        timeouts: 0,
        // The clock stands still, so a workflow never gets older than 0.
        settings: { workers: 1, restartAfter: 0, ...(library === "beldi" && { rowCapacity: 1_000 }) },
      },
      assumptions: [
        "The log and the store never fail. Each round of the restarter counts as a timeout, so nothing is re-executed without timeouts.",
        ...(library === "beldi"
          ? ["Random row IDs take only two values, so they can collide if a row fills up."]
          : []),
      ],
    },
  });
}

const viewOf = (
  { log, store, workers, workflows }: Topology,
  stateOf: (address: number) => unknown,
): SimulationView => ({
  workflows,
  records: () => (stateOf(log) as FuzzLogState).records,
  tables: () => (stateOf(store) as FuzzStoreState).tables,
  isBusy: () =>
    stateOf(store) === undefined ||
    (workflows.library === "bokiflow" && stateOf(log) === undefined) ||
    workers.some((each) =>
      (stateOf(each) as FuzzWorkerState | undefined)?.open.items.some(
        (call) => call !== undefined && call.message.method !== RESTART,
      ),
    ),
});

const RESTART = "Restarter.Run";

/** Returns the program of each method. */
function methodsOn(workflows: WorkflowSettings, collection: CollectionSettings | undefined) {
  const functions = Object.fromEntries(
    Object.entries(FUZZ_WORKFLOWS).map(([method, body]) => [
      method,
      workflow({ description: "", run: (flow, _, input) => body(flow, input) }),
    ]),
  );
  return programsOf(
    { ...functions, [RESTART]: restart } as Functions,
    { workflows, store: "items" },
    collection,
  );
}

/** After a timeout or failure, a client retries the same instance on a random worker. */
function* call(topology: Topology, method: string, instance: Id, input?: unknown): Step<OperationResult> {
  const invocation = yield* register(topology, method, {
    instance,
    caller: undefined,
    isAsync: false,
    part: undefined,
    input,
  });
  if (invocation === undefined) return unknown();
  const value = inEnvelope(invocation);
  for (let attempt = 0; attempt < topology.attempts; attempt++) {
    const reply = yield* askWorker(topology, topology.retryAfterNanos, method, value);
    if (reply !== undefined && reply.failed !== true) return ok(reply.output);
  }
  return unknown();
}

/** With collection, a retry needs the origin of its instance, or it would look like a new workflow after a trim. */
function* register(topology: Topology, method: string, invocation: Invocation): Step<Invocation | undefined> {
  if (topology.collection === undefined || topology.workflows.library === "unsafe") return invocation;
  const begun = { method, invocation, atNanos: yield* now() };
  const intent: Intent = { instance: invocation.instance, begun, cause: { request: 0, variables: [] } };
  try {
    const origin = yield* onLog(
      topology,
      withCollection(topology.collection, appendRecord([ROOTS], { intent })),
    );
    return { ...invocation, origin };
  } catch (error) {
    if (!(error instanceof LogError)) throw error;
    return undefined;
  }
}

function* askWorker({ workers }: Topology, withinNanos: Nanos, method: string, value?: unknown) {
  const to = workers[yield* choose(workers.length)]!;
  const message: FuzzWorkerMessage = { kind: "call", method, value, isAsync: false };
  return yield* ask<Extract<FuzzWorkerMessage, { kind: "returned" }>>(to, message, withinNanos);
}

interface RestarterConfig {
  readonly topology: Topology;
  readonly everyNanos: Nanos;
}

function* restartUnfinished({ topology, everyNanos }: RestarterConfig): Step<void> {
  yield* sleep(everyNanos);
  // The timeout is long, because the restarter reads every intent since its last round.
  yield* askWorker(topology, SECOND, RESTART);
}

const {
  lostUpdates,
  lostWrites,
  calleesCommitLast,
  repeatedCommits,
  abortsKeepLocks,
  rowsLoseLocks,
  locksOutlive,
} = DEFECTS;
// `--mutation B13` selects a mutation by its position, so new ones go at the end.
const { forgetsRefusal, ...firstOfBokiFlow } = BOKIFLOW_BUGS;
const { scansUnlinkedRows, ...firstOfBeldi } = BELDI_BUGS;

export const bokiFlow = workflowsOn("bokiflow", {
  name: "boki-flow",
  summary: "BokiFlow workflows on crashing workers, with a log and a store that never fail",
  mutations: {
    ...firstOfBokiFlow,
    lostUpdates,
    repeatedCommits,
    locksOutlive,
    unsafe: UNSAFE,
    lostWrites,
    calleesCommitLast,
    forgetsRefusal,
    ...WORKFLOW_COLLECTION_BUGS,
  },
});

export const beldi = workflowsOn("beldi", {
  name: "beldi",
  summary: "Beldi workflows on crashing workers, with a store that never fails",
  mutations: {
    ...firstOfBeldi,
    abortsKeepLocks,
    rowsLoseLocks,
    locksOutlive,
    calleesCommitLast,
    scansUnlinkedRows,
  },
});
