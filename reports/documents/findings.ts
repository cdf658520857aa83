/** Presents the assessment of runs (experiments/run/health.ts). Every command starts with these sentences. */

import { CHANGE_MIN } from "../../experiments/result/impact.ts";
import type { BacklogResult, ServiceResult } from "../../experiments/result/result.ts";
import {
  type AsyncFailuresFinding,
  type Finding,
  isLastingCost,
  lostNanosIn,
  type ServiceFinding,
  slowdownFactorOf,
} from "../../experiments/run/health.ts";
import { counted } from "../../sim/counts.ts";
import {
  formatAvailability,
  formatBytes,
  formatCount,
  formatNanos,
  formatPerSecond,
  formatShare,
} from "../render/format.ts";
import type { Cell } from "../render/table-description.ts";
import { changeClause, changeSuffix, outageClauses } from "./faults/effect-text.ts";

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
        findings
          .filter((each) => each.kind === kind && !isImplied(each, findings))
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

/** An overload or an outage implies a slowdown, unless that lasts much longer than its backlog takes to drain. */
function isImplied(finding: Finding, findings: readonly Finding[]): boolean {
  if (finding.kind !== "slowdown") return false;
  if (findings.some(({ kind }) => kind === "notRecovered" || kind === "overload")) return true;
  const { outageNanos, outages, partial, slowdown } = finding.worst;
  if (slowdown!.faults !== undefined) return false;
  const downNanos = (outages?.totalNanos ?? outageNanos) + (partial?.totalNanos ?? 0);
  const { totalNanos = 0, degradedMaxNanos = 0, baselineP50Nanos = 0, degradedP50Nanos = 0 } = slowdown!;
  const hasMedianRisen = degradedP50Nanos > (1 + CHANGE_MIN) * baselineP50Nanos;
  return (hasMedianRisen ? totalNanos : degradedMaxNanos) < 3 * downNanos;
}

function badnessOf(finding: Finding): number {
  if (finding.kind === "asyncFailures") return unsuccessfulShareOf(finding);
  if (!("worst" in finding)) return 0;
  const { worst } = finding;
  if (finding.kind === "slowdown") return slowdownFactorOf(worst);
  // A request that is lost costs more than one that waits.
  const lostNanos = (worst.partial?.kind === "failed" ? 2 : 1) * lostNanosIn(worst);
  return (worst.notRecovered === "stopped" ? Number.MAX_SAFE_INTEGER / 2 : 0) + lostNanos;
}

/** Failures have no sentence here, because failure-rates.ts breaks them down by cause. */
function sentenceOf(finding: Finding, where: string): string | undefined {
  switch (finding.kind) {
    case "violation":
      return `Invariants were violated${where}: ${finding.invariants.join(", ")}.`;
    case "notRecovered":
      return notRecoveredSentence(finding, where);
    case "outage": {
      const { total } = finding;
      const other = total && `${total.operation} was unavailable for ${formatNanos(total.outageNanos)}`;
      const [first, second = other] = outageClauses(finding.worst);
      // Another run may have had fewer outages, but a longer one.
      const isRepeated = (finding.worst.outages?.count ?? 0) > 1;
      const bounded = isRepeated ? `${first} in the worst run` : first!.replace(" for ", " for up to ");
      const worst = finding.affected > 1 ? bounded : first;
      return `${worst}${where}${causeOf(finding)}${availabilityOf(finding)}.${second === undefined ? "" : ` Also, ${second}.`}${laterFaultsSentence(finding)}`;
    }
    case "overload":
      return overloadSentence(finding, `${where}${someRuns(finding)}`);
    case "backlog":
      return backlogSentence(finding, `${where}${someRuns(finding)}`);
    case "extrapolation":
      return `The load${where} ${finding.reason}`;
    case "failures":
      return undefined;
    case "asyncFailures":
      return asyncFailuresSentence(finding, where);
    case "slowdown": {
      const { operation, slowdown, notRecovered } = finding.worst;
      const state = notRecovered === "slow" ? STATES.slow : "was slower";
      return `${operation} ${state}${where}${causeOf(finding)}${changeSuffix(finding.change, slowdown)}.${largerChangeOf(finding)}`;
    }
  }
}

type Overload = Extract<Finding, { readonly kind: "overload" }>;

const someRuns = ({ runs }: Pick<Overload, "runs">): string =>
  runs && runs.affected < runs.total ? `, in ${runs.affected} of ${runs.total} runs` : "";

function overloadSentence(
  { offeredPerSecond, servedPerSecond, servedRange }: Overload,
  where: string,
): string {
  const offered = `of the ${formatPerSecond(offeredPerSecond)} offered`;
  if (servedPerSecond === 0) return `No request made progress${where}: the system served none ${offered}.`;
  const rates = servedRange ? [servedRange.minPerSecond, servedRange.maxPerSecond] : [servedPerSecond];
  const served = [...new Set(rates.map(formatPerSecond))].join(" to ");
  return `The system is overloaded${where}: it served ${served} ${offered}, so its latencies depend on the length of the run.`;
}

/** Returns a clause such as `the backlog for storage-1/disk grows by 5.2 MB/s`. */
export const backlogClause = ({
  place,
  growthPerSecond,
  unit,
}: Pick<BacklogResult, "place" | "growthPerSecond" | "unit">): string =>
  `the backlog for ${place} grows by ${unit === "bytes" ? `${formatBytes(growthPerSecond)}/s` : formatPerSecond(growthPerSecond)}`;

