/** The program: what it says of itself, and how everything that can go wrong ends. */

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
  bokisim run quickstart                     simulate a scenario of the catalogue
  bokisim run my-scenario.yaml --seed 7      simulate your own
  bokisim list                               show the catalogue
  bokisim validate my-scenario.yaml          check a file
  bokisim check store/latest                 is this history right? any system's
  bokisim fuzz --runs 1000                   look for schedules that break the protocol
  bokisim compare cut-interval --metric append.p99
  bokisim capacity my-scenario.yaml --slo "p99<20ms"
  bokisim explain out/quickstart --op append  where does the time go?
  bokisim spacetime quickstart --op append   who sent what to whom?
  bokisim replay quickstart --at 1s --node storage-1
  bokisim help run                           everything about a command
${EXIT_CODES_HELP}`;

/** Runs the command line and returns the exit status. */
export async function main(argv: readonly string[], services: Services): Promise<number> {
  const isOutputLost = tolerateFullOutput();
  if (!hasPlace()) {
    printAside("bokisim: the folder that this was started in has been removed; change to another\n");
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
    .showHelpAfterError("(add --help for what is possible)")
    .exitOverride()
    .configureOutput({ writeErr: (text) => printAside(withoutPasswords(text)) })
    .addHelpText("after", HELP);
  for (const add of COMMANDS) add(program, services, finish);
  addLoadOption(program);
  try {
    // Help on a command that there is not would be all of the help, without a word of the slip.
    const [first, asked, ...rest] = argv;
    const isSlip =
      first === "help" && asked !== undefined && !program.commands.some((each) => each.name() === asked);
    await program.parseAsync(isSlip ? [asked, ...rest] : [...argv], { from: "user" });
  } catch (error) {
    status = statusOf(error, argv);
    // Help is not waited for by who writes it.
    await print("");
  }
  await removeEmptyDirectories();
  return status === EXIT_HELD && isOutputLost() ? EXIT_INPUT_WRONG : status;
}

/** Nearly every path begins with the working directory, and some libraries wait for ever for one. */
function hasPlace(): boolean {
  try {
    return process.cwd() !== "";
  } catch {
    return false;
  }
}

/**
 * Runs the command line as a process of its own, which ends with the work: programs of users may keep open what Node would wait for, such as a connection
 * or a timer.
 */
export async function runProcess(argv: readonly string[], services: Services): Promise<never> {
  // Thrown outside of all that the command waits for, such as by a timer of a user's program. Node would end with the status of an expectation that failed.
  process.on("uncaughtException", (error) => process.exit(statusOf(error, argv)));
  // Nothing can happen any more, and the work is not done. Node would end with 0.
  process.on("beforeExit", () => process.exit(statusOf(endlessWait(), argv)));
  outliveTerminal();
  const status = await main(argv, services);
  for (const stream of [process.stdout, process.stderr])
    await new Promise<void>((resolve) => stream.write("", () => resolve()));
  process.exit(status);
}

/** Commander has written its message before it throws. */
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
      "bokisim: this run needs more memory than Node gives a thread; take fewer machines, workers or requests, or raise it with NODE_OPTIONS=--max-old-space-size=16000\n",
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
      `bokisim: a part of bokisim is gone, as where it is updated or removed while a command runs: give the command again. ${error.message}\n`,
    );
    return EXIT_INPUT_WRONG;
  }
  const stack = error instanceof Error ? (error.stack ?? String(error)) : String(error);
  printAside(
    `bokisim: this is a defect of bokisim, not of your input. The command was: bokisim ${withoutPasswords(argv.join(" "))}\n${withoutPasswords(stack)}\n`,
  );
  return EXIT_BUG;
}

/** Hides the credentials of a queue address that a message quotes. A password may contain spaces and @. */
const withoutPasswords = (text: string): string =>
  text.replaceAll(/(rediss?:\/).*@/gi, "$1/...@").replaceAll(/([?&]password=)\S*/g, "$1...");

/**
 * What the user's files and disks do not allow is no defect: a file that may not be read, a full disk, a file called `out`, a directory called
 * `report.html`, a link that leads nowhere.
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
