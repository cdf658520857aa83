/** The commands of the tutorials work, and print what the pages show. */

import { describe, expect, test } from "vitest";
import { TUTORIALS } from "../../build/docs/generated-files.ts";
import { read } from "../../build/docs/markdown.ts";
import { withSamples } from "../../build/docs/samples.ts";
import { builtCommand } from "./built.ts";

test.each(TUTORIALS)("%s is up to date (run `npm run docs` if not)", { timeout: 600_000 }, (file) => {
  expect(read(file)).toBe(withSamples(read(file), builtCommand()));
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
