/**
 * Ctrl-C during long work, the end of a time limit, or a terminal that is closed: the work is told to stop, what it has by then is kept, and the
 * command ends in any case.
 */

import tty from "node:tty";
import { EXIT_INTERRUPTED } from "./exit-codes.ts";
import { printAside } from "./output.ts";

const PATIENCE_MILLIS = 2_000;
/** npm passes Ctrl-C on, and `timeout -s INT` tells the process and its group: what comes so soon is the same signal once more. */
const ECHO_MILLIS = 1_000;

/** Raised by the first signal to end; another Ctrl-C ends the process at once. */
export function interruptSignal(): AbortSignal {
  const controller = new AbortController();
  let firstMillis: number | undefined;
  const stop = (): void => {
    firstMillis ??= performance.now();
    controller.abort();
  };
  process.on("SIGINT", () => {
    if (firstMillis === undefined || performance.now() - firstMillis < ECHO_MILLIS) stop();
    else end();
  });
  // `timeout` and shells may send these twice, also while files are written, and know how to end what does not.
  process.on("SIGTERM", stop);
  if (!isAlone()) process.on("SIGHUP", stop);
  return controller.signal;
}

/** Lets the command go on where it was begun with `nohup`, and its terminal is closed: Node has undone that the signal was to be ignored. */
export function outliveTerminal(): void {
  if (isAlone()) process.on("SIGHUP", () => {});
}

/** Whether nobody at a terminal waits for this. On macOS `nohup` leaves the input as it is, and shells say what they have begun. */
const isAlone = (): boolean =>
  ![0, 1, 2].some((stream) => tty.isatty(stream)) || process.env._?.endsWith("/nohup") === true;

/**
 * Runs `work` with that signal, and returns what it makes, even if it was stopped: then that is what it had. Work
 * that throws because of the signal had nothing. Work that does not stop within two seconds ends with the process.
 */
export async function withInterrupt<T>(
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T | "interrupted"> {
  const signal = interruptSignal();
  let patience: NodeJS.Timeout | undefined;
  const hurry = (): void => {
    patience = setTimeout(end, PATIENCE_MILLIS).unref();
  };
  signal.addEventListener("abort", hurry);
  try {
    return await work(signal);
  } catch (error) {
    // Whatever fails after the signal fails because of it.
    if (!signal.aborted) throw error;
  } finally {
    // What follows writes what the work made, however long that takes.
    signal.removeEventListener("abort", hurry);
    clearTimeout(patience);
  }
  printAside("bokisim: interrupted; there was nothing yet that could be kept\n");
  return "interrupted";
}

function end(): never {
  printAside("bokisim: interrupted\n");
  process.exit(EXIT_INTERRUPTED);
}
