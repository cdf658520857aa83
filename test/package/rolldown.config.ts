/** A faster build for tests: no type declarations, licences or compression. */

import type { RolldownOptions } from "rolldown";
import { drawing } from "../../build/drawing.ts";
import { placed } from "../../build/placed.ts";
import { prebuiltScripts } from "../../build/prebuilt-scripts.ts";
import options from "../../build/rolldown.config.ts";
import { stripper } from "../../build/stripper.ts";

const built: RolldownOptions = {
  ...options,
  plugins: [drawing(), prebuiltScripts("fast"), placed("plain"), stripper()],
};

export default built;
