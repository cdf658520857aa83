/**
 * Every checker fires, either in a run with an injected bug or on constructed observations that violate its
 * invariant.
 */

import { describe, expect, test } from "vitest";
import { createRuntimeInvariants } from "../../../models/nightcore/invariants/invariants.ts";
import { RUNTIME_INVARIANTS } from "../../../models/nightcore/invariants/violations.ts";
import { NIGHTCORE_DEFAULTS } from "../../../models/nightcore/protocol/config.ts";
import { callIdOf } from "../../../models/nightcore/protocol/messages.ts";
import type { MutationName } from "../../../models/nightcore/protocol/mutations.ts";
import type { Observation } from "../../../models/nightcore/protocol/observations.ts";
import { nightcore as RUNTIME } from "../../../models/nightcore/system.ts";
import { drawCase } from "../../../scenarios/cases/generate-case.ts";
import { runCase } from "../../../scenarios/cases/run-case.ts";
import type { Observed } from "../../../sim/machine.ts";
import { MILLISECOND, SECOND } from "../../../sim/units.ts";

/** For each invariant, a bug that violates it and a campaign run that triggers the bug. */
const SHOWN_BY = {
  I1: ["sharedContext", 0],
  I2: ["messageNotCleared", 1],
  I3: ["newWorkerTwice", 1],
  I4: ["neverCountedDown", 3],
  I5: ["freedIdle", 0],
  I6: ["arrivalOvertakes", 70],
  I7: ["neverCountedDown", 0],
  I8: ["newWorkerTwice", 0],
  I9: ["admissionOffByOne", 0],
  I11: ["queueingTwice", 3],
  I12: ["bufferNotCleared", 1],
  I13: ["successAsFailure", 0],
  I14: ["throttleInverted", 7],
} as const satisfies Partial<Record<keyof typeof RUNTIME_INVARIANTS, readonly [MutationName, number]>>;

describe("an invariant is violated with a bug, and holds in the same run without it", () => {
  test.each(Object.entries(SHOWN_BY))("%s by %s", (invariant, [bug, run]) => {
    const campaign = { system: "nightcore", seed: 1, mutation: bug, calm: false, given: {} };
    const subject = drawCase(RUNTIME, campaign, run);
    expect(Object.keys(runCase(RUNTIME, subject).counts)).toContain(invariant);
    expect(runCase(RUNTIME, { ...subject, mutation: "none" }).failures).toEqual([]);
  });
});

/** Returns the violations for observations that are 1 ms apart and followed by an idle period. */
function violationsOf(...observations: readonly Observation[]): string[] {
  const invariants = createRuntimeInvariants({ settings: NIGHTCORE_DEFAULTS, functions: ["f"] });
  for (const [i, observation] of observations.entries()) {
    invariants.observe(0, observation as unknown as Observed, (i + 1) * MILLISECOND);
  }
  invariants.finish(60 * SECOND);
  return invariants.violations.map(({ invariant, message }) => `${invariant}: ${message}`);
}

const NODE = { node: 1, fn: 0 } as const;
const requested = { kind: "workerRequested", ...NODE, why: "refill", max: 4, expected: 0 } as const;

describe("I10", () => {
  test("holds for the last allowed worker, and is violated by one more", () => {
    expect(violationsOf({ ...requested, client: 1, workers: 1, requested: 2 })).toEqual([]);
    expect(violationsOf({ ...requested, client: 1, workers: 2, requested: 2 })).toEqual([
      expect.stringMatching(/^I10: f:/),
    ]);
  });
});

describe("I15", () => {
  test("is violated by an internal call that reaches the gateway", () => {
    const call = callIdOf(3, 7);
    const received = { kind: "externalReceived", call, method: 0, async: false } as const;
    const ended = { kind: "externalEnded", call, status: 200, told: true } as const;
    expect(violationsOf(received, ended)).toEqual([expect.stringMatching(`^I15: .*call ${call}`)]);
  });

  test("is violated by an internal call that reaches an engine from the gateway", () => {
    const call = callIdOf(3, 7);
    expect(violationsOf({ kind: "callArrived", ...NODE, call, parent: 0, internal: false })).toEqual([
      expect.stringMatching(`^I15: .*call ${call}`),
    ]);
  });
});

