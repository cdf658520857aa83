/** Every built-in scenario loads with the overrides that an earlier release accepted. `npm run record-overrides` stores them. */

import { load } from "bokisim";
import { expect, test } from "vitest";
import { storedOverrides } from "../../build/compatibility/stored.ts";

const byScenario = new Map<string, Map<string, string>>();
for (const version of storedOverrides.versions())
  for (const [name, lines] of Object.entries(storedOverrides.read(version))) {
    if (!byScenario.has(name)) byScenario.set(name, new Map());
    for (const set of lines) byScenario.get(name).set(JSON.stringify(set), version);
  }

test.each([...byScenario])("%s", (name, versions) => {
  const rejected = [...versions].flatMap(([set, version]) => {
    try {
      load(name, { set: JSON.parse(set) });
      return [];
    } catch (error) {
      return `${version} accepted ${set}, but: ${error.message}`;
    }
  });
  expect(rejected).toEqual([]);
  expect(versions.size).toBeGreaterThan(1);
});
