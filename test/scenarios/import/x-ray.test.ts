/** The shapes of Lambda's segments that true-graph.slow.test.ts does not generate, and the latencies without cold starts. */

import { expect, test } from "vitest";
import { warmLatencyOf } from "../../../scenarios/import/behaviour/cold-starts.ts";
import { importFiles } from "./fixture.ts";
import { computing, XRayWriter } from "./x-ray-fixture.ts";

function imported(write) {
  const writer = new XRayWriter();
  write(writer, { trace_id: writer.newTrace() });
  return importFiles({ "a.json": writer.traces() });
}

/** A handler that calls these functions in parallel, and then computes for 5 ms. */
const calling = (writer, callees) => (trace_id, start) => {
  const ends = [];
  const subsegments = callees.map((run) => {
    const id = writer.newId();
    ends.push(writer.invoke({ trace_id, parent_id: id }, start, run));
    return writer.timed("Lambda", start, ends.at(-1), { id, namespace: "aws" });
  });
  return { subsegments, end: Math.max(...ends) + 5 };
};

test("only the cold starts on the critical path are taken off a recorded latency", async () => {
  const { recordings } = await imported((writer) => {
    for (const [i, [front, fast, slow]] of [
      [0, 0, 0],
      [400, 0, 0],
      [0, 150, 0],
      [0, 900, 0],
      [400, 900, 300],
    ].entries()) {
      const body = calling(writer, [
        { name: "fast", body: computing(10), cold: fast },
        { name: "slow", body: computing(200), cold: slow },
      ]);
      writer.invoke({ trace_id: writer.newTrace() }, i * 1e4, { name: "front", body, cold: front });
    }
  });
  expect(recordings[0].requests.map((each) => warmLatencyOf(each) / 1e6)).toEqual(Array(5).fill(206.5));
});

test("each attempt of an event from an untraced source is a request, and a failed one fails", async () => {
  const { recordings, skippedTraces } = await imported((writer, place) => {
    const run = { name: "convert", body: computing(70) };
    writer.invokeAsync({ ...place, parent_id: writer.newId() }, 0, run, ["failed", "throttled", "ok"]);
  });
  expect(skippedTraces).toEqual([]);
  expect(recordings[0].requests.map(({ failed }) => failed)).toEqual([true, false]);
});

test("an acknowledged call without recorded attempts is asynchronous", async () => {
  const { app } = await imported((writer, place) => {
    const body = (trace_id, start) => {
      const client = writer.timed("Lambda", start, start + 40, { namespace: "aws" });
      writer.invokeAsync({ trace_id, parent_id: client.id }, start, { name: "audit", body: computing(6) });
      return { subsegments: [client], end: start + 50 };
    };
    writer.invoke(place, 0, { name: "front", body });
  });
  expect(app.functions.front.methods.Front.steps.at(-1)).toEqual({ callAsync: "audit.Audit" });
});

test("a handler's own subsegment with the name Init is not a cold start", async () => {
  const { app } = await imported((writer, place) => {
    const body = (_, start) => ({
      subsegments: [writer.timed("Init", start + 0.1, start + 20)],
      end: start + 28.5,
    });
    writer.invoke(place, 0, { name: "front", style: "new", body });
  });
  expect(app.functions.front).toEqual({ language: "go", methods: { Front: { steps: [{ cpu: "30ms" }] } } });
});
