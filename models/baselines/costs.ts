/**
 * The CPU time of calls in the systems that Nightcore is compared with. Only the work between a socket and a
 * function's code is here: TCP, applications and services cost the same on every system.
 */

import { type CpuSplit, charge, RPC_LIBRARY, RUNTIME, TCP, WAKE_UPS } from "../../sim/cpu-kinds.ts";
import type { CostModel } from "../../sim/machine.ts";
import type { Pool } from "../../sim/processes/process.ts";
import type { FunctionSpec, Language } from "../applications/application.ts";
import {
  type Costs as ApplicationCosts,
  applicationNanos,
  idleOf,
  sizeBytes,
} from "../applications/costs.ts";
import type { DeploymentConfig } from "../applications/deployment.ts";
import { isFreed, isHandedBack } from "../applications/front-end/hand-offs.ts";
import type { ApplicationMessage } from "../applications/messages.ts";
import { threadsWithin, withinCores } from "../applications/resources.ts";
import { assumed, fitted, measured } from "../system/constants/provenance.ts";
import { cost, defaultsOf } from "../system/settings.ts";
import type { RpcConfig } from "./config.ts";

/** CPU times in nanoseconds, for each message of a call, at each end. */
export const COST_SETTINGS = {
  overlay: cost(
    0,
    "RPC: extra time for a message between containers.",
    assumed("`tcpReceive` and `tcpSend` already include the overlay network."),
  ),
  rpcCpp: cost(
    10_000,
    "Thrift in C++, each message at each end.",
    fitted(
      "The higher of two measurements (cold code, against 1.3 us in a loop), chosen when the published throughput ratio was known.",
    ),
  ),
  rpcGo: cost(
    7_500,
    "gRPC in Go, each message at each end.",
    measured("An echo server with 350 bytes each way, less bare TCP; scaled by 0.61."),
  ),
  rpcGoWake: cost(
    13_000,
    "gRPC in Go: each message readies another goroutine, so the scheduler wakes a second thread, which usually finds no work.",
    fitted("HotelReservation and HipsterShop on RPC servers."),
  ),
  rpcNode: cost(48_000, "gRPC in Node.js, each message at each end.", measured("As `rpcGo`.")),
  rpcPython: cost(60_000, "gRPC in Python, each message at each end.", measured("As `rpcGo`.")),
  httpCpp: cost(
    4_000,
    "HTTP in C++, each message at each end.",
    assumed("Parsing or writing a header, and finding the handler."),
  ),
  httpGo: cost(
    15_000,
    "HTTP in Go, each message at each end.",
    assumed("The same, with two goroutines for each connection."),
  ),
  httpNode: cost(25_000, "HTTP in Node.js, each message at each end.", assumed("The same in JavaScript.")),
  httpPython: cost(
    60_000,
    "HTTP in Python, each message at each end.",
    assumed("The same in an interpreter."),
  ),
  proxyMessage: cost(
    25_000,
    "A proxy in Go, each message in and out.",
    assumed("`httpGo`, plus logs, metrics and copying the body."),
  ),
};

export const COSTS = defaultsOf(COST_SETTINGS);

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
 * Whether a server has separate I/O threads, as Thrift does. The hand-off has no cost constant, because
 * `cluster.coldCaches` already charges the woken thread more than the whole hand-off was measured to take
 * (docs/models/baselines.md).
 */
export function handsOver(language: Language): boolean {
  return language === "cpp";
}

/** The pool indices in a server that has I/O threads. */
const HANDLERS = 0;
const IO_THREADS = 1;

/**
 * Returns the threads and costs of a replica, within its function's resources. `handlers` is the default for C++.
 * A server without `ioThreads` gets one if it has a worker limit, so that it can queue and reject calls while all
 * its handlers compute.
 */
