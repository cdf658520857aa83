/**
 * BokiQueue by itself, for campaigns (`bokisim fuzz --system boki-queue`): clients push, pop and vacuum by the library that functions use, on a log that is one
 * process and never fails. What is attacked is the library: clients that crash, pause and are cut off between any two of its steps.
 */

import { MILLISECOND, type Nanos } from "../../../sim/units.ts";
import { LogError, RequestError } from "../../boki/client/log-api.ts";
import type { Seqnum } from "../../boki/protocol/identifiers.ts";
import { defineSystem } from "../../system/definition.ts";
import {
  choose,
  type Ended,
  failed,
  ok,
  recall,
  remember,
  type Step,
  sleep,
  unknown,
} from "../../system/requests.ts";
import { count, time } from "../../system/settings.ts";
import {
  LEASED,
  type Popped,
  QUEUE_MUTATIONS,
  QUEUE_PROMISES,
  queueChecks,
  TAG,
  type Worked,
} from "./checks.ts";
import { confirm, type LeaseMutation, NOTHING_LEASED, takeLeased, vacuumLeased } from "./leases.ts";
import { log, onLog } from "./log.ts";
import { pop, push, type QueueMutation, type QueueView, UNSEEN } from "./queue.ts";
import { shardTags } from "./shards.ts";
import { type VacuumMutation, vacuum } from "./vacuum.ts";

interface Places {
  readonly log: number;
  readonly shards: number;
  readonly patienceNanos: number;
  readonly restNanos: number;
  readonly leaseNanos: Nanos;
  readonly mutation: QueueMutation | VacuumMutation | LeaseMutation | undefined;
}

export const bokiQueue = defineSystem({
  name: "boki-queue",
  summary: "BokiQueue: what its clients do, on a log that never fails",
  settings: {
    shards: count(1, "Shards of the queue.", { least: 1, most: 64, drawn: [1, 2] }),
    patience: time(100 * MILLISECOND, "A client waits for the log this long."),
    rest: time(100 * MILLISECOND, "A vacuum so soon after another one does nothing.", {
      drawn: [0, 2 * MILLISECOND, 20 * MILLISECOND],
    }),
    lease: time(30 * MILLISECOND, "How long a message is leased for.", {
      drawn: [2 * MILLISECOND, 10 * MILLISECOND],
    }),
  },
  build: ({ settings, mutation, add }): Places => ({
    log: add("log", { machine: log, config: undefined }),
    shards: settings.shards,
    patienceNanos: settings.patience,
    restNanos: settings.rest,
    leaseNanos: settings.lease,
    mutation: mutation as Places["mutation"],
  }),
  operations: {
    push: {
      says: "Give a message to a shard.",
      run: ({ places, id }) =>
        whole(function* () {
          return yield* onLog(places, push(shardTags(TAG, yield* choose(places.shards)), 100, id));
        }),
    },
    pop: {
      says: "Take the oldest message of a shard.",
      run: ({ places }) =>
        whole(function* (): Step<Popped> {
          const shard = yield* choose(places.shards);
          const known = (yield* recall<Views>())?.[shard] ?? UNSEEN;
          let own: Seqnum | undefined;
          const steps = pop(shardTags(TAG, shard), known, places.mutation as QueueMutation | undefined);
          const { view, popped } = yield* onLog(places, steps, (seqnum) => {
            own = seqnum;
          });
          yield* remember({ ...(yield* recall<Views>()), [shard]: view });
          return { own, push: popped?.seqnum };
        }),
    },
    vacuum: {
      says: "Trim what a shard does not need any more.",
      run: ({ places }) =>
        whole(function* () {
          const tags = shardTags(TAG, yield* choose(places.shards));
          return yield* onLog(places, vacuum(tags, vacuumOf(places)));
        }),
    },
    pushLeased: {
      says: "Give a message to another queue, whose consumers say when they are done.",
      run: ({ places, id }) => whole(() => onLog(places, push(LEASED, 100, id))),
    },
    work: {
      says: "Take a message from it, work on it for up to two leases, and confirm it.",
      run: ({ places }) =>
        whole(function* (): Step<Worked> {
          const mutation = places.mutation as LeaseMutation | undefined;
          const take = takeLeased(LEASED, NOTHING_LEASED, places.leaseNanos, mutation);
          const { view, taken } = yield* onLog(places, take);
          if (taken === undefined) return undefined;
          yield* sleep(yield* choose(2 * places.leaseNanos));
          const counts = yield* onLog(places, confirm(LEASED, view, taken.take, mutation));
          return { take: taken.take, push: taken.entry.seqnum, counts };
        }),
    },
    vacuumLeased: {
      says: "Trim what that queue does not need any more.",
      run: ({ places }) =>
        whole(() =>
          onLog(places, vacuumLeased(LEASED, vacuumOf(places), places.mutation as LeaseMutation | undefined)),
        ),
    },
  },
  promises: QUEUE_PROMISES,
  check: ({ places, broken }) => queueChecks(places.shards, broken),
  mutations: QUEUE_MUTATIONS,
});

type Views = Readonly<Record<number, QueueView>>;

const vacuumOf = ({ restNanos, mutation }: Places) =>
  mutation === undefined ? { restNanos } : { restNanos, mutation: mutation as VacuumMutation };

/** An operation whose library has given up: nobody knows what has become of it, unless it was too slow. */
function* whole(steps: () => Step<unknown>): Step<Ended> {
  try {
    return ok(yield* steps());
  } catch (error) {
    if (!(error instanceof RequestError)) throw error;
    return error instanceof LogError ? unknown() : failed();
  }
}
