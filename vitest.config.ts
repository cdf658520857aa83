import { globSync } from "node:fs";
import { defineConfig, type TestProjectConfiguration } from "vitest/config";

/**
 * These tests register user programs from temporary files, so each needs a process of its own. Later tests in
 * the same process would try to load the programs again after the files are deleted.
 */
const LOADING_PROGRAMS = [
  "test/api/property.test.ts",
  "test/cli/commands/run-explored-case.test.ts",
  "test/cli/commands/explore.test.ts",
  "test/cli/call-history.test.ts",
  "test/docs/**/*.test.ts",
  "test/experiments/bottlenecks/backlog-oracle.test.ts",
  "test/experiments/capacity/{known-answers,ratio}.test.ts",
  "test/experiments/faults/{known-answers,partial-faults}.test.ts",
  "test/experiments/run/success.test.ts",
  "test/models/teaching/replaced.test.ts",
  "test/scenarios/failures.test.ts",
  "test/scenarios/systems/runtime/programs.test.ts",
];

/** `npm run test:slow` runs these files, and `npm test` runs all others. Each takes about five seconds or more. */
const SLOW = [
  // The packed package, the tutorials, browsers and Redis.
  "test/package/{package,tutorials}.test.ts",
  "test/released/declarations.test.ts",
  "test/reports/export/schemas.test.ts",
  "test/docs/{contributing,custom-protocol,experiments-example,property-example,two-phase-commit}.test.ts",
  "test/play/{browser,firefox,session,tour}.test.ts",
  "test/models/boki/picture/picture.test.ts",
  "test/scenarios/tracing/pictures.test.ts",
  "test/reports/{browser,pages-browser,debugger/browser}.test.ts",
  "test/experiments/runner/queue/{connection,queue,retention}.test.ts",
  // Commands in processes of their own. test/cli/every-command.test.ts runs each command once in `npm test`.
  "test/cli/{bokisim,cache,cli,damaged,load-programs,output,own-files,own-system,watch}.test.ts",
  "test/experiments/reuse/edits.test.ts",
  "test/cli/commands/{explain,explore,import,play,replay,sweep,trace,fuzz/faults,fuzz/fuzz}.test.ts",
  "test/released/{programs,programs-*,stored-*}.test.ts",
  "test/models/teaching/replaced.test.ts",
  "test/reports/{render/write,figures/print}.test.ts",
  "test/scenarios/systems/runtime/programs.test.ts",
  // Fuzz campaigns and exhaustive searches.
  "test/api/testing/pairs/*.test.ts",
  "test/api/{boki-cases,history,property}.test.ts",
  "test/api/testing/oracles/*.test.ts",
  "test/models/async/generators.test.ts",
  "test/bench/search.test.ts",
  "test/experiments/fuzz/{campaign,operation-faults,progress}.test.ts",
  "test/histories/{check,transactions/reference}.test.ts",
  "test/models/boki/{explore,modes,fuzz/bugs,fuzz/generate,fuzz/run-case,fuzz/shrink}.test.ts",
  "test/models/boki/invariants/{clean,mutants,views-clean}.test.ts",
  "test/models/libraries/{state-machines/boki,workflows/system}.test.ts",
  "test/models/logs/{explore,corfu/invariants}.test.ts",
  "test/models/functions/serialized.test.ts",
  "test/models/public/corrupted.test.ts",
  "test/models/{nightcore/fuzz/campaign,system/fault-model}.test.ts",
  "test/scenarios/{fuzz,cases/nemesis/{broadcasts,long-runs,recording,shorter-case},cases/steps}.test.ts",
  "test/sim/explore/soundness/{soundness,values}.test.ts",
  "test/sim/{explore/probe,explore/random,explore/teaching,faults/runs}.test.ts",
  // Long simulations, mostly to compare statistics with theory or measurements.
  "test/experiments/bottlenecks/backlog-oracle.test.ts",
  "test/experiments/cpu-time/cpu-time.test.ts",
  "test/experiments/workloads/workloads.test.ts",
  "test/reports/documents/internal-calls.test.ts",
  "test/experiments/capacity/{capacity,known-answers,lookahead,ratio,steady-state}.test.ts",
  "test/experiments/run/{main-operation,success}.test.ts",
  "test/experiments/faults/{boki,known-answers,message-loss,partial-faults,twin}.test.ts",
  "test/experiments/{compare/comparison,explain/explain,run/warmup,sweep/stale,sweep/sweep,sweep/variants,sweep/versions}.test.ts",
  "test/models/{instances/platforms,instances/validation,nightcore/critical-path,nightcore/engine/concurrency}.test.ts",
  "test/models/applications/small-network.test.ts",
  "test/scenarios/{fault-scenarios,stack,stack-profiles}.test.ts",
  "test/scenarios/systems/runtime/services/*.test.ts",
  "test/sim/hosts/queueing.test.ts",
  "test/validation/{accuracy,scheduler}.test.ts",
  "test/experiments/import/{behaviour,fit}.test.ts",
  "test/scenarios/import/{missing-work,true-graph}.test.ts",
];

