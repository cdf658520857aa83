/**
 * Checks the invariants of replicated state machines, using the servers' observations and the client history.
 *
 * The checker replays the records that servers report on a reference replica, which every other replica must
 * match. Each response names the log position that it reflects, so the order of the log must be consistent
 * with the real-time order of the operations. Short histories are also checked with a linearizability search.
 */

import { check } from "../../../histories/check.ts";
import type { Operation } from "../../../histories/history.ts";
import type { Model } from "../../../histories/model.ts";
import type { Address, Observed, OperationId } from "../../../sim/machine.ts";
import type { HistoryEvent } from "../../../sim/metrics/recorder.ts";
import { stateDigest, stateEquals } from "../../../sim/structures/compare.ts";
import { cloneState } from "../../../sim/structures/copy.ts";
import type { ChecksWithMemory } from "../../system/definition.ts";
import {
  apply,
  type Command,
  digestIfDue,
  digestOf,
  emptyReplica,
  type Replica,
  resultOf,
} from "./commands.ts";
import type { INVARIANTS } from "./mutations.ts";
import type { OperationInput, OperationOutput } from "./operations.ts";
import type { ServerState } from "./server-state.ts";
import { watchInvariants } from "./state-invariants.ts";
import type { AnyStateMachine } from "./state-machine.ts";
import { applyCommand, evaluateQuery, initialState, type StateHolder } from "./user-calls.ts";

type ReportViolation = (invariant: keyof typeof INVARIANTS, message: string) => void;

type Observation =
  | { readonly kind: "record"; readonly position: number; readonly commands: readonly Command[] }
  | {
      readonly kind: "command";
      readonly position: number;
      readonly command: Command;
      readonly isEffective: boolean;
      readonly digest: number | undefined;
    }
  | { readonly kind: "gap"; readonly position: number; readonly end: number }
  | { readonly kind: "start" }
  | { readonly kind: "kept"; readonly machine: number; readonly next: number; readonly digest: number }
  | { readonly kind: "trims"; readonly below: number };

/**
 * Longer histories are checked only against the order of the log, because the search may take exponential
 * time.
 */
const SEARCHED_MAX = 500;
const VISITED_MAX = 20_000;

interface Effect {
  readonly position: number;
  readonly command: Command;
  readonly result: unknown;
  /** The digest of the state after the command, if one was due. */
  readonly digest: number | undefined;
}

/** The reference replica of one state machine. */
interface Expected {
  readonly replica: Replica;
  /** The commands that took effect, in order. */
  readonly history: Effect[];
  /** The digests that `digestAt` has computed, by the number of commands. */
  readonly digests: Map<number, number>;
  /** A state after the first `count` commands, which `digestAt` moves forward. */
  earlier: (StateHolder & { count: number }) | undefined;
}

