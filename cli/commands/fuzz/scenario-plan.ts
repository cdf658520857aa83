/**
 * `bokisim fuzz SCENARIO` for a scenario that runs functions: searches for faults that break its
 * expectations.
 */

import { basename } from "node:path";
import { writtenFault } from "../../../experiments/fuzz/scenario-faults/fault-space.ts";
import { scenarioText } from "../../../experiments/fuzz/scenario-faults/found-scenario.ts";
import {
  type FaultSearchResult,
  type FoundTrial,
  type LostTrial,
  searchFaults,
} from "../../../experiments/fuzz/scenario-faults/search.ts";
import { hasInvariants, runsUserCode } from "../../../experiments/inputs/system-queries.ts";
import { InputError } from "../../../scenarios/format/input-error.ts";
import type { AnyScenario } from "../../../scenarios/format/scenario.ts";
import { variantsOf } from "../../../scenarios/format/variants.ts";
import { BOKISIM_VERSION } from "../../../scenarios/version.ts";
import { defaultDirectory } from "../../output.ts";
import { preload } from "../../preload.ts";
import { commandOf, type FuzzOptions } from "./options.ts";
import type { FindingFiles, FuzzPlan } from "./session.ts";

/** `name` is the scenario as given on the command line. */
export function scenarioPlan(
  scenario: AnyScenario,
  name: string,
  options: FuzzOptions,
): FuzzPlan<FoundTrial, FaultSearchResult> {
  checkOptions(scenario, name, options);
  const { seed, out } = options;
  return {
    defaults: { runs: 100, shrink: 60 },
    run(driverOptions) {
      const running = searchFaults(scenario, { ...driverOptions, seed });
      void loadReport();
      return running;
    },
    kindOf: ({ space, kind }) => `${space.variant} ${kind}`,
    mergedKindsOf: ({ space, mergedKinds }) => mergedKinds.map((kind) => `${space.variant} ${kind}`),
    async caseFile(finding) {
      const { headingOf } = await loadReport();
      const title = titleOf(scenario, finding, seed);
      const heading = headingOf(finding, commandOf(name, options));
      return { name: title, text: scenarioText(finding, title, out, heading) };
    },
    async lostCaseFile({ case: subject, run, message }) {
      const lost = subject as LostTrial;
      const title = titleOf(scenario, { space: lost.space, kind: "lost", run }, seed);
      return { name: title, text: scenarioText(lost, title, out, [message]) };
    },
    isUntested: ({ outcome }) => outcome === "untested",
    json: resultJson,
    async report(result, replayArguments) {
      const { renderFaultSearch } = await loadReport();
      const commands = replayArguments.map((each) => each && `bokisim run ${each}`);
      return (colour) => renderFaultSearch(result, commands, colour);
    },
  };
}

/** Rejects options that only apply to campaigns, and scenarios in which nothing could fail. */
function checkOptions(scenario: AnyScenario, name: string, options: FuzzOptions): void {
  const { mutation, profile, defect, faults } = options;
  if (faults)
    throw new InputError(
      `--faults applies only when fuzzing a system, but ${name} is a scenario that runs functions. List the faults in its \`faults\` field instead.`,
    );
  const given = Object.entries({
    mutation,
    profile,
    defect,
    "no-faults": faults === false || undefined,
  }).find(([, value]) => value !== undefined);
  if (given !== undefined) {
    const instead =
      given[0] === "no-faults"
        ? "Use `bokisim run` to run it without faults."
        : `Use --set ${given[0]}=... instead.`;
    throw new InputError(
      `--${given[0]} applies only when fuzzing a system, but ${name} is a scenario that runs functions. ${instead}`,
    );
  }
  const variants = variantsOf(scenario).map(({ scenario: alone }) => alone);
  // Programs can throw or stop making progress.
  const isUnchecked = (each: AnyScenario): boolean =>
    each.expectations.length === 0 &&
    !hasInvariants(each) &&
    (!runsUserCode(each) || each.progressNanos === 0);
  if (variants.some(isUnchecked))
    throw new InputError(
      `${name}: no run could fail, because the scenario has no expectations. Add some under \`expect\`.`,
    );
}

/** Returns the name of a finding's scenario and file, which is unique within a search. */
function titleOf(
  scenario: AnyScenario,
  { space, kind, run }: Pick<FoundTrial, "space" | "kind" | "run">,
  seed: number,
): string {
  const fileNameOf = (text: string): string => basename(defaultDirectory(text));
  const variants = variantsOf(scenario).map(({ name }) => fileNameOf(name));
  const place = variantsOf(scenario).findIndex(({ name }) => name === space.variant);
  const own = variants[place]!;
  const variant = variants.indexOf(own) === variants.lastIndexOf(own) ? own : `${own}-${place + 1}`;
  return [
    scenario.name,
    ...(space.variant === "base" ? [] : [variant]),
    fileNameOf(kind),
    `seed${seed}`,
    `run${run}`,
  ].join("-");
}

function resultJson({ findings, ...rest }: FaultSearchResult, files: FindingFiles): object {
  return {
    format: "bokisim-fault-search-1",
    bokisimVersion: BOKISIM_VERSION,
    ...rest,
    findings: findings.map(
      ({ space, run, runs, kind, trial, broken, alsoBroken, attempts, operationTrace }, i) => ({
        variant: space.variant,
        run,
        runs,
        kind,
        file: files[i],
        attempts,
        broken,
        alsoBroken,
        ...trial,
        operationFaults: (trial.operationFaults ?? []).map(writtenFault),
        operationTrace,
      }),
    ),
  };
}

const loadReport = preload(() => import("../../../reports/documents/verification/fault-search.ts"));
