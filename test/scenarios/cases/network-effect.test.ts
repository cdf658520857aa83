import { expect, test } from "vitest";
import { describeNetworkEffect } from "../../../scenarios/cases/network-effect.ts";
import { runWithTimeline } from "../../../scenarios/cases/timeline.ts";
import { openCase } from "../../../scenarios/systems/open-case.ts";

const [of, to] = [{ names: ["a"] }, { names: ["b", "c"] }];
const delay = { extraLatency: { kind: "constant", value: 1.5e9 } };

test.each([
  [{ kind: "pause", of }, 1e6, ""],
  [{ kind: "partition", shape: "symmetric", of }, undefined, "messages to and from all others: lost"],
  [{ kind: "partition", shape: "oneWay", of, from: to }, 2, "for one step, messages to b, c: lost"],
  [{ kind: "link", of, to, bothWays: true, rule: delay }, 1e6, "messages to and from b, c: delayed by 1.5 s"],
  [
    { kind: "link", of, to: { part: "backup", count: 1 }, rule: { duplicateShare: 0.1, reorder: true } },
    1e6,
    "messages to 1 of backup: 10% duplicated, reordered",
  ],
  [
    { kind: "link", of, to, bothWays: true, kinds: ["vote", "ack"], rule: { lossShare: 0.35 } },
    1e6,
    "vote and ack messages to and all messages from b, c: 35% lost",
  ],
])("describes %j", (fault, forNanos, expected) => {
  expect(describeNetworkEffect(fault, forNanos)).toBe(expected);
});

const caseLosing = (kinds: string) => `
format: bokisim-case-2
case:
  system: boki
  requests: [{ atNanos: 1000, logBook: 1, operations: [{ op: append, tags: [] }] }]
  faults:
    timed: [{ atNanos: 0, fault: { kind: link, of: {}, kinds: [${kinds}], rule: { lossShare: 1 } } }]
  healNanos: 20000000
`;

test.each([
  ["metalogReplicate", true],
  ["trimRequest", false],
])("a link fault of a case affects only its kinds of message: %s", (kind, isDelayed) => {
  const { system, case: subject } = openCase(caseLosing(kind), "case.yaml");
  const [fault, append] = runWithTimeline(system, subject).timeline;
  expect(fault.result).toBe(`${kind} messages to all others: 100% lost`);
  expect(append.untilNanos > 20e6).toBe(isDelayed);
});

test("a link fault with an empty list of kinds is rejected", () => {
  expect(() => openCase(caseLosing(""), "case.yaml")).toThrow(/kinds/);
});
