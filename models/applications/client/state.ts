/** The configuration and state of an application's load generator (client.ts). */

import type { Address, Effects, OperationId } from "../../../sim/machine.ts";
import type { Fifo } from "../../../sim/structures/fifo.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { ARRIVAL, Schedule } from "../../system/load/arrival-scheduler.ts";
import type { Application, CallPolicy } from "../application.ts";
import type { RetryingCaller } from "../call-policy.ts";
import type { HEALTH_CHECK, HealthCheckConfig, HealthChecks } from "../health-checks.ts";
import type { ApplicationMessage, CallInput } from "../messages.ts";
import type { DelayedAckState } from "./go-generator.ts";
import type { Load } from "./load.ts";

/** The servers that accept a kind of request, and that kind's number there (`httpRequest.target`). */
export interface Entry {
  readonly targets: readonly Address[];
  readonly number: number;
  /** How many of the load's connections share one real connection. Default: 1. */
  readonly callsPerConnection?: number;
}

export interface ClientConfig {
  readonly application: Pick<Application, "requests" | "mix" | "variables">;
  readonly load: Load;
  /** The name under which all requests are measured. Default: `request`. */
  readonly operation?: string;
  /**
   * Passes each result to the next request. This is the input of the first request. After a failure or a restart of
   * the client it is the input again, with `hasFailed: true`.
   */
  readonly initialMemory?: object;
  /** Indexed by kind of request. Two entries have the same servers in the same order, or none in common. */
  readonly entries: readonly Entry[];
  /** Requests start from `startNanos` until `stopNanos`, if that is given. */
  readonly startNanos: Nanos;
  readonly stopNanos: Nanos | undefined;
  /** The load stops after this many requests, not counting retries and probes. Default: unlimited. */
  readonly requestsMax?: number | undefined;
  /** This client's index among all `clients`, which keeps request numbers unique. */
  readonly index: number;
  readonly clients: number;
  /** The delay before a broken connection is reopened. Default: `RECONNECT_NANOS`. */
  readonly reconnectWaitNanos?: Nanos;
  /** Default: no timeout and no retries. */
  readonly policy?: CallPolicy | undefined;
  /** Default: servers are not checked. */
  readonly healthCheck?: HealthCheckConfig | undefined;
}

/** Whether the client runs a workload of the scenario, rather than the workflow restarter or a collector. */
export const isWorkload = ({ operation }: ClientConfig): boolean => operation === undefined;

/** A request that has been generated. */
export interface GeneratedRequest {
  /** Its number in the application. */
  readonly kind: number;
  readonly input: CallInput;
  /** Its latency counts from this time. */
  readonly dueNanos: Nanos;
}

export interface Connection {
  /** The request in flight, or `NOTHING`. */
  request: number;
  /** The request's two measured operations: among all requests, and under its own name. */
  operation: OperationId;
  named: OperationId;
  /** The server that it went to, or `NOTHING` while it waits for its next attempt. */
  server: Address;
  /** Broken, and not opened again yet. */
  broken: boolean;
  /** Only with a policy: the request in flight, and how many of its attempts have failed. */
  attempt?: { readonly generated: GeneratedRequest; failures: number };
  /** Only for a Go generator, which receives responses in two parts. */
  readonly conversation?: DelayedAckState;
}
export const NOTHING = -1;

export interface ClientState extends RetryingCaller {
  readonly config: ClientConfig;
  /** The distinct servers of all entries. */
  readonly servers: readonly Address[];
  /** The servers whose connections are broken. */
  readonly lost: Set<Address>;
  readonly health: HealthChecks | undefined;
  readonly connections: Connection[];
  /** The idle connections of an open loop, longest idle first. */
  readonly free: Fifo<number>;
  /** Requests that wait for a connection. */
  readonly waiting: Fifo<GeneratedRequest>;
  /** When this incarnation booted. */
  readonly bornNanos: Nanos;
  nextRequest: number;
  /** How many requests of the load this incarnation has generated. */
  generated: number;
  /** The Go generator's current garbage collection, with the responses that it has not read yet. */
  collection: { readonly untilNanos: Nanos; readonly unread: Fifo<Unread> } | undefined;
  readonly schedule: Schedule;
  /** The operation name and the cumulative share of each kind of request. */
  readonly names: readonly string[];
  readonly shares: readonly number[];
  /** Only with `initialMemory`: the input of the next request. */
  memory?: unknown;
  /** The highest `progress` in those results, and when it rose or was negative. It outlasts a failure. */
  progress?: { readonly value: number; readonly atNanos: Nanos };
  /** Set by `STOP`. The client then sends only probes. */
  isStopped?: true;
}

interface Unread {
  readonly from: Address;
  readonly response: HttpResponse;
}
type HttpResponse = Extract<ApplicationMessage, { kind: "httpResponse" }>;

/** The attempts of a workload's requests, for its history. Each attempt has its own request number. */
export type ClientObservation =
  | {
      readonly kind: "attemptSent";
      readonly connection: number;
      readonly requestKind: number;
      readonly input: CallInput;
      /** The number of earlier attempts of the request. */
      readonly failures: number;
      /** How long a first attempt was due before the client could send it. */
      readonly queuedNanos: Nanos;
    }
  | { readonly kind: "attemptAbandoned"; readonly request: number }
  | { readonly kind: "attemptSucceeded"; readonly request: number; readonly value: unknown };

export const COLLECTS = "collects";
export const STOP = "stop";
/**
 * Timer n >= 0 starts the next request of connection n. Timer n < 0 reconnects to server -1 - n. `STOP` and
 * `probe` come from outside the simulation (control.ts); a probe's `index` is a kind of request.
 */
export type ClientTimer =
  | typeof ARRIVAL
  | typeof COLLECTS
  | typeof HEALTH_CHECK
  | typeof STOP
  | { readonly kind: "timeout" | "backoff" | "probe"; readonly index: number }
  | number;
export type ClientEffects = Effects<ApplicationMessage, ClientTimer>;
