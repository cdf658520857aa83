/** `npm run gallery` takes too long for a test, so this checks that its page and its figures agree. */

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { experimentsIn, GALLERY_PAGE } from "../../build/gallery/commands.ts";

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
