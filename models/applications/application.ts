/**
 * The compiled form of an application: its functions, the stores and queues that they use, and the requests
 * that clients send. Every system that runs functions (Nightcore and its baselines) runs the same
 * applications, so that the systems can be compared.
 *
 * The compiled form is plain data in which everything is referred to by index. Application files use names
 * and nested steps instead (docs/guides/applications.md), and scenarios/systems/runtime/applications/
 * compiles them.
 */

import type { Distribution } from "../../sim/random/distribution.ts";
import type { Nanos } from "../../sim/units.ts";
import type { InstanceSpec } from "../instances/spec.ts";

/** A function's language decides how its calls share processes and threads (docs/models/nightcore.md). */
export const LANGUAGES = ["cpp", "go", "node", "python"] as const;
export type Language = (typeof LANGUAGES)[number];

/**
 * A number that may depend on the request: `factor` times the product of the variables with these indices.
 */
export interface Amount {
  readonly factor: number;
  readonly variables: readonly number[];
}

/** A random duration that may depend on the request: a sample of `nanos`, multiplied by `times`. */
export interface Duration {
  readonly nanos: Distribution;
  readonly times: Amount;
}

/** The upper bound of every variable, whatever its distribution. */
export const VARIABLE_MAX = 1e9;

/**
 * The variable that holds a replayed call's recorded duration, in nanoseconds. An application has it only if a
 * step uses it. The space keeps the name apart from those of the application's own variables.
 */
export const RECORDED_DURATION = "recorded duration";

/** The iteration limit of a `repeat`. Without it, a loop that never waits could hang the simulator. */
export const ROUNDS_MAX = 1e6;

/** Sets a variable to the client's index modulo `count`. An open loop uses the request's number instead. */
export interface ClientNumber {
  readonly kind: "client";
  readonly count: number;
}

/** Converts a sample to a variable's value, which is an integer from 0 to `VARIABLE_MAX`. */
export const variableOf = (drawn: number): number => Math.min(VARIABLE_MAX, Math.max(0, Math.floor(drawn)));

/** When and how often a caller repeats a request that has failed or timed out (call-policy.ts). */
export interface RetryPolicy {
  /** The most attempts of one call, including the first. */
  readonly attempts: number;
  /** The wait before the first retry. Each further wait is `multiplier` times as long. */
  readonly backoffNanos: Nanos;
  readonly multiplier: number;
  readonly backoffMaxNanos: Nanos;
  /** Each wait is shortened by a random fraction, up to this one. */
  readonly jitter: number;
  /** The retries that each call earns. Default: retries are unlimited. */
  readonly budget?: number;
  /** The retries that a budget starts with, and the most that it can save. */
  readonly budgetReserve: number;
}

/** The timeout and retries of a call, a store request or a client's request. */
export interface CallPolicy {
  /** The callee's name in results, such as `catalog`, `store-db` or `client-users`. */
  readonly target: string;
  /** The timeout of each attempt. Default: none. */
  readonly timeoutNanos?: Nanos;
  readonly retry?: RetryPolicy;
}

/** The shared log operations that function code can name (docs/models/boki.md). */
export const LOG_OPERATIONS = [
  "append",
  "readNext",
  "readPrev",
  "checkTail",
  "readNextBlock",
  "setAuxData",
  "trim",
] as const;
export type LogOperationName = (typeof LOG_OPERATIONS)[number];

/**
 * The log positions that an operation can target: the start, the tail, the record that this call last
 * appended, the record that it last read, or the position just after that record (`afterFound`). If the call
 * has not appended or read a record yet, the position is `start`.
 */
export const LOG_PLACES = ["start", "tail", "appended", "found", "afterFound"] as const;
export type LogPlace = (typeof LOG_PLACES)[number];
/** Programs can read a loaded application, so an instruction keeps the former word for `afterFound`. */
export type CompiledLogPlace = Exclude<LogPlace, "afterFound"> | "behindFound";

/**
 * One step of a body, which is the code of a method, web request or queue consumer. A body is a flat list of
 * instructions with jumps, so that its running state is just a few numbers (execution.ts). Jump targets are
 * indices into the list.
 */