export function machineChecks(
  machine: AnyStateMachine,
  machines: number,
  report: (invariant: string, message: string) => void,
  servers: () => readonly (readonly [Address, ServerState | undefined])[] = () => [],
): ChecksWithMemory {
  const reportViolation: ReportViolation = report;
  const invariants = watchInvariants(machine, machines, report);
  const expected = Array.from(
    { length: machines },
    (): Expected => ({ replica: emptyReplica(machine), history: [], digests: new Map(), earlier: undefined }),
  );
  /** Where each command took effect, by its id. */
  const effects = new Map<number, Effect>();
  const kept = new Array<number>(machines).fill(0);
  /** Servers that have restarted. */
  const returned = new Set<Address>();
  /** Maps the first position of each gap in the log to its end. */
  const gaps = new Map<number, number>();
  let applied = 0;

  function record(position: number, commands: readonly Command[]): void {
    if (position !== applied) return;
    applied++;
    for (const command of commands) {
      const { replica, history } = expected[command.machine]!;
      if (!apply(machine, replica, command)) continue;
      const { result } = resultOf(replica, command.id)!;
      const effect = { position, digest: digestIfDue(replica), command, result };
      effects.set(command.id, effect);
      history.push(effect);
      invariants.afterCommand(replica, command, position);
    }
  }

  /** Returns the digest of a state machine after all records below `next`. */
  function digestAt(number: number, next: number): number {
    const reference = expected[number]!;
    const { history, digests } = reference;
    const count = history.findLastIndex(({ position }) => position < next) + 1;
    const known = history[count - 1]?.digest ?? digests.get(count);
    if (known !== undefined) return known;
    // Snapshots mostly come in log order, so this rarely starts again from the initial state.
    if (reference.earlier === undefined || reference.earlier.count > count)
      reference.earlier = { state: initialState(machine), count: 0 };
    const { earlier } = reference;
    while (earlier.count < count) {
      const { name, input } = history[earlier.count++]!.command;
      applyCommand(machine, name, earlier, input);
    }
    digests.set(count, digestOf(earlier.state));
    return digests.get(count)!;
  }

  function reportDifference(at: Address, when: string): void {
    reportViolation(
      returned.has(at) ? "rebuilt" : "agreed",
      `${when}, the replica on server ${at} differed from a replay of the log`,
    );
  }

  /** Compares the large replicas, whose last commands may not have been followed by a digest. */
  function checkFinalStates(): void {
    const large = servers().flatMap(([at, server]) =>
      [...(server?.replicas ?? [])]
        .filter(([, { digestEvery = 1 }]) => digestEvery > 1)
        .map(([number, { state, next }]) => ({ at, number, state, next: Math.max(next, server!.applied) })),
    );
    for (const { at, number, state, next } of large.sort((a, b) => a.next - b.next)) {
      if (next <= applied && digestOf(state) !== digestAt(number, next))
        reportDifference(at, `at the end of the run, at position ${next}`);
    }
  }

  return {
    observe(at, observation: Observed) {
      invariants.checkInitialState();
      const seen = observation as unknown as Observation;
      switch (seen.kind) {
        case "start":
          returned.add(at);
          return;
        case "record":
          record(seen.position, seen.commands);
          return;
        case "gap": {
          const { position, end } = seen;
          if (position === applied) {
            gaps.set(position, end);
            applied = end;
          } else if (position < applied && gaps.get(position) !== end) {
            reportViolation(
              "agreed",
              `server ${at} skipped from position ${position} to ${end}, but other servers did not`,
            );
          }
          return;
        }
        case "command": {
          const { position, command, isEffective, digest } = seen;
          const effect = effects.get(command.id);
          const what = `command ${command.name} ${command.id} at position ${position}`;
          if (isEffective && effect !== undefined && effect.position < position) {
            reportViolation("once", `${what} was applied a second time, after position ${effect.position}`);
          } else if (isEffective && (effect === undefined || differ(effect.digest, digest))) {
            reportDifference(at, `after ${what}`);
          }
          return;
        }
        case "kept": {
          const { machine: number, next, digest } = seen;
          kept[number] = Math.max(kept[number]!, next);
          if (next <= applied && digest !== digestAt(number, next))
            reportViolation(
              "snapshots",
              `the snapshot of state machine ${number} at position ${next} differs from a replay of the log`,
            );
          return;
        }
        case "trims": {
          const covered = Math.min(...kept);
          if (seen.below > covered)
            reportViolation(
              "covered",
              `the log was trimmed below position ${seen.below}, but snapshots cover it only below ${covered}`,
            );
        }
      }
    },

    // The reference replicas follow from the effects.
    memory: () => ({ effects, kept, returned, gaps, applied }),

    finish(history) {
      invariants.checkInitialState();
      checkFinalStates();
      const operations = operationsIn(machine, history);
      checkEffects(machine, operations, effects, reportViolation);
      checkOrder(operations, reportViolation);
      if (operations.length > SEARCHED_MAX) return;
      const { verdict } = check({ operations, clock: "nanos" }, modelOf(machine), {
        visitedMax: VISITED_MAX,
      });
      if (verdict === "violated")
        reportViolation(
          "linearizable",
          "no linearization of the operations explains the results that clients received",
        );
    },
  };
}

const differ = (a: number | undefined, b: number | undefined): boolean =>
  a !== undefined && b !== undefined && a !== b;

