/**
 * The programs of a case's functions. One interprets the operations of a request, and the others are the
 * libraries' test workflows. All of them report what they see to library-checks.ts.
 */

import type { Programs } from "../../../sim/machine.ts";
import { RESTART_PROGRAM } from "../../applications/hosting/restarter.ts";
import { append, choose, RequestError, readPrev, sleep } from "../../boki/client/log-api.ts";
import { execute, remember } from "../../boki/fuzz/program.ts";
import { type Seqnum, TAG_ALL } from "../../boki/protocol/identifiers.ts";
import type { CollectionSettings } from "../../functions/collection-settings.ts";
import { type FunctionProgram, type Functions, programsOf } from "../../functions/functions.ts";
import { appending, observe } from "../../functions/observe.ts";
import { all, call, callAsync, cpu, type FunctionSteps } from "../../functions/requests.ts";
import type { WorkflowSettings } from "../../functions/workflow-settings.ts";
import { COLLECT_PROGRAM, collectionRound } from "../../libraries/collection/round.ts";
import type { ObjectObservation } from "../../libraries/objects/checks.ts";
import { type Action, act, look } from "../../libraries/objects/clients.ts";
import { LEASED, type PopOutput, TAG, type WorkOutput } from "../../libraries/queue/checks.ts";
import {
  confirm,
  type LeaseMutation,
  NOTHING_LEASED,
  takeLeased,
  vacuumLeased,
} from "../../libraries/queue/leases.ts";
import { pop, push, type QueueMutation, type QueueView, UNSEEN } from "../../libraries/queue/queue.ts";
import { shardTags } from "../../libraries/queue/shards.ts";
import { type VacuumMutation, vacuum } from "../../libraries/queue/vacuum.ts";
import { FUZZ_WORKFLOWS } from "../../libraries/workflows/fuzz-workflows.ts";
import { restart } from "../../libraries/workflows/restart.ts";
import type { WorkerObserved } from "../../libraries/workflows/worker.ts";
import { workflow } from "../../libraries/workflows/workflow.ts";
import type { CombinedCase, NestedCall, Operation, QueueOperation } from "./case.ts";
import type { InjectedBug } from "./mutations.ts";

/** The name of the program that interprets operations. */
export const INTERPRETER = "case";
/** The name of the DynamoDB store. */
export const STORE = "tables";
/** The indices of the request variables. */
export const VARIABLES = { load: 0, logBook: 1 } as const;

/** The observations of the programs. */
export type ProgramObservation =
  | { readonly kind: "workflowSeen"; readonly seen: WorkerObserved }
  | { readonly kind: "objectsSeen"; readonly seen: readonly ObjectObservation[] }
  | { readonly kind: "popSeen"; readonly seen: PopOutput }
  | { readonly kind: "leaseSeen"; readonly seen: NonNullable<WorkOutput> }
  | { readonly kind: "vacuumSeen"; readonly seen: Seqnum };

const report = (observation: ProgramObservation): FunctionSteps<void> => observe(observation);

/** The input of a nested call: its operations, and the seqnums that its caller has seen. */
interface CallInput {
  readonly operations: readonly Operation[];
  readonly known: readonly Seqnum[];
}

/** The state of one call. */
interface Running {
  readonly bug: InjectedBug;
  /** The function that nested calls go to. */
  readonly callee: string;
  /** The seqnums that plain operations have returned, in ascending order. */
  readonly known: Seqnum[];
  /** The cached state of each shard of the plain queue. */
  readonly views: Map<number, QueueView>;
}

const MESSAGE_BYTES = 100;

/** The input of a request of the recovery check. Unlike other requests, it fails if one of its operations does. */
export const PROBE_INPUT = { isProbe: true } as const;

export function programsFor(
  subject: CombinedCase,
  bug: InjectedBug,
  workflows: WorkflowSettings,
  collection: CollectionSettings | undefined,
): Programs {
  const names = subject.functions.map(({ name }) => name);
  const interpreter: FunctionProgram = {
    *run(_, { value, variables, method }) {
      if (Object(value).isProbe) return void (yield* readPrev(TAG_ALL, yield* append([], MESSAGE_BYTES)));
      const { operations, known = [] }: Partial<CallInput> & Pick<CallInput, "operations"> =
        (value as CallInput | undefined) ?? subject.requests[variables[VARIABLES.load]!]!;
      const callee = names[names.indexOf(method) + 1]!;
      const running: Running = { bug, callee, known: [...known], views: new Map() };
      for (const operation of operations) yield* tolerantly(perform(operation, running));
      return running.known;
    },
  };
  const functions: Functions = {
    ...WORKFLOWS,
    [INTERPRETER]: interpreter,
    [RESTART_PROGRAM]: restart,
    [COLLECT_PROGRAM]: collectionRound,
  };
  return programsOf(functions, { workflows, store: STORE }, collection);
}

/** A failed operation does not stop the call, so that later operations meet the state that it has left. */
function* tolerantly(steps: FunctionSteps<unknown>): FunctionSteps<void> {
  try {
    yield* steps;
  } catch (error) {
    if (!(error instanceof RequestError)) throw error;
  }
}

