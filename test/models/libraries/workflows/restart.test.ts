/** The restarter's rounds end and stay short, however busy the stream of intents is. */

import fc from "fast-check";
import { expect, test } from "vitest";
import { append, OperationError } from "../../../../models/boki/client/log-api.ts";
import type { FunctionRequest } from "../../../../models/functions/requests.ts";
import { readStream } from "../../../../models/libraries/workflows/read-stream.ts";
import { createWorld } from "../driver.ts";
import { createWorkflows } from "./workflows.ts";

/** Reads a stream with these seqnums, and counts the round trips. */
function read(seqnums: readonly number[]) {
  const answer = (request: FunctionRequest): unknown => {
    if (request.op === "all") return request.requests.map(answer);
    const from = (request as { seqnum: number }).seqnum;
    const seqnum = request.op === "checkTail" ? seqnums.at(-1) : seqnums.find((each) => each >= from);
    return { outcome: seqnum === undefined ? "empty" : "ok", seqnum };
  };
  const steps = readStream(1);
  let trips = 0;
  let step = steps.next();
  for (; step.done !== true; trips++) step = steps.next(answer(step.value) as never);
  return { found: step.value.map(({ seqnum }) => seqnum), trips };
}

test("a stream is read completely and in order, also across the jumps of view changes", () => {
  const gap = fc.oneof({ weight: 50, arbitrary: fc.integer({ min: 1, max: 9 }) }, fc.constant(2 ** 40));
  fc.assert(
    fc.property(fc.array(gap, { maxLength: 400, size: "max" }), (gaps) => {
      let last = 0;
      const seqnums = gaps.map((each) => (last += each));
      expect(read(seqnums).found).toEqual(seqnums);
    }),
    { numRuns: 40 },
  );
});

test("a long stream takes far fewer round trips than it has records", () => {
  const seqnums = Array.from({ length: 2_000 }, (_, i) => 3 * i + (i < 1_900 ? 0 : 2 ** 40));
  expect(read(seqnums).trips).toBeLessThan(250);
});

test("a read ends although the stream grows faster than it is read", () => {
  const world = createWorld();
  const grow = () => world.run(append([1], 1));
  for (let i = 0; i < 100; i++) grow();
  const reader = world.begin(readStream(1));
  for (let i = 0; i < 2_000 && reader.state === "running"; i++) {
    world.step();
    grow();
  }
  expect(reader.state).toBe("ended");
});

test("a workflow that keeps failing is restarted in every round, and does not make the rounds longer", () => {
  const world = createWorkflows(
    {
      *"F.Empty"() {},
      // biome-ignore lint/correctness/useYield: the workflow fails before its first step.
      *"F.Failing"() {
        throw new OperationError("unavailable");
      },
    },
    { restartAfterNanos: 0 },
  );
  world.call("F.Failing");
  const reads = Array.from({ length: 6 }, () => {
    for (let i = 0; i < 5; i++) world.call("F.Empty");
    world.finish();
    const before = world.counts.readNext!;
    const round = world.call("Restarter.Run");
    world.finish();
    expect(round.output).toBe(1);
    return world.counts.readNext! - before;
  });
  expect(reads[5]).toBe(reads[2]);
});
