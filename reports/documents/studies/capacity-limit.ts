/** Describes the bottleneck that a capacity search found, and the setting that removes it. */

import type { BrokenCondition, BusyStation, CapacityLimit } from "../../../experiments/capacity/limit.ts";
import { counted } from "../../../sim/counts.ts";
import { formatPerSecond, formatShare } from "../../render/format.ts";
import { backlogClause } from "../findings.ts";
import { formatMeasured } from "../measured.ts";

/**
 * Returns a table cell such as `gateway/io (1 thread, 100% busy)`, or the failed conditions if no station is
 * saturated.
 */
export function limitText({ full, broken }: CapacityLimit): string {
  if (full === null) return broken.map(conditionText).join(", ");
  return `${full.station} (${serversText(full)}, ${percent(full.utilisation)} busy)`;
}

/** Returns a bar label: the saturated station, such as `gateway/io`, or else the failed conditions. */
export const limitName = ({ full, broken }: CapacityLimit): string =>
  full?.station ?? [...new Set(broken.map(({ expression }) => expression))].join(", ");

/** Returns the setting that removes the bottleneck, such as `boki.gatewayThreads=2`. */
export function changeText({ lifted }: CapacityLimit): string {
  const found = lifted.find(({ held }) => held);
  return found === undefined ? "–" : `${found.path}=${found.to}`;
}

/**
 * Describes the bottleneck, the conditions that fail, and the fixes that were tried. The failing load comes
 * from one seed's search, so it can be below the mean capacity.
 */
export function limitSentences(limit: CapacityLimit, searches = 1): string[] {
  const broken = `${searches === 1 ? "At" : "With one seed, at"} ${formatPerSecond(limit.perSecond)}, ${limit.broken.map(conditionText).join(" and ")}.`;
  return [bottleneckSentence(limit), broken, ...fixSentences(limit)];
}

function bottleneckSentence({ full, next, bottleneck }: CapacityLimit): string {
  if (full === null) return bottleneck;
  const busy = `busy ${percent(full.utilisation)} of the time`;
  if (full.role === "client") {
    return `The bottleneck is the load generator, not the system: ${full.station} is ${busy}.`;
  }
  const servers = full.servers === 1 ? `${UNITS[full.kind]} is` : `${serversText(full)} are`;
  return `The bottleneck is ${full.station}: its ${servers} ${busy}${restText(full, next)}.`;
}

/**
 * The next station counts as nearly saturated too if it reaches this fraction of the bottleneck's
 * utilisation.
 */
const CLOSE_SHARE = 0.9;

function restText(full: BusyStation, next: BusyStation | null): string {
  if (next === null) return "";
  return next.utilisation >= CLOSE_SHARE * full.utilisation
    ? `, and ${next.station} is ${percent(next.utilisation)} busy too`
    : `, while ${next.station} is only ${percent(next.utilisation)} busy`;
}

function fixSentences({ full, lifted }: CapacityLimit): string[] {
  const found = lifted.find(({ held }) => held);
  const failed = lifted.filter(({ held }) => !held);
  if (found !== undefined) {
    return [
      `With ${found.path}=${found.to} instead of ${found.from}, the system sustains at least ${formatPerSecond(found.perSecond)}.`,
    ];
  }
  if (failed.length > 0) {
    const tried = failed.map(({ path, to }) => `${path}=${to}`).join(" or ");
    return [`Setting ${tried} is not enough to sustain ${formatPerSecond(failed[0]!.perSecond)}.`];
  }
  return full === null ? ['"bokisim explain" shows where slow operations spend their time.'] : [];
}

/** Describes a failed condition, such as `p99<10ms fails for call appends (17.33 ms)`. */
function conditionText({ expression, operation, value, place, unit }: BrokenCondition): string {
  if (place !== undefined) return backlogClause({ place, growthPerSecond: value!, ...(unit && { unit }) });
  if (expression === "answered") return `only ${formatShare(value!)} of the calls complete`;
  if (expression === "recovered") return "service does not recover from the faults";
  if (expression === "failed") return `${formatShare(value!)} of the operations fail or time out`;
  const isNamed = operation === null || expression.startsWith(operation);
  return `${expression} fails${isNamed ? "" : ` for ${operation}`} (${formatMeasured({ expression, measured: value, held: false })})`;
}

const UNITS = { threads: "thread", cores: "core", disk: "disk", nic: "network interface" } as const;

const serversText = ({ kind, servers }: BusyStation): string => counted(servers, UNITS[kind]);

const percent = (share: number): string => `${(100 * share).toFixed(0)}%`;
