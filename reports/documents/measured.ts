/** Formats the measured value of an expectation with the right unit. */

import type { ExpectationResult } from "../../experiments/result/result.ts";
import {
  formatAvailability,
  formatCount,
  formatGibSeconds,
  formatNanos,
  formatNumber,
  formatPerSecond,
  formatShare,
  formatSmallShare,
} from "../render/format.ts";

/**
 * A result stores a bare number: nanoseconds, a rate or a fraction. The unit is inferred from the expression
 * (`append.p50 < 2ms`, `append.throughput > 10k/s`, `storage.utilisation < 80%`), first from the unit of its
 * bound and then from the name of its metric.
 */
export function formatMeasured({
  expression,
  measured,
  withoutSamples,
  notRecovered,
}: ExpectationResult): string {
  if (notRecovered)
    return measured === null ? "not recovered" : `over ${formatNanos(measured)}, not recovered`;
  if (measured === null || withoutSamples) return "no data";
  const bound =
    expression
      .split(/[<>=]+/)
      .at(-1)
      ?.trim() ?? "";
  if (/^\s*instances\b.*\.coldStarts\s*[<>=]/.test(expression)) return formatSmallShare(measured);
  if (/B[*·-][sh]$/.test(bound)) return `${formatGibSeconds(measured)} GiB·s`;
  if (/\d\s*(ns|us|µs|ms|s|min|h)$/.test(bound)) return formatNanos(measured);
  if (/(availability|success(\s*\(.*\))?)\s*[<>=]/.test(expression)) return formatAvailability(measured);
  if (/%$/.test(bound)) return formatShare(measured);
  if (/\/s$/.test(bound) || /throughput|perSecond/i.test(expression)) return formatPerSecond(measured);
  if (/utilisation|hitRate|share/i.test(expression)) return formatShare(measured);
  if (/\.(p\d+|mean|max|latency)/.test(expression)) return formatNanos(measured);
  if (/\b(count|failed|unknown)\s*[<>=]/.test(expression) && Number.isInteger(measured))
    return formatCount(measured);
  return formatNumber(measured);
}