export function serverOptions(
  spec: FunctionSpec,
  costs: CostModel<ApplicationMessage>,
  { handlers, ioThreads }: Pick<RpcConfig, "handlers" | "ioThreads">,
  nodeCores: number,
): { readonly costs: CostModel<ApplicationMessage>; readonly pools: readonly Pool[] } {
  const pool = threadsOf(spec.language, spec.workers ?? handlers, nodeCores)[0]!;
  const running = { ...pool, threads: threadsWithin(spec, pool.threads) };
  const limited = withinCores(costs, spec);
  if (ioThreads === 0 && spec.workers === undefined) return { costs: limited, pools: [running] };
  return {
    costs: {
      ...limited,
      pool: (message, timer) =>
        message?.kind === "httpRequest" || (timer !== undefined && (isHandedBack(timer) || isFreed(timer)))
          ? IO_THREADS
          : HANDLERS,
    },
    pools: [running, { name: "io", threads: Math.max(1, ioThreads) }],
  };
}

/** Returns the cost model of an RPC server, which is also a client of other servers. */
export function rpcCosts(
  costs: Costs,
  application: ApplicationCosts,
  language: Language,
): CostModel<ApplicationMessage> {
  const others = language === "go" ? costs.rpcGoWake : 0;
  const callNanos: CallNanos = (split) =>
    charge(split, TCP, costs.overlay) + costs[RPC[language]] + charge(split, WAKE_UPS, others);
  return {
    ...overTcp(application, callNanos, applicationNanos(application, language)),
    ...idleOf(application, language),
    cpuKind: RPC_LIBRARY,
  };
}

/** Returns the cost model of a function process behind an OpenFaaS watchdog or in a Lambda environment. */
export function httpCosts(
  costs: Costs,
  application: ApplicationCosts,
  language: Language,
): CostModel<ApplicationMessage> {
  const callNanos = costs[HTTP[language]];
  return {
    ...overTcp(application, () => callNanos, applicationNanos(application, language)),
    ...idleOf(application, language),
    cpuKind: RPC_LIBRARY,
  };
}

/** Returns the cost model of the OpenFaaS gateway or a watchdog. */
export function proxyCosts(costs: Costs, application: ApplicationCosts): CostModel<ApplicationMessage> {
  return {
    ...overTcp(
      application,
      () => costs.proxyMessage,
      () => 0,
    ),
    ...idleOf(application, "go"),
    cpuKind: RUNTIME,
  };
}

/**
 * Returns the cost model of a black-box service, which uses no CPU time and is modelled only by its delay.
 */
export function blackBoxCosts(): CostModel<ApplicationMessage> {
  return { receiveNanos: () => 0, sendNanos: () => 0, timerNanos: () => 0, workNanos: () => 0, sizeBytes };
}

type CallNanos = (split: CpuSplit | undefined) => number;

/**
 * Returns a cost model that adds `callNanos` to each HTTP message sent or received. Messages to stores and
 * queues are charged as client library work instead.
 */
function overTcp(
  { tcpReceive, tcpSend, perByte }: ApplicationCosts,
  callNanos: CallNanos,
  workNanos: CostModel["workNanos"],
): CostModel<ApplicationMessage> {
  const call = ({ kind }: ApplicationMessage, split: CpuSplit | undefined): number =>
    kind === "httpRequest" || kind === "httpResponse" ? callNanos(split) : 0;
  return {
    receiveNanos: (message, split) =>
      Math.round(charge(split, TCP, tcpReceive + perByte * sizeBytes(message)) + call(message, split)),
    sendNanos: (message, split) =>
      Math.round(charge(split, TCP, tcpSend + perByte * sizeBytes(message)) + call(message, split)),
    timerNanos: () => 0,
    workNanos,
    sizeBytes,
  };
}

/** Returns the handler threads of a function process on a host with `cores` cores. */
export function threadsOf(language: Language, handlers: number, cores: number): readonly Pool[] {
  switch (language) {
    case "cpp":
      return [{ name: "handlers", threads: handlers, shared: true }];
    case "go":
      // Go runs as many goroutines in parallel as there are cores.
      return [{ name: "handlers", threads: cores, shared: true }];
    case "node":
    case "python":
      return [{ name: "handlers", threads: 1 }];
  }
}
