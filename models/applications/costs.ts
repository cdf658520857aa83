/**
 * Applies the costs of cost-table.ts to application code, and to the services around a runtime: web servers, consumers,
 * stores and queues.
 */

import type { CostModel, IdleCosts } from "../../sim/machine.ts";
import type { Bytes, Nanos } from "../../sim/units.ts";
import { defaultsOf } from "../system/settings.ts";
import type { Language, StoreKind } from "./application.ts";
import { COST_SETTINGS } from "./cost-table.ts";
import { COLLECTION } from "./garbage.ts";
import type { ApplicationMessage } from "./messages.ts";

/** Kinds of `work` that code may name, and what their amounts count. */
export const WORKS = {
  compute: "microseconds of C++",
  handler: "calls: dispatch in the function's framework, spans, copies of arguments",
  regexScan: "characters times patterns",
  regexCompile: "patterns compiled",
  json: "bytes read or written",
  jsonMessage: "bytes decoded into messages of Protocol Buffers",
  jsonWrite: "bytes written from records",
  encode: "bytes in binary form (Thrift, Protocol Buffers, BSON), read or written",
  search: "entries of a table in memory that are looked at",
  lookup: "lookups in a hash table",
  logLine: "lines",
} as const;
export type Work = keyof typeof WORKS;

/** A kind of work that is given as what it takes: nanoseconds of CPU time. */
export const CPU_TIME = "cpuTime";

/** Commands of each kind of store. */
export const COMMANDS = {
  redis: ["get", "set", "add", "remove", "range", "count", "pipeline"],
  memcached: ["get", "set", "add", "increment"],
  mongodb: ["find", "insert", "findAndModify", "commit", "abort"],
  mongodbSecondary: ["copy"],
  rabbitmq: ["get"],
  mysql: ["select", "insert", "update"],
  service: ["request"],
  dynamodb: ["get", "query", "scan", "update", "delete"],
  sqs: ["send", "receive", "delete"],
  pulsar: ["send", "receive"],
  bookkeeper: ["add"],
} as const satisfies Record<StoreKind, readonly string[]>;

export const COSTS = defaultsOf(COST_SETTINGS);

export type CostName = keyof typeof COSTS;
export type Costs = { readonly [Name in CostName]: number };

/** What a cost model takes for the work that a client library does for one request to a store, with its units. */
export type ClientWork = `client.${Exclude<StoreKind, "mongodbSecondary">}`;
export const CLIENT_WORK: { readonly [Kind in StoreKind]: ClientWork } = {
  redis: "client.redis",
  memcached: "client.memcached",
  mongodb: "client.mongodb",
  mongodbSecondary: "client.mongodb",
  rabbitmq: "client.rabbitmq",
  mysql: "client.mysql",
  service: "client.service",
  dynamodb: "client.dynamodb",
  sqs: "client.sqs",
  pulsar: "client.pulsar",
  bookkeeper: "client.bookkeeper",
};

type ApplicationWork = Work | ClientWork | typeof CPU_TIME | typeof COLLECTION;

/** What runs application code: a function of a language, or a web server's scripts. */
type Runner = Language | "lua";

/**
 * CPU time of work that application code names, of `CPU_TIME` and of `CLIENT_WORK`, in this language. A kind that is neither is a bug:
 * files of applications are checked against `WORKS`.
 */
export function applicationNanos(costs: Costs, runner: Runner): (kind: string, amount: number) => Nanos {
  const factor = {
    cpp: 1,
    go: costs.factorGo,
    node: costs.factorNode,
    python: costs.factorPython,
    lua: costs.factorLua,
  }[runner];
  const byRunner = {
    cpp: { regex: costs.regexScanCpp, json: costs.jsonCpp },
    go: { regex: costs.regexScanGo, json: costs.jsonGo },
    node: { regex: costs.regexScanNode, json: costs.jsonNode },
    python: { regex: costs.regexScanPython, json: costs.jsonPython },
    // Its patterns are matched by a library in C, as Python's.
    lua: { regex: costs.regexScanPython, json: costs.jsonPython },
  }[runner];
  const collection = runner === "go" ? costs.collectionGo : runner === "node" ? costs.collectionNode : 0;
  return (kind, amount) => Math.round(workNanos(kind as ApplicationWork, amount));

  function workNanos(kind: ApplicationWork, amount: number): number {
    switch (kind) {
      case CPU_TIME:
        return amount;
      case "compute":
        return 1_000 * factor * amount;
      case "handler":
        return (costs.handler * factor + (runner === "cpp" ? costs.handlerCpp : 0)) * amount;
      case "regexScan":
        return byRunner.regex * amount;
      case "regexCompile":
        return costs.regexCompile * amount;
      case "json":
        return byRunner.json * amount;
      case "jsonMessage":
        return costs.jsonMessage * factor * amount;
      case "jsonWrite":
        return costs.jsonWrite * factor * amount;
      case "encode":
        return costs.encode * factor * amount;
      case "search":
        return costs.search * factor * amount;
      case "lookup":
        return costs.lookup * factor * amount;
      case "logLine":
        return costs.logLine * factor * amount;
      case "client.redis":
        return (costs.clientRedis + costs.clientPerCommand * Math.max(0, amount - 1)) * factor;
      case "client.memcached":
        return (costs.clientMemcached + costs.clientPerCommand * Math.max(0, amount - 1)) * factor;
      case "client.mongodb":
        return costs.clientMongodb * factor + (runner === "cpp" ? 0 : costs.mongodbDriver);
      case "client.rabbitmq":
        return costs.clientRabbitmq * factor;
      case "client.mysql":
        return costs.clientMysql * factor;
      case "client.service":
        return costs.clientService * factor;
      case "client.dynamodb":
        return costs.clientDynamodb * factor;
      case "client.sqs":
        return costs.clientSqs * factor;
      case "client.pulsar":
      case "client.bookkeeper":
        return costs.clientPulsar * factor;
      case COLLECTION:
        return collection * amount;
      default:
        throw new Error(`no cost is known of work that is ${String(kind satisfies never)}`);
    }
  }
}

