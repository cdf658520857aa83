/**
 * The fast-check arbitrary of any system's cases. It uses the generator and the shrinking passes of
 * `bokisim fuzz`, while fast-check drives the shrinking, so that it works for any property.
 */

import * as fc from "fast-check";
import type { Campaign, Case } from "../../models/system/fuzz/case.ts";
import type { FuzzTarget } from "../../models/system/system.ts";
import { drawCase } from "../../scenarios/cases/generate-case.ts";
import { runCase } from "../../scenarios/cases/run-case.ts";
import { passesFor } from "../../scenarios/cases/shrink.ts";
import { type ReportOptions, reportFailure } from "./failure-report.ts";
import { ownedBy } from "./target.ts";

/** The maximum number of candidates for one failure, as in `bokisim fuzz`. */
const ATTEMPTS_MAX = 4_000;
/** Any change shifts the random delays, so candidates are also tried with other seeds (shrink-loop.ts). */
const SEED_STAGES = [[undefined, 1, 2], Array.from({ length: 10 }, (_, i) => i + 3)] as const;

/** Immutable, because fast-check may shrink the same value more than once. */
interface ShrinkContext {
  /** The pass that produced the case. Shrinking continues with it. */
  readonly pass: number;
  readonly attempts: number;
  /** The keys of the larger cases that led to this one. A pass must not return to them. */
  readonly ancestors: readonly string[];
}

const UNSHRUNK: ShrinkContext = { pass: 0, attempts: 0, ancestors: [] };

type Shrinks = ReturnType<fc.Arbitrary<Case>["shrink"]>;

/** fast-check 4 needs its own `Stream`. Version 5 has no such class, and takes the iterator. */
const asShrinks = (candidates: Generator<fc.Value<Case>>): Shrinks =>
  "Stream" in fc ? new fc.Stream(candidates) : (candidates as unknown as Shrinks);

const keyOf = (subject: Case): string => JSON.stringify({ ...subject, seed: 0 });

/**
 * Makes fast-check print `value` as the report of a failure. fast-check converts a value to text only when it
 * reports a counterexample, so only those cases are saved.
 */
export function withReport<Value extends object>(
  value: Value,
  target: FuzzTarget,
  caseOf: () => Case,
  options: ReportOptions,
): Value {
  const report = (): string => {
    const subject = caseOf();
    const verdict = runCase(target, subject);
    return `\n${reportFailure(target, subject, verdict, verdict.failures, options).text}\n`;
  };
  return Object.defineProperty(value, fc.toStringMethod, { value: report });
}

export class CaseArbitrary extends fc.Arbitrary<Case> {
  private readonly target: FuzzTarget;
  private readonly campaign: Omit<Campaign, "seed">;
  private readonly options: ReportOptions;

  constructor(target: FuzzTarget, campaign: Omit<Campaign, "seed">, options: ReportOptions) {
    super();
    this.target = target;
    this.campaign = campaign;
    this.options = options;
  }

  generate(random: fc.Random): fc.Value<Case> {
    const seed = random.nextInt(0, 0x7fffffff);
    return this.wrap(drawCase(this.target, { ...this.campaign, seed }, 0), UNSHRUNK);
  }

  canShrinkWithoutContext(_value: unknown): _value is Case {
    return false;
  }

  shrink(subject: Case, context: unknown): Shrinks {
    return asShrinks(this.candidates(subject, (context as ShrinkContext | undefined) ?? UNSHRUNK));
  }

  private *candidates(subject: Case, context: ShrinkContext): Generator<fc.Value<Case>> {
    const { fuzz } = this.target;
    const survives = (of: Case): boolean => fuzz.survives?.(of) ?? true;
    const withinBudget = survives(subject);
    const passes = passesFor(fuzz);
    const ancestors = [...context.ancestors, keyOf(subject)];
    let { attempts } = context;
    for (const seeds of SEED_STAGES) {
      const seen = new Set(ancestors);
      for (let i = 0; i < passes.length; i++) {
        const pass = (context.pass + i) % passes.length;
        // `for` resumes the pass with undefined, which means that the candidate was rejected.
        for (const candidate of passes[pass]!(subject) as Iterable<Case>) {
          const key = keyOf(candidate);
          if (seen.has(key) || !this.keepsSettings(candidate)) continue;
          seen.add(key);
          if (fuzz.validate(candidate) !== undefined || (withinBudget && !survives(candidate))) continue;
          for (const seed of seeds) {
            if (++attempts > ATTEMPTS_MAX) return;
            yield this.wrap({ ...candidate, seed: seed ?? candidate.seed }, { pass, attempts, ancestors });
          }
        }
      }
    }
  }

  /** The property may rely on the settings that the test fixed. */
  private keepsSettings({ settings }: Case): boolean {
    const actual = new Map(Object.entries(settings));
    return Object.entries(this.campaign.given.settings ?? {}).every(
      ([name, value]) => actual.get(name) === value,
    );
  }

  private wrap(subject: Case, context: ShrinkContext): fc.Value<Case> {
    const { target, options } = this;
    return new fc.Value(
      withReport(ownedBy(target, subject), target, () => subject, options),
      context,
    );
  }
}
