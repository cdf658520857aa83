/** Prints the digests of the given scenarios as JSON. One process runs them all, to save start-up time. */

import { loadSystems, simulate } from "bokisim";

await loadSystems(["copies", "flights", "seats", "shop", "bank"].map((name) => `programs/${name}.mts`));
const digests: Record<string, string> = {};
for (const file of process.argv.slice(2)) {
  // An order takes about 170 ms on Beldi, so only chance decides whether one ends within the shop's 200 ms.
  const set = file.endsWith("shop.yaml") ? ["duration=500ms"] : [];
  const { variants, held } = await simulate(file, { jobs: 1, set });
  if (!held) throw new Error(`${file}: an invariant was violated`);
  const idle = variants.find(({ operations }) => !operations.some(({ count }) => count > 0));
  if (idle !== undefined) throw new Error(`${file}: no operation completed in ${idle.variant}`);
  digests[file] = variants.flatMap((variant) => variant.digests).join(" ");
}
console.log(JSON.stringify(digests));
