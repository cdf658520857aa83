/** The workflow invariants hold under crashes and re-execution, and each one can be seen to fail. */

import { expect, test } from "vitest";
import type { WorkflowSettings } from "../../../../models/functions/workflow-settings.ts";
import { runTrial } from "./random-trial.ts";

const trialOf = (seed: number) => ({ seed, crashes: seed % 5, buyers: seed % 3, movers: 1 + (seed % 4) });

/**
 * High-contention trials, starting from a seed, whose transactions use the given number of first accounts.
 */
interface Crowd {
  readonly seed: number;
  readonly firsts: number;
}

/** Returns the violations of the first trial that has any. */
function firstBroken(settings: Partial<WorkflowSettings>, crowd?: Crowd): string[] {
  for (let seed = crowd?.seed ?? 0, last = seed + 500; seed < last; seed++) {
    const each = crowd === undefined ? trialOf(seed) : { ...crowd, seed, crashes: 3, buyers: 0, movers: 8 };
    const violated = runTrial(each, settings);
    if (violated.length > 0) return violated;
  }
  return [];
}

test.for(["bokiflow", "beldi"] as const)(
  "each effect of a workflow on %s is applied exactly once",
  (library) => {
    for (let seed = 0; seed < 100; seed++) {
      const each = trialOf(seed);
      expect({ ...each, violated: runTrial(each, { library }) }).toEqual({ ...each, violated: [] });
    }
  },
);

const sagaTrialOf = (seed: number) => ({
  seed,
  crashes: 1 + (seed % 4),
  buyers: 0,
  movers: seed % 3,
  sagas: 3,
});

test.for(["bokiflow", "beldi"] as const)("callers that catch errors keep the guarantees of %s", (library) => {
  for (let seed = 0; seed < 150; seed++) {
    const each = sagaTrialOf(seed);
    expect({ ...each, violated: runTrial(each, { library }) }).toEqual({ ...each, violated: [] });
  }
});

test("if a caller can catch a crash, the checker reports calleeEnds", () => {
  const violated = [...Array(20).keys()].flatMap((seed) =>
    runTrial({ ...sagaTrialOf(seed), movers: 0 }, { library: "bokiflow", bug: "catchesFailures" }),
  );
  expect(violated).toContain("calleeEnds");
});

const OTHERWISE = "Error in user code: ";

test.for<[Partial<WorkflowSettings>, string, Crowd?]>([
  [{ library: "unsafe" }, "ended"],
  [{ bug: "ownProposal" }, "once"],
  [{ bug: "writesAgain" }, "inOrder"],
  [{ bug: "ownVersion" }, "once"],
  [{ bug: "freshCallee" }, "whole"],
  [{ bug: "lastResult" }, OTHERWISE],
  [{ bug: "repeatsDone" }, "skipped"],
  [{ bug: "beginsLate" }, "unlocked"],
  [{ bug: "takesLockUnseen" }, "whole", { seed: 12, firsts: 1 }],
  [{ bug: "unlocksOthers" }, "whole"],
  [{ bug: "unlocksEarly" }, "whole", { seed: 86, firsts: 2 }],
  [{ bug: "skipsCommit" }, "whole"],
  [{ lostUpdates: true }, "ended"],
  [{ locksOutlive: true }, "unlocked"],
  [{ repeatedCommits: true }, OTHERWISE, { seed: 0, firsts: 1 }],
  [{ library: "beldi", bug: "looksAtLastRow" }, "unlocked"],
  [{ library: "beldi", bug: "linksEmptyRow" }, "unlocked", { seed: 0, firsts: 7 }],
  [{ library: "beldi", locksOutlive: true }, "unlocked"],
  [{ library: "beldi", abortsKeepLocks: true }, "unlocked"],
  [{ library: "beldi", rowsLoseLocks: true, rowCapacity: 2 }, "whole"],
])("with %o, the checker reports %s", ([settings, invariant, crowd]) => {
  expect(firstBroken({ library: "bokiflow", ...settings }, crowd).join("; ")).toContain(invariant);
});
