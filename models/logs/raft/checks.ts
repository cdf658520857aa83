/**
 * Raft's invariants and their checker, including the safety properties in Figure 3 of the paper: Election
 * Safety, Leader Append-Only, Log Matching, Leader Completeness and State Machine Safety. The checker
 * observes what each node appends, commits and makes durable.
 */

import type { Address, Observed } from "../../../sim/machine.ts";
import type { HistoryEvent } from "../../../sim/metrics/recorder.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { ChecksWithMemory } from "../../system/definition.ts";
import { inKeyOrder } from "../key-order.ts";
import { checkLog, checkOnce, contentsSeen, LOG_INVARIANTS, ONCE } from "../log-invariants.ts";
import type { RaftEntry } from "./messages.ts";

export const RAFT_INVARIANTS = {
  ...LOG_INVARIANTS,
  ...ONCE,
  oneLeader: "each term has at most one leader (Election Safety)",
  samePrefix:
    "two logs with an entry of the same index and term are identical up to that index (Log Matching)",
  complete: "a new leader has every entry committed in earlier terms (Leader Completeness)",
  committedAlike: "all nodes commit the same entry at each index (State Machine Safety)",
  flushed: "a committed entry is durable on a majority of the nodes",
  ownTerm: "a leader commits by counting replicas only for entries of its own term",
  addsOnly: "a leader never overwrites or deletes entries in its log (Leader Append-Only)",
  toldCommitted: "an append is acknowledged, and a record is read, only after it is committed",
} as const;

type InvariantName = keyof typeof RAFT_INVARIANTS;

/** The observations that nodes emit, by kind. */
interface Observations {
  readonly leads: { readonly term: number; readonly below: number; readonly terms: readonly number[] };
  readonly added: { readonly index: number; readonly entry: RaftEntry; readonly prevLogTerm: number };
  /** `by` is the leader's term, and is absent when a follower learns of the commit. */
  readonly committed: { readonly index: number; readonly entry: RaftEntry; readonly by?: number };
  /** A leader found the entry at `index` on a majority, which also commits all earlier entries. */
  readonly counted: { readonly index: number; readonly term: number; readonly by: number };
  readonly durable: { readonly through: number };
  readonly dropped: { readonly index: number; readonly isLeader: boolean };
}

/** An entry that a node has added to its log, reduced to the fields that Log Matching compares. */
interface AddedEntry {
  readonly term: number;
  readonly id: number | undefined;
  readonly isTrim: boolean;
  readonly prevLogTerm: number;
}

export function raftChecks(
  nodes: readonly Address[],
  reportViolation: (invariant: InvariantName, message: string) => void,
): Required<ChecksWithMemory> {
  const leaders = new Map<number, Address>();
  /** For each term, a sparse array of the entry that was last added at each index. */
  const added = new Map<number, AddedEntry[]>();
  /** The committed entry at each index, with the term of the leader that committed it. */
  const committed: { readonly entry: RaftEntry; readonly by: number; readonly atNanos: Nanos }[] = [];
  const durable = new Map(nodes.map((node) => [node, -1]));

  const seen: {
    readonly [Kind in keyof Observations]: (
      at: Address,
      observation: Observations[Kind],
      nowNanos: Nanos,
    ) => void;
  } = {
    leads(at, { term, below, terms }) {
      const other = leaders.get(term);
      if (other !== undefined && other !== at) {
        reportViolation("oneLeader", `nodes ${other} and ${at} are both leaders in term ${term}`);
      }
      leaders.set(term, at);
      // A paused candidate may win an old term after later terms have committed entries, so only earlier
      // terms count.
      const lacking = committed.findIndex(
        ({ entry, by }, index) => by < term && index >= below && terms[index - below] !== entry.term,
      );
      if (lacking >= 0) {
        reportViolation(
          "complete",
          `node ${at} became leader in term ${term} without the committed entry at index ${lacking}`,
        );
      }
    },
    added(at, { index, entry, prevLogTerm }) {
      const { term, id } = entry;
      const isTrim = id !== undefined && entry.trimBelow !== undefined;
      if (!added.has(term)) added.set(term, []);
      const entries = added.get(term)!;
      const before = entries[index];
      if (before?.prevLogTerm === prevLogTerm && before.id === id && before.isTrim === isTrim) return;
      const own = { term, id, isTrim, prevLogTerm };
      entries[index] = own;
      if (before === undefined) return;
      reportViolation(
        "samePrefix",
        `at index ${index} in term ${term}, node ${at} has ${describeAdded(own)}, but another node has ${describeAdded(before)}`,
      );
    },
    committed(at, { index, entry, by = 0 }, atNanos) {
      const before = committed[index]?.entry;
      if (before === undefined) committed[index] = { entry, by, atNanos };
      else if (before.term !== entry.term || before.id !== entry.id) {
        reportViolation(
          "committedAlike",
          `at index ${index}, node ${at} committed ${describeEntry(entry)}, but another node committed ${describeEntry(before)}`,
        );
      }
      if (by === 0 || before !== undefined) return;
      const replicas = nodes.filter((node) => durable.get(node)! >= index).length;
      if (2 * replicas <= nodes.length) {
        reportViolation(
          "flushed",
          `${describeEntry(entry)} at index ${index} was committed while durable on only ${replicas} of ${nodes.length} nodes`,
        );
      }
    },
    counted(at, { index, term, by }) {
      if (term === by) return;
      reportViolation(
        "ownTerm",
        `node ${at}, the leader of term ${by}, committed index ${index} by counting replicas of an entry from term ${term}`,
      );
    },
    durable(at, { through }) {
      durable.set(at, Math.max(durable.get(at)!, through));
    },
    dropped(at, { index, isLeader }) {
      durable.set(at, Math.min(durable.get(at)!, index - 1));
      if (isLeader)
        reportViolation(
          "addsOnly",
          `node ${at} truncated its log from index ${index} while it was the leader`,
        );
    },
  };

  return {
    observe(at, observation, nowNanos) {
      const see = seen[observation.kind as keyof Observations] as unknown as
        | ((at: Address, observation: Observed, nowNanos: Nanos) => void)
        | undefined;
      see?.(at, observation, nowNanos);
    },

    memory: () => [
      inKeyOrder(leaders),
      inKeyOrder(added).map(([, entries]) => [...entries]),
      [...committed],
      inKeyOrder(durable),
    ],

    finish(history: readonly HistoryEvent[]) {
      checkLog(history, reportViolation);
      const contents = contentsSeen(history);
      checkOnce(contents, reportViolation);
      for (const { position, content, timeNanos } of contents) {
        if (typeof content !== "number") continue;
        const there = committed[position];
        if (there?.entry.id !== content || there.atNanos > timeNanos) {
          reportViolation(
            "toldCommitted",
            `a client saw record ${content} at position ${position} before it was committed there`,
          );
        }
      }
    },
  };
}

const describe = (term: number, id: number | undefined, isTrim: boolean): string =>
  id === undefined ? `the no-op entry of term ${term}` : `${isTrim ? "trim" : "record"} ${id}`;

const describeEntry = ({ term, id, trimBelow }: RaftEntry): string =>
  describe(term, id, trimBelow !== undefined);

const describeAdded = ({ term, id, isTrim, prevLogTerm }: AddedEntry): string =>
  `${describe(term, id, isTrim)} after an entry of term ${prevLogTerm}`;
