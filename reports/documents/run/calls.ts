/** The tables and the sentence that describe attempts, timeouts, wasted work and asynchronous calls. */

import type { AsyncCallResult, CallResult, VariantResult } from "../../../experiments/result/result.ts";
import type { AsyncEvent, CallEvent } from "../../../models/system/run/call-counters.ts";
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
type AsyncRow = AsyncCallResult & { readonly variant: string };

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

/** Lists the functions at which an attempt of an asynchronous call did not succeed. */
export function asyncCallsTable(variants: readonly VariantResult[]): Table {
  const rows = variants.flatMap(({ variant, asyncCalls = [] }) =>
    asyncCalls
      .filter(({ failed, lost, retrying, retries }) => failed + lost + retrying + retries > 0)
      .map((each): AsyncRow => ({ variant, ...each })),
  );
  const counts = (title: string, event: AsyncEvent): ColumnOf<AsyncRow> =>
    numberColumn(title, (row: AsyncRow) => formatCount(row[event]));
  const hasRetries = rows.some(({ retries, retrying }) => retries + retrying > 0);
  return tableOf(
    "Asynchronous calls",
    rows,
    [
      variants.length > 1 && textColumn("variant", ({ variant }) => variant, { groups: true, shortenTo: 24 }),
      textColumn("asynchronous calls", ({ target }) => `to ${target}`, { shortenTo: 30 }),
      counts("succeeded", "succeeded"),
      counts("failed", "failed"),
      rows.some(({ lost }) => lost > 0) && counts("lost", "lost"),
      hasRetries && counts("still retrying", "retrying"),
      hasRetries && counts("retries scheduled", "retries"),
    ],
    { notes: ["Totals over all replications."] },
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
