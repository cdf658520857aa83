/** `bokisim fuzz SCENARIO` tests every variant, and the system that the scenario describes. */

import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import fc from "fast-check";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { fuzz } from "../../../../api/property/fuzz.ts";
import { NO_ACTIVITY } from "../../../../experiments/fuzz/activity.ts";
import type { CaseBatch } from "../../../../experiments/fuzz/batch.ts";
import type { CampaignTask } from "../../../../experiments/fuzz/campaign-work.ts";
import { CASE_BOKI, CASE_TIMERS, EMPTY_LOG_CASE, type LogCase } from "../../../../models/boki/fuzz/case.ts";
import { BOKI_SETTINGS } from "../../../../models/boki/protocol/config.ts";
import { PUBLISHED_DEFECTS } from "../../../../models/boki/protocol/defects.ts";
import type { BokiScenario } from "../../../../models/boki/scenario.ts";
import { fuzzTargetOf } from "../../../../models/registry.ts";
import { FAULT_KINDS } from "../../../../models/system/fuzz/fault-kinds.ts";
import { runCase } from "../../../../scenarios/cases/run-case.ts";
import { nameInFile, writtenAs } from "../../../../scenarios/format/setting-fields.ts";
import { loadAny } from "../../../../scenarios/systems/load.ts";
import { register } from "../../../../test/models/system/kit.ts";
import { folderWith } from "../../../package/folder.ts";
import { command } from "../../command.ts";
import { observe, withFakeThreads } from "../../inputs/observe.ts";

const scenario = (more: string): string => `name: design
duration: 100ms
workload: [{ name: users, arrival: { poisson: { rate: 500/s } }, mix: { append: 1 } }]
${more}
`;

const FUZZ = ["fuzz", "design.yaml", "--jobs", "1", "--quiet"];

/** Returns the first cases of a scenario's first campaign. */
async function casesOf(more: string, ...options: string[]): Promise<readonly LogCase[]> {
  const { tasks, err } = await observe(folderWith({ "design.yaml": scenario(more) }), [...FUZZ, ...options]);
  expect(tasks, err).toHaveLength(1);
  return tasks[0]!.cases as readonly LogCase[];
}

test("--variant chooses the cluster", async () => {
  const variants =
    "variants: [{ name: small }, { name: large, set: { cluster.storages: 6, boki.userlogReplicas: 4 } }]";
  for (const each of await casesOf(variants, "--variant", "large"))
    expect(each).toMatchObject({ population: { storages: 6 }, settings: { userlogReplicas: 4 } });
});

test("cases have the scenario's mutation, profile and defects, unless an option replaces them", async () => {
  const first = async (...args: Parameters<typeof casesOf>) => (await casesOf(...args))[0]!;
  const buggy = "mutation: cutUsesMax\ndefects: [P3]";
  expect(await first(buggy)).toMatchObject({ mutation: "cutUsesMax", defects: ["P3"] });
  expect(await first(buggy, "--mutation", "none", "--defect", "P4")).toMatchObject({
    mutation: "none",
    defects: ["P3", "P4"],
  });
  const published = await casesOf("profile: published");
  expect(published[0]).toMatchObject({ defects: PUBLISHED_DEFECTS, settings: { syncAtViewEnd: false } });
  expect(await casesOf("", "--profile", "published")).toEqual(published);
  expect(await casesOf("profile: published", "--profile", "intended")).toEqual(await casesOf(""));
});