/** `npm run test:fast` runs the unit tests in these folders. They start no command, browser or server. */
const FAST = [
  "test/{sim,histories,models}/**/*.test.ts",
  "test/scenarios/{cases,format,programs,systems}/**/*.test.ts",
  "test/reports/documents/**/*.test.ts",
];

/** Fuzz campaigns and long simulations in those folders. Each takes a few seconds or more. */
const NOT_FAST = [
  "test/histories/{check,explain,long,transactions/reference}.test.ts",
  "test/models/*/{critical-path,end-to-end,modes}.test.ts",
  "test/models/*/fuzz/**",
  "test/models/applications/small-network.test.ts",
  "test/models/boki/{explore,latency-formulas,reconfiguration,invariants/*clean}.test.ts",
  "test/models/explored.test.ts",
  "test/models/instances/{platforms,validation}.test.ts",
  "test/models/libraries/{state-machines/boki,workflows/guarantees,workflows/system}.test.ts",
  "test/models/logs/{clients,corfu/invariants,explore}.test.ts",
  "test/models/nightcore/engine/{concurrency,recovery}.test.ts",
  "test/models/nightcore/worker/runs.test.ts",
  "test/models/public/mistakes.test.ts",
  "test/models/retry-settings.test.ts",
  "test/models/system/mistakes.test.ts",
  "test/models/teaching/teaching.test.ts",
  "test/scenarios/{cases/steps,format/faults/zones,systems/runtime/applications/runs}.test.ts",
  "test/scenarios/systems/runtime/applications/measured.test.ts",
  "test/sim/{explore/probe,explore/random,explore/teaching,faults/runs,hosts/queueing,processes/step-errors,snapshot}.test.ts",
];

// Tests share a process, because loading bokisim again for each file would take a fifth of the total time.
const shared = { name: "tests", isolate: false, setupFiles: ["test/built-in-only.ts"] };

/** Without a mode, as in `npx vitest run FILE`, every test file can run. */
function projectsOf(mode: string): TestProjectConfiguration[] {
  if (mode === "fast") {
    const exclude = [...LOADING_PROGRAMS, ...SLOW, ...NOT_FAST];
    return [{ extends: true, test: { ...shared, include: FAST, exclude } }];
  }
  const files =
    mode === "slow"
      ? globSync(SLOW)
      : globSync("test/**/*.test.ts", { exclude: mode === "main" ? SLOW : [] });
  const loading = new Set(globSync(LOADING_PROGRAMS));
  const where = (isLoading: boolean): string[] =>
    files.filter((file) => loading.has(file) === isLoading).map((file) => file.replaceAll("\\", "/"));
  return [
    { extends: true, test: { name: "programs", include: where(true) } },
    { extends: true, test: { ...shared, include: where(false), globalSetup: "test/package/place.ts" } },
  ];
}

export default defineConfig(({ mode }) => ({
  test: {
    // Node loads the modules, as it does for the command. With Vite's runner, every call into another module
    // goes through a getter, which slows simulations down. As a result, `vi.mock` is not available.
    experimental: { viteModuleRunner: false, nodeLoader: false },
    setupFiles: ["test/seeded.ts"],
    // The default reserves one core for the mostly idle runner, which is half of a two-core machine.
    maxWorkers: "100%",
    // No test asserts speed. The timeout only ends a test that hangs, so it allows for a busy machine.
    testTimeout: 120_000,
    hookTimeout: 120_000,
    projects: projectsOf(mode),
  },
}));
