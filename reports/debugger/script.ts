/** The page's script. In the package, build/prebuilt-scripts.ts replaces this module with its result. */

import { type Script, scriptOf } from "../render/browser-script.ts";

export const debuggerScript: () => Promise<Script> = scriptOf(new URL("browser/main.ts", import.meta.url));
