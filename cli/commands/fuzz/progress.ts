/** Shows a campaign's progress on standard error: a bar on a terminal, otherwise a line every few seconds. */

import { SingleBar } from "cli-progress";
import type { FuzzProgress } from "../../../experiments/fuzz/driver.ts";
import type { ProgressStyle } from "../../progress.ts";

const LINE_INTERVAL_MILLIS = 3_000;

export interface CampaignDisplay {
  update(progress: FuzzProgress): void;
  /** Removes the bar; nothing is shown after it. */
  stop(): void;
}

export function campaignDisplay(style: ProgressStyle, stream: NodeJS.WriteStream): CampaignDisplay {
  const startedMillis = performance.now();
  if (style === "none") return { update() {}, stop() {} };
  if (style === "lines") {
    let nextMillis = startedMillis + LINE_INTERVAL_MILLIS;
    let hasShownFailure = false;
    return {
      update(progress) {
        const nowMillis = performance.now();
        const isFirstFailure = !hasShownFailure && progress.firstFailure !== undefined;
        if (nowMillis < nextMillis && !isFirstFailure) return;
        hasShownFailure ||= isFirstFailure;
        nextMillis = nowMillis + LINE_INTERVAL_MILLIS;
        const { runs, perSecond, hours, failed } = campaignFacts(progress, nowMillis - startedMillis);
        stream.write(`${runs}, ${perSecond}, ${hours}, ${failed}\n`);
      },
      stop() {},
    };
  }
  const bar = new SingleBar({
    stream,
    format: "{bar} {percentage}%  {runs}  {failed}  {perSecond}  {hours}",
    barCompleteChar: "█",
    barIncompleteChar: "░",
    barsize: 24,
    hideCursor: true,
    clearOnComplete: true,
    fps: 8,
  });
  let started = false;
  return {
    update(progress) {
      const facts = campaignFacts(progress, performance.now() - startedMillis);
      const percent = Math.floor((100 * progress.runsDone) / progress.runs);
      if (started) bar.update(percent, facts);
      else bar.start(100, percent, facts);
      started = true;
    },
    stop() {
      if (started) bar.stop();
    },
  };
}

/** Formats the figures that both styles show. */
export function campaignFacts(progress: FuzzProgress, elapsedMillis: number) {
  const { runsDone, runs, failedRuns, simulatedNanos, phase, firstFailure } = progress;
  const seconds = Math.max(elapsedMillis, 1) / 1_000;
  const perSecond = runsDone / seconds;
  // The kind of an exception includes its message, which can have several lines.
  const first = firstFailure && ` (run ${firstFailure.run}: ${firstFailure.kind.split(/:|\n/)[0]})`;
  return {
    runs: phase === "shrinking" ? "shrinking failing cases" : `${runsDone} of ${runs} runs`,
    perSecond: `${perSecond.toFixed(perSecond < 10 ? 1 : 0)} runs/s`,
    hours: `${(simulatedNanos / 1e9 / seconds).toFixed(1)} simulated hours per hour`,
    failed: failedRuns === 0 ? "none failed" : `${failedRuns} failed${first ?? ""}`,
  };
}
