/** Shows a run's progress on standard error: a bar on a terminal, otherwise a line every few seconds. */

import { SingleBar } from "cli-progress";
import type { Progress } from "../experiments/run/replications.ts";
import { formatDuration, formatPerSecond } from "../reports/render/format.ts";
import { showable } from "../scenarios/format/characters.ts";

const LINE_INTERVAL_MILLIS = 3_000;
/**
 * Below this fraction of the run, start-up dominates and the remaining time would be overestimated tenfold.
 */
const ESTIMATE_FRACTION_MIN = 0.02;

/** A run that reports no progress for this long may be stuck in a loop in a loaded module. */
const STALL_MILLIS = 10_000;

export interface ProgressDisplay {
  update(progress: Progress): void;
  /** Removes the bar; nothing is shown after it. */
  stop(): void;
}

export type ProgressStyle = "bar" | "lines" | "none";

/** Chooses the progress style for a stream. */
export const progressStyle = (quiet: boolean, stream: NodeJS.WriteStream): ProgressStyle =>
  quiet ? "none" : stream.isTTY ? "bar" : "lines";

export function progressDisplay(style: ProgressStyle, stream: NodeJS.WriteStream): ProgressDisplay {
  switch (style) {
    case "bar":
      return barDisplay(stream);
    case "lines":
      return lineDisplay(stream);
    case "none":
      return { update() {}, stop() {} };
  }
}

/**
 * Wraps a display so that it warns when a run with loaded modules stops making progress. An infinite loop in
 * a module would otherwise hang silently.
 */
export function withStallWarning(
  display: ProgressDisplay,
  programs: readonly string[],
  stream: NodeJS.WriteStream,
): ProgressDisplay {
  if (programs.length === 0) return display;
  const silence = setTimeout(() => {
    stream.write(
      `\nThe simulation has made no progress for ${STALL_MILLIS / 1_000} s. Check ${showable(programs.join(" or "))} for an infinite loop that never yields.\n`,
    );
  }, STALL_MILLIS).unref();
  return {
    update(progress) {
      silence.refresh();
      display.update(progress);
    },
    stop() {
      clearTimeout(silence);
      display.stop();
    },
  };
}

/** Formats the figures that both styles show, given the wall-clock time since the start. */
export function progressFacts(progress: Progress, elapsedMillis: number) {
  const { simulatedNanos, totalNanos, reused = { simulatedNanos: 0, events: 0 } } = progress;
  const share = totalNanos === 0 ? 0 : Math.min(1, simulatedNanos / totalNanos);
  // Cached runs took no time, so they say nothing about the speed.
  const ownShare = Math.min(
    1,
    (simulatedNanos - reused.simulatedNanos) / (totalNanos - reused.simulatedNanos) || 0,
  );
  const seconds = Math.max(elapsedMillis, 1) / 1_000;
  return {
    share,
    // Rounded to milliseconds, because more digits would only flicker.
    simulated: formatDuration(Math.round(simulatedNanos / 1e6) * 1e6),
    end: formatDuration(totalNanos),
    // Turns `2.5 M/s` into `2.5 M events/s`.
    rate: formatPerSecond((progress.events - reused.events) / seconds).replace(/ ?\/s$/, " events/s"),
    left: ownShare < ESTIMATE_FRACTION_MIN ? "?" : `${Math.ceil((seconds * (1 - ownShare)) / ownShare)} s`,
    run:
      progress.runs === 1
        ? progress.variant
        : `run ${Math.min(progress.runsDone + 1, progress.runs)} of ${progress.runs}, ${progress.variant}`,
  };
}

function barDisplay(stream: NodeJS.WriteStream): ProgressDisplay {
  const bar = new SingleBar({
    stream,
    format: "{bar} {percentage}%  {simulated} of {end}  {rate}  {left} left  {run}",
    barCompleteChar: "█",
    barIncompleteChar: "░",
    barsize: 24,
    hideCursor: true,
    clearOnComplete: true,
    fps: 8,
  });
  const startedMillis = performance.now();
  let started = false;
  return {
    update(progress) {
      const { share, ...facts } = progressFacts(progress, performance.now() - startedMillis);
      const percent = Math.floor(share * 100);
      if (started) bar.update(percent, facts);
      else bar.start(100, percent, facts);
      started = true;
    },
    stop() {
      if (started) bar.stop();
    },
  };
}

function lineDisplay(stream: NodeJS.WriteStream): ProgressDisplay {
  const startedMillis = performance.now();
  let nextMillis = startedMillis + LINE_INTERVAL_MILLIS;
  return {
    update(progress) {
      const nowMillis = performance.now();
      if (nowMillis < nextMillis) return;
      nextMillis = nowMillis + LINE_INTERVAL_MILLIS;
      const facts = progressFacts(progress, nowMillis - startedMillis);
      stream.write(
        `${Math.floor(facts.share * 100)}%: ${facts.simulated} of ${facts.end} simulated, ${facts.rate}, ` +
          `${facts.left} left (${facts.run})\n`,
      );
    },
    stop() {},
  };
}
