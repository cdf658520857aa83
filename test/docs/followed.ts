import { expect } from "vitest";
import { read } from "../../build/docs/markdown.ts";
import { followPage } from "../../build/docs/tutorials/follow.ts";

/** Runs a page's commands with the given package, and checks the page and its images against the results. */
export function expectUpToDate(page: string, installed: string): void {
  for (const [file, text] of Object.entries(followPage(page, installed)))
    expect(read(file), `${file} is stale; run \`npm run docs -- ${page}\``).toBe(text);
}
