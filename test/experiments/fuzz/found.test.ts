/** Regression cases: the shrunk cases of model bugs that fuzzing found. All these bugs are fixed. */

import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { runCase } from "../../../scenarios/cases/run-case.ts";
import { openCase } from "../../../scenarios/systems/open-case.ts";

const FOLDER = "test/experiments/fuzz/found";

for (const file of readdirSync(FOLDER).sort()) {
  test(`${file.replace(".yaml", "").replaceAll("-", " ")} violates no invariant`, () => {
    const { system, case: subject } = openCase(readFileSync(`${FOLDER}/${file}`, "utf8"), file);
    expect(runCase(system, subject).failures).toEqual([]);
  });
}
