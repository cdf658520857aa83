import { describe, expect, test } from "vitest";
import { defectsOf } from "../../../../models/boki/protocol/defects.ts";
import { join } from "../../../../models/boki/protocol/identifiers.ts";
import { Mutation } from "../../../../models/boki/protocol/mutations.ts";
import { brokenBy, run } from "../deployment.ts";
import { takeKind, takeSent } from "../fake-effects.ts";
import { sequencerAt } from "../nodes.ts";
import { scenario } from "../scenarios.ts";
import { CALL, installed, LOG, WORKERS } from "./node.ts";

const TRIM = { kind: "trim", call: CALL, client: 4, tag: 2, seqnum: join(LOG, 30) } as const;

/** Returns an engine whose worker has requested a trim. */
function trimming() {
  const node = installed(1);
  node.receive(WORKERS[0]!, TRIM);
  return node;
}

describe("a trim", () => {
  test("is sent to the primary, and completes when it is committed", () => {
    const node = trimming();
    expect(takeSent(node.out)).toEqual([
      {
        to: sequencerAt(1),
        message: {
          kind: "trimRequest",
          logspace: LOG,
          trim: { engine: 1, op: 0, logBook: 1, tag: 2, seqnum: join(LOG, 30) },
        },
      },
    ]);
    const result = { kind: "trimResult", op: 0, done: true, progress: join(LOG, 8) } as const;
    node.receive(sequencerAt(1), result);
    expect(node.results()).toMatchObject([{ client: 4, outcome: "ok" }]);
    expect(node.progress()).toBe(join(LOG, 8));
    node.receive(sequencerAt(1), result);
    expect(node.results()).toEqual([]);
    expect(node.out.counters.get("engine.unknownTrim")).toBe(1);
  });

  test("that the primary rejects fails and does not raise the call's progress", () => {
    const node = trimming();
    node.receive(sequencerAt(1), { kind: "trimResult", op: 0, done: false, progress: join(LOG, 8) });
    expect(node.results()).toMatchObject([{ client: 4, outcome: "trimFailed" }]);
    expect(node.progress()).toBe(0);
  });

  test("aborts the engine in the released code (P21), but not in the later design (P20)", () => {
    for (const [defects, aborts] of [
      [defectsOf(["P21"]), true],
      [defectsOf(["P20", "P21"]), false],
    ] as const) {
      const node = installed(1, { defects });
      node.receive(WORKERS[0]!, TRIM);
      expect(node.state.aborted !== undefined).toBe(aborts);
    }
  });

  test("fails immediately in a frozen view", () => {
    const node = installed(1);
    node.freeze();
    node.receive(WORKERS[0]!, TRIM);
    expect(node.results()).toMatchObject([{ client: 4, outcome: "trimFailed" }]);
  });

  test("fails when its view is finalized", () => {
    const node = trimming();
    node.finalize([]);
    expect(node.results()).toMatchObject([{ client: 4, outcome: "trimFailed" }]);
    expect(node.state.trims.size).toBe(0);
  });

  test("is retransmitted if it is still pending at the second repair tick", () => {
    const node = trimming();
    const [first] = takeKind(node.out, "trimRequest");
    node.repair();
    expect(takeSent(node.out)).toEqual([]);
    node.repair();
    expect(takeSent(node.out)).toEqual([first]);
  });
});

test("a log whose records were all collected before it was retired still accepts trims", () => {
  const name = "view changes while the log is trimmed";
  const result = run(scenario(name, { seed: 4, mutation: Mutation.frozenPrimaryCommits }));
  expect(result.abort).toBeUndefined();
  expect(brokenBy(result)).toEqual([]);
});
