/** Every application that passes validation can run, on every system that hosts applications. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Ajv2020 } from "ajv/dist/2020.js";
import fc from "fast-check";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { runReplication } from "../../../../../experiments/replication/replication.ts";
import { applicationJsonSchema } from "../../../../../scenarios/systems/formats.ts";
import { loadAny } from "../../../../../scenarios/systems/load.ts";
import { RUNTIMES } from "../../../../../scenarios/systems/runtime/scenario.ts";
import { anApplication } from "./arbitraries.ts";

let folder = "";
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "bokisim-"));
});
afterAll(() => rmSync(folder, { recursive: true }));

function run(application: unknown, system: string, duration = "3ms") {
  writeFileSync(join(folder, "drawn.app.yaml"), JSON.stringify(application));
  const workload = [{ name: "clients", arrival: { poisson: { rate: "3k/s" } } }];
  const scenario = {
    name: "drawn",
    system,
    application: "drawn.app.yaml",
    duration,
    warmup: "1ms",
    workload,
    check: system.startsWith("nightcore") ? "on" : "off",
  };
  const loaded = loadAny(JSON.stringify(scenario), join(folder, "drawn.yaml"));
  return runReplication({ scenario: loaded, seed: 1, replication: 0, mode: "fast" });
}

describe.each(RUNTIMES)("any application on %s", (system) => {
  test("runs without violating an invariant if it is valid", () => {
    fc.assert(
      fc.property(anApplication(system === "nightcore-boki"), (application) => {
        const { events, violations } = run(application, system);
        expect(events).toBeGreaterThan(0);
        expect(violations).toEqual([]);
      }),
      { seed: 11, numRuns: 25 },
    );
  });

  test("sleeps for the given time", () => {
    const request = sleeper({ language: "go", minWorkers: 40 }, system);
    expect(request.count).toBeGreaterThan(100);
    expect(request.p50Nanos).toBeGreaterThan(5.1e6);
  });
});

test("a valid application also matches the JSON Schema for editors", () => {
  const validate = new Ajv2020({ strict: false }).compile(applicationJsonSchema());
  fc.assert(
    fc.property(anApplication(true), (application) => {
      validate(application);
      expect(validate.errors).toBeNull();
    }),
    { seed: 12, numRuns: 200 },
  );
});

test("names such as those of Object.prototype's members are allowed", () => {
  const body = { steps: [{ cpu: "10us" }] };
  const call = "toString.valueOf";
  const { operations } = run(
    {
      name: "constructor",
      functions: { toString: { language: "go", methods: { valueOf: body } } },
      requests: { constructor: { call }, other: { call } },
      mixes: { hasOwnProperty: { other: 1 } },
    },
    "nightcore",
    "10ms",
  );
  expect(operations.map(({ operation }) => operation)).toEqual(["request", "request other"]);
});

test("a sleeping worker accepts no other call", () => {
  const { count } = sleeper({ language: "cpp", minWorkers: 1, maxWorkers: 1 }, "nightcore");
  // Sequential calls of 5.1 ms each, for 100 ms.
  expect(count).toBeGreaterThan(10);
  expect(count).toBeLessThanOrEqual(20);
});

function sleeper(pool: object, system: string) {
  const run5ms = { steps: [{ sleep: "5ms" }, { cpu: "100us" }] };
  const functions = { F: { ...pool, methods: { run: run5ms } } };
  const application = { name: "sleeper", functions, requests: { go: { call: "F.run" } } };
  const { operations } = run(application, system, "100ms");
  return operations.find(({ operation }) => operation === "request")!;
}
