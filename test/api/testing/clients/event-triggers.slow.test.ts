/** An event can come from a timer, the body, another function or the waiting function's own call. */

import { checkEveryFault, external, runOnce } from "bokisim/testing";
import fc from "fast-check";
import { afterEach, expect, test, vi } from "vitest";
import { createJobs, WAYS, wait } from "./event-ways.ts";

afterEach(() => void vi.restoreAllMocks());

const EVENT_MS = 300;
const DEADLINE_MS = 2000;

const retried = (call) => call().catch(() => retried(call));

/** Each runs in the body at the time of the event. */
const TRIGGERS = {
  "a timer": (_, cluster) => retried(() => cluster.call("start")),
  "the body": (jobs) => jobs.finish(),
  "the body, synchronously": (jobs) => jobs.announce(),
  "another function": (_, cluster) => retried(() => cluster.call("finish")),
  "another function, synchronously": (_, cluster) => retried(() => cluster.call("announce")),
  "its own call": () => {},
};

/** Each waits for an event, and then runs some code. */
const FORMS = {
  await: async (event, next) => next(await event),
  timer: async (event, next) => next(await Promise.race([event, wait(DEADLINE_MS)])),
  sleep: async (event, next, ctx) => next(await Promise.race([event, ctx.sleep(`${DEADLINE_MS}ms`)])),
  branch: async (event, next) => (await Promise.all([event.then(next), wait(DEADLINE_MS)]))[0],
};

function programOf({ way, form }, trigger, next) {
  const jobs = external("jobs", createJobs);
  async function f(ctx) {
    const { promise } = await WAYS[way](jobs);
    const ownCall = trigger === "its own call" && wait(EVENT_MS).then(() => retried(jobs.finish));
    const waiting = FORMS[form](promise, (event) => next(event, jobs, ctx), ctx);
    return (await Promise.all([waiting, ownCall]))[0];
  }
  const functions = {
    f,
    start: () => jobs.start(1),
    finish: () => jobs.finish(),
    announce: async () => jobs.announce(),
  };
  async function body(cluster) {
    const startMs = Date.now();
    const call = cluster.call("f").then(
      (answer) => ({ answer, tookMs: Date.now() - startMs }),
      () => ({}),
    );
    await cluster.sleep(`${EVENT_MS}ms`);
    await TRIGGERS[trigger](jobs, cluster);
    return call;
  }
  return { jobs, functions, body };
}

const shapes = fc.record({
  way: fc.constantFrom(...Object.keys(WAYS)),
  form: fc.constantFrom(...Object.keys(FORMS)),
});
const OPTIONS = { numRuns: 20 };

test.each(Object.keys(TRIGGERS))("a function continues at an event from %s", { timeout: 0 }, (trigger) =>
  fc.assert(
    fc.asyncProperty(shapes, fc.boolean(), async (shape, usesContext) => {
      vi.spyOn(console, "warn").mockImplementation(() => {});
      const { functions, body } = programOf(shape, trigger, async (event, _, ctx) => {
        if (usesContext) await ctx.sleep("1ms");
        return event;
      });
      // The body has no assertion, whose failure would repeat the run.
      const { answer, tookMs } = await runOnce(functions, body);
      expect(answer).toEqual({ amount: 7 });
      const dueMs = shape.form === "branch" ? DEADLINE_MS : EVENT_MS;
      expect(tookMs).toBeGreaterThanOrEqual(dueMs);
      expect(tookMs).toBeLessThan(dueMs + 25);
    }),
    OPTIONS,
  ),
);

test.each(Object.keys(TRIGGERS))(
  "a double charge after an event from %s is found, or gets a warning",
  { timeout: 0 },
  (trigger) =>
    fc.assert(
      fc.asyncProperty(shapes, async (shape) => {
        const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
        warn.mockClear();
        function check(keyOf) {
          const { jobs, functions, body } = programOf(shape, trigger, (_, jobs) =>
            jobs.charge(keyOf(1), 7).catch(() => jobs.charge(keyOf(2), 7)),
          );
          const once = async (cluster) => {
            await body(cluster);
            expect(jobs.charges.length, "charges").toBeLessThan(2);
          };
          return checkEveryFault(functions, once, { faults: ["timeout"], runs: 12 });
        }
        const failure = await check(String).then(
          () => undefined,
          (error) => error,
        );
        // A function gets relays only if it is stuck or delayed, which these are not.
        const mayWarn = shape.form === "branch" || trigger === "its own call";
        if (failure !== undefined || !mayWarn) expect(failure?.message).toMatch(/charges: expected 2/);
        else expect(warn.mock.calls.join("\n")).toMatch(/jobs\.charge\(\.\.\.\) gets no faults/);
        await check(() => "order");
        // If the reply to `subscribe` is lost, the function ends, and its async listener later runs without it.
        const isLeftOver = ([text]) =>
          shape.way === "async listener" && text.startsWith("The callback of jobs.subscribe");
        const others = warn.mock.calls.filter((each) => !isLeftOver(each));
        if (!mayWarn) expect(others.join("\n")).not.toMatch(/gets no faults/);
      }),
      OPTIONS,
    ),
);
