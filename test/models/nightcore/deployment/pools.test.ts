import { expect, test } from "vitest";
import { CLUSTER_DEFAULTS } from "../../../../models/applications/deployment.ts";
import { poolSizes } from "../../../../models/nightcore/deployment/pool-sizes.ts";
import { START_UP_NANOS, startUpOf } from "../../../../models/nightcore/deployment/start-up.ts";
import { MILLISECOND, SECOND } from "../../../../sim/units.ts";
import { busyApplication, deploy } from "../noop.ts";

test("a function's pool size sums its workers, running calls and queued calls over all nodes", () => {
  const think = { kind: "constant", value: 0 } as const;
  const clients = [{ name: "many", load: { kind: "closedLoop", clients: 60, think } as const }];
  const deployment = deploy(busyApplication(), {}, { clients }, 2);
  deployment.simulation.start();
  expect(poolSizes(deployment, 2)).toEqual([
    { workers: 0, running: 0, waiting: 0, target: 0 },
    { workers: 0, running: 0, waiting: 0, target: 0 },
  ]);
  deployment.simulation.run(START_UP_NANOS + 50 * MILLISECOND);
  // There are 8 workers per node and function. Each of the 60 clients has one request, and most are at the
  // caller.
  const [callee, caller] = poolSizes(deployment, 2);
  expect([callee!.workers, caller!.workers]).toEqual([16, 16]);
  expect(caller!.running).toBeGreaterThan(8);
  expect(caller!.running).toBeLessThanOrEqual(16);
  expect(caller!.running + caller!.waiting).toBeGreaterThan(40);
  expect(caller!.running + caller!.waiting).toBeLessThanOrEqual(60);
});

test("a C++ function with parallel branches is rejected", () => {
  const { functions, methods, ...rest } = busyApplication();
  const code = [{ op: "parallel", branches: [1], behind: 2 }, { op: "end" }, { op: "end" }] as const;
  const application = {
    ...rest,
    functions: functions.map((spec) => ({ ...spec, language: "cpp" as const })),
    methods: methods.map((method) => ({ ...method, code })),
  };
  expect(() => deploy(application, {}, { clients: [] }, 1)).toThrow(
    `${methods[0]!.name} has parallel branches`,
  );
});

test.each([
  ["cpp", 1, 8],
  ["cpp", 8, 2],
  ["cpp", 16, 1],
  ["go", 8, 2],
] as const)(
  "the initial %s workers have all connected when the load begins, on %i cores",
  (language, cores, seconds) => {
    const { functions, ...rest } = busyApplication();
    const minWorkers = language === "cpp" ? 250 : 8_000;
    const many = functions.map((spec) => ({ ...spec, language, minWorkers, maxWorkers: minWorkers }));
    const application = { ...rest, functions: many };
    const cluster = { ...CLUSTER_DEFAULTS, nodes: 1, coresPerNode: cores };
    const startUpNanos = startUpOf({ application, cluster, costs: {} });
    expect(startUpNanos).toBe(seconds * SECOND);
    const deployment = deploy(application, {}, { clients: [], cluster }, 1);
    deployment.simulation.start();
    deployment.simulation.run(startUpNanos);
    expect(poolSizes(deployment, 2).map(({ workers }) => workers)).toEqual([minWorkers, minWorkers]);
  },
);
