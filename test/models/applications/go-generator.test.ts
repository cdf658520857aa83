import { describe, expect, test } from "vitest";
import {
  bodyDelay,
  type DelayedAckState,
  newDelayedAckState,
  noteRequest,
} from "../../../models/applications/client/go-generator.ts";
import { MICROSECOND, MILLISECOND } from "../../../sim/units.ts";

/** Returns the delays between header and body for a client that sends again as soon as it has a response. */
function delays(answerNanos: number, requests: number, conversation: DelayedAckState = newDelayedAckState()) {
  let now = 100 * MILLISECOND;
  return Array.from({ length: requests }, () => {
    noteRequest(conversation, now);
    now += answerNanos;
    const delay = bodyDelay(conversation, now);
    now += delay;
    return delay / MILLISECOND;
  });
}

const shareHeldUp = (answerNanos: number): number => {
  const all = delays(answerNanos, 10_000);
  return all.filter((delay) => delay > 30).length / all.length;
};

describe("a client whose responses arrive in two parts", () => {
  test("waits one round trip, and occasionally 40 to 44 ms for a delayed ACK", () => {
    for (const delay of delays(700 * MICROSECOND, 1_000)) {
      if (delay > 1) expect(delay).toBeGreaterThan(40);
      else expect(delay).toBe(0.12);
      expect(delay).toBeLessThan(45);
    }
  });

  test("stalls more often at higher latencies, as in the published runs", () => {
    // At median latencies of 1.5 and 3.0 ms, 16% and 24% of the requests stalled.
    expect(shareHeldUp(1_500 * MICROSECOND)).toBeGreaterThan(0.12);
    expect(shareHeldUp(1_500 * MICROSECOND)).toBeLessThan(0.22);
    expect(shareHeldUp(3_000 * MICROSECOND)).toBeGreaterThan(0.2);
    expect(shareHeldUp(3_000 * MICROSECOND)).toBeLessThan(0.3);
    expect(shareHeldUp(100 * MICROSECOND)).toBeLessThan(0.05);
  });
});
