/** The checkers for Elle's list-append and rw-register workloads. */

import { firstWhere } from "../../sim/structures/binary-search.ts";
import type { Checker, CheckerOption, CheckerResult, Packer, Sample, Settings } from "../checker.ts";
import { shown } from "../format/items.ts";
import type { History, Operation } from "../history.ts";
import { HistoryError } from "../problems.ts";
import { checkTable, type TransactionOptions } from "./check.ts";
import { consistencyModelOf, implies, levelsText } from "./consistency-models.ts";
import { kindOf, TransactionTable } from "./table.ts";
import type { MicroOperation } from "./transaction.ts";
import { versionOrderOf } from "./version-order.ts";

const CONSISTENCY_MODELS: CheckerOption = {
  name: "consistencyModels",
  value: "names",
  about: "isolation levels that the system guarantees, separated by commas (default: strict-serializable)",
  parse: (text) => text.split(",").map((name) => consistencyModelOf(name.trim())),
};

const VERSION_ORDERS: CheckerOption = {
  name: "versionOrders",
  value: "names",
  about: "version orders to assume for registers: wfr-keys, sequential-keys, linearizable-keys",
  parse: (text) => text.split(",").map((name) => versionOrderOf(name.trim())),
};

export const listAppend: Checker = {
  name: "list-append",
  summary: "transactions that read and append to lists; checks isolation levels",
  recognises: (sample) => hasSteps(sample, "append"),
  options: [CONSISTENCY_MODELS],
  check: (history, settings) => check(history, "append", settings),
  packer: () => new TransactionPacker("append"),
};

export const rwRegister: Checker = {
  name: "rw-register",
  summary: "transactions that read and write registers; checks isolation levels",
  recognises: (sample) => hasSteps(sample, "w"),
  options: [CONSISTENCY_MODELS, VERSION_ORDERS],
  check: (history, settings) => check(history, "w", settings),
  packer: () => new TransactionPacker("w"),
};

/**
 * Whether every input is a list of reads and `write` micro-operations, and at least one input has a write.
 */
function hasSteps({ operations }: Sample, write: "w" | "append"): boolean {
  const isStep = (step: unknown): boolean =>
    Array.isArray(step) && ["r", write].includes(kindOf(step[0]) as string);
  return (
    operations.every(({ input }) => Array.isArray(input) && input.every(isStep)) &&
    operations.some(({ input }) => (input as readonly unknown[][]).some(([kind]) => kindOf(kind) === write))
  );
}

function check(history: History, write: "w" | "append", settings: Settings): CheckerResult {
  const packer = new TransactionPacker(write);
  for (const operation of history.operations) packer.pack(operation);
  return packer.check(history, settings);
}

/** Stores transactions in a `TransactionTable`, which needs about 10% of the memory of the parsed objects. */
class TransactionPacker implements Packer {
  private readonly table: TransactionTable;
  /** The first committed transaction that reads but has no output. Its input may hold the results instead. */
  private withoutOutput: number | undefined;
  private hasResultsInInput = false;

  constructor(write: "w" | "append") {
    this.table = new TransactionTable(write);
  }

  pack(operation: Operation): void {
    const { index, process, outcome, invoked, returned } = operation;
    const operations = stepsOf(operation);
    this.table.add({ index, process, outcome, invoked, returned, operations });
    if (outcome !== "ok" || Array.isArray(operation.output)) return;
    const reads = operations.filter(([kind]) => kindOf(kind) === "r");
    if (reads.length > 0) this.withoutOutput ??= index;
    this.hasResultsInInput ||= reads.some(([, , value]) => (value ?? null) !== null);
  }

  check({ operations }: History, settings: Settings): CheckerResult {
    if (this.withoutOutput !== undefined && !this.hasResultsInInput) {
      reject(
        this.withoutOutput,
        "committed, but its result does not list its steps with the values that it read",
      );
    }
    const { verdict, anomalies, notes, ...levels } = checkTable(
      this.table,
      settings as TransactionOptions,
      (transaction) => this.unpacked(operations, transaction),
    );
    const { consistencyModels = ["strict-serializable"] } = settings as TransactionOptions;
    const expected = consistencyModels.map(consistencyModelOf);
    const isIncomplete = !expected.every((model) => levels.proven.some((each) => implies(each, model)));
    return {
      verdict,
      guarantee: expected.join(" and "),
      isIncomplete,
      anomalies: anomalies.map(({ cases, ...anomaly }) => ({
        ...anomaly,
        cases: cases.map(({ transactions, ...rest }) => ({
          operations: transactions,
          labels: transactions.map((_, place) => `T${place + 1}`),
          ...rest,
        })),
      })),
      notes:
        verdict === "unknown"
          ? notes
          : [
              ...notes,
              levelsText(
                anomalies.map(({ name }) => name),
                levels.proven,
                expected,
              ),
              ...(verdict === "valid" && isIncomplete ? [this.incompleteNote(settings)] : []),
            ],
      details: levels,
    };
  }

  private incompleteNote({ versionOrders }: TransactionOptions): string {
    const note = "The check is not exhaustive for this history and level, so a violation may remain.";
    const isOrdered = this.table.write === "append" || versionOrders !== undefined;
    return isOrdered
      ? note
      : `${note} If the system guarantees an order of writes, --version-orders finds more.`;
  }

  private unpacked(operations: readonly Operation[], transaction: number): Operation {
    const operation = operationAt(operations, this.table.indices[transaction]!);
    if (operation.input !== undefined) return operation;
    const steps = this.table.operationsOf(transaction);
    return { ...operation, input: steps, output: operation.outcome === "ok" ? steps : undefined };
  }
}

/** Binary search for the operation with the given index. `operations` must be sorted by index. */
function operationAt(operations: readonly Operation[], index: number): Operation {
  return operations[firstWhere(0, operations.length - 1, (i) => operations[i]!.index >= index)]!;
}

/** Only the completion has the values that were read. Without one, the invocation supplies the steps. */
function stepsOf({ index, outcome, input, output }: Operation): readonly MicroOperation[] {
  const steps = outcome === "ok" && Array.isArray(output) ? output : (input ?? []);
  if (!Array.isArray(steps) || !steps.every(Array.isArray)) {
    reject(index, `has the value ${shown(steps)}; expected a list of steps such as ["r", key, value]`);
  }
  if (Array.isArray(input) && steps.length < input.length) {
    reject(index, `was invoked with ${input.length} steps but completed with ${steps.length}`);
  }
  return steps as unknown as readonly MicroOperation[];
}

function reject(operation: number, message: string): never {
  throw new HistoryError([{ operation, field: "", message }]);
}
