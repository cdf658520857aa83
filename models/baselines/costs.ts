/**
 * What calls cost in the systems that Nightcore is compared with, beside the machines and never in them (docs/models/baselines.md,
 * "Costs"). TCP, applications and services cost what they cost everywhere (models/applications/costs.ts): only what lies between a
 * socket and a function's code is here.
 */

import type { CostModel } from "../../sim/machine.ts";
import type { Pool } from "../../sim/processes/process.ts";
import type { Language } from "../applications/application.ts";
import {
  type Costs as ApplicationCosts,
  applicationNanos,
  idleOf,
  sizeBytes,
} from "../applications/costs.ts";
import { isHandedBack } from "../applications/crossings.ts";
import type { DeploymentConfig } from "../applications/deployment.ts";
import type { ApplicationMessage } from "../applications/messages.ts";
import type { RpcConfig } from "./config.ts";

/** CPU times in nanoseconds, for each message of a call, at each end. */
export const COSTS = {
  /**
   * What a message between containers costs beyond `tcpReceive` and `tcpSend`: nothing. Those are of messages over the overlay network with
   * its virtual addresses already, as stores are asked over it too.
   */
  overlay: 0,
  /** Thrift in C++: each frame is read in two steps; the binary protocol; the pool of connections under its lock. None of that code has run lately. */
  rpcCpp: 10_000,
  /** gRPC in Go: frames of HTTP/2, header tables, flow control, three goroutines, without the threads that are woken for them. */
  rpcGo: 7_500,
  /** gRPC in Node.js, which is JavaScript down to the frames of HTTP/2; */
  rpcNode: 48_000,
  /** and in Python: its core is C++, but every message passes the interpreter's lock between its threads. */
  rpcPython: 60_000,

  /** HTTP/1.1 in a function's process, C++: parse or write a head, find the handler; */
  httpCpp: 4_000,
  /** Go's net/http: two goroutines for a connection, a head as a map; */
  httpGo: 15_000,
  /** in Node.js; */
  httpNode: 25_000,
  /** in Python. */
  httpPython: 60_000,

  /** A proxy in Go, each message in and out: as `httpGo`, and its share of logs, metrics and the copying of a body. */
  proxyMessage: 25_000,
} as const;

export type CostName = keyof typeof COSTS;
export type Costs = { readonly [Name in CostName]: number };

export function costsOf({ costs }: Pick<DeploymentConfig, "costs">): Costs {
  return { ...COSTS, ...(costs as Partial<Costs>) };
}

const RPC: Readonly<Record<Language, CostName>> = {
  cpp: "rpcCpp",
  go: "rpcGo",
  node: "rpcNode",
  python: "rpcPython",
};
const HTTP: Readonly<Record<Language, CostName>> = {
  cpp: "httpCpp",
  go: "httpGo",
  node: "httpNode",
  python: "httpPython",
};

/**
 * Whether threads of its own read a server's requests and write its answers: Thrift's I/O threads. Handing a call over has no cost of its own:
 * `cluster.coldCaches` makes the thread that wakes up for it pay more than was measured for all of it (docs/models/baselines.md, "Costs").
 */
export function handsOver(language: Language): boolean {
  return language === "cpp";
}

/** Indexes of the pools of a server that hands over. */
const HANDLERS = 0;
const IO_THREADS = 1;

export function serverThreads(
  language: Language,
  { handlers, ioThreads }: RpcConfig,
  cores: number,
): readonly Pool[] {
  const running = threadsOf(language, handlers, cores);
  return handsOver(language) ? [...running, { name: "io", threads: ioThreads }] : running;
}

/** A server of remote procedure calls, which is a client of others as well. */
export function rpcCosts(
  costs: Costs,
  application: ApplicationCosts,
  language: Language,
): CostModel<ApplicationMessage> {
  // In Go each message makes another goroutine ready, for which the scheduler wakes another thread that mostly finds nothing to do.
  const others = language === "go" ? application.wakeRuntime + application.leaveRuntime : 0;
  const callNanos = costs.overlay + costs[RPC[language]] + others;
  const server = {
    ...overTcp(application, callNanos, applicationNanos(application, language)),
    ...idleOf(application, language),
  };
  if (!handsOver(language)) return server;
  return {
    ...server,
    pool: (message, timer) =>
      message?.kind === "httpRequest" || (timer !== undefined && isHandedBack(timer)) ? IO_THREADS : HANDLERS,
  };
}

/** A function's process behind a watchdog, or in an environment of its own. */
export function httpCosts(
  costs: Costs,
  application: ApplicationCosts,
  language: Language,
): CostModel<ApplicationMessage> {
  return {
    ...overTcp(application, costs[HTTP[language]], applicationNanos(application, language)),
    ...idleOf(application, language),
  };
}

/** A gateway or a watchdog. */
export function proxyCosts(costs: Costs, application: ApplicationCosts): CostModel<ApplicationMessage> {
  return { ...overTcp(application, costs.proxyMessage, () => 0), ...idleOf(application, "go") };
}

/** A service whose inside nobody knows: all its time is its delay. */
export function unknownCosts(): CostModel<ApplicationMessage> {
  return { receiveNanos: () => 0, sendNanos: () => 0, timerNanos: () => 0, workNanos: () => 0, sizeBytes };
}

/** `callNanos`: each request and response of a call, in or out; what goes to stores and queues has the costs of client libraries. */
function overTcp(
  { tcpReceive, tcpSend, perByte }: ApplicationCosts,
  callNanos: number,
  workNanos: (kind: string, amount: number) => number,
): CostModel<ApplicationMessage> {
  const call = ({ kind }: ApplicationMessage) =>
    kind === "httpRequest" || kind === "httpResponse" ? callNanos : 0;
  return {
    receiveNanos: (message) => Math.round(tcpReceive + perByte * sizeBytes(message) + call(message)),
    sendNanos: (message) => Math.round(tcpSend + perByte * sizeBytes(message) + call(message)),
    timerNanos: () => 0,
    workNanos,
    sizeBytes,
  };
}

/** Threads of a process that runs functions of a language on so many cores. */
export function threadsOf(language: Language, handlers: number, cores: number): readonly Pool[] {
  switch (language) {
    case "cpp":
      return [{ name: "handlers", threads: handlers, shared: true }];
    case "go":
      // Goroutines: as many run as there are cores.
      return [{ name: "handlers", threads: cores, shared: true }];
    case "node":
    case "python":
      return [{ name: "handlers", threads: 1 }];
  }
}
