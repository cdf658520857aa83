import { stripVTControlCharacters } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { catalogue, FIRST_SCENARIOS } from "../../../scenarios/format/catalogue.ts";
import { command } from "../command.ts";

test("in a pipe, list starts with the ten scenarios for a newcomer, and has one line for every scenario", async () => {
  const { out } = await command(".", ["list"]);
  const names = out
    .trimEnd()
    .split("\n")
    .map((line) => line.split(" ")[0]);
  const entries = JSON.parse((await command(".", ["list", "--json"])).out);
  expect(names.slice(0, 10)).toEqual(FIRST_SCENARIOS);
  expect(out).toMatch(/^quickstart +\d+ s {2}The /);
  expect(names.toSorted()).toEqual(entries.map(({ name }) => name).sort());
});

test.each([60, 80, 132])("list fits a terminal of %d columns, and ends with the ten", async (columns) => {
  const { isTTY, columns: before } = process.stdout;
  onTestFinished(() => void Object.assign(process.stdout, { isTTY, columns: before }));
  Object.assign(process.stdout, { isTTY: true, columns });
  const out = stripVTControlCharacters((await command(".", ["list"])).out);
  expect(out.split("\n").filter(({ length }) => length > columns)).toEqual([]);
  const namesIn = (text) => text.match(/(?<=^ {2})\S+/gm);
  expect(namesIn(out).sort()).toEqual(
    catalogue()
      .map(({ name }) => name)
      .sort(),
  );
  const unwrapped = out.replaceAll(/\s+/g, " ");
  for (const { summary } of catalogue()) expect(unwrapped).toContain(summary);
  const end = out.slice(out.indexOf("Start with these"));
  expect(namesIn(end)).toEqual(FIRST_SCENARIOS);
  if (columns >= 80) expect(end.split("\n").length).toBeLessThanOrEqual(24);
});
