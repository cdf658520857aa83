/** Every section of the manual that a code comment cites exists under that title. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";

const REFERENCE = /(docs\/[\w/-]+\.md), "([^"]+)"/g;
const HEADING = /^#+ (.+)$/gm;

function sourcesIn(folder: string): string[] {
  return readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".ts"))
    .map((name) => join(folder, name));
}

/** Returns a file's text with the lines of each comment joined. */
function unwrapped(path: string): string {
  return readFileSync(path, "utf8").replaceAll(/\n\s*(\*|\/\/) /g, " ");
}

function sectionsOf(page: string): string[] {
  return [...readFileSync(page, "utf8").matchAll(HEADING)].map(([, title]) => title!.replaceAll("`", ""));
}

describe("sections that the code cites", () => {
  const references = ["api", "sim", "models", "scenarios", "experiments", "reports", "play", "cli"]
    .flatMap(sourcesIn)
    .flatMap((path) =>
      [...unwrapped(path).matchAll(REFERENCE)].map(([, page, title]) => ({ path, page, title })),
    );

  test("the search finds citations", () => {
    expect(references.length).toBeGreaterThan(8);
  });

  test.each([...new Set(references.map(({ page }) => page!))])("exist in %s", (page) => {
    const sections = sectionsOf(page);
    const missing = references.filter((each) => each.page === page && !sections.includes(each.title!));
    expect(missing).toEqual([]);
  });
});
