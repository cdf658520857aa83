/** `bokisim fuzz`: parses the options and chooses what to fuzz. */

import { join } from "node:path";
import { type Command, InvalidArgumentError, Option } from "@commander-js/extra-typings";
import { InputError } from "../../../scenarios/format/input-error.ts";
import type { AnyScenario } from "../../../scenarios/format/scenario.ts";
import { EXIT_CODES_HELP } from "../../exit-codes.ts";
import { scenarioFile } from "../../scenario-file.ts";
import type { Services } from "../../services.ts";
import { readInput } from "../../text.ts";
import { collectSetting, parseDirectory, parseWhole } from "../../values.ts";
import { JOBS_HELP, ON_HELP } from "../../workers.ts";
import type { FuzzOptions } from "./options.ts";

const HELP = `
Each run uses a random cluster, workload, network and schedule of faults. The same seed and run number always give the same run. Every
tenth run is repeated to check that.

Given a scenario that runs functions, it runs that scenario under random faults, and looks for those under which it does not keep what
it expects: all variants have the same faults. Which are drawn its own \`faults\` say; \`heal\` says until when. Given a scenario of the
log, it takes the cluster, the flags of Boki and the network from there.

--system nightcore tests the function runtime: random applications, loads and settings, with faults of workers, launchers, engines,
hosts, gateway, clients and connections.

Any other system is tried with what it says of itself (docs/guides/custom-protocol.md); --load takes the file of one of your own.

The first case of each kind of failure is reduced to a small one and saved. Replay it with "bokisim run"; its space-time diagram is
saved next to it.

Examples:
  bokisim fuzz --runs 10000
  bokisim fuzz --time 5m --seed 7
  bokisim fuzz quickstart --runs 100
  bokisim fuzz my-shop.yaml --load my-shop.ts
  bokisim fuzz --mutation readPrevStrict --runs 200
  bokisim fuzz --profile published --runs 1000
  bokisim fuzz --system nightcore --runs 10000
  bokisim fuzz --system nightcore --mutation B4
  bokisim fuzz --system my-log --load my-log.ts
${EXIT_CODES_HELP}`;

export function addFuzz(program: Command, services: Services, finish: (status: number) => void): void {
  program
    .command("fuzz")
    .summary("search for faults and timings that break the protocol")
    .description(
      "Search for faults and timings that break the protocol, and reduce each failure to a small case.",
    )
    .argument(
      "[scenario]",
      "a scenario that runs functions, or one to take the cluster from: a file, or a name of the catalogue",
    )
    .option(
      "--system <name>",
      "boki, the log; nightcore, the function runtime; or another one (default: that of the scenario, or boki)",
    )
    .option("--set <path=value>", "change a field of the scenario; can be repeated", collectSetting)
    .option("--variant <name>", "take only this variant of the scenario")
    .option("--runs <number>", "how many runs (default: 1000, of functions 100)", parseWhole(1))
    .option("--jobs <number>", JOBS_HELP, parseWhole(1))
    .option("--on [address]", ON_HELP)
    .option("--time <duration>", "start no more runs after this time, such as 5m", duration)
    .option("--seed <number>", "seed of the campaign", parseWhole(0), 1)
    .option("--profile <name>", "intended, or published: with all defects of the released code", profile)
    .option("--mutation <id>", "switch on a known bug, by number or name")
    .option("--defect <id>", "switch on a defect of the released code; may be repeated", collect)
    .option("--no-faults", "generate workloads only, without faults or reconfigurations")
    .addOption(new Option("--calm").implies({ faults: false }).hideHelp())
    .option("--out <directory>", "where to save failing cases", parseDirectory, join("out", "fuzz"))
    .option(
      "--shrink <runs>",
      "most runs to spend on reducing one case (default: 4000, of functions 60)",
      parseWhole(1),
    )
    .option("--json", "print the result as JSON to standard output and nothing else")
    .option("--quiet", "show no progress")
    .addHelpText("after", HELP)
    .action(async (scenario, options) => finish(await fuzz(services, scenario, options)));
}

async function fuzz(services: Services, scenario: string | undefined, given: FuzzOptions): Promise<number> {
  const changes = given.set === undefined ? given.variant && "--variant" : "--set";
  if (changes && scenario === undefined)
    throw new InputError(`${changes} is about a scenario, and none is named`);
  const loaded = scenario === undefined ? undefined : await scenarioNamed(services, scenario, given);
  const { systemOf } = await import("../../../models/registry.ts");
  const { runFuzzSession } = await import("./session.ts");
  if (loaded && systemOf(loaded).scenarioFaults && (given.system ?? loaded.system) === loaded.system) {
    const { scenarioPlan } = await import("./scenario-plan.ts");
    return runFuzzSession(scenarioPlan(loaded, scenario!, given), given);
  }
  const { campaignPlan } = await import("./campaign-plan.ts");
  return runFuzzSession(campaignPlan(loaded, scenario, given), given);
}

async function scenarioNamed(
  services: Services,
  name: string,
  { set = [], variant }: FuzzOptions,
): Promise<AnyScenario> {
  const { loadAny } = await import("../../../scenarios/systems/load.ts");
  const file = await scenarioFile(services, name);
  return loadAny(await readInput(file), file, { set, ...(variant !== undefined && { variant }) });
}

const MILLIS: Readonly<Record<string, number>> = { s: 1_000, m: 60_000, min: 60_000, h: 3_600_000 };

function duration(text: string): number {
  const [, amount, unit] = /^(\d+(?:\.\d+)?)(s|m|min|h)$/.exec(text) ?? [];
  if (amount === undefined || unit === undefined) {
    throw new InvalidArgumentError("A time such as 30s, 5m or 2h is wanted.");
  }
  return Number(amount) * MILLIS[unit]!;
}

function profile(text: string): string {
  if (text !== "intended" && text !== "published") {
    throw new InvalidArgumentError("Allowed: intended, published.");
  }
  return text;
}

const collect = (id: string, previous: readonly string[] = []): readonly string[] => [...previous, id];
