/** Tests running one case: it is deterministic, runs all checkers, and fails if it does not finish. */

import { describe, expect, test } from "vitest";
import { EMPTY_LOG_CASE, type LogCase } from "../../../../models/boki/fuzz/case.ts";
import { boki as LOG } from "../../../../models/boki/system.ts";
import { caseDiagram } from "../../../../scenarios/cases/diagram.ts";
import { drawCase } from "../../../../scenarios/cases/generate-case.ts";
import { runCase as run } from "../../../../scenarios/cases/run-case.ts";
import { openCase } from "../../../../scenarios/systems/open-case.ts";
import { MILLISECOND, SECOND } from "../../../../sim/units.ts";

const runCase = (subject: LogCase) => run(LOG, subject);
const CAMPAIGN = { system: "boki", seed: 1, mutation: "none", calm: false, given: {} };

const READ_BACK: LogCase = {
  ...EMPTY_LOG_CASE,
  requests: [
    {
      atNanos: 0,
      logBook: 1,
      operations: [
        { op: "append", tags: [1] },
        { op: "readPrev", tag: 1, at: { back: 0 } },
      ],
    },
  ],
};

describe("the space-time diagram of a case", () => {
  test("ends at the violation and shows the same run", () => {
    const subject = { ...READ_BACK, mutation: "readPrevStrict" };
    const { digest, failures } = runCase(subject);
    const { messages, operations, marks, ...diagram } = caseDiagram(LOG, subject, "case.yaml")!;
    expect(diagram.digest).toBe(digest);
    expect(marks).toEqual([{ name: failures[0]!.name, atNanos: failures[0]!.atNanos, broken: true }]);
    // The diagram includes the message that exposes the violation and the messages that led to it.
    const marked = operations.filter(({ broken }) => broken).map(({ name, outcome }) => [name, outcome]);
    expect(marked).toEqual([
      ["append", "ok"],
      ["readPrev", "ok"],
    ]);
    expect(messages.map(({ kind }) => kind)).toContain("metalogs");
    for (const { sentNanos } of messages) expect(sentNanos).toBeLessThanOrEqual(diagram.untilNanos);
  });

  test("shows the request that never got a response", () => {
    // The released code never retransmits a corrupted message, and the operation does not time out.
    const { case: subject } = openCase(
      `
case:
  seed: 2
  defects: [ P1, P2, P3, P4, P5, P6, P7, P8, P9, P10, P11, P12, P13, P14, P15, P16, P17, P18, P19 ]
  cluster: { engines: 2, storages: 1, sequencers: 1 }
  boki: { metalogReplicas: 1, userlogReplicas: 1, indexReplicas: 2, remoteIndexShare: 1, operationTimeoutNanos: 60000000000 }
  calls: [ { atNanos: 0, logBook: 1, operations: [ { op: readNext, tag: 1, at: start } ] } ]
  faults:
    timed:
      - number: 1
        atNanos: 0
        forNanos: 371000
        fault:
          { kind: link, of: { names: [ engine-2 ] }, to: { part: nodes }, bothWays: false, rule: { corruptShare: 1 } }
  healNanos: 485000
`,
      "lost.yaml",
    );
    const { operations, untilNanos } = caseDiagram(LOG, subject as LogCase, "lost.yaml")!;
    const read = operations.find(({ name }) => name === "readNext");
    expect(read).toMatchObject({ outcome: "open", broken: true, untilNanos });
  });

  test("stays small for every generated case, whatever the violation", () => {
    for (let run = 0; run < 40; run++) {
      const diagram = caseDiagram(
        LOG,
        drawCase(LOG, { ...CAMPAIGN, seed: 3, given: { defects: ["P8"] } }, run),
        "case.yaml",
      );
      if (diagram === undefined) continue;
      expect(diagram.messages.length).toBeLessThanOrEqual(200);
      expect(diagram.marks.length).toBeLessThanOrEqual(1);
    }
  });

  test("is omitted if no message was sent", () => {
    expect(caseDiagram(LOG, EMPTY_LOG_CASE, "case.yaml")?.messages ?? []).toEqual([]);
  });
});

describe("a case", () => {
  test("without a bug has no violation, and reports how long it took to finish", () => {
    const { failures, settledNanos } = runCase(READ_BACK);
    expect(failures).toEqual([]);
    expect(settledNanos).toBeLessThan(10 * MILLISECOND);
  });

  test("is deterministic, and differs for another seed", () => {
    for (let run = 0; run < 10; run++) {
      const subject = drawCase(LOG, CAMPAIGN, run);
      const verdict = runCase(subject);
      expect(runCase(subject)).toEqual(verdict);
      expect(runCase({ ...subject, seed: subject.seed + 1 }).digest).not.toBe(verdict.digest);
    }
  });

  test("with a mutation violates the expected invariant, at a time counted from the end of the start-up", () => {
    const { failures, counts } = runCase({ ...READ_BACK, mutation: "readPrevStrict" });
    expect(Object.keys(counts).sort()).toEqual(["H2", "R1", "R2"]);
    expect(failures[0]).toMatchObject({ name: "R1" });
    expect(failures[0]!.atNanos).toBeLessThan(10 * MILLISECOND);
    expect(failures[0]!.message).toMatch(/^readPrev .* nothing/);
  });

  test("that never finishes violates L1", () => {
    const { failures, settledNanos } = runCase({
      ...READ_BACK,
      mutation: "dirtyClearedUnsent",
      settings: { operationTimeoutNanos: 60 * SECOND, repairIntervalNanos: 60 * SECOND },
    });
    expect(failures.map(({ name }) => name)).toContain("L1");
    expect(settledNanos).toBeUndefined();
  });

  test("with shuffled ties runs differently", () => {
    const shuffled = runCase({ ...READ_BACK, shuffleTies: true });
    expect(shuffled.failures).toEqual([]);
    expect(shuffled.digest).not.toBe(runCase(READ_BACK).digest);
  });
});

test("a nested call inherits the seqnums that its parent has seen, and returns those that it sees", () => {
  const nested: LogCase = {
    ...EMPTY_LOG_CASE,
    mutation: "readPrevStrict",
    requests: [
      {
        atNanos: 0,
        logBook: 1,
        operations: [
          { op: "invoke", operations: [{ op: "append", tags: [] }] },
          { op: "readPrev", tag: 0, at: { back: 0 } },
        ],
      },
    ],
  };
  // The read starts exactly at the child's record, which the mutation then skips.
  expect(Object.keys(runCase(nested).counts)).toContain("R1");
});
