/**
 * Progress output for commands with many runs: one line per run, and a time estimate if it will take minutes.
 */

import { printToStderr } from "./output.ts";

const ANNOUNCED_SECONDS_MIN = 60;

export interface RunCount {
  readonly runsDone: number;
  /** The total number of runs. `about` is true if the total is an estimate. */
  readonly runs: number;
  readonly about?: boolean;
}

/** The facts from which the remaining time is estimated. */
export interface Pace {
  /** Returns the number of concurrent runs. */
  readonly atATime: () => number;
  /** Returns the number of runs so far that came from a cache, and therefore took no time. */
  readonly reused: () => number;
}

/** Returns a function to call after each run. */
export function runLines(
  { atATime, reused }: Pace,
  write: (line: string) => void = (line) => printToStderr(line),
  nowMillis: () => number = () => performance.now(),
): (what: string, count: RunCount) => void {
  const startedMillis = nowMillis();
  const reusedBefore = reused();
  let calls = 0;
  let isAnnounced = false;
  return (what, { runsDone, runs, about = false }) => {
    calls++;
    const left = Math.max(0, runs - runsDone);
    const simulated = calls - (reused() - reusedBefore);
    const seconds = (left * (nowMillis() - startedMillis)) / 1_000 / simulated;
    // The estimate is valid only after every thread has finished a run.
    const isKnown = simulated >= Math.min(atATime(), runs) && left > 0;
    if (isKnown && !isAnnounced && seconds >= ANNOUNCED_SECONDS_MIN) {
      isAnnounced = true;
      write(
        `This will take about ${formatWallTime(seconds)}. Press Ctrl-C to stop early and keep the finished runs.\n`,
      );
    }
    const total = about ? `about ${Math.max(runs, runsDone)}` : String(runs);
    write(`${runsDone} of ${total} runs${isKnown ? `, ${formatWallTime(seconds)} left` : ""}: ${what}\n`);
  };
}

/** Formats a wall-clock duration, such as `40 s`, `4 min` or `2.5 h`. */
export function formatWallTime(seconds: number): string {
  if (seconds < 90) return `${Math.max(1, Math.round(seconds))} s`;
  if (seconds < 90 * 60) return `${Math.round(seconds / 60)} min`;
  return `${(seconds / 3_600).toFixed(1)} h`;
}
