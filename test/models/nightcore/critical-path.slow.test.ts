/**
 * The critical paths of requests on Nightcore and its baselines: what each request was waiting for at every
 * moment.
 */

import { describe, expect, test } from "vitest";
import type { Load } from "../../../models/applications/client/load.ts";
import { RUNTIME_PHASES } from "../../../models/nightcore/deployment/phases.ts";
import { START_UP_NANOS } from "../../../models/nightcore/deployment/start-up.ts";
import type { NightcoreConfig } from "../../../models/nightcore/protocol/config.ts";
import { followPath } from "../../../sim/trace/critical-path.ts";
import type { TracedOperation } from "../../../sim/trace/records.ts";
import { MILLISECOND } from "../../../sim/units.ts";
import { busyApplication, deploy, mixedApplication, noopApplication } from "./noop.ts";

interface Followed {
  readonly operation: TracedOperation;
  readonly complete: boolean;
  readonly phases: ReadonlyMap<string, number>;
}

/** Traces a deployment's requests as they complete, and checks that each path has no gaps. */
function followed(
  application: Parameters<typeof deploy>[0],
  load: Load,
  settings: Partial<NightcoreConfig> = {},
): Followed[] {
  const clients = [{ name: "clients", load }];
  const { simulation } = deploy(application, settings, { clients });
  const roleOf = (process: number) => simulation.processes[process]!.role;
  const all: Followed[] = [];
  const tracer = simulation.trace({
    keyOf: RUNTIME_PHASES.keyOf,
    onOperation(operation) {
      const { pieces, complete } = followPath(tracer, operation, (process, kind, name) =>
        RUNTIME_PHASES.dependencyOf(roleOf(process), kind, name),
      );
      const phases = new Map<string, number>();
      let atNanos = operation.startNanos;
      for (const { input, part, fromNanos, toNanos } of pieces) {
        expect(fromNanos).toBe(atNanos);
        expect(toNanos).toBeGreaterThan(fromNanos);
        atNanos = toNanos;
        const role = roleOf(tracer.processOf(input));
        const phase = RUNTIME_PHASES.phaseOf(role, tracer.kindOf(input), tracer.nameOf(input), part);
        phases.set(phase, (phases.get(phase) ?? 0) + toNanos - fromNanos);
      }
      expect(atNanos).toBe(operation.endNanos);
      all.push({ operation, complete, phases });
    },
  });
  simulation.start();
  simulation.run(START_UP_NANOS + 300 * MILLISECOND);
  return all.filter(({ operation }) => operation.name === "request");
}

const closedLoop = (clients: number): Load => ({
  kind: "closedLoop",
  clients,
  think: { kind: "constant", value: 0 },
});

describe("the critical path of a request", () => {
  test("to an empty function is the round trip", () => {
    const requests = followed(noopApplication(0), closedLoop(1));
    expect(requests.length).toBeGreaterThan(50);
    expect(requests.every(({ complete }) => complete)).toBe(true);
    expect([...requests[10]!.phases.keys()].sort()).toEqual([
      "caller to gateway",
      "engine to gateway",
      "engine to worker",
      "function code",
      "gateway to engine",
      "response to the client",
      "worker to engine",
    ]);
  });

  test("to a function that sleeps has the sleep as one phase, on any worker", () => {
    const idle = noopApplication(0);
    const time = {
      nanos: { kind: "constant", value: MILLISECOND },
      times: { factor: 1, variables: [] },
    } as const;
    const methods = idle.methods.map((each) => ({
      ...each,
      code: [{ op: "sleep", time } as const, ...each.code],
    }));
    const requests = followed({ ...idle, methods }, closedLoop(4));
    expect(requests.length).toBeGreaterThan(100);
    for (const { phases } of requests) expect(phases.get("function sleeps")).toBe(MILLISECOND);
  });

  test("passes through stores, queues and parallel calls", () => {
    const requests = followed(mixedApplication(), closedLoop(8));
    expect(requests.length).toBeGreaterThan(100);
    const names = new Set(requests.flatMap(({ phases }) => [...phases.keys()]));
    for (const phase of ["web server code", "stores", "queues", "function code"]) {
      expect(names).toContain(phase);
    }
    expect(requests.filter(({ complete }) => complete).length / requests.length).toBeGreaterThan(0.99);
  });

  test("includes the wait for a worker when all workers are busy", () => {
    const requests = followed(busyApplication(), closedLoop(40), { concurrencyLimiter: false });
    const waited = requests.filter(
      ({ phases }) => (phases.get("wait for a worker or the concurrency limit") ?? 0) > 2 * MILLISECOND,
    );
    expect(requests.length).toBeGreaterThan(100);
    expect(waited.length / requests.length).toBeGreaterThan(0.8);
    expect(requests.filter(({ complete }) => complete).length / requests.length).toBeGreaterThan(0.99);
  });
});