export type Instruction =
  /** Computes `amount` units of a kind of work. The language's cost model converts the units to CPU time. */
  | { readonly op: "work"; readonly work: string; readonly amount: Amount }
  /** Uses a fixed amount of CPU time, independent of the language. */
  | { readonly op: "cpu"; readonly time: Duration }
  /** Waits without using the CPU. */
  | { readonly op: "sleep"; readonly time: Duration }
  /** Calls the method with this index and waits for its result. */
  | {
      readonly op: "call";
      readonly method: number;
      readonly inputBytes: Amount;
      readonly policy?: CallPolicy;
    }
  /** Calls a method asynchronously. The caller continues as soon as the runtime has accepted the call. */
  | { readonly op: "callAsync"; readonly method: number; readonly inputBytes: Amount }
  /**
   * Sends one request to a store and waits for the reply. `units` scales the store's cost (for example
   * pipelined commands or documents). With `arrivalOf: n`, the store counts the commands that belong to the
   * same client request, and `ifLast` tests whether this one was the nth.
   */
  | {
      readonly op: "store";
      readonly store: number;
      readonly command: string;
      readonly units: Amount;
      readonly requestBytes: Amount;
      readonly replyBytes: Amount;
      readonly arrivalOf?: number;
      /** For a measured store: replaces the store's latency. */
      readonly latency?: Duration;
      readonly policy?: CallPolicy;
    }
  /**
   * Publishes a message to a queue, for a consumer to process later. Waits for the acknowledgement, unless the
   * message is sent in the `background`.
   */
  | { readonly op: "publish"; readonly queue: number; readonly bytes: Amount; readonly background?: true }
  /** Fails with probability `share`, as if the code had thrown an exception. */
  | { readonly op: "fail"; readonly share: Amount }
  /**
   * Performs one shared log operation and waits for its result. Needs a runtime with a log
   * (docs/models/nightcore-boki.md). A `tag` of 0 means an untagged append, or a read or trim over all
   * records. `bytes` is the size of the appended payload or auxiliary data. `place` is the position for
   * reads, auxiliary data and trims. A read that finds no record still succeeds.
   */
  | {
      readonly op: "log";
      readonly operation: LogOperationName;
      readonly tag: Amount;
      readonly bytes: Amount;
      readonly place: CompiledLogPlace;
    }
  /**
   * Runs the named program, which is function code written as a generator (models/functions/), with the
   * arguments in `given`.
   */
  | {
      readonly op: "program";
      readonly program: string;
      /** The name of the method that contains this step; empty outside methods. */
      readonly method: string;
      readonly given: readonly { readonly name: string; readonly amount: Amount }[];
      readonly names: Names;
    }
  | { readonly op: "jump"; readonly to: number }
  /** Continues with probability `share`, and otherwise jumps. */
  | { readonly op: "branch"; readonly share: Amount; readonly otherwise: number }
  /**
   * Continues if this task's latest `store` step with `arrivalOf` was the final arrival, and otherwise jumps.
   */
  | { readonly op: "ifLast"; readonly otherwise: number }
  /**
   * Continues the first time that a worker reaches this step, and otherwise jumps. `once` identifies the step
   * within its method.
   */
  | { readonly op: "ifFirst"; readonly once: number; readonly otherwise: number }
  /**
   * Runs the steps up to the matching `next` `times` times (rounded down, at most `ROUNDS_MAX`). `behind` is
   * the instruction after the loop.
   */
  | { readonly op: "repeat"; readonly times: Amount; readonly behind: number }
  | { readonly op: "next"; readonly back: number }
  /**
   * Samples a new value for a variable. The rest of this body and the methods that it calls see the value.
   */
  | { readonly op: "draw"; readonly variable: number; readonly value: Distribution }
  /**
   * Runs the branches concurrently, each up to its `end`, and continues at `behind` when all have finished.
   */
  | { readonly op: "parallel"; readonly branches: readonly number[]; readonly behind: number }
  | { readonly op: "end" };

/** Maps the names that programs use to indices. All steps of an application share one instance. */
export interface Names {
  readonly methods: Readonly<Record<string, number>>;
  readonly stores: Readonly<
    Record<string, { readonly number: number } & Pick<StoreSpec, "kind" | "measured">>
  >;
  readonly queues: Readonly<Record<string, number>>;
}

export type Code = readonly Instruction[];