test("every case has the settings that run uses, except for the timers that the user did not write", async () => {
  const names = Object.keys(BOKI_SETTINGS) as (keyof typeof BOKI_SETTINGS)[];
  const anyWritten = fc.tuple(fc.subarray(names), fc.constantFrom("file", "set", "variant"), fc.nat(1_000));
  const property = fc.asyncProperty(anyWritten, async ([written, where, seed]) => {
    // Writing the default is the case that a loaded scenario cannot tell from an omission.
    const boki = JSON.stringify(
      Object.fromEntries(
        written.map((name) => [
          nameInFile(name),
          writtenAs(BOKI_SETTINGS[name], BOKI_SETTINGS[name].byDefault),
        ]),
      ),
    );
    const more = {
      file: `boki: ${boki}`,
      set: "",
      variant: `variants: [{ name: v, set: { boki: ${boki} } }]`,
    };
    const cases = await casesOf(
      more[where],
      "--seed",
      `${seed}`,
      ...(where === "set" ? ["--set", `boki=${boki}`] : []),
    );
    const inRun = (loadAny(scenario(""), "design.yaml") as unknown as BokiScenario).boki;
    // Fault-free cases may lengthen the seal reports together with their timers.
    const isFree = (name: string) => name in CASE_TIMERS || name === "sealTailEntries";
    for (const { settings } of cases)
      for (const name of names.filter((each) => written.includes(each) || !isFree(each)))
        expect({ ...CASE_BOKI, ...settings }[name], name).toBe(inRun[name]);
  });
  await fc.assert(property, { numRuns: 15 });
});

test("slow recovery with long timers is not mistaken for a hang", async () => {
  const timers = "zookeeperSessionTimeout: 4s, blockingReadLimit: 1s, operationTimeout: 10s";
  const cases = await casesOf(
    `cluster: { engines: 3, spareSequencers: 1, spareStorages: 1 }\nboki: { ${timers} }`,
  );
  const verdicts = cases.map((each) => runCase(fuzzTargetOf(each), each));
  expect(verdicts.flatMap(({ failures }) => failures)).toEqual([]);
  const slowest = Math.max(...verdicts.map(({ settledNanos }) => settledNanos!));
  expect(slowest).toBeGreaterThan(EMPTY_LOG_CASE.settleNanos);
});

const PASSED: CaseBatch = {
  runs: 1,
  events: 1,
  simulatedNanos: 1,
  failed: [],
  marks: {},
  settledNanosMax: 0,
  activity: NO_ACTIVITY,
  injected: Object.fromEntries(FAULT_KINDS.map((kind) => [kind, 1])),
  succeeded: 1,
};

test("the verdict is that of the worst variant, for any reader", async () => {
  const anyVariant = fc.record({
    system: fc.constantFrom("raft", "corfu", "scalog"),
    outcome: fc.constantFrom("passed", "passed", "untested", "failed"),
  });
  const property = fc.asyncProperty(
    fc.array(anyVariant, { minLength: 2, maxLength: 4 }),
    fc.boolean(),
    async (planned, isJson) => {
      const variants = planned.map(({ system }, seed) => ({ name: `v ${seed}`, set: { system, seed } }));
      const directory = folderWith({
        "design.yaml": scenario(`system: raft\nvariants: ${JSON.stringify(variants)}`),
      });
      const args = [...FUZZ, "--runs", "1", ...(isJson ? ["--json"] : [])];
      const { status, out } = await withFakeThreads(
        directory,
        args,
        async (task: CampaignTask & { kind: "batch" | "shrink" }) => {
          const { campaign } = task;
          const { system, outcome } = planned[campaign.seed]!;
          expect(campaign.system).toBe(system);
          const target = fuzzTargetOf(campaign);
          const subject = { ...target.fuzz.empty, seed: 1 };
          if (task.kind === "shrink")
            return { case: subject, verdict: runCase(target, subject), attempts: 1 };
          const failed = [{ run: 0, first: { name: "stuck", atNanos: 0, message: "" }, names: ["stuck"] }];
          return {
            ...PASSED,
            ...(outcome === "failed" && { failed }),
            succeeded: outcome === "untested" ? 0 : 1,
          };
        },
      );
      const having = (wanted: string) =>
        variants.filter((_, i) => planned[i]!.outcome === wanted).map(({ name }) => name);
      const [failed, untested] = [having("failed"), having("untested")];
      expect(status).toBe(failed.length > 0 ? 1 : untested.length > 0 ? 4 : 0);
      if (isJson) {
        expect(JSON.parse(out)).toMatchObject({
          format: "bokisim-campaign-1",
          runs: planned.length,
          failedRuns: failed.length,
          outcome: failed.length > 0 ? "failed" : untested.length > 0 ? "untested" : "passed",
          findings: failed.map((variant) => ({
            variant,
            file: expect.stringContaining(variant.replace(" ", "-")),
          })),
          variants: planned.map((each, i) => ({ ...each, variant: `v ${i}` })),
        });
      } else {
        expect(out.includes("No failures")).toBe(status === 0);
        const [first] = out.split("\n");
        expect(
          variants
            .map(({ name }) => name)
            .filter((name) => first.includes(name))
            .sort(),
        ).toEqual([...failed, ...untested].sort());
      }
    },
  );
  await fc.assert(property, { numRuns: 8 });
});

