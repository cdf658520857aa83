/** The page that lists the shipped scenarios, grouped by system. */

import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { catalogue } from "../../scenarios/format/catalogue.ts";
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
    `These scenarios ship with bokisim. Run one with \`npx bokisim run NAME\`, or copy its file as a starting point. The
comment at the top of a file explains what the scenario shows. A scenario that compares several systems is listed
under the system that its \`system\` field names.`,
    ...systems.flatMap((system) => [
      `## ${system}`,
      table(
        ["scenario", "summary"],
        entries
          .filter((entry) => entry.system === system)
          .map(({ name, summary, file }) => [`[${name}](../../scenarios/${basename(file)})`, plain(summary)]),
      ),
    ]),
  );
}
