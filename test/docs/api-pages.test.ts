/**
 * The API reference agrees with what the package does at run time. These tests read the pages, not the
 * generator's data. generated.test.ts checks that the pages are up to date.
 */

import { marked, type Token } from "marked";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { ENTRY_POINTS } from "../../build/docs/api/exports.ts";
import { read } from "../../build/docs/markdown.ts";

/** Returns the content of each section of a page, by its heading without backticks. */
function sectionsOf(page: string): Map<string, Token[]> {
  const sections = new Map<string, Token[]>();
  let tokens: Token[] = [];
  for (const token of marked.lexer(read(`docs/reference/api/${page}`))) {
    if (token.type === "heading" && token.depth <= 3) {
      tokens = [];
      sections.set(token.text.replaceAll("`", ""), tokens);
    } else if (token.type !== "space" && token.type !== "heading") tokens.push(token);
  }
  return sections;
}

const PAGES = new Map(ENTRY_POINTS.map(({ page }) => [page, sectionsOf(page)]));
const section = (page: string, heading: string): Token[] => PAGES.get(page)!.get(heading) ?? [];

/** Returns the cells of a section's first table. */
function rowsOf(tokens: readonly Token[]): string[][] {
  const rows: { text: string }[][] = tokens.find((each) => each.type === "table")?.rows ?? [];
  return rows.map((row) => row.map(({ text }) => text.replaceAll("`", "")));
}

const namesOf = (tokens: readonly Token[]): string[] => rowsOf(tokens).map(([name]) => name.replace("?", ""));
const codeOf = (tokens: readonly Token[]): string[] =>
  tokens.flatMap((each) => (each.type === "code" ? [each.text] : []));
const moduleOf = (page: string) => import(`../../${ENTRY_POINTS.find((each) => each.page === page)!.file}`);

function kindOf(value: unknown): string {
  if (typeof value !== "function") return "const";
  return String(value).startsWith("class") ? "class" : "function";
}

describe.each(ENTRY_POINTS)("the page of $module", ({ page }) => {
  const headings = [...PAGES.get(page)!.keys()];

  test("has exactly the values that the module exports", async () => {
    const deprecated = namesOf(section(page, "Deprecated names"));
    const exported = Object.entries(await moduleOf(page))
      .filter(([name]) => !deprecated.includes(name))
      .map(([name, value]) => `${kindOf(value)} ${name}`);
    expect(headings.filter((each) => /^(function|class|const) /.test(each)).sort()).toEqual(exported.sort());
  });

  test("has a doc comment for every export", () => {
    const exported = headings
      .slice(0, headings.indexOf("Supporting types"))
      .filter((each) => /^[a-z]/.test(each));
    expect(exported.length).toBeGreaterThan(20);
    expect(exported.filter((each) => section(page, each)[0].type !== "paragraph")).toEqual([]);
  });

  test("shows nothing that is marked as internal", () => {
    expect(read(`docs/reference/api/${page}`).match(/.*@internal/g)).toBeNull();
  });
});

/** Passes an unknown option, and reads the accepted ones from the warning or error. */
async function acceptedBy(call: (options: object) => unknown): Promise<string[]> {
  const messages: unknown[] = [];
  const spy = vi.spyOn(process, "emitWarning").mockImplementation((warning) => void messages.push(warning));
  onTestFinished(() => spy.mockRestore());
  try {
    await call({ askedByTheApiPages: true });
  } catch (error) {
    // The other arguments are invalid, so that nothing is simulated.
    messages.push(error);
  }
  return /its options are: (.*)/.exec(messages.join("\n"))![1].split(", ");
}

/** Accepted at run time, but marked `@internal`. */
const INTERNAL = ["workers"];

test.each([
  ...["simulate", "compare", "sweep", "capacity", "explain", "spaceTime", "states", "fuzz", "explore"].map(
    (name) => ({ page: "bokisim.md", name, before: [""] }),
  ),
  { page: "bokisim.md", name: "report", before: [undefined, undefined] },
  { page: "bokisim.md", name: "clusters", before: [] },
  { page: "testing.md", name: "checkEveryFault", before: [{}, () => {}] },
  { page: "histories.md", name: "check", before: [undefined, undefined] },
  { page: "histories.md", name: "checkTransactions", before: [undefined] },
  { page: "kernel.md", name: "installFaults", before: [undefined, undefined] },
])("$name describes exactly the options that it accepts", async ({ page, name, before }) => {
  const module = await moduleOf(page);
  const accepted = await acceptedBy((options) => module[name](...before, options));
  const listed = namesOf(section(page, `function ${name}`)).filter((each) => !each.includes("."));
  expect(listed.sort()).toEqual(accepted.filter((each) => !INTERNAL.includes(each)).sort());
  expect(rowsOf(section(page, `function ${name}`)).filter(([, , description]) => !description)).toEqual([]);
});

test("a function has all of its overloads, the general one first", () => {
  const signatures = codeOf(section("bokisim.md", "function simulate"));
  expect(signatures).toHaveLength(5);
  expect(signatures[0]).toContain("Promise<ScenarioResult>");
});

test("a signature has the actual type arguments", () => {
  expect(codeOf(section("system.md", "function onOff"))[0]).toContain("byDefault: boolean");
});

test("a type keeps the alias that gives its unit", () => {
  expect(codeOf(section("system.md", "function sleep"))[0]).toContain(": Nanos");
});

test("an option is optional if the function gives it a default", () => {
  const options = Object.fromEntries(rowsOf(section("bokisim.md", "function states")));
  expect(options).toMatchObject({ node: "string", "replication?": "number" });
});
