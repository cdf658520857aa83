import fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { Instruction, Names } from "../../../models/applications/application.ts";
import { advance, fail, hasFailed, resume, startExecution } from "../../../models/applications/execution.ts";
import type { ExecutionHost } from "../../../models/applications/execution-host.ts";
import {
  append,
  RequestError,
  type RequestResult,
  readPrev,
  sample,
  sleep,
  work,
} from "../../../models/boki/client/log-api.ts";
import { again, type FunctionProgram, programsOf } from "../../../models/functions/functions.ts";
import {
  all,
  call,
  callAsync,
  cpu,
  type FunctionSteps,
  publish,
  store,
} from "../../../models/functions/requests.ts";
import type { Effects } from "../../../sim/machine.ts";
import { Generators } from "../../../sim/program.ts";
import { compile, fixed, type Step } from "../applications/structured.ts";
import { fakeEffects } from "../boki/fake-effects.ts";

const METHODS = ["F.A", "F.B", "F.C"];
const NAMES: Names = {
  methods: { "F.A": 0, "F.B": 1, "F.C": 2 },
  stores: { cache: { number: 0, kind: "redis" }, docs: { number: 1, kind: "mongodb" } },
  queues: { timeline: 0 },
};
const UNIT = { kind: "uniform", low: 0, high: 1 } as const;
const STORES = Object.keys(NAMES.stores);
const STORE_SIZES = { requestBytes: 10, replyBytes: 20 };

/** A running function body, with its completed and pending requests. */
function running(code: readonly Instruction[], program: FunctionProgram["run"], isSequential = false) {
  const trace: string[] = [];
  const waiting: number[] = [];
  const note = (task: number, what: string) => {
    trace.push(what);
    waiting.push(task);
  };
  let runs = 0;
  const host: ExecutionHost<undefined> = {
    call: (_, _execution, task, method, bytes, async, _out, value) =>
      note(
        task,
        `${async ? "callAsync" : "call"} ${method} ${bytes}${value === undefined ? "" : ` ${value}`}`,
      ),
    store: (_, _execution, task, step, { units }) =>
      note(task, `store ${step.store} ${step.command} ${units}`),
    publish: (_, _execution, task, queue, bytes) => note(task, `publish ${queue} ${bytes}`),
    sleep: (_, _execution, task, nanos) => note(task, `sleep ${nanos}`),
    log: () => {},
    operate: (_, _execution, task, { op }) => note(task, op),
    isFirst: () => false,
    nextRun: () => runs++,
    isSequential: () => isSequential,
    place: () => 0,
  };
  const out: Effects = {
    ...fakeEffects(),
    programs: new Generators(programsOf({ it: { description: "", run: program } }), "fast"),
    sample: () => 0.5,
    work: (kind, amount) => void trace.push(`work ${kind} ${amount}`),
  };
  const execution = startExecution({ request: 1, variables: [] });
  let ended = advance(execution, 0, code, host, undefined, out);
  const programs = out.programs as Generators;
  return {
    trace,
    waiting,
    execution,
    hasEnded: () => ended,
    /** Restores the run from its state alone, as after loading a snapshot. */
    forget: () => programs.clear(),
    answer(index: number, ok: boolean, result?: RequestResult) {
      const [task] = waiting.splice(index, 1);
      ended = ok
        ? resume(execution, task!, false, code, host, undefined, out, result)
        : fail(execution, task!, code, host, undefined, out, result);
    },
  };
}

const RUN: Instruction = { op: "program", program: "it", method: "F.A", given: [], names: NAMES };
const runningProgram = (program: FunctionProgram["run"], isSequential = false) =>
  running([RUN, { op: "end" }], program, isSequential);

