/**
 * BokiQueue as a standalone system for fuzzing (`bokisim fuzz --system boki-queue`). Clients run the same
 * library code as functions do, on a single-process log that never fails. Faults target the clients, which
 * may crash, pause or be partitioned between any two steps of the library.
 */

import { MILLISECOND, type Nanos } from "../../../sim/units.ts";
import { LogError, RequestError } from "../../boki/client/log-api.ts";
import type { Seqnum } from "../../boki/protocol/identifiers.ts";
import { defineSystem } from "../../system/definition.ts";
import {
  choose,
  failed,
  type OperationResult,
  ok,
  recall,
  remember,
  type Step,
  sleep,
  unknown,
} from "../../system/requests.ts";
import { count, onOff, time } from "../../system/settings.ts";
import {
  LEASED,
  type PopOutput,
  QUEUE_INVARIANTS,
  QUEUE_MUTATIONS,
  queueChecks,
  TAG,
  type WorkOutput,
} from "./checks.ts";
import { confirm, type LeaseMutation, NOTHING_LEASED, takeLeased, vacuumLeased } from "./leases.ts";
import { addLog, type Connection, onLog } from "./log.ts";
import { pop, popWaiting, push, type QueueMutation, type QueueView, UNSEEN } from "./queue.ts";
import { queueGoals } from "./recovery.ts";
import type { Steps } from "./replay.ts";
import { shardTags } from "./shards.ts";
import { type VacuumMutation, type VacuumOptions, vacuum } from "./vacuum.ts";

interface Topology {
  readonly log: number;
  readonly shards: number;
  readonly requestTimeoutNanos: number;
  readonly restNanos: number;
  readonly leaseNanos: Nanos;
  readonly hasSlowConsumers: boolean;
  readonly popWaitNanos: Nanos;
  readonly mutation: QueueMutation | VacuumMutation | LeaseMutation | undefined;
}

