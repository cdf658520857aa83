import { describe, expect, test } from "vitest";
import { NETWORK_DEFAULTS } from "../../../models/boki/protocol/config.ts";
import { DISK_DEFAULTS } from "../../../models/system/constants/hardware.ts";
import { createSystem } from "../../../models/system/defined/deployment.ts";
import type { Arrival } from "../../../models/system/load/arrivals.ts";
import { ok, sleep } from "../../../models/system/requests.ts";
import { defaultsOf } from "../../../models/system/settings.ts";
import { MILLISECOND, SECOND } from "../../../sim/units.ts";
import { register } from "./kit.ts";

function run(
  arrival: Arrival,
  mutation?: string,
  mode: "fast" | "checked" = "fast",
  system: typeof register = register,
) {
  const deployment = createSystem(system, {
    seed: 1,
    mode,
    settings: defaultsOf(register.settings),
    mutation,
    check: true,
    disk: DISK_DEFAULTS,
    network: { ...NETWORK_DEFAULTS, coresPerHost: 8 },
    clients: [
      { name: "one", arrival, mix: { write: 1, read: 1 }, startNanos: 0, stopNanos: 100 * MILLISECOND },
    ],
  });
  const { simulation, invariants } = deployment;
  simulation.start();
  simulation.run(SECOND);
  invariants!.finish(SECOND);
  const results = Object.fromEntries(
    simulation.recorder.results().map(({ name, latency }) => [name, latency.totalCount]),
  );
  return {
    results,
    violations: invariants!.violations,
    digest: String(simulation.digest),
    pending: simulation.recorder.pending(),
  };
}

const think = { kind: "constant", value: 0 } as const;

describe("clients of a system", () => {
  test("run its operations at the workload's rate", () => {
    const loads: Arrival[] = [
      { kind: "poisson", perSecond: 10_000 },
      { kind: "constantRate", perSecond: 10_000 },
      { kind: "timetable", perSecond: 10_000, connections: 4, threads: 1 },
      { kind: "paced", clients: 10, intervalNanos: MILLISECOND },
    ];
    for (const arrival of loads) {
      const { results, pending } = run(arrival);
      const total = results.write! + results.read!;
      expect([arrival.kind, Math.abs(total - 1_000) < 130, pending.length]).toEqual([arrival.kind, true, 0]);
    }
  });

  test("reveal a mutation's violation, and none in the correct system", () => {
    const one: Arrival = { kind: "closedLoop", clients: 1, think };
    expect(run(one).violations).toEqual([]);
    expect(run(one, "forgets").violations[0]!.invariant).toBe("latest");
  });

  test("behave the same in checked mode", () => {
    const some: Arrival = { kind: "closedLoop", clients: 5, think };
    expect(run(some, undefined, "checked").digest).toBe(run(some).digest);
  });
});

describe("an error in a system's code", () => {
  type Run = (typeof register.operations)[string]["run"];
  const runOf = (more: Partial<typeof register>) => () => {
    const one: Arrival = { kind: "closedLoop", clients: 1, think };
    run(one, undefined, "fast", { ...register, ...more });
  };
  const reading = (read: unknown): Partial<typeof register> => ({
    operations: { ...register.operations, read: { description: "Read it.", run: read as Run } },
  });

  test("is reported with its cause", () => {
    const forgetsTheStar = function* () {
      yield (function* () {})();
    };
    expect(runOf(reading(forgetsTheStar))).toThrow(/read yielded .*"yield\* ask/);
    expect(runOf(reading(() => ok()))).toThrow(/read did not return a generator/);
    expect(runOf(reading(() => sleep("5ms" as never)))).toThrow(/read .*nanos is "5ms"/);
    expect(runOf(reading(function* () {}))).toThrow(/read returned no outcome/);
    const check: (typeof register)["check"] = ({ reportViolation }) => ({
      finish: () => reportViolation("latent", ""),
    });
    expect(runOf({ check })).toThrow(/violation of "latent"/);
    const build: (typeof register)["build"] = ({ add, ...rest }) =>
      register.build({ ...rest, add: (_, part) => add("<b>", part) });
    expect(runOf({ build })).toThrow(/invalid .* name "<b>"/);
    const lacksDisk: typeof build = ({ add, ...rest }) =>
      register.build({ ...rest, add: (role, part) => add(role, { ...part, onDisk: [["a", 0, 0]] }) });
    expect(runOf({ build: lacksDisk })).toThrow(/server-1 .*hasDisk/);
  });
});
