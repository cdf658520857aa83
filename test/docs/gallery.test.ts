/** `npm run gallery` takes too long for a test, so this checks that its pages, figures and generators agree. */

import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { TABLES } from "../../build/gallery/claims.ts";
import { experimentsIn, GALLERY_PAGE } from "../../build/gallery/commands.ts";
import { sensitivityTable } from "../../build/gallery/sensitivity.ts";
import { STUDIES } from "../../build/gallery/studies.ts";
import { type Values, valuesFrom } from "../../build/gallery/values.ts";
import type { ScenarioResult } from "../../experiments/result/result.ts";
import { variantsOf } from "../../scenarios/format/variants.ts";
import { loadAny } from "../../scenarios/systems/load.ts";

const page = readFileSync(GALLERY_PAGE, "utf8");
const experiments = experimentsIn(page);

test("each experiment has one figure, and says how well it agrees with a published curve", () => {
  const files = experiments.map(({ figure }) => `${figure}.svg`);
  expect([...page.matchAll(/\(\.\.\/images\/gallery\/(.+)\)/g)].map(([, file]) => file)).toEqual(files);
  expect(readdirSync("docs/images/gallery").sort()).toEqual(files.toSorted());
  expect(page.match(/^\*\*(Agreement:\*\* \d+ of \d+|No published curve:\*\* \w)/gm)).toHaveLength(
    files.length,
  );
  const drawn = files.filter((file) =>
    readFileSync(`docs/images/gallery/${file}`, "utf8").includes(">measured<"),
  );
  expect(page.match(/^\*\*Agreement:/gm)).toHaveLength(drawn.length);
});

test.each(experiments)(
  "$figure plots what its commands write, from built-in scenarios or an example",
  ({ example, simulations, plot }) => {
    expect(plot.filter((each) => each.startsWith("out/"))).toEqual(
      simulations.map(({ directory }) => directory),
    );
    for (const { args } of simulations)
      expect(
        existsSync(example ? `examples/${example}/${args[1]}` : `scenarios/${args[1]}.yaml`),
        args[1],
      ).toBe(true);
  },
);

test.each([...new Set(Object.values(TABLES).map((each) => each.page))])(
  "%s has one block for each of its generators",
  (file) => {
    const blocks = [...readFileSync(file, "utf8").matchAll(/<!-- generated: (.+) -->/g)].map(
      ([, name]) => name,
    );
    const generators = Object.keys(TABLES).filter((name) => TABLES[name]!.page === file);
    expect(blocks.sort()).toEqual(generators.sort());
  },
);

test.each(Object.entries({ ...STUDIES, sensitivityTable }))(
  "%s names existing scenarios, variants and fields",
  (_, build) => {
    const check: Values =
      (scenario) =>
      (variant, ...set) => {
        const file = `scenarios/${scenario}.yaml`;
        const variants = variantsOf(loadAny(readFileSync(file, "utf8"), file, { set }));
        expect(variants.map(({ name }) => name)).toContain(variant);
        return 1;
      };
    build(check);
  },
);

test("the study of network distance equals a fresh run, and a missing value is an error", () => {
  const args = ["cli/bokisim.ts", "run", "logs-apart", "--json", "--quiet", "--no-cache", "--jobs", "1"];
  const result: ScenarioResult = JSON.parse(
    execFileSync(process.execPath, args, { encoding: "utf8", maxBuffer: Infinity }),
  );
  const values = valuesFrom(() => result);
  const study = TABLES.studyDistance!;
  expect(readFileSync(study.page, "utf8")).toContain(study.build(values));
  expect(() => values("logs-apart", "append.p50")("Paxos")).toThrow("Paxos");
  expect(() => values("logs-apart", "pop.count")("Raft, way=30us")).toThrow("pop.count");
});
