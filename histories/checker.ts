/**
 * The interface of checkers, which test a whole history for a property other than linearizability: eventually
 * consistent sets, transactional isolation, logs with consumers. `bokisim check` and its reports use only
 * this interface.
 *
 * To add a checker, write a `Checker` in a new file and list it in histories/checkers.ts. It is then
 * recognised automatically, accepted by `--model` and listed in the help.
 *
 * A checker receives the operations of one object in invocation order, including failed operations and
 * excluding nemesis events. Values are plain data: an EDN vector is an array, a keyword is a string and a map
 * is an object. `Operation.told` and `Operation.fields` hold any other data of the completion events.
 */

import type { History, Operation } from "./history.ts";
import type { Ignored } from "./ignored.ts";
import type { Sample } from "./sample.ts";

export type { Sample } from "./sample.ts";

/**
 * Checks a whole history for a property other than linearizability (docs/guides/histories.md, "Custom
 * checkers").
 */
export interface Checker {
  /** The name that `--model` accepts, such as `set-full`. */
  readonly name: string;
  /** A one-line description for the list of models. */
  readonly summary: string;
  /** The names of the operations that it checks. Others are ignored. By default it checks all operations. */
  readonly operations?: readonly string[];
  /**
   * Whether the history looks like this checker's workload. The first match in histories/checkers.ts is used.
   */
  recognises(sample: Sample): boolean;
  /** The checker's options. Each becomes a command-line flag. */
  readonly options?: readonly CheckerOption[];
  /** Checks the history. `settings` holds the values of the `options` that the user set. */
  check(history: History, settings: Settings): CheckerResult;
  /** Creates a `Packer`, which stores histories of millions of operations in less memory. */
  packer?(): Packer;
}

/**
 * Stores operations compactly while a file is being read. It receives them in completion order, and the
 * reader then discards their values.
 */
export interface Packer {
  /** Stores an operation. Its times are still event positions at this point. */
  pack(operation: Operation): void;
  /** Like `Checker.check`, but the history's operations have no `input`, `output` or `told`. */
  check(history: History, settings: Settings): CheckerResult;
}

/** The values of a checker's options, by option name. */
export type Settings = Readonly<Record<string, unknown>>;

/** An option of a checker, which is also a flag of `bokisim check`. */
export interface CheckerOption {
  /** In camel case: `consistencyModels` becomes the flag `--consistency-models`. */
  readonly name: string;
  /** The placeholder for the value in the help, such as `names`. Without it, the option is a boolean flag. */
  readonly value?: string;
  readonly about: string;
  /**
   * Parses the command-line argument, or throws an error that says what is expected. By default the value is
   * the argument itself.
   */
  parse?(text: string): unknown;
}

/** The verdict of a checker and the anomalies that it found. */
export interface CheckerResult {
  readonly verdict: "valid" | "invalid" | "unknown";
  /** The anomalies found, most severe first. */
  readonly anomalies: readonly Anomaly[];
  /** Complete sentences for the user: why the verdict is unknown, what was assumed, which option may help. */
  readonly notes?: readonly string[];
  /** Input that the checker did not use, counted next to the verdict. */
  readonly ignored?: Ignored;
  /** The guarantee that was checked, if the user can choose it: `snapshot-isolation`. */
  readonly guarantee?: string;
  /** The checker may have missed a violation, so `valid` only means that it found no anomaly. */
  readonly isIncomplete?: boolean;
  /** Results that only this checker has, for the JSON: `{ not: ["serializable"] }`. */
  readonly details?: Readonly<Record<string, unknown>>;
}

/** All occurrences of one kind of anomaly. */
export interface Anomaly {
  /** The name used by Jepsen or Elle, such as `lost` or `G-single-item`. */
  readonly name: string;
  /** The number of occurrences. */
  readonly count: number;
  /** The anomaly is reported, but does not make the verdict `invalid`. */
  readonly harmless?: boolean;
  /** A few examples: the most severe ones or the first ones. */
  readonly cases: readonly AnomalyCase[];
}

/** One occurrence of an anomaly, with the operations that show it. */
export interface AnomalyCase {
  /**
   * One sentence that says what happened and what was expected, without assuming knowledge of the literature.
   */
  readonly message: string;
  /** The operations that show the anomaly, in display order. */
  readonly operations: readonly Operation[];
  /** A label for each operation, such as `T1`, used in `proof` and in the diagram. */
  readonly labels?: readonly string[];
  /**
   * A description of each operation, such as `append x 1, read y []`, shown instead of its name, input and
   * output.
   */
  readonly texts?: readonly string[];
  /** The argument that no valid execution exists, one step per line. */
  readonly proof?: readonly string[];
  /** The arrows of the diagram. `from` and `to` are indices into `operations`. */
  readonly edges?: readonly { readonly from: number; readonly to: number; readonly name: string }[];
  /** The value concerned, such as the lost element, for the JSON output. */
  readonly value?: unknown;
}
