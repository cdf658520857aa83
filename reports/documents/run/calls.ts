/** The table and the sentence that describe attempts, timeouts and wasted work. */

import type { CallResult, VariantResult } from "../../../experiments/run/result.ts";
import type { CallEvent } from "../../../models/system/run/call-counters.ts";
import { formatCount } from "../../render/format.ts";
import {
  type ColumnOf,
  numberColumn,
  type Table,
  tableOf,
  textColumn,
} from "../../render/table-description.ts";

const NOTE =
  "Totals over all replications. Wasted: attempts that the target finished after a caller had timed out.";
/** The summary mentions retries from this many attempts per call. */
const AMPLIFICATION_MIN = 1.2;

type Row = CallResult & { readonly variant: string };

export function callsTable(variants: readonly VariantResult[]): Table {
  const rows = variants.flatMap(({ variant, calls = [] }) =>
    calls.map((each): Row => ({ variant, ...each })),
  );
  // Only callers with a timeout or retries count their calls.
  const ofCallers = (title: string, event: CallEvent): ColumnOf<Row> =>
    numberColumn(title, (row: Row) => (row.attempts + row[event] === 0 ? "–" : formatCount(row[event])));
  return tableOf(
    "Timeouts and retries",
    rows,
    [
      variants.length > 1 && textColumn("variant", ({ variant }) => variant, { groups: true, shortenTo: 24 }),
      textColumn("calls", ({ target }) => `${isClient(target) ? "from" : "to"} ${target}`, { shortenTo: 30 }),
      ofCallers("count", "calls"),
      ofCallers("attempts", "attempts"),
      ofCallers("timeouts", "timeouts"),
      rows.some(({ retriesDenied }) => retriesDenied > 0) && ofCallers("retries denied", "retriesDenied"),
      rows.some(({ rejected }) => rejected > 0) &&
        numberColumn("rejected", ({ rejected }) => formatCount(rejected)),
      ofCallers("failed", "failed"),
      numberColumn("wasted", ({ target, wasted }) =>
        isClient(target) && wasted === 0 ? "–" : formatCount(wasted),
      ),
    ],
    { notes: [NOTE] },
  );
}

const isClient = (target: string): boolean => target.startsWith("client-");

/** Names the target that got the most retries, if they raised its load noticeably. */
export function retrySentences({ calls: all = [] }: VariantResult, where: string): string[] {
  const [worst] = all
    .filter(({ calls, attempts }) => calls > 0 && attempts >= AMPLIFICATION_MIN * calls)
    .sort((a, b) => b.attempts - b.calls - (a.attempts - a.calls));
  if (worst === undefined) return [];
  const { target, calls, attempts, timeouts } = worst;
  const timedOut = timeouts === 0 ? "" : `, and ${formatCount(timeouts)} of those timed out`;
  return [
    `Retries multiplied the load ${isClient(target) ? "from" : "on"} ${target} by ${(attempts / calls).toFixed(1)}${where}: ${formatCount(calls)} calls took ${formatCount(attempts)} attempts${timedOut}.`,
  ];
}
