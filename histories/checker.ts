/**
 * A checker judges a history as a whole, by rules of its own, where "linearizable" is not the question: sets that may lag behind,
 * transactions, logs with consumers. `bokisim check`, its JSON, its explanations and its diagrams treat all checkers alike and know of
 * them what stands here.
 *
 * To add one, write a `Checker` in a file of its own and name it in histories/checkers.ts. It is then recognised, chosen with
 * `--model`, and listed in the help.
 *
 * What a checker is given are the operations of one object in the order in which they were invoked, failed ones included, events of
 * the test itself (a nemesis) left out. Values are plain: a vector of EDN is an array, a keyword its text, a map an object, and
 * nothing is made of them on the way. `Operation.told` and `Operation.fields` have what completions say beyond an ok output.
 */

import type { History, Operation } from "./history.ts";
import type { Ignored } from "./ignored.ts";
import type { Sample } from "./sample.ts";

export type { Sample } from "./sample.ts";

/** Rules that a whole history has to keep (docs/guides/histories.md, "Custom checkers"). */
export interface Checker {
  /** As `--model` takes it: `set-full`. */
  readonly name: string;
  /** What it is for, in the list of models: "a set that grows; every read counts". */
  readonly summary: string;
  /** The operations that it judges; others are passed over. Without a list it looks at all. */
  readonly operations?: readonly string[];
  /** Whether a history looks like one of its own. The first in the list of histories/checkers.ts that says so is taken. */
  recognises(sample: Sample): boolean;
  /** What a user may choose; each is an option of the command line. */
  readonly options?: readonly CheckerOption[];
  /** `settings`: values of `options` by name, those that were given. */
  check(history: History, settings: Settings): Judgement;
  /** For histories of millions of operations: somebody who keeps what these were asked and told in less room. */
  packer?(): Packer;
}

/** Is given the operations while they are read, in the order in which they ended. Then their values are forgotten. */
export interface Packer {
  /** Times are places in the history. */
  pack(operation: Operation): void;
  /** As `Checker.check`; the operations of the history have no `input`, `output` or `told`. */
  check(history: History, settings: Settings): Judgement;
}

/** What a user chose of the options of a checker, by their names. */
export type Settings = Readonly<Record<string, unknown>>;

/** Something that a user may choose, on the command line as well. */
export interface CheckerOption {
  /** `consistencyModels`; on the command line it is `--consistency-models`. */
  readonly name: string;
  /** What the help calls its value: `names`. Without one the option is a switch. */
  readonly value?: string;
  readonly about: string;
  /** The value of a text of the command line; throws an error that says what is wanted. Without it the text is the value. */
  parse?(text: string): unknown;
}

/** What a checker has to say of a history. */
export interface Judgement {
  readonly verdict: "valid" | "invalid" | "unknown";
  /** What was found, the worst first. */
  readonly anomalies: readonly Anomaly[];
  /** Whole sentences: why the verdict is unknown, what was assumed, what a user may want to set. */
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

/** All that went wrong in the same way. */
export interface Anomaly {
  /** As the field calls it: `lost`, `G-single-item`. */
  readonly name: string;
  /** How often it was found. */
  readonly count: number;
  /** Worth knowing, but not what makes a verdict `invalid`. */
  readonly harmless?: boolean;
  /** The worst few, or the first. */
  readonly cases: readonly AnomalyCase[];
}

/** One thing that went wrong, told by operations. */
export interface AnomalyCase {
  /** What happened and what would have been right, in a sentence for somebody who has read no paper about it. */
  readonly message: string;
  /** The operations that show it, in the order in which the story is told. */
  readonly operations: readonly Operation[];
  /** What `proof` and the diagram call them, in their order: `T1`. */
  readonly labels?: readonly string[];
  /** What they did, in their order, where name, input and output would read badly: `append x 1, read y []`. */
  readonly texts?: readonly string[];
  /** Why it cannot be, step by step, a line each. */
  readonly proof?: readonly string[];
  /** Arrows of the diagram, between places in `operations`. */
  readonly edges?: readonly { readonly from: number; readonly to: number; readonly name: string }[];
  /** What it is about, for the JSON: the element that was lost. */
  readonly value?: unknown;
}
