/**
 * Makes the package render charts with the Vega bundles that it already ships for browsers, to save space.
 */

import type { Plugin } from "rolldown";

const FILES: Readonly<Record<string, string>> = {
  vega: "vega.min.cjs",
  "vega-lite": "vega-lite.min.cjs",
};
/** The exports that the renderer uses. */
const NAMES: Readonly<Record<string, readonly string[]>> = {
  vega: ["View", "Warn", "parse", "resetSVGDefIds", "textMetrics"],
  "vega-lite": ["compile"],
};
const PREFIX = "\0drawing:";

export function drawing(): Plugin {
  return {
    name: "drawing",
    resolveId: (id) => (id in FILES ? PREFIX + id : undefined),
    load(id) {
      if (!id.startsWith(PREFIX)) return undefined;
      const library = id.slice(PREFIX.length);
      return `import { createRequire } from "node:module";
export const { ${NAMES[library]!.join(", ")} } = createRequire(import.meta.url)("./libraries/${FILES[library]}");`;
    },
  };
}
