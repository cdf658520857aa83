/** Tells how far a command is that makes many runs: beforehand, if it will take minutes, and then a line for each run. */

import { printAside } from "./output.ts";

const ANNOUNCED_SECONDS_MIN = 60;

export interface RunCount {
  readonly runsDone: number;
  /** All of them; `about` where only the results will tell. */
  readonly runs: number;
  readonly about?: boolean;
}

/** `jobs`: runs at a time. The first of them say how long the others will take. */
export function runLines(
  jobs: () => number,
  write: (line: string) => void = (line) => printAside(line),
  nowMillis: () => number = () => performance.now(),
): (what: string, count: RunCount) => void {
  const startedMillis = nowMillis();
  let calls = 0;
  let isAnnounced = false;
  return (what, { runsDone, runs, about = false }) => {
    calls++;
    const left = Math.max(0, runs - runsDone);
    const seconds = (left * (nowMillis() - startedMillis)) / 1_000 / calls;
    // Before each thread has finished a run, nobody knows how many of them work at a time.
    const isKnown = calls >= Math.min(jobs(), runs) && left > 0;
    if (isKnown && !isAnnounced && seconds >= ANNOUNCED_SECONDS_MIN) {
      isAnnounced = true;
      write(`This takes about ${inWords(seconds)}. Ctrl-C stops early and keeps what is finished.\n`);
    }
    const total = about ? `about ${Math.max(runs, runsDone)}` : String(runs);
    write(`${runsDone} of ${total} runs${isKnown ? `, ${inWords(seconds)} left` : ""}: ${what}\n`);
  };
}

/** `40 s`, `4 min`, `2.5 h` */
export function inWords(seconds: number): string {
  if (seconds < 90) return `${Math.max(1, Math.round(seconds))} s`;
  if (seconds < 90 * 60) return `${Math.round(seconds / 60)} min`;
  return `${(seconds / 3_600).toFixed(1)} h`;
}
