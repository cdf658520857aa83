/** The page that lists the shipped scenarios, grouped by system. */

import { basename } from "node:path";
import {
  type CatalogueEntry,
  catalogue,
  FIRST_SCENARIOS,
  systemIn,
} from "../../scenarios/format/catalogue.ts";
import { approximateTime } from "../../scenarios/format/catalogue-record.ts";
import { type GeneratedFile, page, plain, table } from "./markdown.ts";

export const CATALOGUE_PAGE: GeneratedFile = { file: "docs/reference/catalogue.md", text: cataloguePage };

function cataloguePage(): string {
  const entries = catalogue().map((entry) => ({ ...entry, system: systemIn(entry) }));
  const systems = [...new Set(entries.map(({ system }) => system))].sort();
  return page(
    "Scenario catalogue",
    "the YAML files and catalogue-record.json in scenarios/",
    `These scenarios ship with bokisim. Run one with \`npx bokisim run NAME\`, or copy it with \`npx bokisim init NAME\`. The
comment at the top of a file explains what the scenario shows. A scenario that compares several systems is listed
under the system that its \`system\` field names.`,
    `The times are rounded CPU times of \`bokisim run NAME --jobs 1 --no-cache\` on an AMD EPYC virtual machine. Variants and
replications run in parallel, so several cores can shorten the wait. Many scenarios have one replication to stay short. Add
\`--set replications=4\` for confidence intervals.`,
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
    ["scenario", "CPU time", "summary"],
    entries.map(({ name, summary, file, cpuSeconds }) => [
      `[${name}](../../scenarios/${basename(file)})`,
      approximateTime(cpuSeconds),
      plain(summary),
    ]),
  );
