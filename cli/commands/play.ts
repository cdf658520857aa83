/** `bokisim play`: writes a page that runs the simulator live in a browser. */

import { join } from "node:path";
import type { Command } from "@commander-js/extra-typings";
import { writeOwnFile } from "../../scenarios/format/files/own-files.ts";
import { InputError } from "../../scenarios/format/input-error.ts";
import { EXIT_CODES_HELP, EXIT_INTERRUPTED, EXIT_OK } from "../exit-codes.ts";
import { programFiles } from "../load-programs.ts";
import { defaultDirectory, prepareOutput, print } from "../output.ts";
import { scenarioFile } from "../scenario-file.ts";
import type { Services } from "../services.ts";
import { collectSetting, parseDirectory } from "../values.ts";

interface Options {
  readonly set?: readonly string[] | undefined;
  readonly variant?: string | undefined;
  readonly out?: string | undefined;
}

const PAGE = "play.html";

const HELP = `
Writes ${PAGE} to the output directory. The page is one self-contained file that works offline. In it,
you can watch the cluster, inject faults, change settings, and download a scenario that "bokisim run"
reproduces.

Examples:
  bokisim play                           a small Boki cluster, with a guided tour
  bokisim play raft --set seed=7         a built-in scenario
  bokisim play crash.yaml --out site     your scenario
  bokisim play tpc.yaml --load tpc.mts   your own protocol
${EXIT_CODES_HELP}`;

export function addPlay(program: Command, services: Services, finish: (status: number) => void): void {
  program
    .command("play")
    .summary("write a page that runs the simulator live in a browser")
    .description("Write a page that runs the simulator live in a browser.")
    .argument("[file]", "scenario file or built-in scenario name (default: a guided tour)")
    .option("--set <path=value>", "override a scenario field; can be repeated", collectSetting)
    .option("--variant <name>", "variant of the scenario to play (default: the first)")
    .option(
      "--out <directory>",
      "output directory (default: out/<scenario name>, or out/play)",
      parseDirectory,
    )
    .addHelpText("after", HELP)
    .action(async (file, options) => finish(await play(services, file, options)));
}

async function play(services: Services, name: string | undefined, options: Options): Promise<number> {
  if (name === undefined) rejectScenarioOptions(options);
  const file = name === undefined ? undefined : await scenarioFile(services, name, options);
  const [{ scenarioContent, TOUR_CONTENT }, { playPage }, { embedPrograms }] = await Promise.all([
    import("../play-content.ts"),
    import("../../play/page.ts"),
    import("../../play/programs.ts"),
  ]);
  const programs = embedPrograms(programFiles());
  const { set = [], variant } = options;
  const overrides = { set, ...(variant !== undefined && { variant }) };
  const content = file === undefined ? TOUR_CONTENT : await scenarioContent(file, overrides);
  if (content === "interrupted") return EXIT_INTERRUPTED;
  const directory = options.out ?? defaultDirectory(content.name);
  await prepareOutput(directory, [PAGE], content.reads);
  const path = join(directory, PAGE);
  await writeOwnFile(path, await playPage(content.data, programs));
  await print(`Open in a browser: ${path}\n`);
  return EXIT_OK;
}

/** Rejects the options that the tour would ignore. */
function rejectScenarioOptions({ set, variant }: Options): void {
  const [option] =
    Object.entries({ load: programFiles()[0], set, variant }).find(([, value]) => value !== undefined) ?? [];
  if (option !== undefined)
    throw new InputError(
      `--${option} needs a scenario file, as in: bokisim play my-scenario.yaml --${option} ...`,
    );
}
