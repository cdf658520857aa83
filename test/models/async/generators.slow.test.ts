/** Generated async functions do the same as the equivalent generators, on every runtime and in every language. */

import fc from "fast-check";
import { expect, test } from "vitest";
import * as api from "../../../api/functions.ts";
import { runReplication } from "../../../experiments/replication/replication.ts";
import { withFunctions } from "../../../models/applications/program-registry.ts";
import { inSandbox } from "../../../scenarios/sandbox/sandbox.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";
import { MILLISECOND } from "../../../sim/units.ts";

const REQUESTS = 6;
const QUEUE = { queue: 20, pushes: 21 };

/**
 * Each operation is written once, and yields the name and arguments of each request. Its result depends only on `n`,
 * which is different for each operation and request, so a reply that reaches the wrong operation is noticed.
 */
const OPERATIONS = {
  *echo(n) {
    return (yield ["call", "Echo.Run", { n }]).n;
  },
  *slowEcho(n) {
    return (yield ["call", "Echo.Run", { n, micros: 1_500 }]).n;
  },
  *failingCall(n) {
    yield ["call", "Echo.Run", { n, fails: true }];
  },
  *callAsync(n) {
    return (yield ["callAsync", "Echo.Run", { n }]) ?? n;
  },
  *item(n) {
    yield ["ask", "tables", "update", { table: "items", key: String(n), set: { n } }];
    return (yield ["ask", "tables", "get", { table: "items", key: String(n) }]).n;
  },
  *cache(n) {
    return (yield ["store", "cache", "get"]) ?? n;
  },
  *cpu(n) {
    return (yield ["cpu", 50_000]) ?? n;
  },
  *sleep(n) {
    return (yield ["sleep", 300]) ?? n;
  },
};
const LOG_OPERATIONS = {
  *record(n) {
    return (yield ["readNext", 5, yield ["append", [5], 64, n]]).record.value;
  },
  *awaitedRecord(n) {
    return (yield ["readNextBlock", 6, yield ["append", [6], 64, n]]).record.value;
  },
  *trim(n) {
    return (yield ["trim", 8, yield ["append", [8], 64, n]]) ?? n;
  },
  *push(n) {
    return (yield ["readPrev", QUEUE.pushes, yield ["push", QUEUE, 64, n]]).record.value;
  },
};
/** It only loses races, because it waits for a second. */
const BLOCKING = {
  *blockingRead() {
    yield ["readNextBlock", 9, 0];
  },
};
const ALL_OPERATIONS = { ...OPERATIONS, ...LOG_OPERATIONS, ...BLOCKING };

const GENERATORS = { ...api, sleep: (micros) => api.sleep(1_000 * micros) };

function* generatorOf(name, n) {
  const requests = ALL_OPERATIONS[name](n);
  try {
    for (let step = requests.next(); ;) {
      if (step.done) return step.value;
      const [method, ...given] = step.value;
      step = requests.next(yield* GENERATORS[method](...given));
    }
  } catch (error) {
    if (!(error instanceof api.RequestError)) throw error;
    return error.message;
  }
}

async function promiseOf(context, name, n) {
  const requests = ALL_OPERATIONS[name](n);
  try {
    for (let step = requests.next(); ;) {
      if (step.done) return step.value;
      const [method, ...given] = step.value;
      step = requests.next(
        await (method === "sleep" ? context.sleep(`${given[0]}us`) : context[method](...given)),
      );
    }
  } catch (error) {
    if (!(error instanceof api.RequestError)) throw error;
    return error.message;
  }
}

const numberOf = (request, step, branch) => 1_000 * request + 10 * step + branch;

/** A generator cannot race, so it runs only the operations whose results count. */
const generators = (steps) => ({
  main: {
    description: "",
    *run(_, { value: request }) {
      const results = [];
      for (const [i, { kind, names }] of steps.entries()) {
        const branches = names.map((name, j) => generatorOf(name, numberOf(request, i, j)));
        if (kind === "all") results.push(yield* api.all(branches));
        else if (kind !== "timeout") results.push(yield* branches[0]);
      }
      return results;
    },
  },
  echo: {
    description: "",
    *run(_, { value }) {
      if (value.micros !== undefined) yield* api.sleep(1_000 * value.micros);
      if (value.fails) throw new api.RequestError(`boom ${value.n}`);
      return value;
    },
  },
});

