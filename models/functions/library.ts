/** Programs that ship, for applications to name: what the libraries of the log do, in functions (docs/guides/functions.md). */

import { MILLISECOND, SECOND } from "../../sim/units.ts";
import { type ObjectsOptions, RELEASED_DEFECTS } from "../libraries/objects/replay.ts";
import { vacuumLeased } from "../libraries/queue/leases.ts";
import { popWaiting, UNSEEN } from "../libraries/queue/queue.ts";
import { restart } from "../libraries/workflows/restart.ts";
import { consumeFromLog, produceToLog } from "../workloads/log-consumers.ts";
import { MOVIE } from "../workloads/movie.ts";
import {
  consumeFromPulsar,
  consumeFromSqs,
  produceToPulsar,
  produceToSqs,
} from "../workloads/queue-clients.ts";
import { popMessage, pushMessage, vacuumedTags } from "../workloads/queues.ts";
import * as retwis from "../workloads/retwis.ts";
import * as retwisMongodb from "../workloads/retwis-mongodb.ts";
import { TRAVEL } from "../workloads/travel.ts";
import { defineFunctions } from "./functions.ts";

/** The library of objects as designed, or with all defects of the released one (docs/guides/objects.md, "The released library"). */
const objectsAs = (released: number): ObjectsOptions => (released > 0 ? { defects: RELEASED_DEFECTS } : {});

export const { functions: LIBRARY } = defineFunctions({
  "queue.push": {
    description: "Gives a message to a queue on the log (BokiQueue).",
    arguments: { queue: 0, size: 1_024 },
    measures: ["push"],
    run: ({ queue, size }) => pushMessage(Math.floor(queue), Math.round(size)),
  },
  "queue.pop": {
    description:
      "Takes the oldest message of a queue on the log, if there is one, and returns whether there was.",
    arguments: { queue: 0 },
    measures: ["pop", "delivery"],
    *run({ queue }) {
      return (yield* popMessage(Math.floor(queue))).popped !== undefined;
    },
  },
  "queue.wait": {
    description: "The same, and waits for a message for so long if there is none.",
    arguments: { queue: 0, wait: SECOND },
    measures: ["pop", "delivery"],
    *run({ queue, wait }) {
      const steps = popMessage(Math.floor(queue), UNSEEN, (tags, known) => popWaiting(tags, known, wait));
      return (yield* steps).popped !== undefined;
    },
  },
  "queue.produce": {
    description:
      "Pushes to the shards of a queue on the log in turn, as long as the load lasts or so many messages: the first at any time within an interval, the next one an interval after the last one was begun.",
    arguments: { shards: 1, size: 1_024, interval: 10 * MILLISECOND, messages: 0 },
    measures: ["push"],
    run: (given, { value }) => produceToLog(given, value),
  },
  "queue.consume": {
    description:
      "Takes messages of one of these shards, by the consumer's number, as long as the load lasts, works on each, and looks again an interval after it has found nothing. With a lease messages that it has not finished in time go to others.",
    arguments: { consumer: 0, shards: 1, interval: MILLISECOND, work: 0, lease: 0 },
    measures: ["pop", "delivery", "done"],
    run: (given, { value }) => consumeFromLog(given, value),
  },
  "queue.vacuum": {
    description:
      "Trims what a queue that is consumed with leases does not need any more, if nobody has done so for this long.",
    arguments: { queue: 0, every: 10 * SECOND },
    run: ({ queue, every }) => vacuumLeased(vacuumedTags(Math.floor(queue)), { restNanos: every }),
  },
  "pulsar.produce": {
    description:
      "The same with Pulsar, whose brokers are the stores broker-1 and so on: each message to any partition.",
    arguments: { brokers: 1, partitions: 64, size: 1_024, interval: 10 * MILLISECOND },
    measures: ["push"],
    run: (given) => produceToPulsar(given),
  },
  "pulsar.consume": {
    description:
      "Receives messages from Pulsar one by one, as the consumer of this number, from 0, of so many.",
    arguments: { brokers: 1, consumer: 0, consumers: 1, size: 1_024 },
    measures: ["delivery"],
    run: (given, { value }) => consumeFromPulsar(given, value),
  },
  "sqs.produce": {
    description: "The same with SQS, which is the store sqs.",
    arguments: { size: 1_024, interval: 10 * MILLISECOND },
    measures: ["push"],
    run: (given) => produceToSqs(given),
  },
  "sqs.consume": {
    description: "Receives messages from SQS one by one, and deletes them by ten.",
    arguments: { size: 1_024 },
    measures: ["delivery"],
    run: (given, { value }) => consumeFromSqs(given, value),
  },
  "retwis.login": {
    description: "Looks up a user by name and compares the password, on objects of the log (BokiStore).",
    arguments: { user: 0, released: 0 },
    run: ({ user, released }) => retwis.login(Math.floor(user), objectsAs(released)),
  },
  "retwis.profile": {
    description: "Reads a user.",
    arguments: { user: 0, released: 0 },
    run: ({ user, released }) => retwis.profile(Math.floor(user), objectsAs(released)),
  },
  "retwis.list": {
    description: "Reads the newest posts that a user gets to see, or with `ofAll: 1` those of all.",
    arguments: { user: 0, ofAll: 0, released: 0 },
    run: ({ user, ofAll, released }) =>
      retwis.list(ofAll > 0 ? undefined : Math.floor(user), objectsAs(released)),
  },
  "retwis.post": {
    description:
      "Writes a post and gives it to four followers, in one transaction; returns whether it has committed.",
    arguments: { user: 0, size: 64, released: 0 },
    measures: ["conflict"],
    run: ({ user, size, released }, { request }) =>
      retwis.post(Math.floor(user), request, Math.round(size), objectsAs(released)),
  },
  "retwis.fill": {
    description:
      "Makes the users and posts that are there before anybody comes. Each user has been given `received` posts at most. So many calls share the work.",
    arguments: { users: 10_000, posts: 2_000, received: retwis.KEPT, calls: 1 },
    run: ({ calls, ...population }) => retwis.fill(population, calls),
  },
  "retwis-mongodb.login": {
    description: "`retwis.login` on MongoDB: the store `database` of the application.",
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
    description: "`retwis.post` on MongoDB, which tries again where others are in the way.",
    arguments: { user: 0, size: 64 },
    run: ({ user, size }, { request }) => retwisMongodb.post(Math.floor(user), request, Math.round(size)),
  },
  "retwis-mongodb.fill": {
    description: "`retwis.fill` on MongoDB, in one call.",
    arguments: { users: 10_000, posts: 2_000, received: retwis.KEPT },
    run: (population) => retwisMongodb.fill(population),
  },
  "workflow.restart": restart,
  ...MOVIE,
  ...TRAVEL,
});
