/** The guides' recipes for reading your own writes pass, and each fails with `lag` without its append. */

import { join } from "node:path";
import { checkEveryFault } from "bokisim/testing";
import { expect, test } from "vitest";
import { expectPair } from "../api/testing/failures.ts";
import { folderWith } from "../package/folder.ts";
import { programsOfPages } from "./programs.ts";

const programs = programsOfPages().flatMap((page) => page.programs);

test.each([
  [
    "balance.mts",
    ["await objects.begin()", "objects"],
    ({ objects }) => objects.write("ann", { change: "set", path: "balance", value: 5 }),
  ],
  [
    "next-job.mts",
    ["await append([SYNC], 8);", ""],
    async ({ openQueue, pushTo }) => void (await pushTo(await openQueue(1000, 4), 8, 5)),
  ],
])("%s sees the write of the previous call", async (file, [append, instead], write) => {
  const { text } = programs.find((each) => each.file === file);
  const folder = folderWith({ "fixed.mts": text, "stale.mts": text.replace(append, instead) });
  await expectPair(
    async (isFixed) => {
      const [read] = Object.values(await import(join(folder, isFixed ? "fixed.mts" : "stale.mts")));
      return checkEveryFault({ write, read }, async (cluster) => {
        const seen = await cluster
          .call("write")
          .then(() => cluster.call("read", "ann"))
          .catch(() => 5);
        expect(seen).toBe(5);
      });
    },
    ["lag"],
    80,
  );
});
