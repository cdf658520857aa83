/**
 * Workflows by themselves, for campaigns (`bokisim fuzz --system boki-flow`, `--system beldi`): functions run on workers, and what they keep is in a log and a
 * store that are one process each and never fail. What is attacked is the library: workers and clients crash, pause and are cut off between any two steps of a
 * workflow.
 */

import { MILLISECOND, type Nanos, SECOND } from "../../../sim/units.ts";
import { type Functions, programsOf } from "../../functions/functions.ts";
import type { Bug } from "../../system/bugs.ts";
import { sequentialRole } from "../../system/coroutines.ts";
import { defineSystem } from "../../system/definition.ts";
import { ask, choose, type OperationResult, ok, type Step, sleep, unknown } from "../../system/requests.ts";
import { count, time, type ValuesOf } from "../../system/settings.ts";
import { type LogState, log } from "../queue/log.ts";
import { ACCOUNTS, ATTACKED, type Move } from "./attacked.ts";
import { type Id, idOf, inEnvelope } from "./invocation.ts";
import {
  BELDI_BUGS,
  BOKIFLOW_BUGS,
  WORKFLOW_PROMISES,
  type WorkflowBug,
  type WorkflowPromise,
} from "./mutations.ts";
import { restart } from "./restart.ts";
import { WORKFLOW_DEFAULTS, type WorkflowSettings } from "./settings.ts";
import { type StoreState, store } from "./store.ts";
import { isOver, type Seen, workflowChecks } from "./system-checks.ts";
import { createWorker, type WorkerMessage, type WorkerState } from "./worker.ts";
import { workflow } from "./workflow.ts";

interface Topology {
  readonly log: number;
  readonly store: number;
  readonly workers: readonly number[];
  readonly patienceNanos: Nanos;
  readonly retryAfterNanos: Nanos;
  readonly workflows: WorkflowSettings;
}

// biome-ignore format: a defect a line, as the table that it is.
const DEFECTS = {
  lostUpdates: { description: "as released: a change of an item is dropped that comes after one with a later record", breaks: ["ended"] },
  repeatedCommits: { description: "as released: a function is committed as often as records say that it was called", breaks: ["exception", "skipped", "once", "whole"] },
  abortsKeepLocks: { description: "as released: an aborted transaction keeps the locks of what it would have written", breaks: ["unlocked"] },
  rowsLoseLocks: { description: "as released: a new row of an item has the value of the old one, and not its lock", breaks: ["serial", "whole", "unlocked"] },
  locksOutlive: { description: "as released: locks stay with a transaction that is over", breaks: ["unlocked"] },
} as const satisfies Readonly<Record<string, Bug<WorkflowPromise | "exception">>>;

const UNSAFE = {
  description: "no library: functions ask the store alone, and who crashes leaves behind what he has done",
  breaks: ["once", "ended", "whole", "serial", "same"],
} as const satisfies Bug<WorkflowPromise>;

const SETTINGS = {
  workers: count(2, "Workers that run functions.", { min: 1, max: 64, fuzzValues: [1, 2, 3] }),
  requestTimeout: time(SECOND, "A function waits for an answer this long.", { formerName: "patience" }),
  retryAfter: time(SECOND, "A client that has no answer asks again after this time.", {
    fuzzValues: [10 * MILLISECOND, 100 * MILLISECOND, SECOND],
  }),
  restartEvery: time(
    SECOND,
    "How often workflows are looked for that have begun and not ended, to be run again.",
    { min: MILLISECOND, fuzzValues: [300 * MILLISECOND, SECOND] },
  ),
  restartAfter: time(500 * MILLISECOND, "So long after its beginning a workflow counts as lost.", {
    fuzzValues: [100 * MILLISECOND, 2 * SECOND],
  }),
};

const BELDI_SETTINGS = {
  rowCapacity: count(3, "Writes that a row of Beldi's items remembers before there is a new row.", {
    min: 1,
    max: 1_000_000,
    fuzzValues: [1, 2, 1_000],
  }),
};

