/**
 * CORFU's invariants and their checker. The checker observes the durable writes, trims and seals of the
 * storage units, and the projections of the auxiliary.
 */

import type { Address, Observed } from "../../../sim/machine.ts";
import type { HistoryEvent } from "../../../sim/metrics/recorder.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { ChecksWithMemory } from "../../system/definition.ts";
import { inKeyOrder } from "../key-order.ts";
import { checkLog, contentsSeen, LOG_INVARIANTS } from "../log-invariants.ts";
import type { SlotContent } from "./messages.ts";
import { chainOf, type Projection } from "./projection.ts";

export const CORFU_INVARIANTS = {
  ...LOG_INVARIANTS,
  once: "within one epoch, a record is written to at most one position",
  writtenOnce: "a storage unit never changes the content of a written position",
  inOrder: "a replica is written only after all earlier replicas in its chain hold the same content",
  acknowledgedWhole: "an append is acknowledged only after every replica in the chain has the record",
  readWhole: "a read returns only content that every replica in the chain has",
  sealed: "a sealed storage unit accepts no write from the sealed epoch or an earlier one",
  oneProjection: "each epoch has at most one projection",
  kept: "a position that is fully replicated in one epoch is fully replicated in the next",
  above: "a new epoch's sequencer starts above every fully replicated position",
  gone: "a storage unit never returns a position that it has trimmed",
  decided: "a position is never unwritten after a successful fill",
} as const;

type InvariantName = keyof typeof CORFU_INVARIANTS;

interface Stored {
  readonly content: SlotContent;
  readonly atNanos: Nanos;
}

