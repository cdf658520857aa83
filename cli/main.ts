/** Builds the command-line program and maps errors to messages and exit statuses. */

import { Command, CommanderError } from "@commander-js/extra-typings";
import { USER_CODE_ERROR } from "../models/system/user-code/user-code-error.ts";
import { InputError } from "../scenarios/format/input-error.ts";
import { placeInProgram } from "../scenarios/programs/program-guards.ts";
import { BOKISIM_VERSION } from "../scenarios/version.ts";
import { addCommands } from "./commands/all.ts";
import { EXIT_BUG, EXIT_CODES_HELP, EXIT_INVALID_INPUT, EXIT_OK } from "./exit-codes.ts";
import { outliveTerminal } from "./interrupt.ts";
import { addLoadOption, describeProgramError, unsettledPromiseError } from "./load-programs.ts";
import { print, printToStderr, removeEmptyDirectories, tolerateFullOutput } from "./output.ts";
import type { Services } from "./services.ts";

const HELP = `
Examples:
  bokisim init fault-study               copy a small project to start from
  bokisim run quickstart                 simulate a built-in scenario
  bokisim run my-scenario.yaml --seed 7  simulate your own scenario
  bokisim fuzz --runs 1000               look for schedules that break Boki
  bokisim compare cut-interval           compare the variants of a scenario
  bokisim help run                       show the options of a command
${EXIT_CODES_HELP}`;

/** Runs the command line and returns the exit status. */
export async function main(argv: readonly string[], services: Services): Promise<number> {
  const isOutputLost = tolerateFullOutput();
  if (!hasWorkingDirectory()) {
    printToStderr("bokisim: the current directory no longer exists. Change to another directory.\n");
    return EXIT_INVALID_INPUT;
  }
  let status = EXIT_OK;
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
    .configureOutput({ writeErr: (text) => printToStderr(withoutPasswords(text)) })
    .addHelpText("after", HELP);
  addCommands(program, services, finish);
  addLoadOption(program);
  try {
    // For `help <unknown>`, Commander would print the general help without mentioning the typo.
    const [first, topic, ...rest] = argv;
    const isUnknownTopic =
      first === "help" && topic !== undefined && !program.commands.some((each) => each.name() === topic);
    await program.parseAsync(isUnknownTopic ? [topic, ...rest] : [...argv], { from: "user" });
  } catch (error) {
    status = statusOf(error, argv);
    // Flush standard output, because Commander does not wait until its help text has been written.
    await print("");
  }
  await removeEmptyDirectories();
  return status === EXIT_OK && isOutputLost() ? EXIT_INVALID_INPUT : status;
}

/** Whether the working directory still exists. Some libraries hang if it does not. */
function hasWorkingDirectory(): boolean {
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
  process.on("beforeExit", () => process.exit(statusOf(unsettledPromiseError(), argv)));
  outliveTerminal();
  const status = await main(argv, services);
  for (const stream of [process.stdout, process.stderr])
    await new Promise<void>((resolve) => stream.write("", () => resolve()));
  process.exit(status);
}

/** Prints the error and returns its exit status. Commander prints its own errors before it throws them. */
function statusOf(error: unknown, argv: readonly string[]): number {
  if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT_OK : EXIT_INVALID_INPUT;
  if (error instanceof InputError) {
    printToStderr(`${withoutPasswords(error.message)}\n`);
    return EXIT_INVALID_INPUT;
  }
  if (isFileSystemError(error)) {
    printToStderr(`bokisim: ${error.message}\n`);
    return EXIT_INVALID_INPUT;
  }
  if (error instanceof Error && "code" in error && error.code === "ERR_WORKER_OUT_OF_MEMORY") {
    printToStderr(
      "bokisim: the run exceeded Node's heap limit. Use fewer hosts, workers or requests, or raise the limit with NODE_OPTIONS=--max-old-space-size=16000\n",
    );
    return EXIT_INVALID_INPUT;
  }
  if (error instanceof Error && error.message.startsWith(USER_CODE_ERROR)) {
    const place = placeInProgram(error);
    printToStderr(`${error.message}${place === undefined ? "" : ` (${place})`}\n`);
    return EXIT_INVALID_INPUT;
  }
  const moduleError = describeProgramError(error);
  if (moduleError !== undefined) {
    printToStderr(`bokisim: ${moduleError}\n`);
    return EXIT_INVALID_INPUT;
  }
  if (error instanceof Error && "code" in error && error.code === "ERR_MODULE_NOT_FOUND") {
    printToStderr(
      `bokisim: one of bokisim's files is missing. This can happen if bokisim is updated or uninstalled while a command is running. Run the command again. ${error.message}\n`,
    );
    return EXIT_INVALID_INPUT;
  }
  const stack = error instanceof Error ? (error.stack ?? String(error)) : String(error);
  printToStderr(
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
const FILE_SYSTEM_ERRORS: readonly unknown[] = [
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

function isFileSystemError(error: unknown): error is Error {
  return (
    error instanceof Error && "syscall" in error && "code" in error && FILE_SYSTEM_ERRORS.includes(error.code)
  );
}
