/** The example system as a user would have it: a module in a file, and a scenario for it. */

import { readFileSync } from "node:fs";
import { stripTypeScriptTypes } from "node:module";

const KIT = readFileSync(new URL("kit.ts", import.meta.url), "utf8")
  .replaceAll(/"[./]+api\/histories\.ts"/g, '"bokisim/histories"')
  .replaceAll(/"[./]+models\/system\/[\w/-]+\.ts"/g, '"bokisim/system"')
  .replaceAll(/"[./]+sim\/\w+\.ts"/g, '"bokisim/kernel"');

/** A module whose default export is the system. */
export const PROGRAM = `${KIT}export default register;\n`;
/** The same module in JavaScript. */
export const PROGRAM_IN_JAVASCRIPT = stripTypeScriptTypes(PROGRAM);

export const SCENARIO = `
system: register
name: mine
warmup: 10ms
duration: 50ms
replications: 1
workload:
  - { name: all, arrival: { closedLoop: { clients: 1, think: 1ms } }, mix: { write: 50%, read: 50% } }
`;
