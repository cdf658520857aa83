/**
 * Generates the content of application files, with every kind of step and variable and both ordinary and
 * extreme values.
 */

import fc from "fast-check";
import { LANGUAGES, LOG_OPERATIONS, STORE_KINDS } from "../../../../../models/applications/application.ts";
import { COMMANDS, WORKS } from "../../../../../models/applications/costs.ts";

type Content = Readonly<Record<string, unknown>>;

const one = <T>(...values: readonly T[]) => fc.constantFrom(...values);

const aNumber = one<unknown>(0, 1, 5, 4096, 1e9, "0B", "3KiB", "64KB");
const aTime = one("0ns", "1ns", "20us", "1ms", "5ms", "100h");

/** Generates a distribution in file syntax. */
function drawn(value: fc.Arbitrary<unknown>): fc.Arbitrary<unknown> {
  const simple = fc.oneof(
    fc.record({ constant: value }),
    fc.record({ exponential: fc.record({ mean: value }) }),
    fc.record({
      lognormal: fc.record(
        { median: value, sigma: one(0, 0.5, 3, 50), floor: value },
        { requiredKeys: ["median", "sigma"] },
      ),
    }),
    // Quantile values must not decrease, but may be equal.
    value.map((each) => ({ quantiles: { "0%": each, "50%": each, "100%": each } })),
    value.map((each) => ({ uniform: { low: each, high: each } })),
  );
  const weighted = fc.tuple(simple, one<unknown>(0, 1, "30%")).map(([part, weight]) => ({ weight, ...part }));
  const mixture = fc
    .tuple(weighted, simple)
    .map(([part, last]) => ({ mixture: [part, { weight: 1, ...last }] }));
  return fc.oneof(simple, mixture);
}

const aValue = fc.oneof(
  aNumber,
  drawn(aNumber),
  one<unknown>({ integer: [0, 3] }, { integer: [0, 1e9] }, { integer: [7, 7] }),
  one<unknown>({ geometric: 0.001 }, { geometric: 2 }, { geometric: 1e9 }),
  one<unknown>({ weighted: { 0: 1, 5: 2 } }, { weighted: { "4KiB": "10%" } }),
);

const VARIABLES = ["x", "y"] as const;
const factor = fc.oneof(one<unknown>(0, 0.5, 1, 3), one(...VARIABLES));
const product = (value: fc.Arbitrary<unknown>) =>
  fc.oneof(factor, value, fc.array(fc.oneof(factor, value), { minLength: 1, maxLength: 3 }));
const anAmount = product(one<unknown>(0, 2, 1e9, 1e300));
const aSize = product(aNumber);
const aDuration = fc.oneof(aTime, drawn(aTime), fc.tuple(aTime, factor));

/** Generates steps that may call `callees`, use `parallel` if allowed, and use the log if `log` is true. */
function steps(callees: readonly string[], parallel: boolean, log: boolean): fc.Arbitrary<unknown[]> {
  const queueing = fc.oneof(
    one("queue.push", "queue.pop"),
    fc.record({
      program: fc.constant("queue.push"),
      with: fc.record({ queue: one<unknown>(0, 3, "x"), size: aSize }),
    }),
  );
  const method = callees.length === 0 ? [] : [fc.record({ to: one(...callees), input: aSize })];
  const stores = STORE_KINDS.map((kind) =>
    fc.record(
      {
        to: fc.constant(kind),
        command: one<string>(...COMMANDS[kind]),
        units: anAmount,
        request: aSize,
        reply: aSize,
        arrivalOf: one(1, 2, 1_000),
      },
      { requiredKeys: ["to", "command"] },
    ),
  );
  const operation = fc.record(
    { operation: one(...LOG_OPERATIONS), tag: anAmount, size: aSize },
    { requiredKeys: ["operation"] },
  );
  return fc.letrec<{ steps: unknown[]; step: unknown }>((tie) => ({
    steps: fc.array(tie("step"), { maxLength: 3, depthIdentifier: "steps" }),
    step: fc.oneof(
      { depthIdentifier: "steps", depthSize: "small" },
      fc.record({ work: fc.dictionary(one(...Object.keys(WORKS)), aSize, { maxKeys: 2 }) }),
      fc.record({ cpu: aDuration }),
      fc.record({ sleep: aDuration }),
      fc.record({ store: fc.oneof(...stores) }),
      fc.record({ publish: fc.record({ to: fc.constant("queue"), size: aSize }) }),
      ...method.flatMap((call) => [fc.record({ call }), fc.record({ callAsync: call })]),
      ...(log ? [fc.record({ log: operation }), fc.record({ run: queueing })] : []),
      fc.record({ sample: fc.record({ y: aValue }) }),
      fc.record({
        branch: fc.record({
          share: one<unknown>(0, 1, "30%", [0.01, "x"]),
          steps: tie("steps"),
          otherwise: tie("steps"),
        }),
      }),
      fc.record({ repeat: fc.record({ times: one<unknown>(0, 1, 3, "few"), steps: tie("steps") }) }),
      fc.record({ once: tie("steps") }),
      fc.record({ ifLast: tie("steps") }),
      ...(parallel ? [fc.record({ parallel: fc.array(tie("steps"), { minLength: 1, maxLength: 3 }) })] : []),
    ),
  })).steps;
}

/** `log` is whether the system has a shared log. */
export function anApplication(log: boolean): fc.Arbitrary<Content> {
  const aFunction = (callees: readonly string[]) =>
    one(...LANGUAGES).chain((language) =>
      fc.record(
        {
          language: fc.constant(language),
          minWorkers: one(0, 1, 9),
          maxWorkers: one(0, 9, 40),
          methods: fc.record({
            run: fc.record({ output: aSize, steps: steps(callees, language !== "cpp", log) }),
          }),
        },
        { requiredKeys: ["language", "methods"] },
      ),
    );
  const request = fc.oneof(
    fc.record({ call: fc.record({ to: one("A.run", "B.run"), input: aSize }) }),
    fc.record({ web: steps(["A.run", "B.run"], true, false), input: aSize }),
  );
  return fc.record({
    name: fc.constant("drawn"),
    variables: fc.record({ x: aValue, y: aValue, few: fc.constant({ integer: [0, 3] }) }),
    stores: fc.constant(Object.fromEntries(STORE_KINDS.map((kind) => [kind, { kind }]))),
    queues: fc.record({
      queue: fc.record({
        consumer: fc.record({
          name: fc.constant("Consumer"),
          threads: one(1, 3, 10_000),
          steps: steps(["B.run"], true, false),
        }),
      }),
    }),
    functions: fc.record({ A: aFunction(["B.run"]), B: aFunction([]) }),
    requests: fc.record({ go: request }),
    logBook: anAmount,
  });
}
