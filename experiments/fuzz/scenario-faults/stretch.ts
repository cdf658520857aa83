/** What threads do for a search: a stretch of its runs one after the other, or making one that fails small. */

import { makeSmall } from "../../../scenarios/cases/make-small.ts";
import { oneByOne, type Pass, shorter } from "../../../scenarios/cases/pass.ts";
import type { AnyScenario } from "../../../scenarios/format/scenario.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";
import { drawTrial } from "./draw-trial.ts";
import { type Broken, type Judgement, judge, kindOf } from "./judge.ts";
import { type Sought, scenarioWith, type Trial } from "./sought.ts";

/** One run in so many is made twice: what it does must not depend on anything but the scenario and its programs. */
const REPEAT_EVERY = 10;

export interface FailedTrial {
  readonly run: number;
  readonly broken: readonly Broken[];
}

export interface Stretch {
  readonly runs: number;
  readonly events: number;
  readonly failed: readonly FailedTrial[];
  /** How often each fault was drawn, and how often there was somebody to strike. */
  readonly faults: Readonly<Record<string, { readonly drawn: number; readonly struck: number }>>;
}

const baseOf = ({ text, file, overrides }: Sought): AnyScenario => loadAny(text, file, overrides);

export function runStretch(sought: Sought, seed: number, from: number, count: number): Stretch {
  const base = baseOf(sought);
  const failed: FailedTrial[] = [];
  const faults: Record<string, { drawn: number; struck: number }> = {};
  let events = 0;
  for (let run = from; run < from + count; run++) {
    const scenario = scenarioWith(sought, base, drawTrial(sought, seed, run));
    const judged = judge(scenario, base);
    events += judged.events;
    for (const { label, struck } of judged.faults) {
      faults[label] ??= { drawn: 0, struck: 0 };
      faults[label].drawn++;
      if (struck) faults[label].struck++;
    }
    const broken = [...judged.broken, ...(run % REPEAT_EVERY === 0 ? unsteady(scenario, judged) : [])];
    if (broken.length > 0) failed.push({ run, broken });
  }
  return { runs: count, events, failed, faults };
}

function unsteady(scenario: AnyScenario, { digest }: Judgement): Broken[] {
  const again = judge(scenario).digest;
  if (again === digest) return [];
  const message = `the same run had digest ${digest || "none"} and then ${again || "none"}: a program keeps something between runs, reads a clock or draws numbers`;
  return [{ kind: "unsteady", message }];
}

export interface SmallTrial {
  readonly trial: Trial;
  readonly broken: Broken;
  readonly attempts: number;
}

/** As few faults, and then as few requests, as still break the same. */
export function shrinkTrial(sought: Sought, trial: Trial, kind: string, attempts: number): SmallTrial {
  const base = baseOf(sought);
  const small = makeSmall<Trial, Judgement>({
    subject: trial,
    run: (each) => judge(scenarioWith(sought, base, each), base),
    hasFailed: ({ broken }) => broken.some((each) => kindOf(each) === kind),
    passes: [fewerFaults, ...(isRare(base, kind) ? [lessLoad] : [])],
    attempts,
    seeds: [OTHER_SEEDS],
  });
  const broken = small.verdict.broken.find((each) => kindOf(each) === kind);
  return { trial: small.case, broken: broken!, attempts: small.attempts };
}

const OTHER_SEEDS = [1, 2, 3, 4];

/** Whether less load makes the failure rarer and nothing else: of fewer requests percentiles are others, and counts and rates are lower by themselves. */
function isRare({ expectations }: AnyScenario, kind: string): boolean {
  const expectation = expectations.find((_, i) => `expect${i + 1}` === kind);
  if (expectation === undefined) return true;
  const { metric, comparison } = expectation;
  return ["failed", "unknown", "count"].includes(metric) && !comparison.startsWith(">");
}

/** Of the scenario's load; no less, or there is nothing to see. */
const LOADS = [1 / 64, 1 / 16, 1 / 4, 1 / 2];

const fewerFaults: Pass<Trial> = (trial) =>
  shorter(
    trial,
    ({ faults }) => faults,
    (of, faults) => ({ ...of, faults }),
  );

const lessLoad: Pass<Trial> = (trial) =>
  oneByOne(
    trial,
    LOADS.map((load) => (of: Trial) => (of.load > load ? { ...of, load } : undefined)),
  );