export function corfuChecks(
  first: Projection,
  reportViolation: (invariant: InvariantName, message: string) => void,
): Required<ChecksWithMemory> {
  const projections: { readonly projection: Projection; readonly atNanos: Nanos }[] = [
    { projection: first, atNanos: 0 },
  ];
  /** For each position, the content that each unit stores. */
  const stored: Map<Address, Stored>[] = [];
  const sealedEpochs = new Map<Address, number>();
  /** For each unit, its trim points and when they took effect. */
  const trims = new Map<Address, { readonly below: number; readonly atNanos: Nanos }[]>();
  const hasTrimmed = (unit: Address, position: number, byNanos = Infinity): boolean =>
    trims.get(unit)?.some(({ below, atNanos }) => below > position && atNanos <= byNanos) === true;
  /** For each record, the position at which it was most recently written to the head of a chain. */
  const begun = new Map<SlotContent, { readonly epoch: number; readonly position: number }>();

  /**
   * Returns the content that all replicas of a position held at `byNanos`, ignoring replicas that have
   * trimmed it. Returns undefined if a replica lacks the content or the replicas differ.
   */
  const completeIn = (
    projection: Projection,
    position: number,
    byNanos = Infinity,
  ): SlotContent | "trimmed" | undefined => {
    const on = stored[position];
    const chain = chainOf(projection, position).filter((unit) => !hasTrimmed(unit, position, byNanos));
    if (chain.length === 0) return "trimmed";
    const content = on?.get(chain[0]!)?.content;
    const has = (unit: Address) => {
      const one = on!.get(unit);
      return one !== undefined && one.content === content && one.atNanos <= byNanos;
    };
    return content !== undefined && chain.every(has) ? content : undefined;
  };
  /** Returns whether `content` was on the whole chain in any epoch that had begun by `byNanos`. */
  const wasComplete = (position: number, content: SlotContent, byNanos: Nanos): boolean =>
    projections.some(
      ({ projection, atNanos }) =>
        atNanos <= byNanos && ["trimmed", content].includes(completeIn(projection, position, byNanos)!),
    );

  function observeContent(unit: Address, observation: Observed, atNanos: Nanos): void {
    const { kind, epoch, position, content } = observation as Observed & {
      readonly epoch: number;
      readonly position: number;
      readonly content: SlotContent;
    };
    const what = `${content} at position ${position} in epoch ${epoch}`;
    stored[position] ??= new Map();
    const on = stored[position];
    const before = on.get(unit);
    if (before?.content === content) return;
    if (before !== undefined) {
      reportViolation("writtenOnce", `storage unit ${unit} wrote ${what}, overwriting ${before.content}`);
    }
    const sealedEpoch = sealedEpochs.get(unit) ?? -1;
    if (epoch <= sealedEpoch) {
      reportViolation(
        "sealed",
        `storage unit ${unit} wrote ${what}, although it was sealed at epoch ${sealedEpoch}`,
      );
    }
    on.set(unit, { content, atNanos });

    const { projection } = projections.findLast((each) => each.projection.epoch === epoch)!;
    const chain = chainOf(projection, position);
    // The index is -1 for a new unit that is still copying and has not joined the chain.
    const place = chain.indexOf(unit);
    const lacking = chain
      .slice(0, Math.max(0, place))
      .find((each) => on.get(each)?.content !== content && !hasTrimmed(each, position));
    if (lacking !== undefined) {
      reportViolation(
        "inOrder",
        `storage unit ${unit} wrote ${what} before its predecessor ${lacking} had it`,
      );
    }
    if (kind === "shown" || place !== 0 || content === "junk") return;
    const earlier = begun.get(content);
    if (earlier?.epoch === epoch && earlier.position !== position) {
      reportViolation(
        "once",
        `storage unit ${unit} wrote ${what}, although that record is already at position ${earlier.position}`,
      );
    }
    begun.set(content, { epoch, position });
  }

  function observeProjection(projection: Projection, atNanos: Nanos): void {
    const { epoch, next } = projection;
    const last = projections.at(-1)!.projection;
    if (epoch <= last.epoch) reportViolation("oneProjection", `epoch ${epoch} was given a second projection`);
    else {
      for (const position of stored.keys()) {
        const content = completeIn(last, position);
        if (content === undefined) continue;
        // During a trim, some units may have discarded the position while others still hold it.
        if (content !== "trimmed" && ![content, "trimmed"].includes(completeIn(projection, position)!)) {
          reportViolation(
            "kept",
            `the chain of epoch ${epoch} is missing ${content} at position ${position}`,
          );
        }
        if (position >= next)
          reportViolation(
            "above",
            `epoch ${epoch} starts at position ${next}, but position ${position} already holds ${content}`,
          );
      }
    }
    projections.push({ projection, atNanos });
  }

  return {
    observe(at, observation, nowNanos) {
      const { kind } = observation;
      if (kind === "stored" || kind === "shown") observeContent(at, observation, nowNanos);
      else if (kind === "read") {
        const position = observation.position as number;
        if (hasTrimmed(at, position))
          reportViolation("gone", `storage unit ${at} returned position ${position} after trimming it`);
      } else if (kind === "trimmed") {
        trims.set(at, [...(trims.get(at) ?? []), { below: observation.below as number, atNanos: nowNanos }]);
      } else if (kind === "sealed") sealedEpochs.set(at, observation.epoch as number);
      else if (kind === "projection") {
        observeProjection(observation.projection as Projection, nowNanos);
      }
    },

    memory: () => [
      [...projections],
      Array.from(stored, inKeyOrder),
      inKeyOrder(sealedEpochs),
      inKeyOrder(trims),
      inKeyOrder(begun),
    ],

    finish(history: readonly HistoryEvent[]) {
      checkLog(history, reportViolation);
      for (const { type, value } of history) {
        if (type === "failed" && (value as { isFilled?: boolean })?.isFilled) {
          reportViolation(
            "decided",
            `position ${(value as { position: number }).position} was still unwritten after a fill`,
          );
        }
      }
      for (const { isRead, position, content, timeNanos } of contentsSeen(history)) {
        if (content === "trimmed" || wasComplete(position, content as SlotContent, timeNanos)) continue;
        reportViolation(
          isRead ? "readWhole" : "acknowledgedWhole",
          `a client saw ${content} at position ${position} before the whole chain had it`,
        );
      }
    },
  };
}
