/** `bokisim explore`: declares the options. session.ts runs the command. */

import { join } from "node:path";
import { type Command, InvalidArgumentError } from "@commander-js/extra-typings";
import { parseQuantity, SIZE } from "../../../scenarios/format/quantity.ts";
import { EXPLORE_EXIT_CODES_HELP } from "../../exit-codes.ts";
import type { Services } from "../../services.ts";
import { collectSetting, parseDirectory, parseDuration, parseInteger } from "../../values.ts";

const HELP = `
The search is breadth-first, so a counterexample is a shortest one. It is confirmed by replay and
saved as a case for "bokisim run" and "bokisim replay". A system can declare its own defaults for
the workload, the bounds and its settings. See docs/guides/explore.md for what a pass proves.

Examples:
  bokisim explore --system paxos --clients 2
  bokisim explore --system boki --mutation sealQuorumTooSmall --crashes 1
  bokisim explore --system my-log --load my-log.ts --clients 1 --script append,read --losses 1
  bokisim explore --system my-log --load my-log.ts --set settings.replicas=2 --time 10m
${EXPLORE_EXIT_CODES_HELP}`;

export function addExplore(program: Command, _services: Services, finish: (status: number) => void): void {
  const count = parseInteger(0);
  program
    .command("explore")
    .summary("check every execution of a small configuration")
    .description(
      "Model-check a system: check its invariants in every order of messages, timers, disk syncs and faults, within bounds.",
    )
    .option("--system <name>", "system to explore, such as paxos, raft or boki")
    .option(
      "--set <path=value>",
      "override a setting, as settings.NAME=VALUE; can be repeated",
      collectSetting,
    )
    .option("--mutation <id>", "inject a known bug, by name or number")
    .option("--design <name>", "use a design from a module that --load names")
    .option("--clients <number>", "number of clients (default: 2)", count)
    .option("--operations <number>", "operations per client (default: 1, or the length of the script)", count)
    .option("--mix <operations>", "operations among which a client chooses (default: all)", names)
    .option("--script <operations>", "operations that each client performs in order, instead of --mix", names)
    .option("--crashes <number>", "crashes per execution (default: 0, or 1 with --crash-roles)", count)
    .option("--crash-roles <roles>", "roles that can crash (default: those in the system's mayCrash)", names)
    .option("--losses <number>", "lost messages per execution (default: 0)", count)
    .option("--duplicates <number>", "duplicated messages per execution (default: 0)", count)
    .option("--resets <number>", "connection resets per execution (default: 0)", count)
    .option(
      "--late-messages <number>",
      "messages per execution that survive a crash of their receiver (default: 0)",
      count,
    )
    .option("--timeouts <number>", "timeouts that fire per execution (default: 1)", count)
    .option("--depth <steps>", "steps per execution (default: unlimited)", parseInteger(1))
    .option(
      "--choices <number>",
      "try only the first and last option of a random choice that has more than this (default: 16)",
      parseInteger(2),
    )
    .option("--time <duration>", "stop after this time, such as 10m (default: 60s)", parseDuration)
    .option("--memory <size>", "stop before using more memory than this (default: 4GiB)", size)
    .option("--no-symmetry", "disable symmetry reduction")
    .option("--no-partial-order", "disable partial-order reduction")
    .option("--out <directory>", "directory for the counterexample", parseDirectory, join("out", "explore"))
    .option("--json", "print only the result, as JSON")
    .option("--quiet", "hide progress")
    .addHelpText("after", HELP)
    .action(async (options) => {
      const { runExploreSession } = await import("./session.ts");
      finish(await runExploreSession(options));
    });
}

/** Parses a comma-separated list. The option can be repeated. */
const names = (text: string, previous: readonly string[] = []): readonly string[] => [
  ...previous,
  ...text.split(",").map((each) => each.trim()),
];

function size(text: string): number {
  const parsed = parseQuantity(SIZE, text);
  if (!parsed.ok || parsed.value === 0)
    throw new InvalidArgumentError("Expected a size such as 500MB or 8GiB.");
  return parsed.value;
}