function* perform(operation: Operation, running: Running): FunctionSteps<unknown> {
  switch (operation.op) {
    case "invoke":
      return yield* invoke(operation, running);
    case "invokeAll":
      return yield* all(operation.calls.map((each) => invoke(each, running)));
    case "invokeAsync":
      return yield* callAsync(running.callee, inputOf(operation, running), operation.inputBytes);
    case "cpu":
      return yield* cpu(operation.nanos);
    case "workflow":
      return yield* call(operation.method, operation.input);
    case "workflowAsync":
      return yield* callAsync(operation.method, operation.input);
    case "objects":
      return yield* useObjects(operation.action, running);
    case "push":
    case "pop":
    case "vacuum":
    case "pushLeased":
    case "lease":
    case "vacuumLeased":
      return yield* useQueue(operation, running);
    default:
      return yield* execute(operation, running.known) as FunctionSteps<void>;
  }
}

const inputOf = ({ operations }: NestedCall, { known }: Running): CallInput => ({
  operations,
  known: [...known],
});

function* invoke(nested: NestedCall, running: Running): FunctionSteps<void> {
  const known = yield* call(running.callee, inputOf(nested, running), nested.inputBytes);
  // An injected bug of the runtime can deliver the output of another call, which its own checks report.
  if (Array.isArray(known))
    for (const seqnum of known) if (typeof seqnum === "number") remember(running.known, seqnum);
}

/** Returns a number that no other execution gets. It leaves room for a few consecutive ones. */
function* uniqueId(): FunctionSteps<number> {
  return ((yield* choose(2 ** 24)) * 2 ** 24 + (yield* choose(2 ** 24))) * 16;
}

function* useObjects(action: Action, { bug }: Running): FunctionSteps<void> {
  const witness = { next: yield* uniqueId(), seen: [] as ObjectObservation[] };
  yield* act([action], bug.objects, witness);
  if (action.does === "keep") yield* look(bug.objects, witness);
  yield* report({ kind: "objectsSeen", seen: witness.seen });
}

function* useQueue(operation: QueueOperation, { bug, views }: Running): FunctionSteps<unknown> {
  const ofLeases = bug.queue as LeaseMutation | undefined;
  const ofVacuum = bug.queue === undefined ? {} : { mutation: bug.queue as VacuumMutation };
  switch (operation.op) {
    case "push":
      return yield* push(shardTags(TAG, operation.shard), MESSAGE_BYTES, undefined);
    case "pushLeased":
      return yield* push(LEASED, MESSAGE_BYTES, undefined);
    case "pop": {
      const { shard } = operation;
      const steps = pop(
        shardTags(TAG, shard),
        views.get(shard) ?? UNSEEN,
        bug.queue as QueueMutation | undefined,
      );
      const { result, seqnum } = yield* appending(steps);
      views.set(shard, result.view);
      return yield* report({
        kind: "popSeen",
        seen: { own: seqnum || undefined, push: result.popped?.seqnum },
      });
    }
    case "lease": {
      const { view, taken } = yield* takeLeased(LEASED, NOTHING_LEASED, operation.leaseNanos, ofLeases);
      if (taken === undefined) return;
      if (operation.nanos > 0) yield* sleep(operation.nanos);
      const counts = yield* confirm(LEASED, view, taken.take, ofLeases);
      return yield* report({
        kind: "leaseSeen",
        seen: { take: taken.take, push: taken.entry.seqnum, counts },
      });
    }
    case "vacuum": {
      const options = { restNanos: operation.restNanos, ...ofVacuum };
      return yield* report({
        kind: "vacuumSeen",
        seen: yield* vacuum(shardTags(TAG, operation.shard), options),
      });
    }
    case "vacuumLeased": {
      const options = { restNanos: operation.restNanos, ...ofVacuum };
      return yield* report({ kind: "vacuumSeen", seen: yield* vacuumLeased(LEASED, options, ofLeases) });
    }
  }
}

const WORKFLOWS: Functions = Object.fromEntries(
  Object.entries(FUZZ_WORKFLOWS).map(([method, body]) => [
    method,
    reporting(workflow({ description: "", run: (flow, _, input) => body(flow, input) })),
  ]),
);

/** Makes a workflow report what the workers of `boki-flow` do: its start, its effects and its end. */
function reporting(program: FunctionProgram): FunctionProgram {
  const seen = (observed: WorkerObserved) => report({ kind: "workflowSeen", seen: observed });
  return {
    ...program,
    *run(given, context) {
      const run = yield* uniqueId();
      yield* seen({ kind: "began", run, method: context.method, value: context.value });
      const steps = program.run(given, context);
      try {
        let step = steps.next();
        while (step.done !== true) {
          for (const request of step.value.op === "all" ? step.value.requests : [step.value]) {
            if (request.op === "store" && request.command === "update")
              yield* seen({ kind: "asked", run, command: "update" });
            if (request.op === "invoke" && request.async !== true)
              yield* seen({ kind: "asked", run, command: "call" });
          }
          step = steps.next(yield step.value);
        }
        yield* seen({ kind: "ended", run, output: step.value });
        return step.value;
      } catch (error) {
        if (error instanceof RequestError)
          yield* seen({ kind: "ended", run, output: undefined, failed: true });
        throw error;
      }
    },
  };
}
