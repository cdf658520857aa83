/** The public types of `bokisim/testing`. */

import type { Data } from "../../models/async/context.ts";
import type { AsyncWorkflow, Handler } from "../../models/async/handlers.ts";
import type { Duration } from "../../models/async/timers.ts";
import type { FunctionProgram } from "../../models/functions/functions.ts";
import type { QueueTags } from "../../models/libraries/queue/replay.ts";

/** The functions under test, by name: async functions, workflows and generator programs. */
export type TestFunctions = Readonly<Record<string, Handler | FunctionProgram>>;

type SignatureOf<Definition> = Definition extends (context: never, ...input: infer Input) => infer Output
  ? { input: Input; output: Awaited<Output> }
  : "signature" extends keyof Definition
    ? Definition extends AsyncWorkflow<infer Input, infer Output>
      ? { input: undefined extends Input ? [input?: Input] : [input: Input]; output: Output }
      : never
    : { input: [input?: unknown]; output: Data };

/** A test's view of its simulated cluster. */
export interface Cluster<Functions extends TestFunctions = TestFunctions> {
  /**
   * Calls a function through the gateway. Rejects with a `RequestError` if the function throws or crashes, or if the
   * call times out. The call may then still have taken effect.
   */
  call<Name extends keyof Functions & string>(
    name: Name,
    ...input: SignatureOf<Functions[Name]>["input"]
  ): Promise<SignatureOf<Functions[Name]>["output"]>;
  /** Lets simulated time pass. */
  sleep(duration: Duration): Promise<void>;
  /**
   * Waits until no call is running or queued, every workflow has finished, and every injected fault that has a
   * duration has ended. Fails the test if that takes longer than `within`, which is 40 s by default.
   */
  settle(within?: Duration): Promise<void>;
  /** Injects a fault, and returns a function that ends it. */
  inject(fault: InjectedFault): () => void;
  /** Runs code that prepares or checks the data. `checkEveryFault` places no fault while it runs. */
  withoutFaults<Value>(code: () => Promise<Value>): Promise<Value>;
  /** Returns the items of a DynamoDB table by key. */
  table<Value = Data>(name: string): Record<string, Value>;
  /** Returns the records of the log that have the tag, in log order. Without a tag, it returns all records. */
  log<Value = Data>(tag?: number): StoredRecord<Value>[];
  /** Returns the document of a BokiStore object. */
  object<Value = Data>(name: string): Value;
  /** Returns the messages of a BokiQueue that have not been popped or confirmed. A number is an `openQueue` tag. */
  queue<Value = Data>(queue: QueueTags | number, shards?: number): Value[];
  /** The test's calls so far. `historyOf` of `bokisim/histories` accepts this list. */
  readonly history: CallRecord[];
}

/** A record of the shared log. */
export interface StoredRecord<Value = Data> {
  readonly seqnum: number;
  readonly tags: readonly number[];
  readonly value: Value;
}

/** One call of a test. A call that has failed or is still running has the outcome `unknown`. */
export interface CallRecord {
  readonly process: number;
  /** The function's name. */
  readonly operation: string;
  readonly input: Data;
  /** Null if the function returned nothing, as the checkers expect. */
  readonly output?: Data;
  readonly outcome: "ok" | "unknown";
  readonly invokedNanos: number;
  readonly returnedNanos?: number;
}

/**
 * A fault as a scenario writes it, such as `{ crash: "primary", for: "2s" }`. `at` counts from now. A fault without
 * `for` lasts until the test ends it. `{ outage: "payments" }` stops an external service or a store.
 */
export interface InjectedFault {
  readonly at?: Duration;
  readonly for?: Duration;
  readonly [kind: string]: unknown;
}