const { steps } = fc.letrec<{ steps: Step[]; step: Step; one: Step }>((tie) => ({
  steps: fc.array(tie("step"), { maxLength: 4, depthIdentifier: "code" }),
  one: fc.oneof(
    fc.record({
      op: fc.constantFrom("call", "callAsync"),
      method: fc.nat(2),
      inputBytes: fc.constant(fixed(64)),
    }),
    fc.record({
      op: fc.constant("store" as const),
      store: fc.nat(0),
      command: fc.constantFrom("get", "set"),
      units: fc.integer({ min: 1, max: 3 }).map(fixed),
    }),
    fc.record({ op: fc.constant("publish" as const), queue: fc.constant(0), bytes: fc.constant(fixed(256)) }),
  ),
  step: fc.oneof(
    { depthIdentifier: "code", depthSize: "small", withCrossShrink: true },
    tie("one"),
    fc.record({
      op: fc.constant("work" as const),
      work: fc.constantFrom("json", "search"),
      amount: fc.constant(fixed(3)),
    }),
    fc.record({
      op: fc.constantFrom("cpu", "sleep"),
      time: fc.constant({ nanos: { kind: "constant", value: 0.5 } as const, times: fixed(10) }),
    }),
    fc.record({ op: fc.constant("repeat" as const), times: fc.nat(2).map(fixed), body: tie("steps") }),
    fc.record({
      op: fc.constant("branch" as const),
      share: fc.constantFrom(0.3, 0.7).map(fixed),
      body: tie("steps"),
    }),
    // Concurrent requests complete together, so each branch is a single request.
    fc.record({
      op: fc.constant("parallel" as const),
      branches: fc.array(fc.array(tie("one"), { minLength: 1, maxLength: 1 }), { maxLength: 3 }),
    }),
  ),
}));

/** The equivalent generator code. */
function* written(body: readonly Step[]): FunctionSteps<void> {
  for (const step of body) {
    switch (step.op) {
      case "work":
        yield* work(step.work, step.amount.factor);
        break;
      case "cpu":
        yield* cpu(5);
        break;
      case "sleep":
        yield* sleep(5);
        break;
      case "call":
        yield* call(METHODS[step.method]!);
        break;
      case "callAsync":
        yield* callAsync(METHODS[step.method]!);
        break;
      case "store":
        yield* store(STORES[step.store]!, step.command, { units: step.units.factor, ...STORE_SIZES });
        break;
      case "publish":
        yield* publish("timeline");
        break;
      case "repeat":
        for (let i = 0; i < step.times.factor; i++) yield* written(step.body);
        break;
      case "branch":
        if ((yield* sample(UNIT)) < step.share.factor) yield* written(step.body);
        break;
      case "parallel":
        yield* all(step.branches.map(written));
        break;
    }
  }
}

