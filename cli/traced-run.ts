/** Repeats a run for `explain`, `spacetime` or `replay`, with progress output and Ctrl-C handling. */

import type { TracedRunOptions } from "../experiments/explain/run-explain.ts";
import { InputError } from "../scenarios/format/input-error.ts";
import { withInterrupt } from "./interrupt.ts";
import { progressDisplay, progressStyle } from "./progress.ts";

/** `preload` starts to load the command's output code while the run advances. */
export async function tracedRun<Found>(
  name: string,
  quiet: boolean | undefined,
  run: (options: Required<TracedRunOptions>) => Promise<Found>,
  preload?: () => unknown,
): Promise<Found | "interrupted"> {
  const { ExplanationError } = await import("../scenarios/tracing/explanation.ts");
  const display = progressDisplay(progressStyle(quiet === true, process.stderr), process.stderr);
  const onProgress: TracedRunOptions["onProgress"] = (progress) => {
    display.update(progress);
    preload?.();
  };
  return withInterrupt((signal) => run({ onProgress, signal }).finally(() => display.stop())).catch(
    (error: unknown) => {
      throw error instanceof ExplanationError ? new InputError(`${name}: ${error.message}`) : error;
    },
  );
}
