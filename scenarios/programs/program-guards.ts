/**
 * Attributes errors to a user's program, and keeps the program from ending bokisim or corrupting its output.
 */

import { Console } from "node:console";
import { relative } from "node:path";
import { fileURLToPath } from "node:url";

const BOKISIM = new URL("../..", import.meta.url).href;
const FRAME = /(file:\/\/\S+?):(\d+):\d+/g;

/**
 * Returns the innermost stack frame in a user's file, such as `my-log.ts:12`, or undefined if there is none.
 */
export function placeInProgram({ stack = "" }: Error): string | undefined {
  const [, file, line] = [...stack.matchAll(FRAME)].find(([, each]) => isOfUser(each!)) ?? [];
  return file === undefined ? undefined : `${relative(process.cwd(), fileURLToPath(file))}:${line}`;
}

/** `file` is a URL in Node's stack frames, and a path in a test runner's. */
export const isOfUser = (file: string): boolean =>
  !file.startsWith(BOKISIM) &&
  !file.startsWith(fileURLToPath(BOKISIM)) &&
  !/[/\\]node_modules[/\\]/.test(file);

/** Node keeps 10 frames by default, and bokisim's own frames can push the program's frames beyond those. */
const FRAMES = 100;
let isGuarded = false;

/**
 * Lengthens stack traces, turns a program's `process.exit()` into an error, and sends `console` output to
 * standard error, because standard output may be JSON. Call this only on threads and processes that bokisim
 * owns.
 */
export function guardAgainstPrograms(): void {
  if (isGuarded) return;
  isGuarded = true;
  Error.stackTraceLimit = Math.max(Error.stackTraceLimit, FRAMES);
  globalThis.console = new Console(process.stderr);
  const { exit } = process;
  process.exit = (code) => {
    const error = new Error("it calls process.exit(), which would end bokisim");
    Error.captureStackTrace(error, process.exit);
    if (placeInProgram(error) === undefined) return exit.call(process, code);
    throw error;
  };
}
