/** The generated pages, the JSON Schemas and the sample output of the tutorials match the code. */

import { describe, expect, test } from "vitest";
import { FIELD_PAGES } from "../../build/docs/fields.ts";
import { GENERATED_FILES } from "../../build/docs/generated-files.ts";
import { read } from "../../build/docs/markdown.ts";
import { withSamples } from "../../build/docs/samples.ts";

test.each(GENERATED_FILES)(
  "$file is up to date (run `npm run docs` if not)",
  { timeout: 600_000 },
  async ({ file, text }) => {
    expect(read(file)).toBe(await text());
  },
);

test.each(FIELD_PAGES)("$file describes every field", ({ file }) => {
  const rows = read(file)
    .split("\n")
    .filter((line) => line.startsWith("| `"));
  expect(rows.length).toBeGreaterThan(5);
  expect(rows.filter((row) => /^\s*\|?$/.test(row.split(" | ")[3] ?? "no such column"))).toEqual([]);
});

describe("the commands of a tutorial", () => {
  const block = (mark, body) => `<!-- ${mark} -->\n\`\`\`\n${body}\n\`\`\`\n`;
  const invalid = block("file: a.yaml", "name: a\nduration: 1s");
  const rest = block("append: a.yaml", "workload: [{ name: w, arrival: { closedLoop: { clients: 1 } } }]");
  const validate = block("run", "npx bokisim validate a.yaml  # a comment");

  test("see the files of the page and replace stale output", () => {
    const page = withSamples(invalid + rest + validate + block("output", "stale"));
    expect(page).not.toContain("stale");
    expect(page.split("<!-- output -->")[1]).toContain("a.yaml");
  });

  test("fail if a diff no longer matches the source", () => {
    expect(() => withSamples(block("edit: sim/units.ts", "-no such line\n+another"))).toThrow(
      /does not match/,
    );
  });

  test("fail if the exit status is not the expected one", () => {
    expect(() => withSamples(invalid + validate)).toThrow(/exited with 2/);
  });
});
