/** The part of the summary of `bokisim import` that says which resources were fitted or assumed. */

import type { ResourceSummary } from "../../../experiments/import/resource-summary.ts";
import type { ImportSummary } from "../../../experiments/import/summary.ts";
import { rateText } from "../../../scenarios/import/numbers.ts";
import { countedPlain } from "../../../sim/counts.ts";
import { formatDifference } from "../../render/format.ts";
import { numberColumn, type Table, tableOf, textColumn } from "../../render/table-description.ts";

const NAMES_SHOWN_MAX = 5;
const SATURATION_RATIO_MAX = 1.15;
const ORDER: readonly ResourceSummary["basis"][] = ["fitted", "unexplained", "shared", "bounded", "assumed"];

const roughly = (perSecond: number): string => rateText(Number(perSecond.toPrecision(2)));
const percent = (share: number): string => `${Math.round(100 * share)}%`;

export function resourceTable({ resources }: ImportSummary): Table {
  const rows = resources.toSorted((a, b) => ORDER.indexOf(a.basis) - ORDER.indexOf(b.basis));
  return tableOf("Resources", rows, [
    textColumn("name", ({ kind, name }) => (kind === "node" ? "(node)" : name), { shortenTo: 30 }),
    numberColumn("slowdown", ({ slowdown }) => (slowdown === null ? "–" : formatDifference(slowdown))),
    numberColumn("replicas", ({ replicas }) => String(replicas ?? "–")),
    numberColumn("CPU share", ({ cpuShare }) => (cpuShare === null ? "–" : percent(cpuShare))),
    textColumn("limit", (each) => ({
      text:
        limitText(each) +
        (each.saturation
          ? `, saturated near ${roughly(Math.min(each.saturation.recordedPerSecond, each.saturation.modelPerSecond))}`
          : ""),
      tone: each.basis === "unexplained" ? "warning" : undefined,
    })),
  ]);
}

function limitText({ basis, cores, workers, concurrency, atLeast }: ResourceSummary): string {
  switch (basis) {
    case "fitted":
    case "assumed":
      if (cores !== null) return `${basis}: ${countedPlain(cores, "core")}`;
      if (workers !== null) return `${basis}: ${countedPlain(workers, "worker")}`;
      return `${basis}: ${concurrency === null ? "none" : `concurrency ${concurrency}`}`;
    case "shared":
      return "shares the node's cores";
    case "bounded":
      return `not reached: at least ${countedPlain(atLeast!, "call")} at a time`;
    case "unexplained":
      return "none fitted, although it slowed down";
  }
}

/** Explains the table of a fit. */
export function fitNotes({ resources, system }: ImportSummary): string[] {
  const has = (basis: ResourceSummary["basis"]): boolean => resources.some((each) => each.basis === basis);
  return [
    "Slowdown: the growth of the mean self time from the lowest load to the highest. CPU share: the part of the self time that is simulated as computing.",
    has("fitted") &&
      "A fitted limit queues like the real one, but more cores with a larger CPU share can look the same. Its saturation rate is an estimate.",
    ...resources.map(
      ({ name, saturation }) =>
        saturation !== null &&
        saturation.modelPerSecond > SATURATION_RATIO_MAX * saturation.recordedPerSecond &&
        `To match the latencies, the model gives ${name} more capacity than the traces suggest. It may serve up to ${roughly(saturation.modelPerSecond)}, but do not count on more than ${roughly(saturation.recordedPerSecond)}.`,
    ),
    resources.filter(({ kind, basis }) => kind === "service" && basis === "fitted").length > 1 &&
      "Several services have slowed down. If they run on one machine, its cores may be their common limit.",
    has("unexplained") &&
      "A slowdown without a limit can come from a caller that is short of CPU, from untraced load, or from a cause other than queueing.",
    has("bounded") &&
      "Where no limit was reached, the recordings give only a lower bound. The model sets no limit there, and assumes the CPU share.",
    has("fitted") &&
      system === "lambda" &&
      "Lambda has no cores or workers to set, so the files omit those limits.",
  ].filter((note) => note !== false);
}

/** Describes the resources of an import from one recording. */
export function assumptions({ resources, selfTime, system, stateMachines }: ImportSummary): string[] {
  const { cores } = resources.find(({ kind }) => kind === "node")!;
  const waiting = resources.filter(
    ({ name, cpuShare }) => selfTime === "cpu" && (cpuShare ?? 1) < 1 && !stateMachines.includes(name),
  );
  const replicated = resources.filter(({ replicas }) => (replicas ?? 1) > 1);
  return [
    `Resources are assumed: ${system === "lambda" ? "" : `one node with ${cores} cores, and `}self time as ${selfTime}. The times come from these same traces, so a match says nothing about higher loads. To fit the resources, add a recording at a higher load and --fit.`,
    waiting.length > 0 &&
      `Some self time is imported as waiting, because the recorded calls cannot all have been computing: ${listed(waiting.map(({ name, cpuShare }) => `${name} (${percent(1 - cpuShare!)})`))}.`,
    replicated.length > 0 &&
      `Replicas in the traces: ${listed(replicated.map(({ name, replicas }) => `${name} (${replicas})`))}.`,
  ].filter((note) => note !== false);
}

export const listed = (names: readonly string[]): string =>
  names.slice(0, NAMES_SHOWN_MAX).join(", ") +
  (names.length > NAMES_SHOWN_MAX ? ` and ${names.length - NAMES_SHOWN_MAX} more` : "");
