/** `explain` has a phase name for the timers of stores and clients. */

import { expect, test } from "vitest";
import { RUNTIME_PHASES } from "../../../models/nightcore/deployment/phases.ts";

test("every timer of stores and clients has a phase name", () => {
  const waitFor = (role: string, name: string | number) =>
    RUNTIME_PHASES.phaseOf(role, "timer", name, "timer");
  // The numeric timers of DynamoDB and SQS, then those of MongoDB, Pulsar and the Go client.
  expect([waitFor("store", 17), waitFor("store", "written"), waitFor("store", "receive 4 inbox")]).toEqual([
    "stores",
    "MongoDB replication",
    "wait for a message",
  ]);
  expect(waitFor("client", "collected")).toBe("client garbage collection");
});
