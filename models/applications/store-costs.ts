/** The threads of each kind of store and the CPU time of its commands. The constants are in cost-table.ts. */

import { SERVICES } from "../../sim/cpu-kinds.ts";
import type { CostModel } from "../../sim/machine.ts";
import type { Pool } from "../../sim/processes/process.ts";
import type { StoreKind } from "./application.ts";
import { type Costs, nothing, overTcp, sizeBytes } from "./costs.ts";
import type { ApplicationMessage } from "./messages.ts";

export function storeCosts(costs: Costs, store: StoreKind): CostModel<ApplicationMessage> {
  return {
    receiveNanos(message, split) {
      const work = message.kind === "storeRequest" ? requestNanos(costs, store, message) : 0;
      return overTcp(costs, costs.tcpReceive, message, work, split);
    },
    sendNanos: (message, split) => overTcp(costs, costs.tcpSend, message, 0, split),
    timerNanos: nothing,
    workNanos: nothing,
    cpuKind: SERVICES,
    sizeBytes,
  };
}

/** Returns a store's CPU time for a request: a fixed part plus a part for each unit. */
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
      // Managed services never saturate in this model. They have service times instead (models/stores/).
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

/** Returns the thread pools of a store on a host with `cores` cores. */
export function storePools(kind: StoreKind, cores: number): readonly Pool[] {
  switch (kind) {
    case "redis":
      // Redis runs all commands on one thread. Its I/O threads only serve sockets, and sleep unless each has
      // at least two waiting clients.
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
      // These servers use a thread per connection, so the number of cores limits their parallelism.
      return [{ name: "connections", threads: cores, shared: true }];
  }
}
