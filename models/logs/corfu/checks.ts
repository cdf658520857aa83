/**
 * What must hold inside CORFU, so that it keeps what every log promises. Storage units let observe what they have made durable and by what they are
 * sealed, the auxiliary its projections.
 */

import type { Address, Observed } from "../../../sim/machine.ts";
import type { HistoryEvent } from "../../../sim/metrics/recorder.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { Checks } from "../../system/definition.ts";
import { checkLog, contentsTold, LOG_PROMISES } from "../log-promises.ts";
import type { Content } from "./messages.ts";
import { chainOf, type Projection } from "./projection.ts";

export const CORFU_PROMISES = {
  ...LOG_PROMISES,
  once: "in one epoch a record is written to one position only",
  writtenOnce: "what a storage unit has at a position never changes",
  inOrder: "a replica is written only when those before it in the chain have the same",
  acknowledgedWhole: "an append is acknowledged only when the whole chain has it",
  readWhole: "what a read returns is on the whole chain",
  sealed: "a sealed storage unit takes nothing of that epoch or an earlier one",
  oneProjection: "an epoch has one projection",
  kept: "what a whole chain had is on the whole chain of the next epoch",
  above: "the positions of a new epoch begin above all that was complete",
  gone: "a storage unit never shows again what it has trimmed",
  decided: "a position that was filled holds something",
} as const;

type InvariantName = keyof typeof CORFU_PROMISES;

interface Stored {
  readonly content: Content;
  readonly atNanos: Nanos;
}

export function corfuChecks(
  first: Projection,
  reportViolation: (promise: InvariantName, message: string) => void,
): Required<Checks> {
  const projections: { readonly projection: Projection; readonly atNanos: Nanos }[] = [
    { projection: first, atNanos: 0 },
  ];
  /** By position, what each unit has. */
  const stored: Map<Address, Stored>[] = [];
  const sealedEpochs = new Map<Address, number>();
  /** By unit: below which position it has given up everything, and since when. */
  const trims = new Map<Address, { readonly below: number; readonly atNanos: Nanos }[]>();
  const hasTrimmed = (unit: Address, position: number, byNanos = Infinity): boolean =>
    trims.get(unit)?.some(({ below, atNanos }) => below > position && atNanos <= byNanos) === true;
  /** By record: where it was last written first. */
  const begun = new Map<Content, { readonly epoch: number; readonly position: number }>();

  /** What all replicas of a position have in a projection, but for those that have given it up; undefined: they do not all have the same. */
  const completeIn = (
    projection: Projection,
    position: number,
    byNanos = Infinity,
  ): Content | "trimmed" | undefined => {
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
  /** Whether some epoch up to that moment has had this on a whole chain. */
  const wasComplete = (position: number, content: Content, byNanos: Nanos): boolean =>
    projections.some(
      ({ projection, atNanos }) =>
        atNanos <= byNanos && ["trimmed", content].includes(completeIn(projection, position, byNanos)!),
    );

  function observeContent(unit: Address, observation: Observed, atNanos: Nanos): void {
    const { kind, epoch, position, content } = observation as Observed & {
      readonly epoch: number;
      readonly position: number;
      readonly content: Content;
    };
    const what = `${content} at ${position}, in epoch ${epoch}`;
    stored[position] ??= new Map();
    const on = stored[position];
    const before = on.get(unit);
    if (before?.content === content) return;
    if (before !== undefined) {
      reportViolation("writtenOnce", `storage unit ${unit} wrote ${what}, where it had ${before.content}`);
    }
    const sealedEpoch = sealedEpochs.get(unit) ?? -1;
    if (epoch <= sealedEpoch) {
      reportViolation("sealed", `storage unit ${unit} wrote ${what}, though sealed by ${sealedEpoch}`);
    }
    on.set(unit, { content, atNanos });

    const { projection } = projections.findLast((each) => each.projection.epoch === epoch)!;
    const chain = chainOf(projection, position);
    // A new unit is not in the chain yet while it copies.
    const place = chain.indexOf(unit);
    const lacking = chain
      .slice(0, Math.max(0, place))
      .find((each) => on.get(each)?.content !== content && !hasTrimmed(each, position));
    if (lacking !== undefined) {
      reportViolation("inOrder", `storage unit ${unit} wrote ${what}, before ${lacking} had it`);
    }
    if (kind === "shown" || place !== 0 || content === "junk") return;
    const earlier = begun.get(content);
    if (earlier?.epoch === epoch && earlier.position !== position) {
      reportViolation("once", `storage unit ${unit} wrote ${what}, though it is at ${earlier.position}`);
    }
    begun.set(content, { epoch, position });
  }

  function observeProjection(projection: Projection, atNanos: Nanos): void {
    const { epoch, next } = projection;
    const last = projections.at(-1)!.projection;
    if (epoch <= last.epoch) reportViolation("oneProjection", `epoch ${epoch} got another projection`);
    else {
      for (const position of stored.keys()) {
        const content = completeIn(last, position);
        if (content === undefined) continue;
        // A trim that is not over yet may have left it on some.
        if (content !== "trimmed" && ![content, "trimmed"].includes(completeIn(projection, position)!)) {
          reportViolation("kept", `the chain of epoch ${epoch} lacks ${content} at ${position}`);
        }
        if (position >= next)
          reportViolation("above", `epoch ${epoch} begins at ${next}, with ${content} at ${position}`);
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
          reportViolation("gone", `storage unit ${at} showed ${position}, which it had trimmed`);
      } else if (kind === "trimmed") {
        trims.set(at, [...(trims.get(at) ?? []), { below: observation.below as number, atNanos: nowNanos }]);
      } else if (kind === "sealed") sealedEpochs.set(at, observation.epoch as number);
      else if (kind === "projection") {
        observeProjection(observation.projection as Projection, nowNanos);
      }
    },

    finish(history: readonly HistoryEvent[]) {
      checkLog(history, reportViolation);
      for (const { type, value } of history) {
        if (type === "failed" && (value as { isFilled?: boolean })?.isFilled) {
          reportViolation(
            "decided",
            `${(value as { position: number }).position} held nothing after it was filled`,
          );
        }
      }
      for (const { isRead, position, content, timeNanos } of contentsTold(history)) {
        if (content === "trimmed" || wasComplete(position, content as Content, timeNanos)) continue;
        reportViolation(
          isRead ? "readWhole" : "acknowledgedWhole",
          `${content} at ${position} was not on its whole chain`,
        );
      }
    },
  };
}
