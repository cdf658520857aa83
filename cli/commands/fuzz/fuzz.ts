/** `bokisim fuzz`: parses the options and chooses what to fuzz. */

import { join } from "node:path";
import { type Command, InvalidArgumentError, Option } from "@commander-js/extra-typings";
import {
  isOptionalFault,
  OPTIONAL_FAULTS,
  type OptionalFault,
} from "../../../models/system/fuzz/fault-kinds.ts";
import { InputError } from "../../../scenarios/format/input-error.ts";
import type { AnyScenario } from "../../../scenarios/format/scenario.ts";
import { FUZZ_EXIT_CODES_HELP } from "../../exit-codes.ts";
import { printToStderr } from "../../output.ts";
import { scenarioFile } from "../../scenario-file.ts";
import type { Services } from "../../services.ts";
import { readInput } from "../../text.ts";
import { collectSetting, parseDirectory, parseDuration, parseInteger } from "../../values.ts";
import { JOBS_HELP, ON_HELP } from "../../workers.ts";
import type { FuzzOptions } from "./options.ts";

const HELP = `
Each run uses a random cluster, workload, network and fault schedule. The same seed and run number
always give the same run, and some runs are repeated to check this. The first case of each kind
of failure is shrunk and saved with its space-time diagram. Replay it with "bokisim run".

Targets:
  no arguments            Boki's shared log
  a scenario of the log   the same, with the scenario's cluster, Boki settings, network latency,
                          profile, defects and mutation
  a scenario that runs    that scenario under faults at the operations of its code and at random
    functions             times, to find faults that violate its expectations. Its \`faults\` field
                          selects the kinds of fault, and none is injected after \`heal\`.
  --system nightcore      the function runtime, with random applications, loads and settings, and
                          faults of workers, launchers, engines, hosts, gateway, clients and
                          connections
  --system <name>         another system, with the settings, operations and invariants that it
                          declares. Load a custom one with --load (docs/guides/custom-protocol.md).

Every variant of a scenario is fuzzed. A warning names the fields that are not used.

Examples:
  bokisim fuzz --runs 10000
  bokisim fuzz --time 5m --seed 7
  bokisim fuzz quickstart --runs 100
  bokisim fuzz my-shop.yaml --load my-shop.ts
  bokisim fuzz --mutation readPrevStrict --bail
  bokisim fuzz --profile published --runs 1000
  bokisim fuzz --system nightcore --runs 10000
  bokisim fuzz --system nightcore --mutation B4
  bokisim fuzz --system my-log --load my-log.ts --set settings.replicas=5
  bokisim fuzz --system my-log --load my-log.ts --faults duplicate,clock,disk
${FUZZ_EXIT_CODES_HELP}`;

export function addFuzz(program: Command, services: Services, finish: (status: number) => void): void {
  program
    .command("fuzz")
    .summary("search for faults and timings that break the protocol")
    .description(
      "Search for faults and timings that break the protocol, and shrink each failure to a small case.",
    )
    .argument("[scenario]", "scenario file or built-in scenario name (see Targets below)")
    .option("--system <name>", "system to fuzz, such as boki or nightcore (default: the scenario's, or boki)")
    .option(
      "--set <path=value>",
      "override a scenario field, or without a scenario fix settings.NAME; can be repeated",
      collectSetting,
    )
    .option("--variant <name>", "fuzz only this variant of the scenario (default: all)")
    .option(
      "--runs <number>",
      "number of runs per variant (default: 1000, or 100 for a scenario that runs functions)",
      parseInteger(1),
    )
    .option("--jobs <number>", JOBS_HELP, parseInteger(1))
    .option("--on [address]", ON_HELP)
    .option("--time <duration>", "stop starting runs after this time, such as 5m", parseDuration)
    .option("--bail", "stop at the first failing run, and shrink and report only that one")
    .option("--seed <number>", "seed of the campaign (default: the scenario's, or 1)", parseInteger(0))
    .option(
      "--profile <name>",
      "intended (as designed) or published (with all defects of the released code)",
      profile,
    )
    .option("--mutation <id>", "inject a known bug, by name or number")
    .option("--defect <id>", "enable a defect of the released code; can be repeated", collect)
    .option("--faults <kinds>", `also inject these kinds of fault: ${OPTIONAL_FAULTS.join(", ")}`, faultKinds)
    .option("--no-faults", "generate workloads only, without faults or reconfigurations")
    .addOption(new Option("--calm").implies({ faults: false }).hideHelp())
    .option("--out <directory>", "directory for failing cases", parseDirectory, join("out", "fuzz"))
    .option(
      "--shrink <runs>",
      "maximum runs to shrink one case (default: 4000, or 60 for a scenario that runs functions)",
      parseInteger(1),
    )
    .option("--details", "also print how often the runs reached each situation and had each fault")
    .option("--json", "print only the result, as JSON")
    .option("--quiet", "hide progress")
    .addHelpText("after", HELP)
    .action(async (scenario, options) => finish(await fuzz(services, scenario, options)));
}

async function fuzz(services: Services, scenario: string | undefined, given: FuzzOptions): Promise<number> {
  if (given.variant !== undefined && scenario === undefined)
    throw new InputError("--variant needs a scenario, but none was given");
  const { runFuzzSession } = await import("./session.ts");
  if (scenario !== undefined) {
    const loaded = await scenarioNamed(services, scenario, given);
    const { variantsPlan } = await import("./variants-plan.ts");
    return runFuzzSession(variantsPlan(loaded, scenario, given), given);
  }
  const { campaignPlan } = await import("./campaign-plan.ts");
  if (given.system === undefined && (given.load ?? []).length > 0)
    printToStderr(
      "warning: this campaign tests the built-in system boki. To test a system from --load, add --system NAME.\n",
    );
  return runFuzzSession(campaignPlan({ ...given, seed: given.seed ?? 1 }), given);
}

async function scenarioNamed(
  services: Services,
  name: string,
  { set = [], variant }: FuzzOptions,
): Promise<AnyScenario> {
  const { loadAny } = await import("../../../scenarios/systems/load.ts");
  const file = await scenarioFile(services, name, { set, variant });
  return loadAny(await readInput(file), file, { set, ...(variant !== undefined && { variant }) });
}

function profile(text: string): string {
  if (text !== "intended" && text !== "published") {
    throw new InvalidArgumentError("Expected intended or published.");
  }
  return text;
}

/** Parses a comma-separated list. The option can be repeated. */
function faultKinds(text: string, previous: FuzzOptions["faults"]): readonly OptionalFault[] {
  const kinds = text.split(",").map((each) => each.trim());
  if (!kinds.every(isOptionalFault)) {
    throw new InvalidArgumentError(
      `Expected a comma-separated list of ${OPTIONAL_FAULTS.join(", ")}. These are added to the system's usual faults. A system declares crashes with mayCrash.`,
    );
  }
  return [...new Set([...(previous || []), ...kinds])];
}

const collect = (id: string, previous: readonly string[] = []): readonly string[] => [...previous, id];
