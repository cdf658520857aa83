/** Shows how far a run is, on standard error: a bar on a terminal, a line every few seconds elsewhere. */

import { SingleBar } from "cli-progress";
import type { Progress } from "../experiments/run/replications.ts";
import { formatDuration, formatPerSecond } from "../reports/render/format.ts";
import { showable } from "../scenarios/format/characters.ts";

const LINE_INTERVAL_MILLIS = 3_000;
/** Before that a run is mostly its beginning, and what is left would come out ten times too long. */
const SHARE_KNOWN = 0.02;

/** A run with programs that says nothing for so long may be in a loop of theirs. */
const SILENCE_MILLIS = 10_000;

export interface ProgressDisplay {
  update(progress: Progress): void;
  /** Removes the bar; nothing is shown after it. */
  stop(): void;
}

export type ProgressStyle = "bar" | "lines" | "none";

/** The style that fits where standard error goes. */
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

/** The same, and where a run with programs of a user is not heard of, what that may come from: a loop in one of them ends nothing, and says nothing. */
export function heardOf(
  display: ProgressDisplay,
  programs: readonly string[],
  stream: NodeJS.WriteStream,
): ProgressDisplay {
  if (programs.length === 0) return display;
  const silence = setTimeout(() => {
    stream.write(
      `\nNothing was simulated for ${SILENCE_MILLIS / 1_000} s. Does ${showable(programs.join(" or "))} have a loop that asks for nothing, and so never ends?\n`,
    );
  }, SILENCE_MILLIS).unref();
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

/** What both styles tell, from one report and the wall time since the start. */
export function progressFacts(progress: Progress, elapsedMillis: number) {
  const { simulatedNanos, totalNanos } = progress;
  const share = totalNanos === 0 ? 0 : Math.min(1, simulatedNanos / totalNanos);
  const seconds = Math.max(elapsedMillis, 1) / 1_000;
  return {
    share,
    // Rounded to milliseconds: the moment of the last event is not what anybody waits for.
    simulated: formatDuration(Math.round(simulatedNanos / 1e6) * 1e6),
    end: formatDuration(totalNanos),
    // `2.5 M/s` of events reads `2.5 M events/s`.
    rate: formatPerSecond(progress.events / seconds).replace(/ ?\/s$/, " events/s"),
    left: share < SHARE_KNOWN ? "?" : `${Math.ceil((seconds * (1 - share)) / share)} s`,
    run:
      progress.runs === 1
        ? progress.variant
        : `run ${Math.min(progress.runsDone + 1, progress.runs)} of ${progress.runs}, ${progress.variant}`,
  };
}

function barDisplay(stream: NodeJS.WriteStream): ProgressDisplay {
  const bar = new SingleBar({
    stream,
    format: "{bar} {percentage} %  {simulated} of {end}  {rate}  {left} left  {run}",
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
        `${Math.floor(facts.share * 100)} %: ${facts.simulated} of ${facts.end} simulated, ${facts.rate}, ` +
          `${facts.left} left (${facts.run})\n`,
      );
    },
    stop() {},
  };
}
