/** What limits each variant of a capacity search, and what lifts it, in words. */

import type { BrokenCondition, BusyStation, CapacityLimit } from "../../experiments/capacity/limit.ts";
import { formatCount, formatPerSecond, formatShare } from "../render/format.ts";
import { formatMeasured } from "./measured.ts";

/** A cell: `gateway/io (1 thread, 100 % busy)`, or the condition that does not hold where nothing is full. */
export function limitText({ full, broken }: CapacityLimit): string {
  if (full === null) return broken.map(conditionText).join(", ");
  return `${full.station} (${serversText(full)}, ${percent(full.utilisation)} busy)`;
}

/** Behind a bar: `gateway/io`, or the condition that does not hold. */
export const limitName = ({ full, broken }: CapacityLimit): string =>
  full?.station ?? [...new Set(broken.map(({ expression }) => expression))].join(", ");

/** A cell: `boki.gatewayThreads=2`. */
export function changeText({ lifted }: CapacityLimit): string {
  const found = lifted.find(({ held }) => held);
  return found === undefined ? "–" : `${found.path}=${found.to}`;
}

/** What stops it, how that shows, and what was tried against it. The limit is that of one of the searches, and may lie below their mean. */
export function limitSentences(limit: CapacityLimit, searches = 1): string[] {
  const broken = `${searches === 1 ? "At" : "With one seed, at"} ${formatPerSecond(limit.perSecond)}, ${limit.broken.map(conditionText).join(" and ")}.`;
  return [stopSentence(limit), broken, ...liftedSentences(limit)];
}

function stopSentence({ full, next, bottleneck }: CapacityLimit): string {
  if (full === null) return bottleneck;
  const busy = `busy ${percent(full.utilisation)} of the time`;
  if (full.role === "client") {
    return `The load generator is the limit, not the system: ${full.station} is ${busy}.`;
  }
  const servers = full.servers === 1 ? `${UNITS[full.kind]} is` : `${serversText(full)} are`;
  return `${full.station} is the limit: its ${servers} ${busy}${restText(full, next)}.`;
}

/** From this share of the limit's utilisation on, the next station has no room to speak of. */
const CLOSE_SHARE = 0.9;

function restText(full: BusyStation, next: BusyStation | null): string {
  if (next === null) return "";
  return next.utilisation >= CLOSE_SHARE * full.utilisation
    ? `, and ${next.station} is ${percent(next.utilisation)} busy too`
    : `, while ${next.station} is only ${percent(next.utilisation)} busy`;
}

function liftedSentences({ full, lifted }: CapacityLimit): string[] {
  const found = lifted.find(({ held }) => held);
  const failed = lifted.filter(({ held }) => !held);
  if (found !== undefined) {
    return [
      `With ${found.path}=${found.to} instead of ${found.from} it carries at least ${formatPerSecond(found.perSecond)}.`,
    ];
  }
  if (failed.length > 0) {
    const tried = failed.map(({ path, to }) => `${path}=${to}`).join(" or ");
    return [`Not enough to carry ${formatPerSecond(failed[0]!.perSecond)}: ${tried}.`];
  }
  return full === null ? ['"bokisim explain" shows where slow operations spend their time.'] : [];
}

/** `p99<10ms fails for call appends (17.33 ms)` */
function conditionText({ expression, operation, value, place }: BrokenCondition): string {
  if (place !== undefined) return `the backlog for ${place} grows by ${formatPerSecond(value!)}`;
  if (expression === "answered") return `only ${formatShare(value!)} of the calls are answered`;
  const isNamed = operation === null || expression.startsWith(operation);
  return `${expression} fails${isNamed ? "" : ` for ${operation}`} (${formatMeasured({ expression, measured: value, held: false })})`;
}

const UNITS = { threads: "thread", cores: "core", disk: "disk", nic: "network interface" } as const;

const serversText = ({ kind, servers }: BusyStation): string =>
  `${formatCount(servers)} ${UNITS[kind]}${servers === 1 ? "" : "s"}`;

const percent = (share: number): string => `${(100 * share).toFixed(0)} %`;
