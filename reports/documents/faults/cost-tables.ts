/** The impact of faults on clients, as tables. */

import { stopsOnlyClients } from "../../../experiments/faults/callers.ts";
import type { Episode } from "../../../experiments/faults/episodes.ts";
import type { FaultsResult, ScenarioResult } from "../../../experiments/result/result.ts";
import { formatCount, formatNanos } from "../../render/format.ts";
import { numberColumn, type Table, tableOf, textColumn } from "../../render/table-description.ts";
import { percentOf } from "./effect-text.ts";
import { type Cost, comparableOf, costsOf, unaffectedOf } from "./fault-impact.ts";
import { changesAfter, factsOf, type RunFacts } from "./fault-summary.ts";
import { CHANGE_PHASES, type ChangePhase, episodeGroups, FAULT_NAME } from "./faults.ts";

const NONE = "–";

const shown = (nanos: number | null | undefined): string => (nanos ? formatNanos(nanos) : NONE);
const OPEN_RECOVERIES = { never: "not recovered", unknown: "unknown", lasting: "fault continues" } as const;
const recovered = ({ recoveredNanos }: Cost): string =>
  typeof recoveredNanos === "number" ? shown(recoveredNanos) : OPEN_RECOVERIES[recoveredNanos];

/** Returns the "affected" cell for a fault that had no visible effect on any operation. */
function unaffectedCell(episodes: readonly Episode[], { backlog }: RunFacts): string {
  if (episodes.every(({ periods }) => periods.every(stopsOnlyClients))) return "only clients";
  const { spared, unclear, inconclusive } = unaffectedOf(episodes);
  if (spared.length + unclear.length === 0) return "unknown";
  if (backlog !== undefined) return "none yet";
  return unclear.length > 0 ? "unclear" : inconclusive.length === 0 ? "none" : "none seen";
}

const partialCell = (cost: Cost | undefined): string =>
  cost?.partial === undefined
    ? NONE
    : `${percentOf(cost.partial.share)} for ${formatNanos(cost.partial.totalNanos / cost.partial.count)}`;

const unservedCell = ({ unserved }: Cost): string => (unserved === 0 ? NONE : formatCount(unserved));

/** One row for each fault and affected operation. Empty if the impact of no fault is known. */
export function costsTable(faults: FaultsResult | undefined, facts: RunFacts = { main: undefined }): Table {
  const groups = episodeGroups(faults?.periods ?? []);
  const isKnown = groups.some(({ episodes }) => comparableOf(episodes).length > 0);
  const rows = (isKnown ? groups : []).flatMap((group) => {
    const costs = costsOf(group.episodes, facts.main);
    return (costs.length === 0 ? [undefined] : costs).map((cost) => ({ ...group, cost }));
  });
  return tableOf("Impact of each fault", rows, [
    textColumn("fault", ({ fault }) => fault, { ...FAULT_NAME, groups: true }),
    textColumn(
      "affected",
      ({ cost, episodes }) => cost?.operation ?? unaffectedCell(episodes, facts),
      FAULT_NAME,
    ),
    numberColumn("outage", ({ cost }) => shown(cost?.outageNanos)),
    rows.some(({ cost }) => cost?.partial) && numberColumn("partial outage", ({ cost }) => partialCell(cost)),
    numberColumn("recovery time", ({ cost }) => (cost === undefined ? NONE : recovered(cost))),
  ]);
}

/**
 * One row for each variant and fault, with the operation that the fault affected most. Each further view
 * change of a fault adds a row.
 */
export function comparedCostsTable({ variants }: ScenarioResult): Table {
  const rows = variants.flatMap((result) =>
    episodeGroups(result.faults?.periods ?? []).flatMap(({ fault, episodes }) => {
      const [{ variant, faults }, facts] = [result, factsOf(result)];
      const [first, ...further] = changesAfter(faults!, episodes);
      const costs = costsOf(episodes, facts.main);
      // One request type would understate the losses, and would not be comparable between variants.
      const worst =
        costs.slice(0, 1).find(({ operation }) => operation === facts.main) ??
        costs.find((each) => each.operation === "request" && each.unserved > 0) ??
        costs.find(
          (each) =>
            each.unserved > 0 &&
            each.affectedNanos >= costs[0]!.affectedNanos / 2 &&
            each.outageNanos >= costs[0]!.outageNanos / 2,
        ) ??
        costs.at(0);
      return [first, ...further].map((change, i) => ({
        variant,
        fault,
        episodes,
        facts,
        worst,
        change,
        number: i + 1,
      }));
    }),
  );
  type Row = (typeof rows)[number];
  const once = (cell: (row: Row) => string) => (row: Row) => (row.number === 1 ? cell(row) : "");
  const hasSeveralFaults = rows.some(
    ({ variant, number }, i) => number === 1 && rows[i - 1]?.variant === variant,
  );
  const phaseCell = ({ change }: Row, phase: ChangePhase): string =>
    change?.phases.get(phase) === null ? "never" : shown(change?.phases.get(phase));
  return tableOf("Impact of the faults", rows, [
    textColumn("variant", ({ variant }) => variant, { groups: true, wrapAt: 24 }),
    hasSeveralFaults &&
      textColumn(
        "fault",
        once(({ fault }) => fault),
        FAULT_NAME,
      ),
    textColumn(
      "most affected",
      once(({ worst, episodes, facts }) => worst?.operation ?? unaffectedCell(episodes, facts)),
      FAULT_NAME,
    ),
    rows.some(({ worst }) => worst !== undefined && worst.unserved > 0) &&
      numberColumn(
        "not served",
        once(({ worst }) => (worst === undefined ? NONE : unservedCell(worst))),
      ),
    numberColumn(
      "outage",
      once(({ worst }) => shown(worst?.outageNanos)),
    ),
    rows.some(({ worst }) => worst?.partial) &&
      numberColumn(
        "partial outage",
        once(({ worst }) => partialCell(worst)),
      ),
    rows.some(({ number }) => number > 1) &&
      numberColumn("change", ({ change, number }) => (change === undefined ? NONE : String(number))),
    ...CHANGE_PHASES.map(
      (phase) =>
        rows.some(({ change }) => change?.phases.has(phase)) &&
        numberColumn(phase, (row: Row) => phaseCell(row, phase)),
    ),
    numberColumn(
      "recovery time",
      once(({ worst }) => (worst === undefined ? NONE : recovered(worst))),
    ),
  ]);
}
