/**
 * Preloaded into a command, whose CPU seconds it writes to file descriptor 3. Node has no API for the CPU time
 * of a child process.
 */

import { writeSync } from "node:fs";
import { isMainThread } from "node:worker_threads";

// Worker threads inherit `--import`, and the process's usage already includes theirs.
if (isMainThread) {
  process.on("exit", () => {
    const { user, system } = process.cpuUsage();
    writeSync(3, String((user + system) / 1e6));
  });
}
