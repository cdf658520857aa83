/**
 * Generated workflows: small programs as plain data, their generator, and the workflows that interpret them.
 * serial-check.ts checks their results.
 *
 * The programs use only what the libraries guarantee. An operation outside a transaction ignores locks, so
 * no table is open to both kinds of access from concurrent code, and no transaction scans.
 */

import type { FunctionSteps } from "../../functions/requests.ts";
import type { Body, OnlyIf, Workflow } from "./api.ts";
import { TransactionAborted } from "./invocation.ts";

/**
 * Programs use `plain` only outside transactions, and `locked` only inside them. `own` has one item per program,
 * which its sequential code uses in both ways.
 */
export type TableKind = "plain" | "locked" | "own";

export type ItemStep = { readonly table: TableKind; readonly key: number } & (
  | { readonly op: "read" }
  | { readonly op: "write"; readonly n: number; readonly onlyIf?: OnlyIf }
  /** Adds 1 to the field `n`. */
  | { readonly op: "change" }
);

export type ProgramStep =
  | ItemStep
  /** Scans the table `plain`. */
  | { readonly op: "scan" }
  | { readonly op: "abort" }
  | { readonly op: "transaction" | "call" | "callAsync"; readonly steps: readonly ProgramStep[] }
  | { readonly op: "callAll"; readonly branches: readonly (readonly ProgramStep[])[] };

export interface Program {
  /** Only programs of the same group share tables. */
  readonly group: number;
  readonly steps: readonly ProgramStep[];
}

/** An item's value. `by` is the name of the step that wrote it last. */
export interface Written {
  readonly by: string;
  readonly n: number;
}

/** The input of a callee. A step's name is `name`, a dot and its index. */
interface Part extends Program {
  readonly name: string;
  /** The key of the program's item in the table `own`. */
  readonly owner: string;
  readonly isAsync?: boolean;
}

/**
 * A program or an asynchronous callee stores this in `FINISHED_TABLE` under its name, because no caller may get
 * its output. `results` has one entry per step, which is null for an absent item or an aborted transaction.
 */
export interface Finished extends Part {
  readonly results: readonly unknown[];
}

export const FINISHED_TABLE = "finished";
export const tableOf = (kind: TableKind, group: number): string => `${kind}${group}`;

// ---- Generator --------------------------------------------------------------------------------------------

type Choose = (n: number) => number;

export const GROUPS = 2;
export const KEYS = 2;
/** The method that runs the callees at each depth. No method calls itself, so no pool of workers can deadlock. */
export const CALLEES = ["Callee.Run", "Leaf.Run"] as const;
/** Once a program has this many steps, it gets no more calls or transactions. Its input must fit a log record. */
const STEPS_MAX = 10;

const CONDITIONS: readonly OnlyIf[] = [
  { is: "absent" },
  { is: "present" },
  { field: "n", is: "equal", value: 0 },
  { field: "n", is: "equal", value: 1 },
  { field: "n", is: "below", value: 1 },
  { field: "n", is: "below", value: 2 },
];

interface Place {
  readonly depth: number;
  readonly inTransaction: boolean;
  /** Other code of the same program may run at the same time, outside this transaction. */
  readonly isConcurrent: boolean;
}

/** The kinds of step outside a transaction, for each style of program. A repeated kind is more likely. */
const STYLES = {
  mixed: ["item", "item", "item", "scan", "transaction", "transaction", "call", "callAll", "callAsync"],
  plain: ["item", "item", "item", "item", "item", "scan"],
  transactions: ["transaction"],
} as const;
const INSIDE = [
  "item",
  "item",
  "item",
  "item",
  "item",
  "call",
  "call",
  "callAll",
  "callAll",
  "rare",
] as const;
const RARE_INSIDE = ["abort", "transaction", "callAsync"] as const;

