/**
 * Executes each task in a separate child process. A task that crashes or runs out of memory then kills only
 * its own process, and it is clear which task was responsible.
 */

import { type ChildProcess, fork } from "node:child_process";
import { fileURLToPath } from "node:url";
import type { StoredRecordings } from "../../models/system/replay/recording-store.ts";
import { loadedPrograms } from "../../scenarios/programs/programs.ts";
import { builtVersion } from "./code-version.ts";
import type { PackedResult, SerializedError } from "./queue/serialize.ts";
import { compiledEnvironment } from "./start-thread.ts";
import type { TaskOptions } from "./workers.ts";

/** A task, as sent to a child process. */
export interface ChildRequest {
  readonly module: string;
  readonly task: unknown;
  readonly code: string | undefined;
  readonly programs: ReturnType<typeof loadedPrograms>;
  readonly recordings: StoredRecordings | undefined;
}

/** A message from a child process: progress, and finally a result or an error. */
export type ChildMessage =
  { readonly progress: unknown } | PackedResult | { readonly thrown: SerializedError };

/** A child process exited unexpectedly during a task. */
export class ProcessLost extends Error {
  override readonly name = "ProcessLost";
}

export interface Processes {
  /**
   * Runs a task of the module. Rejects with the module's error, with `ProcessLost`, or with the signal's
   * reason.
   */
  run(
    module: URL,
    task: unknown,
    taskOptions: TaskOptions<unknown> & { readonly recordings?: StoredRecordings },
  ): Promise<PackedResult>;
  /** Stops the idle processes. */
  close(): void;
}

export function processes(): Processes {
  const waiting: ChildProcess[] = [];
  const take = (): ChildProcess => {
    const child = waiting.pop();
    if (child === undefined) return startProcess();
    // An idle process may have been killed.
    return child.connected ? child : take();
  };
  return {
    run: (module, task, { signal, onProgress, recordings }) =>
      new Promise((resolve, reject) => {
        const child = take();
        const end = (): void => {
          child.removeAllListeners();
          signal?.removeEventListener("abort", stop);
        };
        const fail = (error: unknown): void => {
          end();
          child.on("error", () => {}).kill("SIGKILL");
          reject(error);
        };
        const stop = (): void => fail(signal!.reason);
        child.on("message", (answer: ChildMessage) => {
          if ("progress" in answer) return onProgress?.(answer.progress);
          end();
          if ("result" in answer) {
            waiting.push(child);
            return resolve(answer);
          }
          child.disconnect();
          reject(Object.assign(new Error(answer.thrown.message), answer.thrown));
        });
        child.on("error", fail);
        child.on("exit", (status, reason) =>
          fail(new ProcessLost(`its process ended with ${reason ?? `status ${status}`}`)),
        );
        if (signal?.aborted) return stop();
        signal?.addEventListener("abort", stop);
        const order: ChildRequest = {
          module: module.href,
          task,
          code: builtVersion(),
          programs: loadedPrograms(),
          recordings,
        };
        child.send(order, (error) => {
          // The process was killed before its exit event arrived.
          if (error) fail(new ProcessLost("its process ended before it received the task"));
        });
      }),
    close() {
      for (const child of waiting.splice(0)) if (child.connected) child.disconnect();
    },
  };
}

function startProcess(): ChildProcess {
  return fork(fileURLToPath(new URL("./process.ts", import.meta.url)), {
    env: compiledEnvironment(),
    serialization: "advanced",
    // Discards what user programs print to stdout.
    stdio: ["ignore", "ignore", "inherit", "ipc"],
  });
}
