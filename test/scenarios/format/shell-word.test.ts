import { execFileSync } from "node:child_process";
import fc from "fast-check";
import { expect, test } from "vitest";
import { shellWord } from "../../../scenarios/format/shell-word.ts";

test("a shell reads every quoted word back unchanged", () => {
  const word = fc.string({
    unit: fc.constantFrom(..."a b'\"$`\\\n\t#*~!;é日{"),
    minLength: 1,
    maxLength: 12,
  });
  const words = fc.sample(word, { numRuns: 300, seed: 1 });
  const read = execFileSync("bash", ["-c", `printf '%s\\0' ${words.map(shellWord).join(" ")}`], {
    encoding: "utf8",
    env: { ...process.env, LC_ALL: "C.UTF-8" },
  });
  expect(read.split("\0").slice(0, -1)).toEqual(words);
  expect(shellWord("out/fuzz/R1-seed1-run17.yaml")).toBe("out/fuzz/R1-seed1-run17.yaml");
});