/** What a process of this language takes to fall asleep and to be woken. In C++ a thread waits in a system call, with nothing around it. */
export function idleOf(
  { wakeRuntime, leaveRuntime }: Pick<Costs, "wakeRuntime" | "leaveRuntime">,
  language: Language,
): { readonly idle?: IdleCosts } {
  return language === "cpp" ? {} : { idle: { wakeNanos: wakeRuntime, leaveNanos: leaveRuntime } };
}

/** Request and status lines with headers, as the published clients send and the gateway formats them. */
const HTTP_REQUEST_BYTES: Bytes = 180;
const HTTP_RESPONSE_BYTES: Bytes = 150;
/** A stateful service's protocol around what is carried. */
const STORE_HEADER_BYTES: Bytes = 40;

/** Size on the wire. */
export function sizeBytes(message: ApplicationMessage): Bytes {
  switch (message.kind) {
    case "storeRequest":
      return STORE_HEADER_BYTES + message.requestBytes;
    case "storeReply":
      return STORE_HEADER_BYTES + message.replyBytes;
    case "httpRequest":
      return HTTP_REQUEST_BYTES + message.inputBytes;
    case "httpResponse":
      return HTTP_RESPONSE_BYTES + message.outputBytes;
    case "publish":
    case "deliver":
      return STORE_HEADER_BYTES + message.bytes;
    case "acknowledge":
      return STORE_HEADER_BYTES;
    case "closed":
      return 0;
  }
}

/** CPU time of either end of a TCP connection for a message: `tcp`, its bytes, and what is done with it. */
export function overTcp(
  { perByte }: Costs,
  tcp: Nanos,
  message: ApplicationMessage,
  workNanos: number,
): Nanos {
  return Math.round(tcp + perByte * sizeBytes(message) + workNanos);
}

/** A web server that runs scripts. */
export function webServerCosts(costs: Costs): CostModel<ApplicationMessage> {
  return {
    receiveNanos(message) {
      const { kind } = message;
      const work = kind === "httpRequest" ? costs.webRequest : kind === "httpResponse" ? costs.webResult : 0;
      return overTcp(costs, costs.tcpReceive, message, work);
    },
    sendNanos(message) {
      const { kind } = message;
      const work = kind === "httpRequest" ? costs.webCall : kind === "httpResponse" ? costs.webReply : 0;
      return overTcp(costs, costs.tcpSend, message, work);
    },
    timerNanos: nothing,
    workNanos: applicationNanos(costs, "lua"),
    sizeBytes,
  };
}

/** A consumer of a queue, in C++. */
export function consumerCosts(costs: Costs): CostModel<ApplicationMessage> {
  return {
    receiveNanos: (message) =>
      overTcp(costs, costs.tcpReceive, message, message.kind === "deliver" ? costs.consumerDelivery : 0),
    sendNanos: (message) =>
      overTcp(costs, costs.tcpSend, message, message.kind === "acknowledge" ? costs.consumerAcknowledge : 0),
    timerNanos: nothing,
    workNanos: applicationNanos(costs, "cpp"),
    sizeBytes,
  };
}

export function queueCosts(costs: Costs): CostModel<ApplicationMessage> {
  return {
    receiveNanos(message) {
      const { kind } = message;
      const work =
        kind === "publish" ? costs.rabbitmqPublish : kind === "acknowledge" ? costs.rabbitmqAcknowledge : 0;
      return overTcp(costs, costs.tcpReceive, message, work);
    },
    sendNanos: (message) =>
      overTcp(costs, costs.tcpSend, message, message.kind === "deliver" ? costs.rabbitmqDeliver : 0),
    timerNanos: nothing,
    workNanos: nothing,
    sizeBytes,
  };
}

/** The load generator's own CPU time is no part of the system; its messages have a size all the same. */
export function clientCosts(): CostModel<ApplicationMessage> {
  return { receiveNanos: nothing, sendNanos: nothing, timerNanos: nothing, workNanos: nothing, sizeBytes };
}

/** One in Go, whose clients measure what it takes as well. */
export function goClientCosts(costs: Costs): CostModel<ApplicationMessage> {
  return {
    receiveNanos: (message) => overTcp(costs, costs.tcpReceive, message, costs.clientHttp),
    sendNanos: (message) => overTcp(costs, costs.tcpSend, message, costs.clientHttp),
    timerNanos: nothing,
    workNanos: nothing,
    sizeBytes,
    ...idleOf(costs, "go"),
  };
}

export function nothing(): Nanos {
  return 0;
}
