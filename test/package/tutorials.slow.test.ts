/** The commands of the tutorials work, and print what the pages show. */

import { describe, expect, onTestFinished, test } from "vitest";
import { read } from "../../build/docs/markdown.ts";
import { followPage } from "../../build/docs/tutorials/follow.ts";
import { TUTORIALS } from "../../build/docs/tutorials/pages.ts";
import { Project } from "../../build/docs/tutorials/project.ts";
import { expectUpToDate } from "../docs/followed.ts";
import { builtPackage } from "./built.ts";

test.each(TUTORIALS)("%s is up to date", { timeout: 600_000 }, (page) => {
  expectUpToDate(page, builtPackage());
});

test("the options that the testing tutorial suggests replay its bug, and expose the unsafe library", () => {
  const project = new Project(builtPackage());
  onTestFinished(() => project.remove());
  const page = read("docs/guides/testing.md");
  const [replay] = /\{ replay: ".*?" \}/.exec(page);
  const failure = () => project.run("npx vitest run shop.test.mts", 1).err;
  project.run("npx bokisim init tested-workflow", 0);
  project.edit("shop.test.mts", `-{ faults: "all" }\n+${replay}`);
  expect(failure()).toContain(/AssertionError: .*/.exec(page)[0]);
  project.edit("shop.mts", /```diff\n(.*?)^```/ms.exec(page)[1]);
  project.edit("shop.test.mts", `-${replay}\n+{ library: "unsafe" }`);
  expect(failure()).toContain("failed with one fault");
});

describe("the commands of a tutorial", () => {
  const withSamples = (page) => followPage("page.md", builtPackage(), page)["page.md"];
  const block = (mark, body) => `<!-- ${mark} -->\n\`\`\`\n${body}\n\`\`\`\n`;
  const invalid = block("file: a.yaml", "name: a\nduration: 1s");
  const rest = block("append: a.yaml", "workload: [{ name: w, arrival: { closedLoop: { clients: 1 } } }]");
  const validate = block("run", "npx bokisim validate a.yaml  # a comment");

  test("see the files of the page and replace stale output", () => {
    const page = withSamples(invalid + rest + validate + block("output", "stale"));
    expect(page).not.toContain("stale");
    expect(page.split("<!-- output -->")[1]).toContain("a.yaml");
  });

  test.each(["a.yaml: invalid", "a.yaml: valid\n...\na.yaml: valid"])(
    "fail on the wrong excerpt %j",
    (text) => {
      expect(() => withSamples(invalid + rest + validate + block("excerpt", text))).toThrow(/lacks/);
    },
  );

  test("replace a stale copy of an example, and fail if its part is gone", () => {
    expect(withSamples(block("example: figure/cuts.yaml", "stale"))).toContain(
      read("examples/figure/cuts.yaml"),
    );
    expect(() => withSamples(block('example: figure/cuts.yaml from "absent"', ""))).toThrow(/no such part/);
  });

  test("fail if a diff no longer matches its file", () => {
    expect(() => withSamples(invalid + block("edit: a.yaml", "-no such line\n+another"))).toThrow(
      /does not match/,
    );
  });

  test("fail if the exit status is not the expected one", () => {
    expect(() => withSamples(invalid + validate)).toThrow(/exited with 2/);
  });
});
