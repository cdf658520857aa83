import { describe, expect, test } from "vitest";
import {
  parseRoleSelector,
  selectProcesses,
} from "../../../../models/nightcore/deployment/role-selectors.ts";
import { START_UP_NANOS } from "../../../../models/nightcore/deployment/start-up.ts";
import { SECOND } from "../../../../sim/units.ts";
import { busyApplication, deploy, mixedApplication } from "../noop.ts";

describe("parsing a role selector", () => {
  test.each([
    ["gateway", { part: "gateway" }],
    ["engine on node 2", { part: "engine", node: 2 }],
    ["launcher of front", { part: "launcher", fn: "front" }],
    ["idle worker of front on node 1", { part: "idle worker", fn: "front", node: 1 }],
    ["running worker", { part: "running worker" }],
    ["processes", { part: "processes" }],
  ])("%s", (words, part) => {
    expect(parseRoleSelector(words)).toEqual(part);
  });

  test.each(["worker", "gateway on node 1", "engine of front", "engine on node 0", "processes of front", ""])(
    "rejects %s",
    (words) => {
      expect(parseRoleSelector(words)).toBeUndefined();
    },
  );
});

describe("resolving a role selector", () => {
  const application = mixedApplication();
  const names = application.functions.map(({ name }) => name);
  const deployment = deploy(application, {}, {}, 2);
  const { simulation, gateway, nodes } = deployment;
  simulation.start();
  simulation.run(START_UP_NANOS);
  const players = (words: string) =>
    selectProcesses(words, deployment, names).map((each) => simulation.processes[each]!.name);

  test("finds the gateway, engines and launchers by node and function", () => {
    expect(selectProcesses("gateway", deployment, names)).toEqual([gateway]);
    expect(players("engine")).toEqual(["engine-1", "engine-2"]);
    expect(players("engine on node 2")).toEqual(["engine-2"]);
    expect(players("launcher of writer")).toEqual(["launcher-1.writer", "launcher-2.writer"]);
  });

  test("finds one process per idle worker in C++, and one per function in other languages", () => {
    expect(players("idle worker of writer on node 1").sort()).toEqual([
      "worker-1.writer.1",
      "worker-1.writer.2",
    ]);
    expect(players("idle worker of front")).toEqual(["worker-1.front.1", "worker-2.front.1"]);
    expect(players("running worker")).toEqual([]);
  });

  test("finds all of the runtime's processes", () => {
    const { length } = selectProcesses("processes", deployment, names);
    // Each node has an engine, launchers, four processes for C++ workers, and one process for each other
    // function.
    expect(length).toBe(1 + 2 * (1 + 4 + 4 + 3));
    expect(selectProcesses("processes on node 1", deployment, names)).toContain(nodes[0]!.processes[1]![3]);
  });

  test("depends on which workers are running calls", () => {
    const busy = busyApplication();
    const load = { kind: "closedLoop", clients: 3, think: { kind: "constant", value: 0 } } as const;
    const running = deploy(busy, {}, { clients: [{ name: "three", load }] });
    running.simulation.start();
    running.simulation.run(START_UP_NANOS + SECOND);
    const callers = selectProcesses(
      "running worker of caller",
      running,
      busy.functions.map(({ name }) => name),
    );
    expect(callers.length).toBeGreaterThan(0);
    expect(callers.length).toBeLessThanOrEqual(3);
  });

  test("finds no workers at an engine that is down, and throws for an unknown role", () => {
    const down = deploy(application);
    expect(selectProcesses("idle worker", down, names)).toEqual([]);
    expect(() => selectProcesses("primary", down, names)).toThrow('"primary"');
  });
});