/** The options of `external`. */
export interface ExternalOptions {
  /**
   * Whether a function sees the changes that the fake's asynchronous methods make to their arguments. They arrive with the reply.
   * Set it to true for an ORM that sets the IDs of entities, and to false for an RPC client. By default, a function sees only the
   * changes of a method in `node_modules`, and only after a run has failed without them. Such a change causes a warning.
   */
  readonly changesArguments?: boolean | undefined;
  /**
   * Whether the client sends all requests of a function over one connection, as a Redis client does. They then arrive in order, and
   * none is `late`. By default, only a pooled connection or a transaction keeps the order of concurrent requests.
   */
  readonly singleConnection?: boolean | undefined;
  /**
   * Whether the asynchronous methods that the fake adds to built-in objects send requests, as in `class Socket extends EventTarget`
   * or an array with `nextPage`. If it is true, their calls are operations. Set it to false if they are local helpers. By default,
   * such a call gets no faults and causes a warning.
   */
  readonly addsRemoteMethods?: boolean | undefined;
  /**
   * Whether the fake's asynchronous methods see their caller's `AsyncLocalStorage` values. Set it to true for a client that reads the
   * current tenant or transaction there, or sets it with `enterWith`. Set it to false for a server. By default, missing such a value
   * causes a warning. A method that waits for an async callback always sees its caller's values.
   */
  readonly sharesAsyncContext?: boolean | undefined;
  /**
   * Whether a call rejects as soon as an `AbortSignal` in its arguments aborts, as `fetch` does. The request can still take effect.
   * By default, only the fake sees the signal, and an abort during a delayed reply causes a warning. `false` omits that warning.
   */
  readonly obeysSignals?: boolean | undefined;
  /**
   * Whether each read of a `Response`'s body or of a readable stream in a result is an operation, so that a connection can fail between
   * two chunks. By default, reads get no faults, and reading a streamed body causes a warning. `false` omits that warning.
   */
  readonly streamsBodies?: boolean | undefined;
  /**
   * Gets the error of an injected timeout, and throws or returns what the real client would. `fetch` throws a `TypeError`, and
   * Supabase returns `{ data: null, error }`. By default, the call rejects with that error.
   */
  readonly onTimeout?: ((error: Error) => unknown) | undefined;
}

/** The options of `runOnce`. */
export interface TestOptions {
  /** The library that runs workflows. Default: `bokiflow`. */
  readonly library?: "bokiflow" | "beldi" | "unsafe";
  /** `published` enables the defects of the released code. Default: `intended`. */
  readonly profile?: "intended" | "published";
  /** The initial items of DynamoDB's tables, as `cluster.table` returns them. */
  readonly tables?: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  /** Further stores, as an application declares them. The DynamoDB store `tables` always exists. */
  readonly stores?: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  /** Garbage-collects the records of BokiStore and BokiFlow, with lifetimes of 200 ms. Default: false. */
  readonly collect?: boolean;
  /**
   * Lets a function's timers fire after its call has ended, as a cache or a circuit breaker in a module variable needs. By default,
   * they end with the call, and a lost timer can cause a warning. `false` omits that warning.
   */
  readonly keepsTimers?: boolean;
  /**
   * Lets a function return while a helper is waiting for an operation, as a loop that renews a lease may. The helper is abandoned.
   * By default, this is reported as a missing `await`.
   */
  readonly allowsBackgroundWork?: boolean;
  /** Overrides fields of the cluster's scenario, like `--set`: `["cluster.nodes=3"]`. */
  readonly set?: readonly string[];
  /** Determines all latencies and random numbers. Default: 1. */
  readonly seed?: number;
  /** The length of a stall. Default: `"1s"`. With this option, the default `faults` omit `long`. */
  readonly stall?: Duration;
  /** Runs only the run that a failure has printed. */
  readonly replay?: string;
  /** Turns every warning that the test may check too little into an error. Default: false. */
  readonly strict?: boolean;
}

/** The options of `checkEveryFault` with a list of faults. */
export interface CheckOptions extends TestOptions {
  /**
   * The kinds of fault. `node` crashes an engine, a storage node or the primary sequencer, and `duplicate` delivers a
   * call twice. `late` lets a request take effect after its timeout, and `lag` delays the indexes of other nodes.
   * `overlap` runs a stalled workflow a second time; `stall` includes it. `long` stalls a function, or delays a
   * restart, for over an hour. For as long, `outage` keeps an external service or a store down, and `pause` stops a whole
   * process. Default: all but `duplicate`, `outage` and `pause`.
   */
  readonly faults?: readonly (
    | "crash"
    | "timeout"
    | "stall"
    | "duplicate"
    | "node"
    | "late"
    | "lag"
    | "overlap"
    | "long"
    | "outage"
    | "pause"
  )[];
  /** The maximum number of runs. Default: one for each of up to 2,000 single faults and up to about 180 more. */
  readonly runs?: number;
}

/** The options of `checkEveryFault`. */
export interface SearchOptions extends Omit<CheckOptions, "faults"> {
  /** A list of kinds as in `CheckOptions`, or `"all"` for every kind. */
  readonly faults?: NonNullable<CheckOptions["faults"]> | "all";
}

/** The result of `checkEveryFault`: the runs that it has made, all of which passed. */
export interface Coverage {
  readonly runs: number;
  /** The requests that functions and their libraries made in the run without faults. */
  readonly operations: number;
  readonly singleFaults: { readonly tried: number; readonly total: number };
  /**
   * False if `runs` was too small for all single faults. Unless the option `faults` names them, `late`, `lag` and `long`
   * count here and in `singleFaults` only as far as `runs` has room for them, and a warning reports the rest. The same
   * holds for faults at indirect calls of a fake, unless `faults` is `"all"`.
   */
  readonly isComplete: boolean;
  readonly interleavings: number;
  readonly pairs: number;
  readonly nodeFailures: number;
}
