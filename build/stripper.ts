/**
 * Shrinks sucrase, which strips types from programs for the play page and where Node cannot: drops unused
 * parts and minifies.
 */

import type { Plugin } from "rolldown";
import { minifySync } from "rolldown/utils";

const LIBRARY = /\bnode_modules\/sucrase\//;
/** bokisim does not use JSX, Flow, downlevelling, source maps or option checks. */
const LEFT_OUT =
  /\/(?:(?:JSX|Flow|ReactHotLoader|ReactDisplayName|JestHoist|OptionalChainingNullish)Transformer|computeSourceMap|formatTokens|Options)\.js$/;
const NOTHING =
  "export default undefined; export const startsWithLowerCase = undefined; export const validateOptions = () => {};";

export function stripper(): Plugin {
  const isOfLibrary = (id: string): boolean => LIBRARY.test(id.replaceAll("\\", "/"));
  return {
    name: "stripper",
    load: (id) => (isOfLibrary(id) && LEFT_OUT.test(id.replaceAll("\\", "/")) ? NOTHING : undefined),
    renderChunk(code, { fileName, moduleIds }) {
      if (!moduleIds.some(isOfLibrary)) return undefined;
      return { code: minifySync(fileName, code, { module: true, mangle: { toplevel: true } }).code };
    },
  };
}
