import { describe, expect, test } from "vitest";
import { ContractError, StallError, stepOf } from "../../../sim/processes/step-errors.ts";
import { add, logging, note, simulate } from "../kit.ts";

function errorOf(machine, options = {}) {
  const simulation = simulate(options);
  add(simulation, "node", machine);
  try {
    simulation.start();
    simulation.run(10_000_000);
  } catch (error) {
    return error;
  }
  return undefined;
}

const busy = logging({
  start(out) {
    out.send(0, note("ping"));
    out.setTimer("tick", 1);
  },
});
const fail = () => {
  throw new RangeError("oops");
};

describe.each(["fast", "checked"])("in %s mode", (mode) => {
  test.each(["start", "receive", "timeout"])("an async or generator %s is rejected", (step) => {
    for (const code of [async () => fail(), function* () {}, async function* () {}]) {
      const error = errorOf({ ...busy, [step]: code }, { mode });
      expect(error).toBeInstanceOf(ContractError);
      expect(error.message).toContain(`${step}() of node`);
    }
  });

  test("a step may return any other value", () => {
    expect(errorOf({ ...busy, receive: () => new Map(), timeout: () => null }, { mode })).toBeUndefined();
  });

  test.each([
    ["start", /^node/],
    ["receive", /^node.*ping/],
    ["timeout", /^node.*tick/],
  ])("an exception in %s keeps its message and names the step", (step, named) => {
    const error = errorOf({ ...busy, [step]: fail }, { mode });
    expect(error).toEqual(new RangeError("oops"));
    expect(stepOf(structuredClone(error))).toMatch(named);
  });
});

describe("a loop", () => {
  const timers = (afterNanos) => ({ ...busy, timeout: (_, timer, out) => out.setTimer(timer, afterNanos) });
  const messages = { ...busy, receive: (_, from, message, out) => out.send(from, message) };

  test.each([{}, { eventsMax: 10_000 }])("with no delay is a stall, with the options %j", (options) => {
    for (const [machine, named] of [
      [timers(0), /node.*tick/],
      [messages, /node.*ping/],
    ]) {
      const error = errorOf(machine, options);
      expect(error).toBeInstanceOf(StallError);
      expect(error.message).toMatch(named);
    }
  });

  test("with a delay is not a stall", () => {
    expect(errorOf(timers(8))).toBeUndefined();
    const error = errorOf(timers(1), { eventsMax: 10_000 });
    expect(error).toBeInstanceOf(RangeError);
    expect(error).not.toBeInstanceOf(StallError);
  });
});
