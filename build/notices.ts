/** Collects the licences of the bundled libraries, as those licences require. */

import { readdirSync, readFileSync, realpathSync } from "node:fs";
import { join } from "node:path";
import type { Plugin } from "rolldown";

const PACKAGE = /^.*\bnode_modules\/(?:@[^/]+\/)?[^/]+/;

export function notices(): Plugin {
  return {
    name: "notices",
    generateBundle(_, bundle) {
      // A prebuilt script stands for the modules that were bundled into it (prebuilt-scripts.ts).
      const withBundled = (id: string): string[] => [id, ...(this.getModuleInfo(id)?.meta.bundled ?? [])];
      const modules = Object.values(bundle).flatMap((each) =>
        each.type === "chunk" ? each.moduleIds.flatMap(withBundled) : each.originalFileNames,
      );
      const folders = new Set(
        modules
          .flatMap((id) => PACKAGE.exec(id.replaceAll("\\", "/")) ?? [])
          .map((each) => realpathSync(each)),
      );
      const texts = [...folders].sort().map(noticeOf);
      this.emitFile({
        type: "asset",
        fileName: "THIRD-PARTY-LICENSES.txt",
        source: texts.join(`\n${"=".repeat(80)}\n\n`),
      });
    },
  };
}

function noticeOf(folder: string): string {
  const manifest = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
  const text = readdirSync(folder)
    .filter((name) => /^(licen[cs]e|copying)/i.test(name))
    .map((name) => `\n${readFileSync(join(folder, name), "utf8").trim()}\n`)
    .join("");
  const home = manifest.homepage ?? manifest.repository?.url ?? manifest.repository ?? "";
  const licences = manifest.license ?? manifest.licenses.map(({ type }: { type: string }) => type).join(", ");
  return `${manifest.name} ${manifest.version}, ${licences}\n${home}\n${text}`;
}