function backlogSentence(backlog: BacklogResult, where: string): string {
  const { sustainableShare, sustainable, afterFault } = backlog;
  if (afterFault)
    return `Work piles up${where} after a fault, and is still doing so when the run ends: ${backlogClause(backlog)}.`;
  const rate = sustainable && ` (${sustainable.operation} at ${formatPerSecond(sustainable.perSecond)})`;
  const limit =
    sustainableShare === undefined
      ? ""
      : ` At the same cost per operation, about ${formatShare(sustainableShare)} of this throughput is sustainable${rate ?? ""}.`;
  return `Work piles up${where}, which latencies may not show yet: ${backlogClause(backlog)}.${limit}`;
}

const unsuccessfulShareOf = ({ succeeded, failed, lost, retrying }: AsyncFailuresFinding): number =>
  (failed + lost + retrying) / (succeeded + failed + lost + retrying);

function asyncFailuresSentence(finding: AsyncFailuresFinding, where: string): string {
  const { targets, succeeded, failed, lost, retrying } = finding;
  const total = succeeded + failed + lost + retrying;
  const verb = retrying > 0 ? "had not succeeded" : "did not succeed";
  const was = (count: number): string => `${formatCount(count)} ${count === 1 ? "was" : "were"}`;
  const outcomes = [
    failed > 0 && `${formatCount(failed)} failed`,
    lost > 0 && `${was(lost)} lost to a crash, a broken connection or a timeout`,
    retrying > 0 && `${was(retrying)} still being retried when the run ended, and may yet succeed`,
  ].filter((each) => each !== false);
  return `${formatShare(unsuccessfulShareOf(finding))} of ${counted(total, "asynchronous call")} to ${namesOf(targets)} ${verb}${where}: ${outcomes.join("; ")}. Their callers saw no error.`;
}

function notRecoveredSentence(finding: ServiceFinding, where: string): string {
  const { operation, notRecovered, slowdown, reason } = finding.worst;
  const clauses = outageClauses(finding.worst).map((each) =>
    each.replace(`${operation} `, (name, at) => (at === 0 ? "it " : name)),
  );
  const lost = clauses.length === 0 ? [] : [`${clauses.join(", and ")}${availabilityOf(finding)}`];
  const isOneOutage = clauses.length === 1 && clauses[0]!.startsWith("it was unavailable for");
  const details = {
    stopped: isOneOutage ? [`${clauses[0]}, until the run ended${availabilityOf(finding)}`] : lost,
    failing: lost.length > 0 ? lost : ["operations were still failing when the run ended"],
    reduced: lost,
    slow: [],
  }[notRecovered!];
  const detail = details.length === 0 ? changeSuffix(finding.change, slowdown) : `: ${details[0]}`;
  const others =
    finding.others.length === 0
      ? ""
      : ` Also ${isLastingCost(finding) ? "slower" : "not recovered"}: ${namesOf(finding.others)}.`;
  return `${operation} ${STATES[notRecovered!]}${where}${causeOf(finding)}${detail}.${reason === undefined ? "" : ` ${reason}`}${laterFaultsSentence(finding)}${others}${notRecovered === "slow" ? largerChangeOf(finding) : ""}`;
}

const largerChangeOf = ({ largerChange: change }: ServiceFinding): string =>
  change === undefined
    ? ""
    : ` ${change.operation} changed most, after ${namesOf(change.causes)}: ${changeClause(change)}.`;

/** A slowdown names the faults of the window whose figures it quotes. */
const faultsNamedBy = ({ kind, worst, change }: ServiceFinding): readonly string[] =>
  ({
    slowdown: change?.causes ?? worst.slowdown?.faults,
    outage: worst.outageFaults,
    notRecovered: undefined,
  })[kind] ?? worst.faults;

/** Returns the faults whose impact the sentences of some findings state. */
export const describedFaults = (findings: readonly Finding[]): string[] =>
  findings.flatMap((each) => ("worst" in each && !isImplied(each, findings) ? faultsNamedBy(each) : []));

const laterFaultsOf = ({ kind, worst }: ServiceFinding): readonly string[] =>
  kind === "slowdown" ? [] : (worst.laterFaults ?? []);

function laterFaultsSentence(finding: ServiceFinding): string {
  const later = laterFaultsOf(finding);
  return later.length === 0
    ? ""
    : ` The outage had begun before ${namesOf(later)}; one run cannot show whether ${later.length === 1 ? "that fault" : "those faults"} prolonged it.`;
}

function causeOf(finding: ServiceFinding): string {
  const { affected, replications } = finding;
  const later = laterFaultsOf(finding);
  const faults = faultsNamedBy(finding).filter((each) => !later.includes(each));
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
  asyncFailures: { text: "async failures", tone: "warning" },
  slowdown: { text: "slower", tone: "warning" },
  extrapolation: { text: "extrapolated", tone: "warning" },
};

/** Names the worst finding in a table. */
export function healthCell(findings: readonly Finding[]): Cell {
  const worst = findings.find((each) => !isLastingCost(each));
  if (worst === undefined) return findings.length === 0 ? "ok" : CELLS.slowdown;
  return worst.kind === "outage" && 2 * worst.worst.outageNanos < (worst.worst.partial?.totalNanos ?? 0)
    ? { text: "partial outage", tone: "warning" }
    : CELLS[worst.kind];
}

/** Whether a table needs a column of `healthCell`, because its other columns do not show the worst finding. */
export const hasServiceFinding = (findings: readonly Finding[]): boolean =>
  findings.some(({ kind }) =>
    ["notRecovered", "outage", "violation", "backlog", "asyncFailures"].includes(kind),
  );
