/** What happens to calls when processes of a full deployment crash, as designed and as released. */

import { describe, expect, test } from "vitest";
import type { NightcoreDeployment } from "../../../models/nightcore/deployment/cluster.ts";
import { selectProcesses } from "../../../models/nightcore/deployment/role-selectors.ts";
import { START_UP_NANOS } from "../../../models/nightcore/deployment/start-up.ts";
import type { GatewayState } from "../../../models/nightcore/gateway/gateway.ts";
import { type NightcoreConfig, RELEASED } from "../../../models/nightcore/protocol/config.ts";
import type { WorkerState } from "../../../models/nightcore/worker/state.ts";
import type { Address } from "../../../sim/machine.ts";
import { MILLISECOND, type Nanos, SECOND } from "../../../sim/units.ts";
import { busyApplication, deploy } from "./noop.ts";

const STOP: Nanos = 6 * SECOND;
const SETTINGS = { maxRunningPerNode: 8, balancing: "leastLoad" } as const;
const DOWN: Nanos = 500 * MILLISECOND;

/**
 * A client continuously calls a function that computes for 2 ms and calls another one that does the same.
 * After one second, the selected process crashes and restarts.
 */
function disturbed(
  part: string,
  settings: Partial<NightcoreConfig> = {},
  nodes = 2,
  isDue = (_state: unknown, _nowNanos: Nanos) => true,
): NightcoreDeployment {
  const application = busyApplication();
  const deployment = deploy(
    application,
    { ...SETTINGS, ...settings },
    {
      clients: [
        { name: "many", load: { kind: "constantRate", rate: 400, connections: 64 }, stopNanos: STOP },
      ],
    },
    nodes,
  );
  const { simulation } = deployment;
  simulation.start();
  let at = START_UP_NANOS + SECOND;
  simulation.run(at);
  let struck: Address[] = [];
  for (let tries = 0; struck.length === 0 && tries < 1_000; tries++) {
    simulation.run((at += 100_000));
    struck = selectProcesses(
      part,
      deployment,
      application.functions.map(({ name }) => name),
    )
      .filter((address) => isDue(simulation.stateOf(address), at))
      .slice(0, 1);
  }
  expect(struck).toHaveLength(1);
  simulation.crash(struck[0]!);
  simulation.run(at + DOWN);
  if (!simulation.isUp(struck[0]!)) simulation.boot(struck[0]!);
  simulation.run(START_UP_NANOS + STOP + 40 * SECOND);
  return deployment;
}

/** A node's host loses power for a while, and the gateway is not notified. */
function powerLoss(settings: Partial<NightcoreConfig> = {}): NightcoreDeployment {
  const deployment = deploy(
    busyApplication(),
    { ...SETTINGS, ...settings },
    {
      clients: [
        { name: "many", load: { kind: "constantRate", rate: 400, connections: 64 }, stopNanos: 20 * SECOND },
      ],
    },
    2,
  );
  const { simulation, nodes } = deployment;
  simulation.start();
  const at = START_UP_NANOS + SECOND;
  simulation.run(at);
  simulation.crash(nodes[0]!.engine, { wholeHost: true });
  simulation.run(at + DOWN);
  simulation.boot(...selectProcesses("processes on node 1", deployment, []));
  simulation.run(at + 60 * SECOND);
  return deployment;
}

function outcomes({ simulation }: NightcoreDeployment) {
  const { count, failed, unknown } = simulation.recorder.results().find(({ name }) => name === "request")!;
  return { ok: count, failed, unknown, open: simulation.recorder.pending().length };
}

describe("as designed, every request ends exactly once and later requests are unaffected, after a crash of", () => {
  test.each([
    "gateway",
    "engine",
    "launcher",
    "launcher of caller",
    "idle worker",
    "running worker",
    "running worker of caller",
    "running worker of callee",
  ])("the %s", (part) => {
    const { ok, failed, unknown, open } = outcomes(disturbed(part));
    expect(open).toBe(0);
    expect(ok + failed + unknown).toBeGreaterThan(2_000);
    // Only requests that were in flight, or that arrived during the downtime, can fail.
    expect(failed + unknown).toBeLessThan(300);
  });
});

test("as designed, a node gets calls again after a power loss, and a late disconnection notice does not remove it", () => {
  const deployment = powerLoss();
  const { ok, failed, unknown, open } = outcomes(deployment);
  // The node is lost once, at its engine's new handshake. The notification 10 s later concerns the old
  // incarnation.
  expect(deployment.simulation.recorder.counts().get("gateway.nodeLost")).toBe(1);
  expect(open).toBe(0);
  expect(ok).toBeGreaterThan(7_000);
  expect(failed + unknown).toBeLessThan(100);
  const { nodes, running } = deployment.simulation.stateOf(deployment.gateway) as GatewayState;
  expect(nodes.listed).toHaveLength(2);
  expect(nodes.known.map(({ inFlight, staleCloses }) => [inFlight, staleCloses])).toEqual([
    [0, 0],
    [0, 0],
  ]);
  expect(running).toBe(0);
});

describe("as released", () => {
  test("a worker that dies while waiting for a call aborts its engine when that call ends", () => {
    // Crash early in the nested call, because later the result may already be in flight.
    const deployment = disturbed("running worker of caller", RELEASED, 2, (state, nowNanos) =>
      [...(state as WorkerState).slots.values()].some(
        ({ run, open }) => open.length > 0 && nowNanos - run.startedNanos < 3 * MILLISECOND,
      ),
    );
    const crashes = deployment.simulation.recorder.counts().get("engine.crash.callerGone");
    expect(crashes).toBe(1);
    expect(outcomes(deployment).open).toBeGreaterThan(0);
  });

  test("a node whose engine is down still gets calls, which fail, and its earlier calls never end", () => {
    const { open, failed } = outcomes(disturbed("engine", RELEASED));
    expect(open).toBeGreaterThan(0);
    expect(failed).toBeGreaterThan(0);
  });

  test("no call runs again after the gateway has crashed", () => {
    const { ok } = outcomes(disturbed("gateway", RELEASED));
    const { ok: designed } = outcomes(disturbed("gateway"));
    expect(ok).toBeLessThan(500);
    expect(designed).toBeGreaterThan(2_000);
  });
});
