/** Writes command-line overrides into a scenario's text, because the text is the page's only state. */

import { parse } from "yaml";
import { readSetting } from "../scenarios/format/settings.ts";
import { applyOverride, loadAny, type Overrides } from "../scenarios/systems/load.ts";
import { keptEntries } from "../scenarios/systems/outdated-checks.ts";
import { withFields } from "./edits.ts";

/**
 * Returns a scenario without variants that runs as the chosen variant does, or else as the first. Throws
 * `ScenarioError` if the scenario or an override is invalid.
 */
export function flatten(text: string, file: string, overrides: Overrides): string {
  const scenario = loadAny(text, file, overrides);
  const [variant] = scenario.variants;
  const original = parse(text) as Record<string, unknown>;
  // JSON makes a tree: an override must not reach another field through an alias.
  const content = JSON.parse(JSON.stringify(original)) as Record<string, unknown>;
  if (overrides.seed !== undefined) content.seed = overrides.seed;
  for (const setting of overrides.set.map(readSetting))
    if (setting.ok) applyOverride(content, setting.path, setting.value);
  for (const [path, value] of Object.entries(variant?.settings ?? {})) applyOverride(content, path, value);
  // The new text has no overrides, so an entry that they have outdated would be an error in it.
  Object.assign(content, keptEntries(content, variant?.scenario ?? scenario));
  delete content.variants;
  delete content.sweep;
  const changed = [...new Set([...Object.keys(original), ...Object.keys(content)])].filter(
    (field) => JSON.stringify(original[field]) !== JSON.stringify(content[field]),
  );
  if (changed.length === 0) return text;
  return withFields(
    text,
    changed.map((field) => [[field], content[field]]),
  );
}