/** Returns the operations that must be linearizable, which excludes stale queries. */
function operationsIn(
  { commands, queries = {} }: AnyStateMachine,
  history: readonly HistoryEvent[],
): Operation[] {
  const begun = new Map<OperationId, Omit<Operation, "output" | "outcome" | "returned">>();
  const operations: Operation[] = [];
  const add = (of: Omit<Operation, "output" | "outcome" | "returned">, ended?: HistoryEvent): void => {
    const outcome = ended?.type === "ok" || ended?.type === "failed" ? ended.type : "unknown";
    operations.push({
      ...of,
      outcome,
      output: outcome === "ok" ? ended!.value : undefined,
      returned: outcome === "ok" ? ended!.timeNanos : Number.POSITIVE_INFINITY,
    });
  };
  for (const [index, event] of history.entries()) {
    const { type, name, operation, process, value, timeNanos } = event;
    if (!(name in commands || name in queries)) continue;
    if (type === "invoke") {
      const key = String((value as OperationInput).machine);
      begun.set(operation, { index, process, name, key, input: value, invoked: timeNanos });
    } else {
      add(begun.get(operation)!, event);
      begun.delete(operation);
    }
  }
  for (const each of begun.values()) add(each);
  return operations;
}

/** Checks that the log has each command unchanged, and that its client got the result it had there. */
function checkEffects(
  { commands }: AnyStateMachine,
  operations: readonly Operation[],
  effects: ReadonlyMap<number, Effect>,
  reportViolation: ReportViolation,
): void {
  for (const { name, input: given, outcome, output } of operations) {
    const { id, input } = given as OperationInput;
    const effect = effects.get(id);
    if (effect === undefined) {
      if (outcome === "ok" && name in commands)
        reportViolation("decided", `command ${name} ${id} returned a result, but it is not in the log`);
      continue;
    }
    const what = `command ${name} ${id} at position ${effect.position}`;
    if (!stateEquals(effect.command.input, input))
      reportViolation("whole", `${what} contains only part of the input that the client sent`);
    else if (outcome === "ok" && !stateEquals((output as OperationOutput).result, effect.result))
      reportViolation(
        "decided",
        `the client of ${what} received a result that differs from the result at that position`,
      );
  }
}

/** Checks that a response reflects at least as much of the log as any response before its request. */
function checkOrder(operations: readonly Operation[], reportViolation: ReportViolation): void {
  const moments = operations
    .filter(({ outcome }) => outcome === "ok")
    .flatMap((operation) => [
      { operation, nanos: operation.invoked, isEnd: false },
      { operation, nanos: operation.returned, isEnd: true },
    ])
    // An operation that starts at the instant when another ends is concurrent with it.
    .sort((a, b) => a.nanos - b.nanos || Number(a.isEnd) - Number(b.isEnd));
  const highest = new Map<string | undefined, number>();
  const atLeast = new Map<Operation, number>();
  for (const { operation, isEnd } of moments) {
    const { key, name, output } = operation;
    const reflected = highest.get(key) ?? 0;
    if (!isEnd) {
      atLeast.set(operation, reflected);
      continue;
    }
    const { next } = output as OperationOutput;
    const before = atLeast.get(operation)!;
    if (next < before)
      reportViolation(
        "fresh",
        `${name} reflected the log only up to position ${next}, although an earlier response reflected it up to ${before}`,
      );
    highest.set(key, Math.max(reflected, next));
  }
}

/** Returns the state machine as a model for the linearizability search. */
function modelOf(machine: AnyStateMachine): Model<unknown> {
  const { name, commands, queries = {} } = machine;
  return {
    name,
    operations: [...Object.keys(commands), ...Object.keys(queries)],
    initial: () => initialState(machine),
    step(state, { name: operation, input: given, output, outcome }) {
      const after = { state: cloneState(state) };
      const { input } = given as OperationInput;
      const result =
        operation in commands
          ? applyCommand(machine, operation, after, input)
          : evaluateQuery(machine, operation, after, input);
      return outcome !== "ok" || stateEquals(result, (output as OperationOutput).result)
        ? after.state
        : undefined;
    },
    isReadOnly: ({ name: operation }) => operation in queries,
    // 53 bits, because 32 would produce a collision among some ten thousand states.
    identify: (state) => stateDigest(state) * 2 ** 21 + (stateDigest(state, 1) >>> 11),
  };
}