const asyncFunctions = (steps) => ({
  async main(context, request) {
    const results = [];
    for (const [i, { kind, names, losers = [] }] of steps.entries()) {
      const start = (name, j) => promiseOf(context, name, numberOf(request, i, j));
      const lose = async (name, j) => {
        const result = await start(name, 5 + j);
        if (typeof result === "number") expect(result).toBe(numberOf(request, i, 5 + j));
        await new Promise(() => {});
      };
      if (kind === "all") results.push(await Promise.all(names.map(start)));
      else if (kind === "one") results.push(await start(names[0], 0));
      else if (kind === "race") results.push(await Promise.race([start(names[0], 0), ...losers.map(lose)]));
      else
        await Promise.race([
          ...losers.map(lose),
          context.sleep("40us"),
          new Promise((end) => setTimeout(end)),
        ]);
    }
    return results;
  },
  async echo(context, value) {
    if (value.micros !== undefined) await context.sleep(`${value.micros}us`);
    if (value.fails) throw new Error(`boom ${value.n}`);
    return value;
  },
});

function scenarioOf(system, language) {
  const service = (run) => ({ language, methods: { Run: { steps: [{ run }] } } });
  const application = {
    name: "equivalent",
    stores: { tables: { kind: "dynamodb" }, cache: { kind: "redis" } },
    functions: {
      Driver: { ...service("driver"), language: "go" },
      Main: service("main"),
      Echo: service("echo"),
    },
    requests: { any: { call: "Driver.Run" } },
  };
  const scenario = {
    name: "equivalent",
    system,
    application: "equivalent.app.yaml",
    warmup: "0s",
    duration: "300s",
    ...(system.startsWith("nightcore") && { check: "on" }),
    workload: [{ name: "load", arrival: { closedLoop: { clients: 1 } }, requests: 1 }],
  };
  const applications = { "equivalent.app.yaml": JSON.stringify(application) };
  return loadAny(JSON.stringify(scenario), "equivalent.yaml", { set: [], applications });
}

/** A generator calls `main` for each request, two at a time, and hands over the results. */
function run(functions, { system, language, seed, mode }) {
  let results: unknown[] | undefined;
  const driver = {
    description: "",
    *run() {
      const all = [];
      for (let request = 0; request < REQUESTS; request += 2)
        all.push(yield* api.all([api.call("Main.Run", request), api.call("Main.Run", request + 1)]));
      // The replies to abandoned requests arrive meanwhile.
      yield* api.sleep(1_200 * MILLISECOND);
      results = all;
    },
  };
  return inSandbox(() =>
    withFunctions(api.defineFunctions({ ...functions, driver }).functions, () => {
      const scenario = scenarioOf(system, language);
      const { digest, violations, stuck } = runReplication({ scenario, seed, replication: 0, mode });
      expect({ violations, stuck, answered: results?.length }).toEqual({
        violations: [],
        stuck: [],
        answered: REQUESTS / 2,
      });
      return { digest, results };
    }),
  );
}

function programOn(system, kinds) {
  const hasLog = system === "nightcore-boki";
  const names = Object.keys({ ...OPERATIONS, ...(hasLog && LOG_OPERATIONS) });
  const listOf = (all) => fc.array(fc.constantFrom(...all), { minLength: 1, maxLength: 3 });
  const losers = listOf(hasLog ? [...names, "blockingRead"] : names);
  return fc.record({
    steps: fc.array(fc.record({ kind: fc.constantFrom(...kinds), names: listOf(names), losers }), {
      minLength: 1,
      maxLength: 5,
    }),
    language: fc.constantFrom("cpp", "cpp", "go", "node", "python"),
    seed: fc.nat(),
  });
}

const SYSTEMS = ["nightcore", "nightcore-boki", "rpc", "openfaas", "lambda"];

test.for(SYSTEMS)("on %s, a sequential function has the same digest as its generator", async (system) => {
  await fc.assert(
    fc.asyncProperty(programOn(system, ["one"]), async ({ steps, ...rest }) => {
      const where = { ...rest, system, mode: "fast" };
      expect(await run(asyncFunctions(steps), where)).toEqual(await run(generators(steps), where));
    }),
    { numRuns: 10 },
  );
});

test.for(SYSTEMS)(
  "on %s, a concurrent function has its generator's results, and the same digest in both modes",
  async (system) => {
    await fc.assert(
      fc.asyncProperty(programOn(system, ["one", "all", "race", "timeout"]), async ({ steps, ...rest }) => {
        const where = { ...rest, system, mode: "fast" };
        const fast = await run(asyncFunctions(steps), where);
        expect(fast.results).toEqual((await run(generators(steps), where)).results);
        expect(await run(asyncFunctions(steps), { ...where, mode: "checked" })).toEqual(fast);
      }),
      { numRuns: 10 },
    );
  },
);
