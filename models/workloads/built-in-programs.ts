/**
 * The built-in function programs, which exercise Boki's libraries and their baselines
 * (docs/guides/functions.md).
 */

import { MILLISECOND, SECOND } from "../../sim/units.ts";
import { COLLECT_PROGRAM, collectionRound } from "../libraries/collection/round.ts";
import { type ObjectsOptions, RELEASED_DEFECTS } from "../libraries/objects/replay.ts";
import { vacuumLeased } from "../libraries/queue/leases.ts";
import { popMessage, pushMessage, vacuumedTags } from "../libraries/queue/measured.ts";
import { popWaiting, UNSEEN } from "../libraries/queue/queue.ts";
import { restart } from "../libraries/workflows/restart.ts";
import { defineFunctions } from "../public/define-functions.ts";
import { transfer } from "./accounts.ts";
import { overwrite } from "./counters.ts";
import { consumeFromLog, produceToLog } from "./log-consumers.ts";
import { MOVIE } from "./movie.ts";
import { consumeFromPulsar, consumeFromSqs, produceToPulsar, produceToSqs } from "./queue-clients.ts";
import * as retwis from "./retwis.ts";
import * as retwisMongodb from "./retwis-mongodb.ts";
import { TRAVEL } from "./travel.ts";
import { WORKFLOW_OPERATIONS } from "./workflow-operations.ts";

/**
 * Returns BokiStore's options: as designed, or with every defect of the released library
 * (docs/guides/objects.md).
 */
const objectsAs = (released: number): ObjectsOptions => (released > 0 ? { defects: RELEASED_DEFECTS } : {});

