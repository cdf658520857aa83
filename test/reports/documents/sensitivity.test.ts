import { describe, expect, test } from "vitest";
import type { SweepResult } from "../../../experiments/sweep/result.ts";
import type { SweepPoint } from "../../../experiments/sweep/sweep-types.ts";
import { sensitivityChart } from "../../../reports/charts/sensitivity.ts";
import { sensitivities } from "../../../reports/documents/studies/sensitivity.ts";
import { renderSweep } from "../../../reports/documents/studies/sweep.ts";
import { renderSweepPage } from "../../../reports/export/sweep-files.ts";
import { chartSvg } from "../../../reports/render/svg.ts";
import { SWEEP, sweptRun } from "../questions-fixture.ts";

const QUESTION = { operation: "append", metric: "p99", isChosen: true } as const;

/** Latencies for two seeds, in milliseconds. */
const at = (first: number, second: number): SweepPoint => ({
  values: [],
  runs: [sweptRun(first, "a"), sweptRun(second, "b")],
});
const path = (name: string, usual: string) => ({ path: name, values: ["less", usual, "more"] });
const CONSTANTS: SweepResult = {
  ...SWEEP,
  stopped: false,
  constants: { share: 0.2, variant: "3,000/s", operation: "append", unused: ["costs.mysqlRow"] },
  over: [
    path("costs.tcpSend", "7.5us"),
    path("network.latency", '{"lognormal":{"median":"30us","sigma":0.2}}'),
    path("costs.handOff", "1us"),
    path("costs.append", "1us"),
  ],
  points: [
    at(10, 10),
    at(9.5, 9.49),
    at(10.5, 10.51),
    at(8, 8.01),
    at(13, 13.01),
    // This constant's effect is only noise.
    at(10, 10.01),
    at(10, 10),
    // Only one seed shows an effect.
    at(10, 10),
    at(12, 10),
  ],
};

describe("a sensitivity sweep", () => {
  test("ranks constants by their effect and omits those that are not significant", () => {
    const text = renderSweep(CONSTANTS, QUESTION, false);
    expect(text.replaceAll(/\s+/g, " ")).toContain(
      "Append p99 is most sensitive to network.latency (+30.0% when it is raised by 20%) and costs.tcpSend (+5.0%).",
    );
    expect(text).toMatch(
      /network\.latency +~30us +−19\.9% +\+30\.0%\n +costs\.tcpSend +7\.5us +−5\.1% +\+5\.0%\n\n/,
    );
    expect(text).not.toContain("costs.append");
    expect(text).toContain("3 other constants");
    expect(renderSweepPage(CONSTANTS, QUESTION)).toContain("network.latency");
  });

  test("reports no effects until there are two seeds", () => {
    const points = CONSTANTS.points.map((each) => ({ ...each, runs: [each.runs[0], undefined] }));
    const text = renderSweep({ ...CONSTANTS, points, stopped: true }, QUESTION, false);
    expect(text).toContain("at least two seeds");
    expect(text).not.toContain("network.latency");
  });

  test("draws the effect of lowering and raising each constant, and the noise band", async () => {
    const [only] = sensitivities(CONSTANTS, QUESTION);
    const svg = await chartSvg(sensitivityChart(CONSTANTS, only!)!);
    for (const text of ["Sensitivity of append p99", "20% lower", "20% higher", "CPU cost of TCP send"])
      expect(svg).toContain(`>${text}<`);
  });
});
