/** The sentence about CPU limits that delayed work. */

import type { ScenarioResult } from "../../../experiments/result/result.ts";

/** Less throttling than this fraction of the time appears only in the table of stations. */
const THROTTLED_SHARE_MIN = 0.01;

/** Names the most throttled station. Bursts can use up a quota even if the mean utilisation is low. */
export function throttlingSentences({ variants }: ScenarioResult): string[] {
  const [worst] = variants
    .flatMap(({ variant, stations }) =>
      stations.flatMap(({ station, role, throttledShare: { mean } = { mean: 0 } }) =>
        mean >= THROTTLED_SHARE_MIN ? [{ variant, station, role, share: mean }] : [],
      ),
    )
    .sort((a, b) => b.share - a.share);
  if (worst === undefined) return [];
  const where = variants.length === 1 ? "" : ` in "${worst.variant}"`;
  const setting = worst.role === "gateway" ? "openfaas.gatewayLimit" : "cores";
  return [
    `${worst.station} was throttled by its CPU limit (\`${setting}\`) for ${(100 * worst.share).toFixed(0)}% of the time${where}.`,
  ];
}
