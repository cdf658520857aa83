/** Shows a search's progress on standard error. The search blocks the event loop, so this uses no timers. */

import { writeSync } from "node:fs";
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

export function searchDisplay(style: ProgressStyle): SearchDisplay {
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
      write(style === "bar" ? ERASE_LINE + line : `${line}\n`);
    },
    stop() {
      if (style === "bar") write(ERASE_LINE);
    },
  };
}

/** Bypasses the stream, which would never flush again if Ctrl-C aborted the search in the middle of a write. */
function write(text: string): void {
  try {
    writeSync(process.stderr.fd, text);
  } catch {
    // A closed or full pipe must not end the search.
  }
}
