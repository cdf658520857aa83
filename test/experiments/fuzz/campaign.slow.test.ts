/**
 * Whole campaigns on threads: findings do not depend on the number of threads, and a campaign can be
 * interrupted.
 */

import { describe, expect, test } from "vitest";
import { runCampaign } from "../../../experiments/fuzz/campaign.ts";
import type { FuzzProgress } from "../../../experiments/fuzz/driver.ts";
import { caseHeading } from "../../../experiments/fuzz/heading.ts";
import { fuzzTargetOf } from "../../../models/registry.ts";
import { formatCase } from "../../../scenarios/cases/case-file.ts";
import { runCase } from "../../../scenarios/cases/run-case.ts";
import { openCase } from "../../../scenarios/systems/open-case.ts";

const WRONG = { system: "boki", seed: 1, mutation: "readPrevStrict", calm: true, given: {} };
const RIGHT = { ...WRONG, mutation: "none" };

describe("a campaign", () => {
  test("has the same findings with one thread and with two", async () => {
    const [one, two] = await Promise.all(
      [1, 2].map((jobs) => runCampaign(WRONG, { runs: 60, jobs, shrinkAttempts: 300 })),
    );
    const { wallMillis: _, ...rest } = one!;
    expect(two).toMatchObject(rest);
    expect(one!.failedRuns).toBeGreaterThan(10);
    expect(one!.findings.map(({ name }) => name)).toEqual(["R1", "T1"]);
  });

  test("writes a finding as a case file that replays with the same digest and verdict", async () => {
    const { findings } = await runCampaign(WRONG, { runs: 20, jobs: 1, shrinkAttempts: 300 });
    const [finding] = findings;
    const text = formatCase(
      fuzzTargetOf(WRONG),
      finding!.case,
      finding!.verdict,
      caseHeading(WRONG, finding!, "bokisim fuzz"),
    );
    expect(text).toMatch(/^# R1: a read /);
    const { system, case: subject } = openCase(text, "x.yaml");
    expect(runCase(system, subject)).toEqual(finding!.verdict);
  });

  test("reports the first case of each kind immediately, before shrinking", async () => {
    const events: string[] = [];
    const { findings } = await runCampaign(WRONG, {
      runs: 30,
      jobs: 1,
      shrinkAttempts: 50,
      onProgress: ({ phase }) => events.push(phase),
      onFirst: ({ name, run, case: subject, original, verdict }) => {
        events.push(`${name} in run ${run}`);
        expect(subject).toBe(original);
        expect(verdict.failures.map((failure) => failure.name)).toContain(name);
      },
    });
    // The two kinds first occur in the first and the second batch.
    const [first, second] = findings.map(({ name, run }) => `${name} in run ${run}`);
    expect(events).toEqual(["running", first, "running", second, "running", "shrinking"]);
  });

  test("reports its progress", async () => {
    const reports: FuzzProgress[] = [];
    const result = await runCampaign(RIGHT, {
      runs: 35,
      jobs: 2,
      shrinkAttempts: 1,
      onProgress: (progress) => reports.push(progress),
    });
    expect(result).toMatchObject({ runs: 35, failedRuns: 0, findings: [], stopped: false });
    expect(reports.at(-1)).toMatchObject({ runsDone: 35, runs: 35, failedRuns: 0 });
    expect(reports.map(({ runsDone }) => runsDone)).toEqual(
      reports.map(({ runsDone }) => runsDone).sort((a, b) => a - b),
    );
  });

  test("keeps its findings when it is interrupted", async () => {
    const controller = new AbortController();
    const result = await runCampaign(WRONG, {
      runs: 100_000,
      jobs: 1,
      shrinkAttempts: 100,
      signal: controller.signal,
      onProgress: () => controller.abort(),
    });
    expect(result).toMatchObject({ runs: 10, stopped: true });
    expect(result.findings).not.toEqual([]);
  });

  test("starts no run after its time limit", async () => {
    const result = await runCampaign(RIGHT, { runs: 1_000_000, jobs: 1, shrinkAttempts: 1, timeMillis: 200 });
    expect(result.stopped).toBe(true);
    expect(result.runs).toBeLessThan(1_000_000);
  });
});
