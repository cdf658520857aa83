import { defineConfig } from "vitest/config";

/**
 * These tests register user programs from temporary files, so each needs a process of its own. Later tests in
 * the same process would try to load the programs again after the files are deleted.
 */
const LOADING_PROGRAMS = [
  "test/api/property.test.ts",
  "test/cli/commands/run-explored-case.test.ts",
  "test/cli/commands/explore.test.ts",
  "test/docs/**/*.test.ts",
  "test/experiments/capacity/known-answers.test.ts",
  "test/models/teaching/replaced.test.ts",
  "test/scenarios/failures.test.ts",
  "test/scenarios/systems/runtime/programs.test.ts",
];

/** `npm run test:fast` runs the unit tests in these folders. They start no command, browser or server. */
const FAST = [
  "test/{sim,histories,models}/**/*.test.ts",
  "test/scenarios/{cases,format,programs,systems}/**/*.test.ts",
  "test/reports/documents/**/*.test.ts",
];

/** Fuzz campaigns and long simulations in those folders. Each takes several seconds or more. */
const SLOW = [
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
  "test/models/retry-settings.test.ts",
  "test/models/system/mistakes.test.ts",
  "test/models/teaching/teaching.test.ts",
  "test/scenarios/{cases/steps,format/faults/zones,systems/runtime/applications/runs}.test.ts",
  "test/scenarios/systems/runtime/applications/measured.test.ts",
  "test/sim/{explore/probe,explore/random,explore/teaching,faults/runs,hosts/queueing,processes/step-errors,snapshot}.test.ts",
];

// Tests share a process, because loading bokisim again for each file would take a fifth of the total time.
const shared = { name: "tests", isolate: false };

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
    projects:
      mode === "fast"
        ? [{ extends: true, test: { ...shared, include: FAST, exclude: [...LOADING_PROGRAMS, ...SLOW] } }]
        : [
            { extends: true, test: { name: "programs", include: LOADING_PROGRAMS } },
            {
              extends: true,
              test: {
                ...shared,
                include: ["test/**/*.test.ts"],
                exclude: LOADING_PROGRAMS,
                globalSetup: "test/package/place.ts",
              },
            },
          ],
  },
}));
