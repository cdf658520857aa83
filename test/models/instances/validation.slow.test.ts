/** The validation cases of docs/models/instances.md. Each tolerance is about four standard deviations. */

import { expect, test } from "vitest";
import { load, start } from "./lambda.ts";
import { node, periodic, spec } from "./node.ts";

function expectNear(simulated: number, expected: number, tolerance: number): void {
  expect(simulated).toBeGreaterThan(expected - tolerance);
  expect(simulated).toBeLessThan(expected + tolerance);
}

const rate = (perSecond: number) => `workload.users.arrival.poisson.rate=${perSecond}/s`;

// 100,000 arrivals 600 s apart would outlast the clock's 104 days, so all times are a hundredth.
test("case 1, on Lambda: a call is cold if the gap before it exceeds the keep-alive", () => {
  const scenario = load("instances: { scaling: { keepAlive: 6s } }", {
    steps: "[sleep: 10us]",
    set: [rate(1 / 6), "duration=600000s"],
  });
  const [{ calls, coldCalls, busySeconds, idleSeconds }] = start(scenario).until(600_000);
  expectNear(coldCalls / calls, Math.exp(-1), 0.006);
  expectNear((busySeconds + idleSeconds) / 600_000, 1 - Math.exp(-1), 0.006);
});

test("case 2: without keep-alive, every call is cold and the instances follow Little's law", () => {
  const [usage] = node([spec({ scaling: { keepAlive: "0s" } })], (previous, exponential) => ({
    at: previous + exponential(1 / 5),
    lasts: exponential(2),
  })).until(20_000);
  expect(usage.coldCalls).toBe(usage.calls);
  expect(usage.idleSeconds).toBe(0);
  expectNear(usage.busySeconds / 20_000, 10, 0.2);
});

test.each(["constant", "exponential"])("case 3: rejections follow Erlang B with %s service", (service) => {
  let erlangB = 1;
  for (let servers = 1; servers <= 10; servers++) erlangB = (8 * erlangB) / (servers + 8 * erlangB);
  const [usage] = node([spec({ maxInstances: 10, overflow: "reject" })], (previous, exponential) => ({
    at: previous + exponential(1 / 8),
    lasts: service === "constant" ? 1 : exponential(1),
  })).until(12_500);
  expectNear(usage.rejected / usage.calls, erlangB, 0.007);
});

// All times are halved, because a scenario lasts at most seven days.
test("case 4, on Lambda: a single instance also rejects calls while it starts", () => {
  const scenario = load("instances: { coldStart: 1s, maxInstances: 1, scaling: { keepAlive: 5s } }", {
    steps: "[sleep: 500ms]",
    set: [rate(0.2), "duration=500000s"],
  });
  const lambda = start(scenario);
  const [{ calls, rejected }] = lambda.until(500_000);
  const offered = 0.1 * (1 + 2 * Math.exp(-1));
  expectNear(rejected / calls, offered / (1 + offered), 0.005);
  expect(lambda.requests().failed).toBe(rejected);
});

test("case 5: reproduces the steady state that SimFaaS publishes", () => {
  const [usage] = node([spec({ scaling: { keepAlive: "10min" } })], (previous, exponential) => ({
    at: previous + exponential(1 / 0.9),
    lasts: exponential(1.991),
    cold: exponential(2.244),
  })).until(1e6);
  expectNear(usage.coldCalls / usage.calls, 0.00135, 0.00014);
  expectNear((usage.busySeconds + usage.idleSeconds) / 1e6, 7.66, 0.13);
  expectNear(usage.busySeconds / 1e6, 1.788, 0.02);
  expectNear(usage.idleSeconds / 1e6, 5.87, 0.13);
  expectNear(usage.lifetimeSeconds / usage.stopped, 6_335, 600);
});

test("case 6: reproduces the overload that SimFaaS publishes", () => {
  const [usage] = node([spec({ maxInstances: 1_000, overflow: "reject" })], (previous, exponential) => ({
    at: previous + exponential(1 / 1_000),
    lasts: exponential(2.016),
    cold: exponential(2.163),
  })).until(1_000);
  expectNear(usage.rejected / usage.calls, 0.5039, 0.004);
  expect(usage.coldCalls).toBe(1_000);
});

test("the histogram pre-warms a periodic function that a fixed keep-alive always finds cold", () => {
  const calls = periodic(100, 30.5 * 60);
  const last = calls.at(-1)!.at;
  const histogram = node([spec({ scaling: { histogram: {} } })], calls);
  const sizes = [1, 27 * 60 - 1, 27 * 60 + 1, 34.1 * 60 - 1, 34.1 * 60 + 1].map(
    (after) => histogram.until(last + after)[0].size,
  );
  expect(sizes).toEqual([0, 0, 1, 1, 0]);
  expect(histogram.until(last + 3_600)[0]).toMatchObject({ calls: 100, coldCalls: 1 });
  expect(node([spec({ scaling: { keepAlive: "10min" } })], calls).until(last + 1)[0].coldCalls).toBe(100);
});
