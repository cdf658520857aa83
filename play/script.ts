/** The page's two scripts. In the package, build/prebuilt-scripts.ts replaces this module with its results. */

import { type Script, scriptOf } from "../reports/render/browser-script.ts";

export const playScript: () => Promise<Script> = scriptOf(new URL("browser/main.ts", import.meta.url));

export const workerScript: () => Promise<Script> = scriptOf(new URL("worker/main.ts", import.meta.url));
