import { defineConfig } from "vitest/config";

/** Their programs would be loaded by the runs of all tests after them, and their files are gone by then. */
const LOADING_PROGRAMS = ["test/docs/**/*.test.ts", "test/scenarios/systems/runtime/programs.test.ts"];

export default defineConfig({
  test: {
    // Node loads the modules, as it does for the command. With Vite's runner every call into another module
    // goes through a getter, which slows simulations down. So there is no `vi.mock`.
    experimental: { viteModuleRunner: false, nodeLoader: false },
    setupFiles: ["test/seeded.ts"],
    // By default one processor is left for the runner, which does next to nothing: of two that is half of
    // them.
    maxWorkers: "100%",
    // No test asserts speed. The limit only ends a test that hangs, also on a machine that is busy with other
    // things.
    testTimeout: 120_000,
    hookTimeout: 120_000,
    projects: [
      { extends: true, test: { name: "programs", include: LOADING_PROGRAMS } },
      // Loading bokisim anew for each of some 300 files would take a fifth of all the time.
      {
        extends: true,
        test: {
          name: "tests",
          include: ["test/**/*.test.ts"],
          exclude: LOADING_PROGRAMS,
          isolate: false,
          globalSetup: "test/package/place.ts",
        },
      },
    ],
  },
});