export function generateProgram(choose: Choose, style: keyof typeof STYLES): Program {
  const pick = <Option>(options: readonly Option[]): Option => options[choose(options.length)]!;
  // Most steps use one key, so that the order of a program's own writes matters.
  const usualKey = choose(KEYS);
  let count = 0;

  function itemStep({ inTransaction, isConcurrent }: Place): ItemStep {
    const shared = inTransaction ? "locked" : "plain";
    const table = !isConcurrent && choose(6) === 0 ? "own" : shared;
    const item = { table, key: choose(3) === 0 ? choose(KEYS) : usualKey } as const;
    const op = pick(["read", "read", "write", "write", "writeIf", "writeIf", "change"] as const);
    if (op === "read" || op === "change") return { op, ...item };
    return { op: "write", ...item, n: choose(3), ...(op === "writeIf" && { onlyIf: pick(CONDITIONS) }) };
  }

  function step(place: Place): ProgramStep {
    const kind = place.inTransaction ? pick(INSIDE) : pick(STYLES[style]);
    const op = kind === "rare" ? pick(RARE_INSIDE) : kind;
    if (++count > STEPS_MAX || op === "item") return itemStep(place);
    if (op === "scan" || op === "abort") return { op };
    if (op === "transaction") return { op, steps: steps({ ...place, inTransaction: true }, 3) };
    if (place.depth === CALLEES.length) return itemStep(place);
    const callee = { ...place, depth: place.depth + 1 };
    if (op === "call") return { op, steps: steps(callee, 2) };
    if (op === "callAsync")
      return { op, steps: steps({ ...callee, inTransaction: false, isConcurrent: true }, 2) };
    const branch = { ...callee, isConcurrent: place.isConcurrent || !place.inTransaction };
    return { op, branches: [steps(branch, 2), steps(branch, 2)] };
  }

  const steps = (place: Place, lengthMax: number): ProgramStep[] =>
    Array.from({ length: 1 + choose(lengthMax) }, () => step(place));

  const root = { depth: 0, inTransaction: false, isConcurrent: false };
  const drawn = steps(root, style === "mixed" ? 4 : 2);
  return { group: choose(GROUPS), steps: style === "plain" ? drawn.flatMap(betweenReads) : drawn };
}

/** Without the reads, a serial order could hide a lost write in front of almost any other write. */
function betweenReads(step: ProgramStep): ProgramStep[] {
  if (step.op !== "write" || step.onlyIf !== undefined) return [step];
  const read = { op: "read", table: step.table, key: step.key } as const;
  return [read, step, read];
}

// ---- Interpreter ------------------------------------------------------------------------------------------

function* runSteps(flow: Workflow, part: Part, depth: number): FunctionSteps<readonly unknown[]> {
  const results: unknown[] = [];
  for (const [i, step] of part.steps.entries())
    results.push((yield* runStep(flow, step, { ...part, name: `${part.name}.${i}` }, depth)) ?? null);
  return results;
}

function* runStep(flow: Workflow, step: ProgramStep, part: Part, depth: number): FunctionSteps<unknown> {
  const { group, owner, name } = part;
  const callee = CALLEES[depth]!;
  const partOf = (steps: readonly ProgramStep[]): Part => ({ group, owner, name, steps });
  const itemOf = ({ table, key }: ItemStep) =>
    [tableOf(table, group), table === "own" ? owner : key] as const;
  switch (step.op) {
    case "read":
      return yield* flow.read(...itemOf(step));
    case "write":
      return yield* flow.write(...itemOf(step), { by: name, n: step.n } satisfies Written, step.onlyIf);
    case "change":
      return yield* flow.change(...itemOf(step), { set: { by: name }, add: { n: 1 } });
    case "scan":
      return yield* flow.scan(tableOf("plain", group));
    case "abort":
      throw new TransactionAborted();
    case "transaction":
      return yield* flow.transaction(() => runSteps(flow, partOf(step.steps), depth));
    case "call":
      return yield* flow.call(callee, partOf(step.steps));
    case "callAsync":
      return yield* flow.callAsync(callee, { ...partOf(step.steps), isAsync: true } satisfies Part);
    case "callAll":
      return yield* flow.callAll(
        step.branches.map((steps, i) => [callee, { ...partOf(steps), name: `${name}.${i}` } satisfies Part]),
      );
  }
}

function* runAndRecord(flow: Workflow, part: Part, depth: number): FunctionSteps<readonly unknown[]> {
  const results = yield* runSteps(flow, part, depth);
  yield* flow.write(FINISHED_TABLE, part.name, { ...part, results } satisfies Finished);
  return results;
}

const calleeAt =
  (depth: number): Body =>
  (flow, input) =>
    ((input as Part).isAsync === true ? runAndRecord : runSteps)(flow, input as Part, depth);

export const PROGRAM_WORKFLOWS = {
  "Program.Run": (flow, input) =>
    runAndRecord(flow, { ...(input as Program), name: String(flow.id), owner: String(flow.id) }, 0),
  "Callee.Run": calleeAt(1),
  "Leaf.Run": calleeAt(2),
} satisfies Readonly<Record<string, Body>>;
