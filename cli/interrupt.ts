/**
 * Graceful shutdown on Ctrl-C, SIGTERM or a closed terminal. The work is aborted and its partial results are
 * kept. The process exits even if the work does not stop.
 */

import tty from "node:tty";
import { EXIT_INTERRUPTED } from "./exit-codes.ts";
import { printToStderr } from "./output.ts";

const GRACE_MILLIS = 2_000;
/**
 * A SIGINT this soon after the first is a duplicate: npm forwards Ctrl-C, and `timeout -s INT` signals both
 * the process and its group.
 */
const DUPLICATE_SIGNAL_MILLIS = 1_000;

/** Returns a signal that aborts on the first termination signal. A second Ctrl-C exits immediately. */
export function interruptSignal(): AbortSignal {
  const controller = new AbortController();
  let firstMillis: number | undefined;
  const stop = (): void => {
    firstMillis ??= performance.now();
    controller.abort();
  };
  process.on("SIGINT", () => {
    if (firstMillis === undefined || performance.now() - firstMillis < DUPLICATE_SIGNAL_MILLIS) stop();
    else end();
  });
  // Repeats of these signals do not force an exit. `timeout` and shells can send them twice, even while files
  // are being written, and can kill the process if it does not stop.
  process.on("SIGTERM", stop);
  if (!isDetached()) process.on("SIGHUP", stop);
  return controller.signal;
}

/**
 * Keeps the command running after its terminal closes, if it was started with `nohup`. Node resets the SIGHUP
 * disposition that `nohup` set.
 */
export function outliveTerminal(): void {
  if (isDetached()) process.on("SIGHUP", () => {});
}

/**
 * Whether the process is detached from a terminal. On macOS, `nohup` does not redirect standard input, so
 * this also checks `$_`, which shells set to the command they started.
 */
const isDetached = (): boolean =>
  ![0, 1, 2].some((stream) => tty.isatty(stream)) || process.env._?.endsWith("/nohup") === true;

/**
 * Runs `work` with an interrupt signal and returns its result, which is partial if the work was interrupted.
 * Returns "interrupted" if the work throws after the signal. Exits the process if the work does not stop
 * within two seconds.
 */
export async function withInterrupt<T>(
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T | "interrupted"> {
  const signal = interruptSignal();
  let graceTimer: NodeJS.Timeout | undefined;
  const startGracePeriod = (): void => {
    graceTimer = setTimeout(end, GRACE_MILLIS).unref();
  };
  signal.addEventListener("abort", startGracePeriod);
  try {
    return await work(signal);
  } catch (error) {
    // An error after the signal is assumed to be caused by the signal.
    if (!signal.aborted) throw error;
  } finally {
    // The caller writes the results next, which must not be subject to the time limit.
    signal.removeEventListener("abort", startGracePeriod);
    clearTimeout(graceTimer);
  }
  printToStderr("bokisim: interrupted before there were any results to save\n");
  return "interrupted";
}

function end(): never {
  printToStderr("bokisim: interrupted\n");
  process.exit(EXIT_INTERRUPTED);
}
