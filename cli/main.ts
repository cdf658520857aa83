/** Builds the command-line program and maps errors to messages and exit statuses. */

import { Command, CommanderError } from "@commander-js/extra-typings";
import { SLIP } from "../models/system/user-code-error.ts";
import { InputError } from "../scenarios/format/input-error.ts";
import { placeInProgram } from "../scenarios/programs/program-guards.ts";
import { BOKISIM_VERSION } from "../scenarios/version.ts";
import { COMMANDS } from "./commands/all.ts";
import { EXIT_BUG, EXIT_CODES_HELP, EXIT_HELD, EXIT_INPUT_WRONG } from "./exit-codes.ts";
import { outliveTerminal } from "./interrupt.ts";
import { addLoadOption, describeProgramError, endlessWait } from "./load-programs.ts";
import { print, printAside, removeEmptyDirectories, tolerateFullOutput } from "./output.ts";
import type { Services } from "./services.ts";

const HELP = `
Examples:
  bokisim run quickstart                      simulate a built-in scenario
  bokisim run my-scenario.yaml --seed 7       simulate your own scenario
  bokisim list                                list the built-in scenarios
  bokisim validate my-scenario.yaml           check a scenario file for errors
  bokisim check store/latest                  check a recorded history for consistency
  bokisim fuzz --runs 1000                    look for schedules that break the protocol
  bokisim compare cut-interval --metric append.p99
  bokisim capacity my-scenario.yaml --slo "p99<20ms"
  bokisim explain out/quickstart --op append  break down the latency of slow appends
  bokisim spacetime quickstart --op append    draw the messages of one append
  bokisim replay quickstart --at 1s --node storage-1
  bokisim help run                            show the options of a command
${EXIT_CODES_HELP}`;

/** Runs the command line and returns the exit status. */
export async function main(argv: readonly string[], services: Services): Promise<number> {
  const isOutputLost = tolerateFullOutput();
  if (!hasPlace()) {
    printAside("bokisim: the current directory no longer exists. Change to another directory.\n");
    return EXIT_INPUT_WRONG;
  }
  let status = EXIT_HELD;
  const finish = (its: number): void => {
    status = its;
  };
  const program = new Command("bokisim")
    .description(
      "Deterministic discrete-event simulator of the Boki shared log and the Nightcore function runtime.",
    )
    .version(BOKISIM_VERSION, "-V, --version", "print the version")
    .helpOption("-h, --help", "print this help")
    .configureHelp({ showGlobalOptions: false })
    .showHelpAfterError("(add --help for usage)")
    .exitOverride()
    .configureOutput({ writeErr: (text) => printAside(withoutPasswords(text)) })
    .addHelpText("after", HELP);
  for (const add of COMMANDS) add(program, services, finish);
  addLoadOption(program);
  try {
    // For `help <unknown>`, Commander would print the general help without mentioning the typo.
    const [first, asked, ...rest] = argv;
    const isSlip =
      first === "help" && asked !== undefined && !program.commands.some((each) => each.name() === asked);
    await program.parseAsync(isSlip ? [asked, ...rest] : [...argv], { from: "user" });
  } catch (error) {
    status = statusOf(error, argv);
    // Flush standard output, because Commander does not wait until its help text has been written.
    await print("");
  }
  await removeEmptyDirectories();
  return status === EXIT_HELD && isOutputLost() ? EXIT_INPUT_WRONG : status;
}

/** Whether the working directory still exists. Some libraries hang if it does not. */
function hasPlace(): boolean {
  try {
    return process.cwd() !== "";
  } catch {
    return false;
  }
}

/**
 * Runs the command line and exits the process. The exit is explicit because a loaded module can leave a
 * connection or timer open, which would keep Node running.
 */
export async function runProcess(argv: readonly string[], services: Services): Promise<never> {
  // Handles errors thrown outside the command's promise chain, such as in a loaded module's timer. Node would
  // exit with status 1, which means that an expectation failed.
  process.on("uncaughtException", (error) => process.exit(statusOf(error, argv)));
  // The event loop is empty, but the command has not finished. Node would exit with status 0.
  process.on("beforeExit", () => process.exit(statusOf(endlessWait(), argv)));
  outliveTerminal();
  const status = await main(argv, services);
  for (const stream of [process.stdout, process.stderr])
    await new Promise<void>((resolve) => stream.write("", () => resolve()));
  process.exit(status);
}

/** Prints the error and returns its exit status. Commander prints its own errors before it throws them. */
function statusOf(error: unknown, argv: readonly string[]): number {
  if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT_HELD : EXIT_INPUT_WRONG;
  if (error instanceof InputError) {
    printAside(`${withoutPasswords(error.message)}\n`);
    return EXIT_INPUT_WRONG;
  }
  if (isRefusal(error)) {
    printAside(`bokisim: ${error.message}\n`);
    return EXIT_INPUT_WRONG;
  }
  if (error instanceof Error && "code" in error && error.code === "ERR_WORKER_OUT_OF_MEMORY") {
    printAside(
      "bokisim: the run exceeded Node's heap limit. Use fewer hosts, workers or requests, or raise the limit with NODE_OPTIONS=--max-old-space-size=16000\n",
    );
    return EXIT_INPUT_WRONG;
  }
  if (error instanceof Error && error.message.startsWith(SLIP)) {
    const place = placeInProgram(error);
    printAside(`${error.message}${place === undefined ? "" : ` (${place})`}\n`);
    return EXIT_INPUT_WRONG;
  }
  const slip = describeProgramError(error);
  if (slip !== undefined) {
    printAside(`bokisim: ${slip}\n`);
    return EXIT_INPUT_WRONG;
  }
  if (error instanceof Error && "code" in error && error.code === "ERR_MODULE_NOT_FOUND") {
    printAside(
      `bokisim: one of bokisim's files is missing. This can happen if bokisim is updated or uninstalled while a command is running. Run the command again. ${error.message}\n`,
    );
    return EXIT_INPUT_WRONG;
  }
  const stack = error instanceof Error ? (error.stack ?? String(error)) : String(error);
  printAside(
    `bokisim: internal error. This is a bug in bokisim, not a problem with your input. The command was: bokisim ${withoutPasswords(argv.join(" "))}\n${withoutPasswords(stack)}\n`,
  );
  return EXIT_BUG;
}

/** Hides the credentials of a queue address that a message quotes. A password may contain spaces and @. */
const withoutPasswords = (text: string): string =>
  text.replaceAll(/(rediss?:\/).*@/gi, "$1/...@").replaceAll(/([?&]password=)\S*/g, "$1...");

/**
 * File system errors that are not bugs in bokisim: an unreadable file, a full disk, a file named `out`, a
 * directory named `report.html`, a dangling symlink.
 */
const REFUSALS: readonly unknown[] = [
  "EACCES",
  "EPERM",
  "EROFS",
  "ENOSPC",
  "EDQUOT",
  "EFBIG",
  "EIO",
  "ENOENT",
  "ENOTDIR",
  "EISDIR",
  "EEXIST",
  "ENOTEMPTY",
  "ELOOP",
  "ENAMETOOLONG",
];

function isRefusal(error: unknown): error is Error {
  return error instanceof Error && "syscall" in error && "code" in error && REFUSALS.includes(error.code);
}