describe("a function program", () => {
  test("behaves like the equivalent list of steps, and resumes from its state alone", () => {
    const answers = fc.infiniteStream(fc.record({ pick: fc.nat(), ok: fc.integer({ min: 0, max: 15 }) }));
    fc.assert(
      fc.property(steps, answers, fc.boolean(), (body, answer, forgets) => {
        const listed = running(compile(body), written.bind(undefined, []));
        const programmed = runningProgram(() => written(body));
        while (!listed.hasEnded()) {
          const { pick, ok } = answer.next().value;
          const index = pick % listed.waiting.length;
          const isOver = listed.trace.at(-1)!.startsWith("sleep") || ok > 0;
          if (forgets) programmed.forget();
          listed.answer(index, isOver);
          programmed.answer(index, isOver);
        }
        expect(programmed.trace).toEqual(listed.trace);
        expect(programmed.hasEnded()).toBe(true);
        expect(hasFailed(programmed.execution)).toBe(hasFailed(listed.execution));
        expect(programmed.execution.tasks).toHaveLength(1);
      }),
      { numRuns: 500 },
    );
  });

  test("receives the results of its requests, and its return value is the call's output", () => {
    const record = { localid: 1, logBook: 1, tags: [7], dataBytes: 9, data: 3, value: "paid" };
    const { answer, waiting, execution, trace, hasEnded } = runningProgram(function* () {
      const seqnum = yield* append([7], 9, "paid");
      const [entry, answered] = yield* all([readPrev(7, seqnum), call("F.B", 12)]);
      return [entry?.record.value, answered];
    });
    answer(0, true, { outcome: "ok", seqnum: 5, record: undefined, aux: undefined });
    expect(waiting).toHaveLength(2);
    answer(1, true, { output: "sent" });
    answer(0, true, { outcome: "ok", seqnum: 5, record, aux: undefined });
    expect(hasEnded()).toBe(true);
    expect(execution.output).toEqual(["paid", "sent"]);
    expect(trace).toEqual(["append", "readPrev", "call 1 64 12"]);
  });

  test("keeps the results of all in order if some need no waiting", () => {
    const { answer, execution } = runningProgram(() => all([work("json", 2), call("F.A")]));
    answer(0, true, { output: 1 });
    expect(execution.output).toEqual([undefined, 1]);
  });

  test("can catch a failed request; an uncaught failure fails the call", () => {
    function* careful(): FunctionSteps<string> {
      try {
        yield* call("F.A");
        return "done";
      } catch (error) {
        if (!(error instanceof RequestError)) throw error;
        return error.message;
      }
    }
    const caught = runningProgram(careful);
    caught.answer(0, false);
    expect([caught.execution.output, hasFailed(caught.execution)]).toEqual(["the call of F.A failed", false]);
    const uncaught = runningProgram(() => readPrev(1, 1));
    uncaught.answer(0, false, { outcome: "timedOut", seqnum: 0, record: undefined, aux: undefined });
    expect([uncaught.hasEnded(), hasFailed(uncaught.execution)]).toEqual([true, true]);
  });

  test("continues in rounds, and keeps only the value that the previous round passed on", () => {
    const { answer, execution, trace, forget } = runningProgram(function* (_, { value = 0 }) {
      const round = value as number;
      yield* call("F.A", round);
      return round < 3 ? again(round + 1) : "over";
    });
    for (let round = 0; round < 3; round++) {
      forget();
      answer(0, true);
      expect(execution.tasks[0]!.program!.run.results).toEqual([]);
    }
    answer(0, true);
    expect(trace).toEqual(["call 0 64 0", "call 0 64 1", "call 0 64 2", "call 0 64 3"]);
    expect(execution.output).toBe("over");
  });

  test("issues concurrent requests sequentially on a single-threaded worker", () => {
    const { answer, trace, waiting, execution } = runningProgram(
      () => all([call("F.A"), work("json", 2), call("F.B"), call("F.C")]),
      true,
    );
    expect(trace).toEqual(["call 0 64"]);
    answer(0, true, { output: 1 });
    expect(trace).toEqual(["call 0 64", "work json 2", "call 1 64"]);
    answer(0, true);
    expect(waiting).toEqual([0]);
    answer(0, true, { output: 3 });
    expect(execution.output).toEqual([1, undefined, undefined, 3]);
  });

  test.for<[string, FunctionProgram["run"]]>([
    [
      "it keeps restarting",
      function* () {
        yield* cpu(1);
        return again(1);
      },
    ],
    ["it calls G.A", () => call("G.A")],
    ["it sends a request to toString", () => store("toString", "get")],
    ["it sends the command find to cache", () => store("cache", "find")],
    ["it publishes to news", () => publish("news")],
    ["it uses the unknown kind of work pray", () => work("pray")],
    ["it made a request whose nanos is NaN", () => cpu(Number.NaN)],
    ["it made a request whose tags is seat", () => append(["seat" as never], 1)],
    ["it samples an invalid distribution", () => sample({ mean: 5 } as never)],
    [
      "it yielded a value that is not a request",
      function* () {
        yield call("F.A") as never;
      },
    ],
    [
      "it makes more than 1000000 requests without waiting",
      function* () {
        for (;;) yield* cpu(0);
      },
    ],
  ])("is rejected because %s", ([message, program]) => {
    expect(() => runningProgram(program)).toThrow(`Error in user code: ${message}`);
  });
});

test("a failed request does not hide a bug in a concurrent step", () => {
  function* throwing(error: Error): FunctionSteps<void> {
    yield* sleep(1);
    throw error;
  }
  const steps = all([throwing(new RequestError("lost")), throwing(new TypeError("a bug"))]);
  steps.next();
  expect(() => steps.next([0, 0])).toThrow("a bug");
});
