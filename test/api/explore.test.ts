/** Model checking through the public API. */

import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { ExploreFailure, explore } from "../../api/index.ts";
import { always, ask, choose, failed, jitter, ok, sleep } from "../../api/system.ts";
import counter, { server } from "./counter.ts";

const out = mkdtempSync(join(tmpdir(), "bokisim-explore-"));
afterAll(() => rmSync(out, { recursive: true }));

const SAFE = { mix: ["add"] };
const kindsOf = ({ warnings }) => warnings.map(({ kind }) => kind);
const doing = (run) => ({ ...counter, operations: { only: { description: "The only operation.", run } } });

function thrownBy(call) {
  try {
    call();
  } catch (error) {
    return error;
  }
  throw new Error("nothing was thrown");
}

describe("verdicts", () => {
  test("a violation says if a crash has broken an assumption of the system", () => {
    const { message } = thrownBy(() => explore("boki-queue", { crashRoles: ["log"], out }));
    expect(message).toContain("its log is assumed never to fail");
  });

  test("a correct workload is exhausted", () => {
    const result = explore(counter, SAFE);
    expect(result).toMatchObject({ outcome: "exhausted", queued: 0, warnings: [] });
    expect(result.coverage.outcomes).toEqual({ add: ["ok"] });
    expect(Object.keys(result.invariants)).toEqual(["counted", "stuck", "exception"]);
  });

  test("a violation throws the shortest counterexample and saves it", () => {
    const error = thrownBy(() => explore(counter, { script: ["racyAdd"], out }));
    expect(error).toBeInstanceOf(ExploreFailure);
    expect(error.invariant).toBe("counted");
    // Each client needs a get, its reply and a set.
    expect(error.result.counterexample.length).toBe(6);
    expect(existsSync(error.file)).toBe(true);
    expect(error.message).toContain(`${error.file} --load`);
  });

  test("a built-in system is explored by name", () => {
    const error = thrownBy(() => explore("abd", { mutation: "quorumTooSmall", out: false }));
    expect([error.invariant, error.file]).toEqual(["linearizable", undefined]);
  });

  test.each([
    ["stops at its memory limit", counter, { ...SAFE, clients: 6, operations: 3, memoryBytes: 1 }],
    ["stops at its time limit", counter, { ...SAFE, clients: 6, operations: 3, timeMillis: 1 }],
    [
      "has no successful operation",
      doing(function* () {
        yield* sleep(0);
        return failed();
      }),
      {},
    ],
    [
      "has no message to lose",
      doing(function* () {
        yield* sleep(0);
        return ok();
      }),
      { losses: 1 },
    ],
  ])("a search that %s is inconclusive", (_, system, options) => {
    const error = thrownBy(() => explore(system, options));
    expect(error).not.toBeInstanceOf(ExploreFailure);
    expect(error.message).toContain("inconclusive");
  });

  test("a violation that replay does not confirm is not blamed on the protocol", () => {
    let hasFailed = false;
    const once = always("fails only once in this process", { server }, ({ server }) => {
      if (hasFailed || server[0].state.updates === 0) return true;
      hasFailed = true;
      return false;
    });
    const error = thrownBy(() => explore({ ...counter, invariants: { once } }, { ...SAFE, out: false }));
    expect(error).not.toBeInstanceOf(ExploreFailure);
    expect(error.message).toContain("nondeterministic");
  });
});

