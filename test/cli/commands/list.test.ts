import { expect, test } from "vitest";
import { FIRST_SCENARIOS } from "../../../scenarios/format/catalogue.ts";
import { command } from "../command.ts";

test("list starts with the ten scenarios for a newcomer, and has one line for every scenario", async () => {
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
