/**
 * `bokisim fuzz SCENARIO` for a scenario that runs functions: searches for faults that break its
 * expectations.
 */

import { type FaultSpace, writtenFault } from "../../../experiments/fuzz/scenario-faults/fault-space.ts";
import { scenarioText } from "../../../experiments/fuzz/scenario-faults/found-scenario.ts";
import {
  type FaultSearchResult,
  type FoundTrial,
  type LostTrial,
  searchFaults,
} from "../../../experiments/fuzz/scenario-faults/search.ts";
import type { AnyScenario } from "../../../scenarios/format/scenario.ts";
import { BOKISIM_VERSION } from "../../../scenarios/version.ts";
import { preload } from "../../preload.ts";
import { commandOf, type SeededOptions } from "./options.ts";
import { type FuzzedVariant, fileNameOf } from "./scenario-variants.ts";
import type { FindingFiles, FuzzPlan } from "./session.ts";

/** Searches some variants of `loaded`. `name` is the scenario as given on the command line. */
export function scenarioPlan(
  loaded: AnyScenario,
  variants: readonly FuzzedVariant[],
  name: string,
  options: SeededOptions,
): FuzzPlan<FoundTrial, FaultSearchResult> {
  const { seed, out } = options;
  const variantOf = ({ variant }: FaultSpace): FuzzedVariant =>
    variants.find((each) => each.name === variant)!;
  /** Returns the name of a finding's scenario and file, which is unique within a search. */
  const titleOf = ({ space, kind, run }: Pick<FoundTrial, "space" | "kind" | "run">): string => {
    const variant = space.variant === "base" ? [] : [variantOf(space).fileName];
    return [loaded.name, ...variant, fileNameOf(kind), `seed${seed}`, `run${run}`].join("-");
  };
  // Variants share an automatic warm-up, so one of them alone would get other runs.
  const sharesWarmup = variants.some(({ scenario }) => scenario.detectWarmup);
  return {
    run({ runs = 100, shrinkAttempts = 60, ...rest }) {
      const only = variants.map((variant) => variant.name);
      const running = searchFaults(loaded, { ...rest, runs, shrinkAttempts, seed, only });
      void loadReport();
      return running;
    },
    kindOf: ({ space, kind }) => `${space.variant} ${kind}`,
    mergedKindsOf: ({ space, mergedKinds }) => mergedKinds.map((kind) => `${space.variant} ${kind}`),
    async caseFile(finding) {
      const { headingOf } = await loadReport();
      const title = titleOf(finding);
      const own = sharesWarmup ? options : variantOf(finding.space).options;
      const heading = headingOf(finding, commandOf(name, { ...own, seed }));
      return { name: title, text: scenarioText(finding, title, out, heading) };
    },
    async lostCaseFile({ case: subject, run, message }) {
      const lost = subject as LostTrial;
      const title = titleOf({ space: lost.space, kind: "lost", run });
      return { name: title, text: scenarioText(lost, title, out, [message]) };
    },
    json: resultJson,
    async report(result, replayArguments, style) {
      const { renderFaultSearch } = await loadReport();
      const commands = replayArguments.map((each) => each && `bokisim run ${each}`);
      return (colour) => renderFaultSearch(result, commands, { colour, ...style });
    },
  };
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