describe("warnings", () => {
  test("an invariant without a predicate or a check does not count", () => {
    const result = explore({ ...counter, invariants: { hope: "nothing checks this" } }, SAFE);
    expect(kindsOf(result)).toEqual(["noInvariants"]);
    expect(result.invariants).not.toHaveProperty("hope");
  });

  test("an empty workload is reported, but is not inconclusive", () => {
    expect(kindsOf(explore(counter, { clients: 0 }))).toEqual(["noWorkload"]);
    expect(kindsOf(explore({ ...counter, explore: { defaults: { clients: 0 } } }))).toEqual([]);
  });

  test("executions that the depth cuts are reported", () => {
    expect(kindsOf(explore(counter, { ...SAFE, depth: 4 }))).toEqual(["cutByDepth"]);
  });

  test("a wide choice is reported, but jitter is not", () => {
    const drawing = (draw) =>
      doing(function* () {
        return ok(yield* draw(1_000));
      });
    expect(kindsOf(explore(drawing(choose)))).toEqual(["wideChoices"]);
    expect(kindsOf(explore(drawing(jitter)))).toEqual([]);
  });

  test("a lost message that only a further timeout could repair leaves liveness undecided", () => {
    const waiting = doing(function* ({ topology }) {
      return (yield* ask(topology, { kind: "get" }, 1_000)) === undefined ? failed() : ok();
    });
    expect(kindsOf(explore(waiting, { clients: 1, losses: 1, timeouts: 0 }))).toEqual(["livenessUndecided"]);
    expect(kindsOf(explore(waiting, { clients: 1, losses: 1, timeouts: 1 }))).toEqual([]);
  });
});

describe("options", () => {
  const hinted = {
    ...counter,
    explore: {
      defaults: { clients: 1, script: ["add", "racyAdd"], timeouts: 3, settings: { servers: 2, lease: 5 } },
      assumptions: ["The moon is full."],
    },
  };

  test("the system's defaults override the general ones", () => {
    const result = explore(hinted);
    expect(result).toMatchObject({
      workload: { clients: 1, operations: 2, script: ["add", "racyAdd"] },
      bounds: { timeouts: 3, crashes: 0, choices: 16, depth: Infinity },
      processes: { server: 2 },
    });
    expect(result.assumptions).toContain("The moon is full.");
  });

  test("options override the system's defaults, and a mix replaces its script", () => {
    const result = explore(hinted, { ...SAFE, timeouts: 0, settings: { servers: 3 } });
    expect(result.workload).toEqual({ clients: 1, operations: 1, mix: ["add"] });
    expect([result.bounds.timeouts, result.settings]).toEqual([0, { servers: 3, lease: 5 }]);
  });

  test("crashRoles crashes a system that declares no mayCrash", () => {
    const error = thrownBy(() => explore(counter, { ...SAFE, crashRoles: ["server"], out: false }));
    expect([error.invariant, error.result.bounds.crashes]).toEqual(["stuck", 1]);
  });

  test.each([
    [{ clients: 1.5 }, "clients"],
    [{ timeMillis: 0 }, "timeMillis"],
    [{ symmetry: "no" }, "symmetry"],
    [{ mix: ["racyadd"] }, '"racyAdd"'],
    [{ mix: [] }, "mix"],
    [{ mix: ["add"], script: ["add"] }, "script"],
    [{ mutation: "frist" }, '"first"'],
    [{ settings: { server: 2 } }, '"servers"'],
    [{ settings: { servers: 9 } }, "servers"],
    [{ settings: { servers: 4 } }, "four is not allowed"],
    [{ crashes: 1 }, "crashRoles"],
    [{ crashRoles: ["sever"] }, '"server"'],
  ])("%j is rejected", (options, mention) => {
    const error = thrownBy(() => explore(counter, options));
    expect(error).toBeInstanceOf(TypeError);
    expect(error.message).toContain(mention);
  });

  test.each([
    [{ symetric: [] }, '"symmetric"'],
    [{ symmetric: ["servers"] }, '"server"'],
    [{ symmetric: "server" }, "explore.symmetric"],
    [{ defaults: { crash: 1 } }, "crashes"],
    [{ defaults: { clients: -1 } }, "explore.defaults.clients"],
    [{ timers: { tick: "promt" } }, '"prompt"'],
    [{ timers: { "sever.tick": "never" } }, '"server"'],
    [{ obsolete: { server: true } }, "explore.obsolete.server"],
  ])("the hints %j are rejected", (hints, mention) => {
    const error = thrownBy(() => explore({ ...counter, explore: hints }));
    expect(error).toBeInstanceOf(TypeError);
    expect(error.message).toContain(mention);
  });
});
