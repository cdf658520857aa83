/** What must hold inside the log on a replicated leader, so that it keeps what every log promises. Nodes let observe what they add, commit and make durable. */

import type { Address, Observed } from "../../../sim/machine.ts";
import type { HistoryEvent } from "../../../sim/metrics/recorder.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { Checks } from "../../system/definition.ts";
import { checkLog, checkOnce, contentsTold, LOG_PROMISES, ONCE } from "../log-promises.ts";
import type { Entry } from "./messages.ts";

export const RAFT_PROMISES = {
  ...LOG_PROMISES,
  ...ONCE,
  oneLeader: "a term has one leader",
  samePrefix: "two logs that have an entry of the same term at an index have the same before it",
  complete: "a new leader has all that was committed",
  committedAlike: "what is committed at an index is the same on all nodes",
  flushed: "what is committed is durable on most nodes",
  ownTerm: "a leader counts only copies of entries of its own term",
  addsOnly: "a leader never changes what is in its log",
  toldCommitted: "an append is acknowledged, and a record read, only when it is committed",
} as const;

type InvariantName = keyof typeof RAFT_PROMISES;

/** What nodes let observe, by kind. */
interface Observations {
  readonly leads: { readonly term: number; readonly below: number; readonly terms: readonly number[] };
  readonly added: { readonly index: number; readonly entry: Entry; readonly previousTerm: number };
  /** `by`: the term of the leader that has counted the copies. */
  readonly committed: { readonly index: number; readonly entry: Entry; readonly by?: number };
  /** Copies of the entry at an index, which commits all before it. */
  readonly counted: { readonly index: number; readonly term: number; readonly by: number };
  readonly durable: { readonly through: number };
  readonly dropped: { readonly index: number; readonly isLeader: boolean };
}

export function raftChecks(
  nodes: readonly Address[],
  reportViolation: (promise: InvariantName, message: string) => void,
): Required<Checks> {
  const leaders = new Map<number, Address>();
  /** By index and term: the entry, and the term before it. */
  const added = new Map<string, string>();
  /** By index, and the term of the leader that has counted the copies. */
  const committed: { readonly entry: Entry; readonly by: number; readonly atNanos: Nanos }[] = [];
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
        reportViolation("oneLeader", `nodes ${other} and ${at} both lead in term ${term}`);
      }
      leaders.set(term, at);
      // Votes may reach a node that was paused when others have long gone on without it.
      const lacking = committed.findIndex(
        ({ entry, by }, index) => by < term && index >= below && terms[index - below] !== entry.term,
      );
      if (lacking >= 0) {
        reportViolation(
          "complete",
          `node ${at} leads in term ${term} and lacks what is committed at ${lacking}`,
        );
      }
    },
    added(at, { index, entry, previousTerm }) {
      const place = `${index} in term ${entry.term}`;
      const what = `${wordOf(entry)} behind term ${previousTerm}`;
      const before = added.get(place);
      if (before !== undefined && before !== what) {
        reportViolation("samePrefix", `node ${at} has ${what} at ${place}, and another ${before}`);
      }
      added.set(place, what);
    },
    committed(at, { index, entry, by = 0 }, atNanos) {
      const before = committed[index]?.entry;
      if (before === undefined) committed[index] = { entry, by, atNanos };
      else if (before.term !== entry.term || before.id !== entry.id) {
        reportViolation(
          "committedAlike",
          `node ${at} has committed ${wordOf(entry)} at ${index}, and another ${wordOf(before)}`,
        );
      }
      if (by === 0 || before !== undefined) return;
      const copies = nodes.filter((node) => durable.get(node)! >= index).length;
      if (2 * copies <= nodes.length) {
        reportViolation(
          "flushed",
          `${wordOf(entry)} at ${index} was committed with ${copies} copies on ${nodes.length} nodes`,
        );
      }
    },
    counted(at, { index, term, by }) {
      if (term === by) return;
      reportViolation(
        "ownTerm",
        `node ${at} leads in term ${by} and has counted copies at ${index}, of term ${term}`,
      );
    },
    durable(at, { through }) {
      durable.set(at, Math.max(durable.get(at)!, through));
    },
    dropped(at, { index, isLeader }) {
      durable.set(at, Math.min(durable.get(at)!, index - 1));
      if (isLeader)
        reportViolation("addsOnly", `node ${at} leads and has dropped what it had from ${index} on`);
    },
  };

  return {
    observe(at, observation, nowNanos) {
      const see = seen[observation.kind as keyof Observations] as unknown as
        | ((at: Address, observation: Observed, nowNanos: Nanos) => void)
        | undefined;
      see?.(at, observation, nowNanos);
    },

    finish(history: readonly HistoryEvent[]) {
      checkLog(history, reportViolation);
      checkOnce(history, reportViolation);
      for (const { position, content, timeNanos } of contentsTold(history)) {
        if (typeof content !== "number") continue;
        const there = committed[position];
        if (there?.entry.id !== content || there.atNanos > timeNanos) {
          reportViolation(
            "toldCommitted",
            `a client was told of ${content} at ${position} before it was committed there`,
          );
        }
      }
    },
  };
}

const wordOf = ({ term, id, trimBelow }: Entry): string =>
  id === undefined
    ? `the first entry of term ${term}`
    : trimBelow === undefined
      ? `record ${id}`
      : `trim ${id}`;
