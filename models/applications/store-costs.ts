/** What stateful services cost: their threads, and CPU time for each command (costs.ts has the numbers). */

import type { CostModel } from "../../sim/machine.ts";
import type { Pool } from "../../sim/processes/process.ts";
import type { StoreKind } from "./application.ts";
import { type Costs, nothing, overTcp, sizeBytes } from "./costs.ts";
import type { ApplicationMessage } from "./messages.ts";

export function storeCosts(costs: Costs, store: StoreKind): CostModel<ApplicationMessage> {
  return {
    receiveNanos(message) {
      const work = message.kind === "storeRequest" ? requestNanos(costs, store, message) : 0;
      return overTcp(costs, costs.tcpReceive, message, work);
    },
    sendNanos: (message) => overTcp(costs, costs.tcpSend, message, 0),
    timerNanos: nothing,
    workNanos: nothing,
    sizeBytes,
  };
}

/** What a request costs a store: something for itself and for each unit. */
function requestNanos(
  costs: Costs,
  store: StoreKind,
  { command, units, question }: Extract<ApplicationMessage, { kind: "storeRequest" }>,
): number {
  switch (store) {
    case "redis":
      return costs.redisRequest + costs.redisCommand * units;
    case "memcached":
      return costs.memcachedRequest + costs.memcachedCommand * units;
    case "mongodb":
      return mongodbNanos(costs, command, units) + (isInTransaction(question) ? costs.mongodbTransaction : 0);
    case "mongodbSecondary":
      return costs.mongodbCopy * units;
    case "rabbitmq":
      return costs.rabbitmqDeliver * units;
    case "mysql":
      return costs.mysqlRequest + costs.mysqlRow * units;
    case "service":
      return costs.serviceUnit * units;
    case "pulsar":
      return (command === "send" ? costs.pulsarSend : costs.pulsarReceive) * units;
    case "bookkeeper":
      return costs.bookkeeperAdd * units;
    case "dynamodb":
    case "sqs":
      // What it takes is a time of the service (models/stores/), not of a machine that fills.
      return 0;
  }
}

function mongodbNanos(costs: Costs, command: string, units: number): number {
  if (command === "find") return costs.mongodbFind + costs.mongodbFindItem * units;
  if (command === "insert") return costs.mongodbInsert + costs.mongodbInsertItem * units;
  if (command === "commit" || command === "abort") return costs.mongodbCommit * units;
  return costs.mongodbFindAndModify + costs.mongodbFindAndModifyItem * units;
}

const isInTransaction = (question: unknown): boolean =>
  (question as { readonly transaction?: string } | undefined)?.transaction !== undefined;

/** Threads of a store's process on a machine of so many cores. */
export function storePools(kind: StoreKind, cores: number): readonly Pool[] {
  switch (kind) {
    case "redis":
      // Its I/O threads only read and write sockets, and sleep below two waiting clients each; commands are one thread's.
      return [{ name: "main", threads: 1 }];
    case "memcached":
      return [{ name: "workers", threads: 4 }];
    case "rabbitmq":
      return [{ name: "schedulers", threads: 4, shared: true }];
    case "mongodb":
    case "mongodbSecondary":
    case "mysql":
    case "service":
    case "dynamodb":
    case "sqs":
    case "pulsar":
    case "bookkeeper":
      // A thread per connection: as many of them run as there are cores.
      return [{ name: "connections", threads: cores, shared: true }];
  }
}