describe("I1", () => {
  test("is violated by a client that still waits long after all faults have healed", () => {
    const pending = [{ name: "request", startNanos: SECOND }];
    const create = (healedFromNanos: number) =>
      createRuntimeInvariants({
        settings: NIGHTCORE_DEFAULTS,
        functions: [],
        healedFromNanos,
        pending: () => pending,
      });
    const late = create(0);
    late.finish(60 * SECOND);
    expect(late.violations.map(({ invariant }) => invariant)).toEqual(["I1"]);
    const early = create(59 * SECOND);
    early.finish(60 * SECOND);
    expect(early.violations).toEqual([]);
  });

  test("is violated by a call that the gateway does not end at its timeout", () => {
    const violationsAt = (seconds: number) => {
      const invariants = createRuntimeInvariants({ settings: NIGHTCORE_DEFAULTS, functions: [] });
      invariants.observe(0, { kind: "externalReceived", call: 1, method: 0, async: false }, 0);
      invariants.finish(seconds * SECOND);
      return invariants.violations.map(({ invariant }) => invariant);
    };
    expect(violationsAt(31)).toEqual([]);
    expect(violationsAt(33)).toEqual(["I1"]);
  });

  test("is violated by a second response", () => {
    const received = { kind: "externalReceived", call: 1, method: 0, async: false } as const;
    const ended = { kind: "externalEnded", call: 1, status: 200, told: true } as const;
    expect(violationsOf(received, ended)).toEqual([]);
    expect(violationsOf(received, ended, ended)).toEqual([expect.stringMatching(/^I1: call 1 .*already/)]);
  });
});

describe("I9", () => {
  const settled = { kind: "gatewaySettled", waiting: 0, limit: 1 } as const;
  const dispatched = { kind: "externalDispatched", node: 1, queueingNanos: 0 } as const;

  test("is violated by a dispatch beyond the limit, but not when losing a node lowers the limit", () => {
    expect(violationsOf({ ...settled, running: 2, inFlight: [2] })).toEqual([]);
    expect(violationsOf({ ...dispatched, call: 1 }, { ...settled, running: 2, inFlight: [2] })).toEqual([
      expect.stringMatching(/^I9: .*limit/),
    ]);
  });
});

describe("I12", () => {
  const made = {
    kind: "fileCreated",
    node: 1,
    call: callIdOf(2, 0),
    direction: "output",
    sizeBytes: 1_000,
  } as const;
  const removed = { kind: "fileRemoved", node: 1, call: made.call, direction: "output" } as const;
  const swept = { kind: "filesSwept", node: 1, client: 2, output: 0, except: [] } as const;

  test("holds if a file is removed by its reader, by the engine after a worker's death, or by a restart", () => {
    expect(violationsOf(made, removed)).toEqual([]);
    expect(violationsOf(made, swept)).toEqual([]);
    const another = callIdOf(3, 0);
    expect(violationsOf({ ...made, call: another }, { ...swept, output: another })).toEqual([]);
    expect(
      violationsOf({ ...made, call: another, direction: "input" }, { ...swept, output: another }),
    ).toHaveLength(1);
    expect(violationsOf(made, { kind: "engineStarted", node: 1 })).toEqual([]);
  });

  test("is violated by a file that is leaked, removed twice, or small enough for a message", () => {
    expect(violationsOf(made)).toHaveLength(1);
    expect(violationsOf(made, { ...swept, except: [made.call] })).toHaveLength(1);
    expect(violationsOf(made, removed, removed)).toEqual([
      expect.stringMatching(`^I12: .*call ${made.call}`),
    ]);
    expect(violationsOf({ ...made, sizeBytes: 960 }, removed)).toHaveLength(1);
  });
});

test("every invariant has a test here that makes it fire", () => {
  const shown = [...Object.keys(SHOWN_BY), "I10", "I15"];
  expect(shown.sort()).toEqual(Object.keys(RUNTIME_INVARIANTS).sort());
});
