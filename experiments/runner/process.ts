/** The entry point of a child process that executes tasks for its parent (processes.ts). */

import type { MessagePort } from "node:worker_threads";
import type { TaskMessage } from "./on-thread.ts";
import type { ChildMessage, ChildRequest } from "./processes.ts";
import { pack } from "./queue/serialize.ts";

const parent = process.ppid;
/** Ignores send errors: if the parent is gone, the `disconnect` handler ends this process. */
const answer = (what: ChildMessage): void => void process.send!(what, () => {});

const port = {
  postMessage(progress: unknown) {
    // A busy process receives no events, so it must poll to notice that its parent has died.
    if (process.ppid !== parent) process.exit();
    answer({ progress });
  },
  close() {},
} as unknown as MessagePort;

process.on("message", async ({ module, ...handed }: ChildRequest) => {
  try {
    const loaded = (await import(module)) as { default: (handed: TaskMessage<unknown>) => Promise<unknown> };
    const result = await loaded.default({ ...handed, port });
    answer({ result: pack(result) });
  } catch (error) {
    const { message, stack, code } = error as NodeJS.ErrnoException;
    answer({ thrown: { message, stack, code } });
  }
});
// Terminals and service managers signal the whole process group. The parent decides when this process stops.
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => {});
process.on("disconnect", () => process.exit());