export const { functions: LIBRARY } = defineFunctions({
  "queue.push": {
    description: "Pushes one message to a BokiQueue.",
    arguments: { queue: 0, size: 1_024 },
    measures: ["push"],
    run: ({ queue, size }) => pushMessage(Math.floor(queue), Math.round(size)),
  },
  "queue.pop": {
    description: "Pops the oldest message from a BokiQueue. Returns whether there was one.",
    arguments: { queue: 0 },
    measures: ["pop", "delivery"],
    *run({ queue }) {
      return (yield* popMessage(Math.floor(queue))).popped !== undefined;
    },
  },
  "queue.wait": {
    description: "Like `queue.pop`, but waits up to `wait` for a message if the queue is empty.",
    arguments: { queue: 0, wait: SECOND },
    measures: ["pop", "delivery"],
    *run({ queue, wait }) {
      const steps = popMessage(Math.floor(queue), UNSEEN, (tags, known) => popWaiting(tags, known, wait));
      return (yield* steps).popped !== undefined;
    },
  },
  "queue.produce": {
    description:
      "Pushes a message every `interval` to the shards of a BokiQueue, round-robin, starting at a random offset. Stops after `messages` messages, or with 0 when the workload ends.",
    arguments: { shards: 1, size: 1_024, interval: 10 * MILLISECOND, messages: 0 },
    measures: ["push"],
    run: (given, { value }) => produceToLog(given, value),
  },
  "queue.consume": {
    description:
      "Pops and processes messages from the shard selected by `consumer` until the workload ends. Polls again `interval` after an empty pop. With a `lease`, a message that is not finished in time is redelivered.",
    arguments: { consumer: 0, shards: 1, interval: MILLISECOND, work: 0, lease: 0 },
    measures: ["pop", "delivery", "done"],
    run: (given, { value }) => consumeFromLog(given, value),
  },
  "queue.vacuum": {
    description:
      "Trims the obsolete records of a leased queue, unless that was done within the last `every`.",
    arguments: { queue: 0, every: 10 * SECOND },
    run: ({ queue, every }) => vacuumLeased(vacuumedTags(Math.floor(queue)), { restNanos: every }),
  },
  "pulsar.produce": {
    description:
      "Sends a message every `interval` to a random Pulsar partition. The brokers are the stores `broker-1`, `broker-2` and so on.",
    arguments: { brokers: 1, partitions: 64, size: 1_024, interval: 10 * MILLISECOND },
    measures: ["push"],
    run: (given) => produceToPulsar(given),
  },
  "pulsar.consume": {
    description:
      "Receives messages from Pulsar one at a time. `consumer` is this consumer's index, from 0, among `consumers`.",
    arguments: { brokers: 1, consumer: 0, consumers: 1, size: 1_024 },
    measures: ["delivery"],
    run: (given, { value }) => consumeFromPulsar(given, value),
  },
  "sqs.produce": {
    description: "Sends a message every `interval` to SQS, which is the store `sqs`.",
    arguments: { size: 1_024, interval: 10 * MILLISECOND },
    measures: ["push"],
    run: (given) => produceToSqs(given),
  },
  "sqs.consume": {
    description: "Receives messages from SQS one at a time, and deletes them in batches of ten.",
    arguments: { size: 1_024 },
    measures: ["delivery"],
    run: (given, { value }) => consumeFromSqs(given, value),
  },
  "accounts.transfer": {
    description: "Reads two random accounts in a BokiStore transaction, and moves 1 from one to the other.",
    arguments: { accounts: 200 },
    run: ({ accounts }) => transfer(Math.ceil(accounts)),
  },
  "counters.overwrite": {
    description:
      "Reads a random counter in a BokiStore transaction, and overwrites it. It does not retry a conflict.",
    arguments: { counters: 4_000 },
    run: ({ counters }) => overwrite(Math.ceil(counters)),
  },
  "retwis.login": {
    description: "Looks up a user by name in BokiStore and checks the password.",
    arguments: { user: 0, released: 0 },
    run: ({ user, released }) => retwis.login(Math.floor(user), objectsAs(released)),
  },
  "retwis.profile": {
    description: "Reads a user's profile.",
    arguments: { user: 0, released: 0 },
    run: ({ user, released }) => retwis.profile(Math.floor(user), objectsAs(released)),
  },
  "retwis.list": {
    description: "Reads the newest posts of a user's timeline, or of the global timeline with `ofAll: 1`.",
    arguments: { user: 0, ofAll: 0, released: 0 },
    run: ({ user, ofAll, released }) =>
      retwis.list(ofAll > 0 ? undefined : Math.floor(user), objectsAs(released)),
  },
  "retwis.post": {
    description:
      "Writes a post and adds it to four followers' timelines in one transaction. Returns whether it committed.",
    arguments: { user: 0, size: 64, released: 0 },
    measures: ["conflict"],
    run: ({ user, size, released }, { request }) =>
      retwis.post(Math.floor(user), request, Math.round(size), objectsAs(released)),
  },
  "retwis.fill": {
    description:
      "Loads the initial users and posts. Each timeline gets up to `received` posts. The work is split among `calls` calls.",
    arguments: { users: 10_000, posts: 2_000, received: retwis.KEPT, calls: 1 },
    run: ({ calls, ...population }) => retwis.fill(population, calls),
  },
  "retwis-mongodb.login": {
    description: "`retwis.login` on MongoDB, which is the application's store `database`.",
    arguments: { user: 0 },
    run: ({ user }) => retwisMongodb.login(Math.floor(user)),
  },
  "retwis-mongodb.profile": {
    description: "`retwis.profile` on MongoDB.",
    arguments: { user: 0 },
    run: ({ user }) => retwisMongodb.profile(Math.floor(user)),
  },
  "retwis-mongodb.list": {
    description: "`retwis.list` on MongoDB.",
    arguments: { user: 0, ofAll: 0 },
    run: ({ user, ofAll }, { request }) =>
      retwisMongodb.list(ofAll > 0 ? undefined : Math.floor(user), request),
  },
  "retwis-mongodb.post": {
    description: "`retwis.post` on MongoDB. It retries after a write conflict.",
    arguments: { user: 0, size: 64 },
    run: ({ user, size }, { request }) => retwisMongodb.post(Math.floor(user), request, Math.round(size)),
  },
  "retwis-mongodb.fill": {
    description: "`retwis.fill` on MongoDB, in one call.",
    arguments: { users: 10_000, posts: 2_000, received: retwis.KEPT },
    run: (population) => retwisMongodb.fill(population),
  },
  "workflow.restart": restart,
  [COLLECT_PROGRAM]: collectionRound,
  ...MOVIE,
  ...TRAVEL,
  ...WORKFLOW_OPERATIONS,
});
