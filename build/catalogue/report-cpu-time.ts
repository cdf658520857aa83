/**
 * Writes the CPU seconds of this process to file descriptor 3 when it exits. The catalogue script preloads this
 * module into each command, because Node does not report a child process's CPU time to its parent.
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
