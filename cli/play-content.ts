/** Prepares what `bokisim play` puts in its page. The page's only state is a scenario's text. */

import { basename, isAbsolute } from "node:path";
import { findWarmup, warmupSetting } from "../experiments/run/warmup.ts";
import { EXAMPLES } from "../play/examples.ts";
import { rejectionOf } from "../play/limits.ts";
import type { PageData } from "../play/page-data.ts";
import { flatten } from "../play/scenario-text.ts";
import { InputError } from "../scenarios/format/input-error.ts";
import type { AnyScenario } from "../scenarios/format/scenario.ts";
import { variantsOf } from "../scenarios/format/variants.ts";
import { applicationFiles, loadAny, type Overrides } from "../scenarios/systems/load.ts";
import { withInterrupt } from "./interrupt.ts";
import { programFiles } from "./load-programs.ts";
import { printToStderr } from "./output.ts";
import { readInput } from "./text.ts";
import { threadsFor } from "./workers.ts";

export interface PlayContent {
  /** Names the default output directory. */
  readonly name: string;
  readonly data: PageData;
  /** The input files, which the page must not overwrite. */
  readonly reads: readonly string[];
}

export const TOUR_CONTENT: PlayContent = {
  name: "play",
  data: { examples: EXAMPLES, hasTour: true, files: {}, programs: [] },
  reads: [],
};

/** Throws an `InputError` if the scenario is invalid or cannot run in a page. */
export async function scenarioContent(
  file: string,
  overrides: Overrides,
): Promise<PlayContent | "interrupted"> {
  const written = await readInput(file);
  const given = loadAny(written, file, overrides);
  // The page shows no measurements, so it needs neither their file nor a CSV parser.
  let text = flatten(flatten(written, file, overrides), file, { set: ["measuredFile=", "measuredVariant="] });
  let scenario = loadAny(text, file);
  // Checked before the pilot runs too, because those of a large scenario take long.
  expectPlayable({ ...scenario, detectWarmup: false }, file);
  if (given.variants.length > 1) {
    const { name } = given.variants[0]!;
    printToStderr(`The page has only the first variant, "${name}". Use --variant to select another.\n`);
  }
  if (scenario.detectWarmup) {
    printToStderr("Running a pilot to find the warm-up.\n");
    const warmup = await withInterrupt((signal) =>
      findWarmup(variantsOf(given), { jobs: threadsFor(), signal }),
    );
    if (warmup === "interrupted") return warmup;
    text = flatten(text, file, { set: [warmupSetting(warmup?.nanos ?? 0)] });
    scenario = loadAny(text, file);
    expectPlayable(scenario, file);
  }
  // A page may be published, so it must not reveal the folders of this machine.
  const files: Record<string, string> = {};
  for (const [path, application] of Object.entries(scenario.source?.applications ?? {})) {
    const name = isAbsolute(path) ? basename(path) : path;
    files[name] = application;
    if (name === path) continue;
    const applications = { [name]: application };
    text = flatten(text, file, { set: [`application=${JSON.stringify(name)}`], applications });
  }
  const { name } = scenario;
  // The page's edits are YAML, so the download of a JSON scenario is no longer JSON.
  const download = file === "-" ? "scenario.yaml" : basename(file).replace(/\.json$/i, ".yaml");
  const example = { id: name, title: name, file: download, text };
  const programs = programFiles().map((program) => basename(program));
  return {
    name,
    data: { examples: [example], hasTour: false, files, programs },
    reads: [file, ...applicationFiles(scenario, file), ...programFiles()],
  };
}

function expectPlayable(scenario: AnyScenario, file: string): void {
  const rejection = rejectionOf(scenario);
  if (rejection !== undefined) throw new InputError(`${file}: ${rejection}`);
}