export const bokiQueue = defineSystem({
  name: "boki-queue",
  summary: "BokiQueue's client library, on a log that never fails",
  settings: {
    shards: count(1, "Number of shards in the queue.", { min: 1, max: 64, fuzzValues: [1, 2] }),
    requestTimeout: time(100 * MILLISECOND, "How long a client waits for a reply from the log.", {
      formerName: "patience",
    }),
    rest: time(
      100 * MILLISECOND,
      "Minimum interval between vacuums. A vacuum that comes sooner does nothing.",
      {
        fuzzValues: [0, 2 * MILLISECOND, 20 * MILLISECOND],
      },
    ),
    lease: time(30 * MILLISECOND, "Duration of a message's lease.", {
      fuzzValues: [2 * MILLISECOND, 10 * MILLISECOND],
    }),
    slowConsumers: onOff(false, "Run vacuums in the middle of some pops, takes and confirmations.", {
      fuzzValues: [false, false, false, false, true],
    }),
    popWait: time(0, "How long a pop waits for a message.", { fuzzValues: [0, 0, 0, 3 * MILLISECOND] }),
  },
  build: ({ settings, mutation, add, lowLevel }): Topology => ({
    log: addLog({ add, lowLevel }),
    shards: settings.shards,
    requestTimeoutNanos: settings.requestTimeout,
    restNanos: settings.rest,
    leaseNanos: settings.lease,
    hasSlowConsumers: settings.slowConsumers,
    popWaitNanos: settings.popWait,
    mutation: mutation as Topology["mutation"],
  }),
  operations: {
    push: {
      description: "Push a message to a random shard.",
      run: ({ topology, id }) =>
        asOperation(function* () {
          return yield* onLog(topology, push(shardTags(TAG, yield* choose(topology.shards)), 100, id));
        }),
    },
    pop: {
      description: "Pop the oldest message of a random shard.",
      run: ({ topology }) =>
        asOperation(function* (): Step<PopOutput> {
          const shard = yield* choose(topology.shards);
          const known = (yield* recall<Views>())?.[shard] ?? UNSEEN;
          let own: Seqnum | undefined;
          const tags = shardTags(TAG, shard);
          const mutation = topology.mutation as QueueMutation | undefined;
          const steps =
            topology.popWaitNanos > 0
              ? popWaiting(tags, known, topology.popWaitNanos, mutation)
              : pop(tags, known, mutation);
          const consumer = consumerOf(topology, (options) => vacuum(tags, options));
          const { view, popped } = yield* onLog(consumer, steps, (seqnum) => {
            own = seqnum;
          });
          yield* remember({ ...(yield* recall<Views>()), [shard]: view });
          return { own, push: popped?.seqnum };
        }),
    },
    vacuum: {
      description: "Trim the consumed records of a random shard.",
      run: ({ topology }) =>
        asOperation(function* () {
          const tags = shardTags(TAG, yield* choose(topology.shards));
          return yield* onLog(topology, vacuum(tags, vacuumOf(topology)));
        }),
    },
    pushLeased: {
      description: "Push a message to a second queue, which uses leases.",
      run: ({ topology, id }) => asOperation(() => onLog(topology, push(LEASED, 100, id))),
    },
    work: {
      description:
        "Lease a message from the second queue, process it for up to two lease durations, and confirm it.",
      run: ({ topology }) =>
        asOperation(function* (): Step<WorkOutput> {
          const mutation = topology.mutation as LeaseMutation | undefined;
          const take = takeLeased(LEASED, NOTHING_LEASED, topology.leaseNanos, mutation);
          const consumer = consumerOf(topology, (options) => vacuumLeased(LEASED, options, mutation));
          const { view, taken } = yield* onLog(consumer, take);
          if (taken === undefined) return undefined;
          yield* sleep(yield* choose(2 * topology.leaseNanos));
          const counts = yield* onLog(consumer, confirm(LEASED, view, taken.take, mutation));
          return { take: taken.take, push: taken.entry.seqnum, counts };
        }),
    },
    vacuumLeased: {
      description: "Trim the confirmed records of the second queue.",
      run: ({ topology }) =>
        asOperation(() =>
          onLog(
            topology,
            vacuumLeased(LEASED, vacuumOf(topology), topology.mutation as LeaseMutation | undefined),
          ),
        ),
    },
  },
  invariants: QUEUE_INVARIANTS,
  check: ({ topology, reportViolation }) => queueChecks(topology.shards, reportViolation),
  mustRecover: { operations: ["push"] },
  recoveryGoals: (run) => queueGoals(run),
  mutations: QUEUE_MUTATIONS,
  explore: {
    defaults: { mix: ["push", "pop"], operations: 2, timeouts: 0, settings: { rest: 0 } },
    assumptions: ["Leases never expire, because their expiry compares clocks."],
  },
});

type Views = Readonly<Record<number, QueueView>>;

const vacuumOf = ({ restNanos, mutation }: Topology) =>
  mutation === undefined ? { restNanos } : { restNanos, mutation: mutation as VacuumMutation };

/** Faults rarely hold one consumer back while several vacuums pass, so a slow consumer runs them itself. */
function consumerOf(topology: Topology, vacuumOnce: (options: VacuumOptions) => Steps<Seqnum>): Connection {
  if (!topology.hasSlowConsumers) return topology;
  return {
    ...topology,
    *afterRequest({ op }) {
      if ((yield* choose(op === "append" ? 4 : 40)) > 0) return;
      for (let left = 1 + (yield* choose(3)); left > 0; left--)
        yield* onLog(topology, vacuumOnce({ ...vacuumOf(topology), restNanos: 0 }));
    },
  };
}

/**
 * Runs library code as an operation. The outcome is unknown after a log error, and failed if a vacuum
 * overtook it.
 */
function* asOperation(steps: () => Step<unknown>): Step<OperationResult> {
  try {
    return ok(yield* steps());
  } catch (error) {
    if (!(error instanceof RequestError)) throw error;
    return error instanceof LogError ? unknown() : failed();
  }
}
