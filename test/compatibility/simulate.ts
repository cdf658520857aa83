/** `node simulate.ts FILE...` runs each scenario, and prints a line with its file name and digests. */

import { simulate } from "bokisim";

for (const file of process.argv.slice(2)) {
  const { variants } = await simulate(file, { jobs: 1 });
  const empty = variants.find(({ operations }) => operations.length === 0);
  if (empty !== undefined) throw new Error(`${file}: nothing happens in ${empty.variant}`);
  console.log([file, ...variants.flatMap(({ digests }) => digests)].join(" "));
}
