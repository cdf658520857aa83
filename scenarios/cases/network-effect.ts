/** Describes which messages a network fault affects and how, for the timeline of a case. */

import type { Fault, LinkRule, Selector } from "../../sim/faults/fault.ts";
import { MICROSECOND, type Nanos } from "../../sim/units.ts";
import { readable, TIME } from "../format/quantity.ts";

/** Describes the messages as seen from the fault's target. Returns "" for other kinds of fault. */
export function describeNetworkEffect(fault: Fault, forNanos: Nanos | undefined): string {
  // The timeline shows microseconds, so it cannot show that such a fault covers a step.
  const when = forNanos !== undefined && forNanos < MICROSECOND ? "for one step, " : "";
  if (fault.kind === "partition") {
    if (fault.shape === "ring") return "reaches only its neighbours in a ring";
    const links = fault.shape === "partial" ? " on half of the links" : "";
    return `${when}${messagesOf(undefined, fault.shape !== "oneWay", fault.from)}${links}: lost`;
  }
  if (fault.kind !== "link") return "";
  const { kinds, bothWays = false, to, rule } = fault;
  return `${when}${messagesOf(kinds, bothWays, to)}: ${effectsOf(rule).join(", ") || "unchanged"}`;
}

/** `kinds` restricts only the outgoing messages. */
function messagesOf(kinds: readonly string[] | undefined, isTwoWay: boolean, peers: Selector = {}): string {
  const { names, role, part, count } = peers;
  const matching = names?.join(", ") ?? part ?? role ?? "all others";
  const whom = count === undefined ? matching : `${count} of ${matching}`;
  if (kinds === undefined) return `messages to ${isTwoWay ? "and from " : ""}${whom}`;
  return `${kinds.join(" and ")} messages to ${isTwoWay ? "and all messages from " : ""}${whom}`;
}

function effectsOf(rule: LinkRule): string[] {
  const { extraLatency } = rule;
  const some = (share: number | undefined, effect: string): string | undefined =>
    share ? `${Number((100 * share).toPrecision(3))}% ${effect}` : undefined;
  return [
    rule.blocked && "lost",
    some(rule.lossShare, "lost"),
    some(rule.packetLossShare, "of packets lost"),
    some(rule.corruptShare, "corrupted"),
    some(rule.duplicateShare, "duplicated"),
    extraLatency &&
      (extraLatency.kind === "constant" ? `delayed by ${readable(TIME, extraLatency.value)}` : "delayed"),
    rule.reorder && "reordered",
    rule.outlivesRestart && "kept across a restart",
    rule.slowdown !== undefined && `sent ${rule.slowdown} times more slowly`,
  ].filter((effect) => typeof effect === "string");
}
