/** Presents the assessment of runs (experiments/run/health.ts). Every command starts with these sentences. */

import type { Finding, ServiceFinding } from "../../experiments/run/health.ts";
import type { BacklogResult, ServiceResult } from "../../experiments/run/result.ts";
import {
  formatAvailability,
  formatBytes,
  formatNanos,
  formatPerSecond,
  formatShare,
} from "../render/format.ts";
import type { Cell } from "../render/table-description.ts";

/** The findings of one variant or point. `where` is empty or a phrase such as ` in "small"`. */
export interface Assessed {
  readonly findings: readonly Finding[];
  readonly where: string;
}

const SENTENCES_MAX = 3;
const NAMES_MAX = 3;

const STATES: Readonly<Record<NonNullable<ServiceResult["notRecovered"]>, string>> = {
  stopped: "stopped and did not recover",
  failing: "did not recover",
  reduced: "did not recover its throughput",
  slow: "stayed slower to the end",
};

/** Returns the sentences for the findings of some kinds, in the order of the kinds and worst first in each. */
export function findingSentences(all: readonly Assessed[], kinds: readonly Finding["kind"][]): string[] {
  return kinds.flatMap((kind) => {
    const found = all
      .flatMap(({ findings, where }) =>
        // An outage or a failure already implies that some operations were slow.
        findings
          .filter((each, i) => each.kind === kind && (kind !== "slowdown" || i === 0))
          .map((finding) => ({ finding, where })),
      )
      .sort((a, b) => badnessOf(b.finding) - badnessOf(a.finding));
    if (kind === "extrapolation" && found.length > 1) {
      // The explanation is long, and the same for all.
      const { finding, where } = found[0]!;
      return sentenceOf(finding, found.length === all.length ? "" : `${where} and ${found.length - 1} more`)!;
    }
    const shown = found
      .slice(0, SENTENCES_MAX)
      .flatMap(({ finding, where }) => sentenceOf(finding, where) ?? []);
    const more = found.length - SENTENCES_MAX;
    return more > 0
      ? [...shown.slice(0, -1), `${shown.at(-1)} The tables show ${more} more like this.`]
      : shown;
  });
}

function badnessOf(finding: Finding): number {
  if (!("worst" in finding)) return 0;
  const { outageNanos, slowdown, notRecovered } = finding.worst;
  if (finding.kind === "slowdown") return slowdown!.degradedP99Nanos;
  return notRecovered === "stopped" ? Number.MAX_SAFE_INTEGER / 2 + outageNanos : outageNanos;
}

/** Failures have no sentence here, because failure-rates.ts breaks them down by cause. */
function sentenceOf(finding: Finding, where: string): string | undefined {
  switch (finding.kind) {
    case "violation":
      return `Invariants were violated${where}: ${finding.invariants.join(", ")}.`;
    case "notRecovered":
      return notRecoveredSentence(finding, where);
    case "outage": {
      const { operation, outageNanos } = finding.worst;
      const length = `${finding.affected > 1 ? "up to " : ""}${formatNanos(outageNanos)}`;
      return `${operation} was unavailable for ${length}${where}${causeOf(finding)}${availabilityOf(finding)}.`;
    }
    case "overload":
      return `The system is overloaded${where}: it served ${formatPerSecond(finding.servedPerSecond)} of the ${formatPerSecond(finding.offeredPerSecond)} offered, so its latencies depend on the length of the run.`;
    case "backlog":
      return backlogSentence(finding, where);
    case "extrapolation":
      return `The load${where} ${finding.reason}`;
    case "failures":
      return undefined;
    case "slowdown": {
      const { operation, slowdown } = finding.worst;
      return `${operation} was slower${where}${causeOf(finding)}: its p99 rose from ${formatNanos(slowdown!.baselineP99Nanos)} to ${formatNanos(slowdown!.degradedP99Nanos)}.`;
    }
  }
}

/** Returns a clause such as `the backlog for storage-1/disk grows by 5.2 MB/s`. */
export const backlogClause = ({
  place,
  growthPerSecond,
  unit,
}: Pick<BacklogResult, "place" | "growthPerSecond" | "unit">): string =>
  `the backlog for ${place} grows by ${unit === "bytes" ? `${formatBytes(growthPerSecond)}/s` : formatPerSecond(growthPerSecond)}`;

function backlogSentence(backlog: BacklogResult, where: string): string {
  const { sustainableShare, sustainable } = backlog;
  const rate = sustainable && ` (${sustainable.operation} at ${formatPerSecond(sustainable.perSecond)})`;
  const limit =
    sustainableShare === undefined
      ? ""
      : ` At the same cost per operation, about ${formatShare(sustainableShare)} of this throughput is sustainable${rate ?? ""}.`;
  return `Work piles up${where}, which latencies may not show yet: ${backlogClause(backlog)}.${limit}`;
}

function notRecoveredSentence(finding: ServiceFinding, where: string): string {
  const { operation, notRecovered, outageNanos, slowdown, reason } = finding.worst;
  const detail =
    notRecovered === "stopped"
      ? `: it was unavailable for ${formatNanos(outageNanos)}, until the run ended${availabilityOf(finding)}`
      : notRecovered === "failing"
        ? ": operations were still failing when the run ended"
        : notRecovered === "slow" && slowdown !== undefined
          ? `: its p99 was ${formatNanos(slowdown.degradedP99Nanos)} instead of ${formatNanos(slowdown.baselineP99Nanos)}`
          : "";
  const others = finding.others.length === 0 ? "" : ` Also not recovered: ${namesOf(finding.others)}.`;
  return `${operation} ${STATES[notRecovered!]}${where}${causeOf(finding)}${detail}.${reason === undefined ? "" : ` ${reason}`}${others}`;
}

function causeOf({ worst: { faults }, affected, replications }: ServiceFinding): string {
  const runs = affected < replications ? `, in ${affected} of ${replications} runs` : "";
  return `${faults.length === 0 ? "" : ` after ${namesOf(faults)}`}${runs}`;
}

const availabilityOf = ({ availability }: ServiceFinding): string =>
  availability === undefined ? "" : ` (availability ${formatAvailability(availability)})`;

function namesOf(names: readonly string[]): string {
  const more = names.length - NAMES_MAX;
  return `${names.slice(0, NAMES_MAX).join(", ")}${more > 0 ? ` and ${more} more` : ""}`;
}

const CELLS: Readonly<Record<Finding["kind"], Cell>> = {
  violation: { text: "violation", tone: "bad" },
  notRecovered: { text: "not recovered", tone: "bad" },
  outage: { text: "outage", tone: "warning" },
  overload: { text: "overloaded", tone: "warning" },
  backlog: { text: "backlog", tone: "warning" },
  failures: { text: "failures", tone: "warning" },
  slowdown: { text: "slower", tone: "warning" },
  extrapolation: { text: "extrapolated", tone: "warning" },
};

/** Names the worst finding in a table. */
export const healthCell = ([worst]: readonly Finding[]): Cell =>
  worst === undefined ? "ok" : CELLS[worst.kind];

/** Whether a table needs a column of `healthCell`, because its other columns do not show the worst finding. */
export const hasServiceFinding = (findings: readonly Finding[]): boolean =>
  findings.some(({ kind }) => ["notRecovered", "outage", "violation", "backlog"].includes(kind));
