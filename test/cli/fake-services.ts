/**
 * Fake services for command-line tests, which simulate nothing. The scenario's text selects the behaviour:
 * `held`, `failed`, `wrong`, `defect`, `huge`, `updated`, `slow` (runs until interrupted) or `stopped` (like
 * `slow`, but returns a partial result).
 */

import type { RunOptions, Services } from "../../cli/services.ts";
import type { ScenarioResult } from "../../experiments/result/result.ts";
import type { Progress } from "../../experiments/run/replications.ts";
import { InputError } from "../../scenarios/format/input-error.ts";
import { failedResult, quickstartResult } from "../reports/fixture.ts";

export const services: Services = {
  async prepareRun() {},
  async load(text, file, options) {
    const word = text.trim();
    if (word === "wrong") throw new InputError(`${file}:1:1: unknown field wrong`);
    return {
      name: "quickstart",
      lengthNanos: 11e9,
      runs: 1,
      run: (runOptions) => runWord(word, runOptions, options.seed ?? 1, options.set),
    };
  },
  async checkApplication() {},
  async catalogue() {
    return [
      {
        name: "quickstart",
        summary: "Appends and reads on the published deployment",
        file: process.env.FAKE_QUICKSTART ?? "",
      },
      { name: "cut-interval", summary: "Append latency against the cut interval", file: "", cpuSeconds: 130 },
    ];
  },
  async schema(kind) {
    return { type: "object", title: kind };
  },
};

async function runWord(
  word: string,
  { onProgress, signal }: RunOptions,
  seed: number,
  set: readonly string[],
): Promise<ScenarioResult> {
  if (word === "huge") {
    throw Object.assign(new Error("Worker terminated"), { code: "ERR_WORKER_OUT_OF_MEMORY" });
  }
  if (word === "updated") {
    throw Object.assign(new Error("Cannot find module 'report.js'"), { code: "ERR_MODULE_NOT_FOUND" });
  }
  const progress = (share: number): Progress => ({
    variant: "base",
    replication: 0,
    runs: 1,
    runsDone: 0,
    simulatedNanos: share * 10e9,
    totalNanos: 10e9,
    events: share * 18e6,
  });
  onProgress(progress(0.5));
  switch (word) {
    case "held":
      return { ...quickstartResult(), seed, summary: set.join(" ") };
    case "failed":
      return failedResult();
    case "slow":
    case "stopped":
      process.stderr.write("started\n");
      return new Promise((resolve, reject) => {
        // Keeps the process alive, as a simulation would.
        const timer = setTimeout(() => {}, 60_000);
        signal.addEventListener("abort", () => {
          clearTimeout(timer);
          if (word === "slow") reject(new Error("stopped"));
          else resolve({ ...quickstartResult(), stopped: { runsDone: 1, runs: 3 } });
        });
      });
    default:
      throw new Error(`assertion failed: ${word}`);
  }
}