test("variants that run functions are searched beside the campaigns of the others", async () => {
  const directory = folderWith({
    "app.yaml":
      "name: app\nfunctions: { F: { language: go, methods: { M: { steps: [{ cpu: 50us }] } } } }\nrequests: { m: { call: F.M } }\n",
    "design.yaml": scenario(`system: raft
warmup: 10ms
variants:
  - { name: log }
  - name: functions
    set: { system: rpc, application: app.yaml, workload.0.mix: null, expect: [request.p50 < 1us] }`),
  });
  const { status, out, err } = await command(directory, [
    ...FUZZ,
    "--runs",
    "2",
    "--shrink",
    "1",
    "--no-faults",
    "--json",
  ]);
  expect(err).toContain('does not use --no-faults in variant "functions"');
  expect(status, err).toBe(1);
  expect(JSON.parse(out)).toMatchObject({
    format: "bokisim-campaign-1",
    runs: 4,
    failedRuns: 2,
    outcome: "failed",
    variants: [
      { variant: "log", outcome: "passed" },
      { variant: "functions", outcome: "failed" },
    ],
    findings: [{ variant: "functions" }],
  });
});

test("--system skips the variants of other systems, and says so", async () => {
  const variants = "system: raft\nvariants: [{ name: a }, { name: b, set: { system: corfu } }]";
  const args = [...FUZZ, "--system", "raft", "--runs", "1", "--json"];
  const { out, err } = await withFakeThreads(
    folderWith({ "design.yaml": scenario(variants) }),
    args,
    async () => PASSED,
  );
  expect(err).toContain('skips the variant "b"');
  expect(JSON.parse(out)).toMatchObject({ outcome: "incomplete", skippedVariants: [{ variant: "b" }] });
});

test("the library's shrunk case keeps the settings that the test fixed", () => {
  const options = {
    mutation: "forgets",
    settings: { servers: 4 },
    runs: 20,
    shrink: 100,
    out: false,
  } as const;
  expect(() => fuzz(register, options)).toThrow(
    expect.objectContaining({
      case: expect.objectContaining({ settings: expect.objectContaining({ servers: 4 }) }),
    }),
  );
});

// This test is last, because later commands would look for its module.
test("an unsafe variant of a custom system is named, and its command finds the same case", async () => {
  const directory = folderWith({
    "register.ts": `export { register as default } from "${resolve("test/models/system/kit.ts")}";\n`,
    "design.yaml": `name: design
system: register
duration: 100ms
workload: [{ name: users, arrival: { poisson: { rate: 500/s } } }]
variants: [{ name: safe }, { name: unsafe, set: { mutation: forgets, settings.servers: 4 } }]
`,
  });
  const rest = ["--runs", "10", "--shrink", "30", "--jobs", "1", "--json", "--quiet"];
  const all = await command(directory, [
    "fuzz",
    "design.yaml",
    "--load",
    "register.ts",
    "--set",
    "settings.servers=2",
    ...rest,
  ]);
  expect(all.status).toBe(1);
  const { variants, findings } = JSON.parse(all.out);
  expect(variants).toMatchObject([
    { variant: "safe", failedRuns: 0, base: { settings: { servers: 2 } } },
    { variant: "unsafe", outcome: "failed", mutation: "forgets" },
  ]);
  const text = readFileSync(join(directory, findings[0].file), "utf8");
  expect(text).toContain('variant "unsafe"');
  expect(parse(text).case.settings.servers).toBe(4);
  const [, words] = /Found by `bokisim ([^`]*)`/.exec(text.replaceAll("\n# ", " "))!;
  const alone = JSON.parse(
    (await command(directory, [...words!.replaceAll("'", "").split(" "), ...rest])).out,
  );
  expect(alone.variants).toHaveLength(1);
  expect(alone.findings).toEqual(findings);
});
