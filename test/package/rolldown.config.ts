/** A faster build for tests: no type declarations, licences or compression. */

import type { RolldownOptions } from "rolldown";
import { prebuiltDebugger } from "../../build/debugger-script.ts";
import { drawing } from "../../build/drawing.ts";
import { placed } from "../../build/placed.ts";
import options from "../../build/rolldown.config.ts";
import { stripper } from "../../build/stripper.ts";

const built: RolldownOptions = {
  ...options,
  plugins: [drawing(), prebuiltDebugger(), placed("plain"), stripper()],
};

export default built;
