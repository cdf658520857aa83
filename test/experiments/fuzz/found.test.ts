/** What campaigns have found wrong in the models, each as the small case that showed it. All of it has been put right. */

import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { runCase } from "../../../scenarios/cases/run-case.ts";
import { openCase } from "../../../scenarios/systems/open-case.ts";

const FOLDER = "test/experiments/fuzz/found";

for (const file of readdirSync(FOLDER).sort()) {
  test(`${file.replace(".yaml", "").replaceAll("-", " ")} breaks nothing any more`, () => {
    const { system, case: subject } = openCase(readFileSync(`${FOLDER}/${file}`, "utf8"), file);
    expect(runCase(system, subject).failures).toEqual([]);
  });
}
