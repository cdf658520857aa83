/** The page that lists the shipped scenarios, grouped by system. */

import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { type CatalogueEntry, catalogue, FIRST_SCENARIOS } from "../../scenarios/format/catalogue.ts";
import { type GeneratedFile, page, plain, table } from "./markdown.ts";

export const CATALOGUE_PAGE: GeneratedFile = { file: "docs/reference/catalogue.md", text: cataloguePage };

function cataloguePage(): string {
  const entries = catalogue().map((entry) => ({
    ...entry,
    system: /^system: ([\w-]+)/m.exec(readFileSync(entry.file, "utf8"))?.[1] ?? "boki",
  }));
  const systems = [...new Set(entries.map(({ system }) => system))].sort();
  return page(
    "Scenario catalogue",
    "the YAML files in scenarios/",
    `These scenarios ship with bokisim. Run one with \`npx bokisim run NAME\`, or copy it with \`npx bokisim init NAME\`. The
comment at the top of a file explains what the scenario shows. A scenario that compares several systems is listed
under the system that its \`system\` field names.`,
    "## Start with these",
    tableOf(FIRST_SCENARIOS.map((name) => entries.find((entry) => entry.name === name)!)),
    ...systems.flatMap((system) => [
      `## ${system}`,
      tableOf(entries.filter((entry) => entry.system === system)),
    ]),
  );
}

const tableOf = (entries: readonly CatalogueEntry[]): string =>
  table(
    ["scenario", "summary"],
    entries.map(({ name, summary, file }) => [
      `[${name}](../../scenarios/${basename(file)})`,
      plain(summary),
    ]),
  );
