/** Runs a campaign inside a test, on the calling thread. */

import { failedWritesIn } from "../../experiments/fuzz/activity.ts";
import { type CaseBatch, runBatch } from "../../experiments/fuzz/batch.ts";
import { faultCoverage, faultModelOf, missedSituations } from "../../experiments/fuzz/coverage.ts";
import { withSystem } from "../../models/registry.ts";
import type { Campaign } from "../../models/system/fuzz/case.ts";
import { kindOf } from "../../models/system/fuzz/verdict.ts";
import type { FuzzTarget } from "../../models/system/system.ts";
import { warnOfUnknownOptions } from "../../models/system/user-code/option-names.ts";
import { NONDETERMINISM, withNondeterminism } from "../../scenarios/cases/determinism.ts";
import { drawCase } from "../../scenarios/cases/generate-case.ts";
import { runCase } from "../../scenarios/cases/run-case.ts";
import { shrinkCase } from "../../scenarios/cases/shrink.ts";
import { describeSize, sizeOf } from "../../scenarios/cases/size.ts";
import { campaignOf, PROPERTY_OPTIONS } from "./campaign-options.ts";
import { reportFailure } from "./failure-report.ts";
import { ownedBy, targetOf } from "./target.ts";
import type { FuzzOptions, FuzzSummary, SystemCase, SystemVerdict, TestedSystem } from "./types.ts";

interface Found {
  readonly invariant: string;
  readonly run: number;
  readonly case: SystemCase;
  readonly verdict: SystemVerdict;
  readonly file: string | undefined;
}

/** The error that `fuzz` throws for a failing case. Its message has the case and the command that replays it. */
export class FuzzFailure extends Error {
  override readonly name = "FuzzFailure";
  // Private fields, because test runners print every own property of an error.
  readonly #found: Found;

  constructor(message: string, found: Found) {
    super(message);
    this.#found = found;
  }

  /** The name of the violated invariant. */
  get invariant(): string {
    return this.#found.invariant;
  }

  /** The 0-based index of the first failing run. */
  get run(): number {
    return this.#found.run;
  }

  /** The shrunk case. */
  get case(): SystemCase {
    return this.#found.case;
  }

  get verdict(): SystemVerdict {
    return this.#found.verdict;
  }

  /** The case file, if one was written. */
  get file(): string | undefined {
    return this.#found.file;
  }
}

/**
 * Runs the cases that `bokisim fuzz` generates for the same seed, and stops at the first failure. It then
 * shrinks the case, saves it and throws a `FuzzFailure`. It throws a plain error if no operation or no write succeeded, a
 * declared kind of fault never occurred, or no run reached a `sometimes` situation.
 *
 *     test("my protocol is safe", () => void fuzz(myProtocol, { runs: 500 }));
 */
export function fuzz<S extends TestedSystem>(system: S, options: FuzzOptions<NoInfer<S>> = {}): FuzzSummary {
  warnOfUnknownOptions("fuzz", options, { ...PROPERTY_OPTIONS, runs: true, seed: true, shrink: true });
  const { runs = 1_000, seed = 1, shrink = 4_000 } = options;
  expectInteger("runs", runs, 1);
  expectInteger("seed", seed, 0);
  expectInteger("shrink", shrink, 1);
  const target = targetOf(system);
  const campaign = { ...campaignOf("fuzz", target, options), seed };
  const batch = withSystem(target, () => runBatch(campaign, 0, runs, true));
  const [failed] = batch.failed;
  if (failed === undefined) return summaryOf(target, campaign, batch);
  const { run, first } = failed;
  const original = drawCase(target, campaign, run);
  // Shrinking relies on reproducible runs. A single execution cannot show nondeterminism, so that failure comes
  // from the batch.
  const isDeterministic = first.name !== NONDETERMINISM;
  const { case: subject, verdict } = isDeterministic
    ? shrinkCase(target, original, kindOf(first), { attempts: shrink, fixed: campaign.given.settings })
    : { case: original, verdict: withNondeterminism(runCase(target, original), first) };
  const failures = verdict.failures.length > 0 ? verdict.failures : [first];
  const { text, file } = reportFailure(target, subject, verdict, failures, options);
  const which = isDeterministic ? "The smallest case found" : "The case cannot be shrunk, and";
  const size = describeSize(sizeOf(target, subject));
  const heading = `${target.name} failed in run ${run} of seed ${seed}. ${which} has ${size}.`;
  const error = new FuzzFailure(`${heading}\n\n${text}\n`, {
    invariant: first.name,
    run,
    case: ownedBy(target, subject) as SystemCase,
    verdict,
    file,
  });
  // The test runner then shows the user's call, not this line.
  Error.captureStackTrace(error, fuzz);
  throw error;
}

/** Throws if the campaign was inconclusive, because a passing test is all that most users will see. */
function summaryOf(target: FuzzTarget, campaign: Campaign, batch: CaseBatch): FuzzSummary {
  const { runs, succeeded } = batch;
  const { injected, leftOut, missedDeclared } = faultCoverage(
    campaign,
    faultModelOf(target, campaign),
    batch.injected,
  );
  const inconclusive = `The ${runs}-run campaign of ${target.name} is inconclusive`;
  if (succeeded === 0) throw new Error(`${inconclusive}: no operation succeeded.`);
  const failedWrites = failedWritesIn(target, batch.activity);
  if (failedWrites.length > 0) throw new Error(`${inconclusive}: no ${failedWrites.join(" or ")} succeeded.`);
  if (missedDeclared.length > 0)
    throw new Error(
      `${inconclusive}: these declared faults never occurred: ${missedDeclared.join(", ")}. Try more runs.`,
    );
  const missed = missedSituations(target, campaign, batch.marks);
  if (missed.isRequired)
    throw new Error(`${inconclusive}: no run reached these situations: ${missed.names.join(", ")}.`);
  const marks = Object.keys(target.fuzz.marks).map((name) => [name, batch.marks[name] ?? 0]);
  return { runs, succeeded, faults: { injected, leftOut }, marks: Object.fromEntries(marks) };
}

function expectInteger(name: string, value: number, min: number): void {
  if (!Number.isSafeInteger(value) || value < min)
    throw new TypeError(
      `fuzz(): ${name} must be an integer of at least ${min}, not ${JSON.stringify(value)}`,
    );
}