function settingsWith(
  library: WorkflowSettings["library"],
  mutation: string | undefined,
): Partial<WorkflowSettings> {
  if (mutation === undefined) return { library };
  if (mutation === "unsafe") return { library: "unsafe" };
  return mutation in DEFECTS ? { library, [mutation]: true } : { library, bug: mutation as WorkflowBug };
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
    settings: library === "beldi" ? { ...SETTINGS, ...BELDI_SETTINGS } : SETTINGS,
    build({ settings, mutation, add }): Topology {
      const { requestTimeout: patienceNanos, retryAfter: retryAfterNanos, restartAfter } = settings;
      const { rowCapacity = WORKFLOW_DEFAULTS.rowCapacity } = settings as Partial<
        ValuesOf<typeof BELDI_SETTINGS>
      >;
      const workflows: WorkflowSettings = {
        ...WORKFLOW_DEFAULTS,
        restartAfterNanos: restartAfter,
        rowCapacity,
        ...settingsWith(library, mutation),
      };
      const machine = createWorker(methodsOn(workflows));
      // Each is told of all, itself as well.
      const workers: number[] = [];
      const topology = {
        log: add("log", { machine: log, config: undefined }),
        store: add("store", { machine: store, config: undefined }),
        workers,
        patienceNanos,
        retryAfterNanos,
        workflows,
      };
      for (let i = 0; i < settings.workers; i++) workers.push(add("worker", { machine, config: topology }));
      const restarter = { topology, everyNanos: settings.restartEvery };
      add("restarter", { machine: sequentialRole(lookForLost), config: restarter });
      return topology;
    },
    operations: {
      buy: {
        description: "Pay for something, and have a mail sent.",
        run: ({ topology, id }) => call(topology, "Shop.Buy", idOf("client", id)),
      },
      move: {
        description: "Write two accounts and read a third in a transaction of three functions.",
        input: ({ choose }): Move => ({
          first: choose(ACCOUNTS.length),
          thinksMillis: THINKS_MILLIS[choose(THINKS_MILLIS.length)]!,
          givesUp: choose(6) === 0,
        }),
        run: ({ topology, id, input }) => call(topology, "Bank.Move", idOf("client", id), input),
      },
      moveAtOnce: {
        description: "The same, with the two functions that write called at the same time.",
        input: ({ choose }): Move => ({
          first: choose(ACCOUNTS.length),
          thinksMillis: 0,
          givesUp: choose(6) === 0,
          atOnce: true,
        }),
        run: ({ topology, id, input }) => call(topology, "Bank.Move", idOf("client", id), input),
      },
      book: {
        description: "Have three things done at the same time, and one more when all are.",
        run: ({ topology, id }) => call(topology, "Trip.Book", idOf("client", id)),
      },
    },
    invariants: WORKFLOW_PROMISES,
    check: ({ topology, stateOf, reportViolation }) =>
      workflowChecks(seenOf(topology, stateOf), reportViolation),
    hasSettled: ({ topology, stateOf }) => isOver(seenOf(topology, stateOf)),
    mayCrash: ({ workers }) => ({ worker: workers, restarter: 1 }),
  });
}

const seenOf = (
  { log, store, workers, workflows }: Topology,
  stateOf: (address: number) => unknown,
): Seen => ({
  workflows,
  records: () => (stateOf(log) as LogState).records,
  tables: () => (stateOf(store) as StoreState).tables,
  isBusy: () =>
    workers.some((each) =>
      (stateOf(each) as WorkerState | undefined)?.open.items.some(
        (call) => call !== undefined && call.message.method !== RESTART,
      ),
    ),
});

/** Who thinks long meets others that were quicker. */
const THINKS_MILLIS = [0, 0, 1, 10, 100] as const;

const RESTART = "Restarter.Run";

/** What each method runs. */
function methodsOn(workflows: WorkflowSettings) {
  const functions = Object.fromEntries(
    Object.entries(ATTACKED).map(([method, body]) => [
      method,
      workflow({ description: "", run: (flow, _, input) => body(flow, input) }),
    ]),
  );
  return programsOf({ ...functions, [RESTART]: restart } as Functions, { workflows, store: "items" });
}

/** Who hears nothing asks again, as clients do that want to be served: the same execution, on any worker. */
const ATTEMPTS_MAX = 3;

function* call(topology: Topology, method: string, instance: Id, input?: unknown): Step<OperationResult> {
  const value = inEnvelope({ instance, caller: undefined, isAsync: false, part: undefined, input });
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    const reply = yield* askWorker(topology, topology.retryAfterNanos, method, value);
    if (reply !== undefined && reply.failed !== true) return ok(reply.output);
  }
  return unknown();
}

function* askWorker({ workers }: Topology, withinNanos: Nanos, method: string, value?: unknown) {
  const to = workers[yield* choose(workers.length)]!;
  const message: WorkerMessage = { kind: "call", method, value, isAsync: false };
  return yield* ask<Extract<WorkerMessage, { kind: "returned" }>>(to, message, withinNanos);
}

interface RestarterConfig {
  readonly topology: Topology;
  readonly everyNanos: Nanos;
}

function* lookForLost({ topology, everyNanos }: RestarterConfig): Step<void> {
  yield* sleep(everyNanos);
  // It reads all that there is, one thing after the other.
  yield* askWorker(topology, SECOND, RESTART);
}

const { lostUpdates, repeatedCommits, abortsKeepLocks, rowsLoseLocks, locksOutlive } = DEFECTS;

export const bokiFlow = workflowsOn("bokiflow", {
  name: "boki-flow",
  summary: "BokiFlow: workflows whose workers crash, on a log and a store that never fail",
  mutations: { ...BOKIFLOW_BUGS, lostUpdates, repeatedCommits, locksOutlive, unsafe: UNSAFE },
});

export const beldi = workflowsOn("beldi", {
  name: "beldi",
  summary: "Beldi: workflows whose workers crash, on a store that never fails",
  mutations: { ...BELDI_BUGS, abortsKeepLocks, rowsLoseLocks, locksOutlive },
});
