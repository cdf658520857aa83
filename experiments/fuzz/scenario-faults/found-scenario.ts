/**
 * Writes a finding of a fault search as a scenario: the failing variant, with the faults that make it fail.
 */

import { relative } from "node:path";
import { fileNamed } from "../../../scenarios/format/files/paths.ts";
import { readSource } from "../../../scenarios/format/files/source.ts";
import { yamlText } from "../../../scenarios/format/files/yaml-text.ts";
import { FILE_PATHS } from "../../../scenarios/format/replay/fields.ts";
import { applySetting, readSetting } from "../../../scenarios/format/settings.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";
import { settingsOf } from "./fault-space.ts";
import type { FoundTrial } from "./search.ts";

/**
 * Returns the scenario's YAML. The paths of its application and recordings are made relative to `directory`,
 * where the file will be saved.
 */
export function scenarioText(
  { space, trial }: Pick<FoundTrial, "space" | "trial">,
  name: string,
  directory: string,
  heading: readonly string[],
): string {
  const { text, file, overrides } = space;
  const content = structuredClone(readSource(text, file).source.value) as Record<string, unknown>;
  for (const setting of settingsOf(space, loadAny(text, file, overrides), trial)) {
    const read = readSetting(setting);
    if (read.ok) applySetting(content, read.path, read.value);
  }
  const { variants, sweep, replications, seed, faults, operationFaults, heal, application, ...rest } =
    content;
  const moved = (path: unknown): string => relative(directory, fileNamed(String(path), file));
  for (const { arrival } of rest.workload as { arrival: { file?: string | Record<string, unknown> } }[]) {
    const recording: Record<string, unknown> | undefined =
      typeof arrival.file === "string" ? { path: arrival.file } : arrival.file;
    if (recording === undefined) continue;
    const paths = FILE_PATHS.flatMap((field) =>
      field in recording ? [[field, moved(recording[field])]] : [],
    );
    arrival.file = { ...recording, ...Object.fromEntries(paths) };
  }
  const applicationFile = application === undefined ? {} : { application: moved(application) };
  const broken = { ...(trial.faults.length > 0 && { faults }), operationFaults, heal };
  return yamlText({ ...rest, name, seed, ...applicationFile, ...broken }, heading);
}