/** The resources of one function (docs/models/services.md). An absent member leaves the runtime's default. */
export interface ServiceResources {
  readonly replicas?: number;
  /** The CPU limit of each replica, which may be a fraction. */
  readonly cores?: number;
  /** The calls that each replica runs concurrently. */
  readonly workers?: number;
  /** The calls that may wait for a worker at each replica. Further calls are rejected. */
  readonly queueLimit?: number;
}

export interface FunctionSpec extends ServiceResources {
  readonly name: string;
  readonly language: Language;
  /**
   * Set for `language: java`. A Java function has the costs of Go, so its `language` is `go`, but each of its
   * workers has a dedicated thread.
   */
  readonly jvm?: true;
  /** Its log operations are not measured, except for the appends and trims that a history needs. @internal */
  readonly hidesReads?: boolean;
  /** Set if `cores` counts the CPUs on which a replica can run, so that it also limits the threads of Go and Java. */
  readonly pinned?: true;
  /**
   * The initial and the maximum number of workers per node (a maximum of 0 means unlimited). Undefined if the
   * configuration omits the field.
   */
  readonly minWorkers: number | undefined;
  readonly maxWorkers: number | undefined;
  /** Absent if the function has no instance settings, and so no cold starts. */
  readonly instances?: InstanceSpec;
}

export interface MethodSpec {
  /** For example `TextService.UploadText`. */
  readonly name: string;
  /** The index of the function that the method belongs to. */
  readonly fn: number;
  readonly code: Code;
  readonly outputBytes: Amount;
}

/** A store's kind determines its threads and the cost of its commands (store-costs.ts). */
export const STORE_KINDS = [
  "redis",
  "memcached",
  "mongodb",
  "mongodbSecondary",
  "rabbitmq",
  "mysql",
  "service",
  "dynamodb",
  "sqs",
  "pulsar",
  "bookkeeper",
] as const;
export type StoreKind = (typeof STORE_KINDS)[number];

/** The settings of a store of kind `generic` (measured-store.ts). */
export interface MeasuredStore {
  /** The latency that callers see. Undefined if every step gives its own. */
  readonly latency: Distribution | undefined;
  /** The number of requests that are served concurrently. Undefined means unlimited. */
  readonly concurrency: number | undefined;
}

export interface StoreSpec {
  readonly name: string;
  readonly kind: StoreKind;
  /**
   * Set for `kind: generic`. `kind` is then `service` and has no effect, because programs can depend on the
   * public members of `StoreKind`.
   */
  readonly measured?: MeasuredStore;
  /** The host's name. Stores on the same host share its cores and its network interface. */
  readonly machine: string;
  /** The initial number of items in each table, for stores that hold items. */
  readonly items?: Readonly<Record<string, number>>;
}

export interface QueueSpec {
  readonly name: string;
  readonly machine: string;
  /** Runs `code` for every message, up to `threads` at a time. Its function calls are external calls. */
  readonly consumer: { readonly name: string; readonly threads: number; readonly code: Code };
}

/** A kind of request that clients can send. */
export interface RequestSpec {
  readonly name: string;
  /** With `web`, a web server runs `code`. With `direct`, the client calls `method` itself. */
  readonly entry: "web" | "direct";
  /** The variables that are sampled for each request, in this order. */
  readonly draws: readonly { readonly variable: number; readonly value: Distribution | ClientNumber }[];
  /** Used only if `entry` is `web`. */
  readonly code: Code;
  /** Used only if `entry` is `direct`. */
  readonly method: number;
  readonly inputBytes: Amount;
}

/** The loads at which an application's times were measured. Results for higher loads are extrapolations. */
export interface RecordedLoads {
  /** Requests per second. Empty if they are unknown. */
  readonly rates: readonly number[];
  readonly resources: "assumed" | "fitted" | "known";
}

export interface Application {
  readonly name: string;
  readonly functions: readonly FunctionSpec[];
  readonly methods: readonly MethodSpec[];
  readonly stores: readonly StoreSpec[];
  readonly queues: readonly QueueSpec[];
  /** The variables' names. A request carries a value for each, which is 0 until it is sampled. */
  readonly variables: readonly string[];
  readonly requests: readonly RequestSpec[];
  /** The ID of the LogBook that a request's calls use, as given in its HTTP header. Default: 0. */
  readonly logBook?: Amount;
  /** The relative weight of each entry of `requests`. The weights need not sum to 1. */
  readonly mix: readonly number[];
  readonly recorded?: RecordedLoads;
}
