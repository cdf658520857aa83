/**
 * The messages between the page and its worker. The page sends one request at a time, and the worker replies
 * to each. Times count from the start of the warm-up, and nodes are indexes into `RunInfo.nodes`.
 */

import type { Problem } from "../scenarios/format/input-error.ts";
import type { DrawnPicture } from "../scenarios/tracing/draw-picture.ts";
import type { Plain } from "../scenarios/tracing/plain-state.ts";
import type { StepLog } from "../scenarios/tracing/step-log.ts";
import type { FaultKind } from "../sim/faults/fault.ts";
import type { Nanos } from "../sim/units.ts";

/** A box in the cluster picture: one process, or a pool of similar processes. */
export interface NodeInfo {
  readonly name: string;
  readonly role: string;
  readonly processes: number;
  /** Whether the node is a pool, which faults cannot name. */
  readonly isPool: boolean;
}

export interface Slider {
  readonly label: string;
  readonly description: string;
  /** The field's place in the scenario file. */
  readonly path: readonly (string | number)[];
  /** Ascending, as written in a file. */
  readonly values: readonly (string | number)[];
  readonly value: string | number;
}

/** The facts about a loaded scenario that do not change while it runs. */
export interface RunInfo {
  readonly name: string;
  readonly summary: string;
  readonly endNanos: Nanos;
  readonly warmupNanos: Nanos;
  readonly nodes: readonly NodeInfo[];
  readonly columns: readonly (readonly number[])[];
  /** The operations that are known before the run. */
  readonly operations: readonly string[];
  readonly sliders: readonly Slider[];
  readonly mutations: readonly { readonly id: string; readonly description: string }[];
  readonly mutation: string | undefined;
  /** Undefined if the system has no invariants. */
  readonly isChecked: boolean | undefined;
  /** Undefined if the system has no released code. */
  readonly isReleased: boolean | undefined;
  readonly warnings: readonly Problem[];
  /** The text of the application files that `bokisim run` needs beside the scenario, by name. */
  readonly applications: Readonly<Record<string, string>>;
}

export interface NodeStatus {
  /** The number of its processes that are up. */
  readonly up: number;
  /** The utilisation of its busiest thread pool. Undefined if its steps cost no CPU time. */
  readonly utilisation: number | undefined;
  /** The inputs that wait for a thread or for the end of a pause. */
  readonly queued: number;
  /** The dynamic roles that it holds, such as `primary`. */
  readonly holds: readonly string[];
}

export interface LinkTraffic {
  readonly from: number;
  readonly to: number;
  readonly perSecond: number;
  readonly lostPerSecond: number;
}

export interface Transit {
  readonly id: number;
  readonly kind: string;
  readonly from: number;
  readonly to: number;
  readonly sentNanos: Nanos;
  readonly arrivedNanos: Nanos;
  /** The fields of the message other than `kind`. */
  readonly content: Plain;
}

export interface FaultStatus {
  readonly label: string;
  readonly kind: FaultKind;
  /** Its index in the scenario's `faults`. Undefined if it recurs, so that a click cannot end it. */
  readonly entry: number | undefined;
  readonly nodes: readonly number[];
  /** For a fault of some links only: the nodes at their other end, if the scenario names them. */
  readonly peers: readonly number[] | undefined;
  readonly fromNanos: Nanos;
  readonly untilNanos: Nanos | undefined;
}

/** One interval of an operation's time series. */
export interface Point {
  readonly seconds: number;
  readonly perSecond: number;
  readonly failedPerSecond: number;
  readonly p50Millis: number | null;
  readonly p99Millis: number | null;
}

/** Why a run cannot continue. */
export type Ending =
  | { readonly kind: "finished"; readonly digest: string }
  | { readonly kind: "violation"; readonly invariant: string; readonly message: string }
  | { readonly kind: "exception" | "tooLarge"; readonly message: string };

export interface Frame {
  readonly nowNanos: Nanos;
  readonly nodes: readonly NodeStatus[];
  readonly links: readonly LinkTraffic[];
  readonly messages: readonly Transit[];
  readonly faults: readonly FaultStatus[];
  readonly viewChangesNanos: readonly Nanos[];
  /** A sentence on the cost of each fault. They take long to measure, so they may be older than the frame. */
  readonly costs: { readonly sentences: readonly string[]; readonly atNanos: Nanos };
  readonly series: Readonly<Record<string, readonly Point[]>>;
  /** The state of the selected node, if the view asked for it. */
  readonly state: Plain | undefined;
  /** Undefined if the system has no state picture. */
  readonly picture: DrawnPicture | undefined;
  readonly ending: Ending | undefined;
}

/** The optional parts of a frame. */
export interface View {
  readonly withMessages: boolean;
  /** No further frame may follow, so the costs must be recent. */
  readonly isPaused: boolean;
  readonly stateOf: number | undefined;
}

/** The critical path of one operation. */
export interface Journey {
  readonly operation: string;
  readonly startNanos: Nanos;
  readonly endNanos: Nanos;
  /** Contiguous. `from` equals `to` while the operation is at a node. */
  readonly legs: readonly {
    readonly phase: string;
    readonly from: number;
    readonly to: number;
    readonly fromNanos: Nanos;
    readonly untilNanos: Nanos;
  }[];
}

export type Loading =
  { readonly info: RunInfo } | { readonly error: string; readonly problems: readonly Problem[] };

/** The requests that the worker serves. */
export interface Requests {
  /**
   * Replaces the run with one at time 0. An invalid scenario leaves the current run as it is. `continues` says
   * that the text only adds or ends faults after the current time, so that the run need not restart.
   */
  load(text: string, file: string, continues?: boolean): Loading;
  /** Runs towards a time for a few milliseconds. A time in the past restarts the run. */
  advance(toNanos: Nanos, view: View): Frame;
  /** Returns the time at which the next message between two nodes arrives. It may advance the run until then. */
  nextArrival(): Nanos;
  /** Runs ahead until the next operation of this name has completed, and returns its path. */
  follow(operation: string): Journey | undefined;
  /** Returns the steps that lead up to the first violation or exception. */
  stepLog(): StepLog;
}
