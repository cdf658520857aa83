/**
 * The meaning of events, where it depends on the tool that wrote them.
 *
 * - Jepsen completes a read with nil when its result is unknown. In Porcupine's etcd logs, nil is "no value".
 * - To Jepsen, a failed cas did not happen. In the etcd logs, it also shows that the value was different.
 * - Knossos takes the value of an operation from its completion.
 * - Values may be tuples with a key (independent.ts).
 */

import { canonical } from "../canonical.ts";
import type { History, Operation } from "../history.ts";
import { isIndependent, withKeys } from "./independent.ts";

/** How to interpret a history. By default, its format decides. */
export interface Meaning {
  /** Whether values are `[key value]` tuples, by which to split the history. Default: detected. */
  readonly independent?: boolean | undefined;
  /** Whether a register's read of `nil` has an unknown result or found no value. Default: by format. */
  readonly nilReads?: "unknown" | "value" | undefined;
  /** Whether a failed `cas` shows nothing, or that the value was different. Default: by format. */
  readonly failedCas?: "nothing" | "mismatch" | undefined;
}

const isJepsen = ({ format }: History): boolean => format === "jepsen" || format === "jepsen-log";

/**
 * Splits tuples into keys and values, and fills in values from completions. Returns `history` if nothing
 * changes.
 */
export function normalized(history: History, { independent }: Meaning): History {
  const { format } = history;
  const mayBeSplit = format !== "operations" && format !== "porcupine-kv";
  const isSplit = independent ?? (mayBeSplit && isIndependent(history.operations));
  const operations = isSplit ? withKeys(history.operations) : history.operations;
  const isReplaced = (operation: Operation): boolean => takesCompletion(operation, isJepsen(history));
  if (!mayBeSplit || !operations.some(isReplaced)) return isSplit ? { ...history, operations } : history;
  return {
    ...history,
    operations: operations.map((each) => (isReplaced(each) ? { ...each, input: each.output } : each)),
  };
}

const WRITES = new Set(["write", "cas", "put", "add", "enqueue"]);

/**
 * Whether the completion holds the value that was written, and not the same value or a mere acknowledgement.
 */
function takesCompletion({ name, input, output }: Operation, isKnossos: boolean): boolean {
  if (output === undefined || output === null || output === input || !WRITES.has(name)) return false;
  const isRegister = name === "write" || name === "cas";
  if (output === "ok") return false;
  if (input === undefined || input === null) return (isKnossos || isRegister) && typeof output !== "boolean";
  if (!isKnossos || !isRegister) return false;
  const isSameKind = typeof output === typeof input && Array.isArray(output) === Array.isArray(input);
  return isSameKind && canonical(output) !== canonical(input);
}

/** Models in whose histories a read of nil may stand for an unknown result. */
const WITH_UNKNOWN_READS = ["register", "multi-register"];

const isNilRead = (step: unknown): boolean => Array.isArray(step) && step[0] === "read" && step[2] === null;

/**
 * Whether a failed cas shows that the value differed. Other errors, such as "not the leader", show only that
 * the cas had no effect.
 */
function isMismatch({ name, outcome, told, fields }: Operation): boolean {
  if (name !== "cas" || outcome !== "failed") return false;
  // A keyword such as :timed-out may stand in place of the value.
  const error = fields?.error ?? (typeof told === "string" ? told : undefined);
  return error === undefined || error === null || /precondition|mismatch/i.test(canonical(error));
}

/**
 * Interprets a history for the model with the given name. `excused` counts the reads of nil that prove
 * nothing, and `mismatched` the failed compare-and-sets that are taken to have found a different value.
 */
export function interpret(
  history: History,
  model: string,
  meaning: Meaning,
): { readonly history: History; readonly excused: number; readonly mismatched: number } {
  const isEtcd = history.isEtcdLog === true;
  const failedCas = meaning.failedCas ?? (isEtcd ? "mismatch" : "nothing");
  const nilReads = meaning.nilReads ?? (isJepsen(history) && !isEtcd ? "unknown" : "value");
  const mayExcuse = WITH_UNKNOWN_READS.includes(model) && nilReads === "unknown";
  let excused = 0;
  let mismatched = 0;
  const operations = history.operations.map((operation): Operation => {
    const { name, outcome, output, ended } = operation;
    if (mayExcuse && name === "read" && outcome === "ok" && output === null) {
      excused++;
      return { ...operation, outcome: "unknown", output: undefined, returned: Number.POSITIVE_INFINITY };
    }
    if (mayExcuse && name === "txn" && outcome === "ok" && Array.isArray(output) && output.some(isNilRead)) {
      const known = output.filter((step) => !isNilRead(step));
      excused += output.length - known.length;
      return { ...operation, output: known };
    }
    if (failedCas === "mismatch" && ended !== undefined && isMismatch(operation)) {
      mismatched++;
      return { ...operation, outcome: "ok", output: false, returned: ended };
    }
    return operation;
  });
  return { history: excused + mismatched > 0 ? { ...history, operations } : history, excused, mismatched };
}
