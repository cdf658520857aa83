/** Shows a search's progress on standard error. The search blocks the event loop, so this uses no timers. */

import { formatBytes, formatCount } from "../../../reports/render/format.ts";
import type { Progress } from "../../../sim/explore/result.ts";
import type { ProgressStyle } from "../../progress.ts";

const INTERVAL_MILLIS: Readonly<Record<ProgressStyle, number>> = {
  bar: 200,
  lines: 3_000,
  none: Number.POSITIVE_INFINITY,
};
const ERASE_LINE = "\r\x1b[K";

export interface SearchDisplay {
  update(progress: Progress): void;
  stop(): void;
}

export function searchDisplay(style: ProgressStyle, stream: NodeJS.WriteStream): SearchDisplay {
  const startedMillis = performance.now();
  let shownMillis = startedMillis;
  return {
    update({ states, queued, depth, knownLength }) {
      const nowMillis = performance.now();
      if (nowMillis - shownMillis < INTERVAL_MILLIS[style]) return;
      shownMillis = nowMillis;
      const seconds = (nowMillis - startedMillis) / 1_000;
      const found = knownLength === undefined ? "" : `; violation in ${knownLength} steps, seeking fewer`;
      const line = `${seconds.toFixed(0)} s: ${formatCount(states)} states, ${formatCount(queued)} queued, depth ${depth}, ${formatBytes(process.memoryUsage.rss())}${found}`;
      stream.write(style === "bar" ? ERASE_LINE + line : `${line}\n`);
    },
    stop() {
      if (style === "bar") stream.write(ERASE_LINE);
    },
  };
}
