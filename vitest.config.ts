/**
 * A test file's name decides how it runs:
 *
 * - `NAME.slow.test.ts` runs in `npm run test:slow`. Every other file runs in `npm test`.
 * - `NAME.isolated.test.ts` and `NAME.isolated.slow.test.ts` get a separate process. A test that loads user
 *   programs from temporary files needs one, because later tests in the same process would try to load the
 *   programs again after the files are deleted.
 */

import { defineConfig, type TestProjectConfiguration } from "vitest/config";
import { ciReporter } from "./test/ci-reporter.ts";
import { LongestFirst } from "./test/longest-first.ts";

// Not inherited with `extends`, which would also copy `maxWorkers` into each project and override --maxWorkers.
const common = {
  // Node loads the modules, as it does for the command. With Vite's runner, every call into another module
  // goes through a getter, which slows simulations down. As a result, `vi.mock` is not available.
  experimental: { viteModuleRunner: false, nodeLoader: false },
  setupFiles: ["test/compile-cache.ts", "test/seeded.ts"],
  execArgv: [
    // The settings of bokisim's own simulation threads (experiments/runner/start-thread.ts and cli/bokisim.ts).
    "--min-semi-space-size=32",
    "--max-semi-space-size=32",
    "--no-allocation-site-pretenuring",
    // Every core already runs a test, so the collector's helper threads would only add overhead.
    "--single-threaded-gc",
    // The typed arrays of short runs would otherwise trigger a full collection about once a second.
    "--external-memory-accounted-in-global-limit",
    "--initial-old-space-size=512",
    // Nothing waits for a test's pauses, and marking in steps takes longer in total.
    "--no-incremental-marking",
  ],
  // No test asserts speed. The timeout only ends a test that hangs, so it allows for a busy machine.
  testTimeout: 300_000,
  hookTimeout: 120_000,
};

/**
 * In the slow tests, each of these folders gets new processes. A process that has run many kinds of simulation
 * runs the next kind much more slowly than a new one.
 */
const SEPARATE_FOLDERS = ["api", "cli", "experiments", "models", "scenarios", "sim"];

/** Without a mode, as in `npx vitest run FILE`, every test file can run. */
function projectsOf(mode: string): TestProjectConfiguration[] {
  const ending = mode === "slow" ? "slow.test.ts" : "test.ts";
  const exclude = mode === "main" ? ["**/*.slow.test.ts"] : [];
  const isolated = `test/**/*.isolated.*${ending}`;
  const shared = (name: string, folder: string, leftOut: readonly string[]): TestProjectConfiguration => ({
    test: {
      ...common,
      name,
      include: [`${folder}/**/*.${ending}`],
      exclude: [...exclude, isolated, ...leftOut],
      // Loading bokisim again for each file would take a fifth of the total time.
      isolate: false,
      setupFiles: [...common.setupFiles, "test/built-in-only.ts", "test/warm-threads.ts"],
    },
  });
  const separate = mode === "slow" ? SEPARATE_FOLDERS : [];
  return [
    { test: { ...common, name: "isolated", include: [isolated], exclude } },
    shared(
      "shared",
      "test",
      separate.map((name) => `test/${name}/**`),
    ),
    ...separate.map((name) => shared(name, `test/${name}`, [])),
  ];
}

/** The tests of an example in the current folder. They are in neither group, because some fail on purpose. */
const example = { test: { name: "example", include: ["*.test.mts"], experimental: common.experimental } };

/** `.ci/run` names the file that collects the time of each test file. */
const { BOKISIM_TEST_TIMES } = process.env;
// Some tests run Vitest themselves, and those runs are not part of the report.
delete process.env.BOKISIM_TEST_TIMES;

export default defineConfig(({ mode }) => ({
  test: {
    // The default reserves one core for the mostly idle runner, which is half of a two-core machine.
    maxWorkers: "100%",
    globalSetup: `${import.meta.dirname}/test/package/place.ts`,
    sequence: { sequencer: LongestFirst },
    ...(BOKISIM_TEST_TIMES && { reporters: ["default", ciReporter(BOKISIM_TEST_TIMES)] }),
    projects: mode === "test" ? [...projectsOf(mode), example] : projectsOf(mode),
  },
}));
