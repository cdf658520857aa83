/** `bokisim fuzz` for a system: runs generated cases under every checker. */

import { parse } from "node:path";
import { parseSettings } from "../../../experiments/explore/settings.ts";
import { type CampaignResult, type FailingCase, runCampaign } from "../../../experiments/fuzz/campaign.ts";
import { problemWithSettings, takesFixedSettings } from "../../../experiments/fuzz/fixed-settings.ts";
import { caseHeading } from "../../../experiments/fuzz/heading.ts";
import { findFuzzTarget, fuzzTargetNames, fuzzTargetOf } from "../../../models/registry.ts";
import { bugNamed } from "../../../models/system/bugs.ts";
import type { Campaign, Case, Given } from "../../../models/system/fuzz/case.ts";
import { kindsPlanned } from "../../../models/system/fuzz/fault-kinds.ts";
import type { FuzzTarget } from "../../../models/system/system.ts";
import { formatCase } from "../../../scenarios/cases/case-file.ts";
import { downgraded } from "../../../scenarios/cases/layout.ts";
import { DEFAULT_SYSTEM } from "../../../scenarios/format/defaults.ts";
import { InputError } from "../../../scenarios/format/input-error.ts";
import { suggestion } from "../../../scenarios/format/problems.ts";
import type { AnyScenario } from "../../../scenarios/format/scenario.ts";
import { caseSyntaxOf } from "../../../scenarios/systems/syntax.ts";
import { BOKISIM_VERSION } from "../../../scenarios/version.ts";
import { tryDebuggerPage } from "../../debugger-page.ts";
import { preload } from "../../preload.ts";
import { commandOf, type FuzzOptions } from "./options.ts";
import type { FindingFiles, FuzzPlan } from "./session.ts";

/** `scenario` is the optional scenario as given on the command line, and `loaded` is its content. */
export function campaignPlan(
  loaded: AnyScenario | undefined,
  scenario: string | undefined,
  options: FuzzOptions,
): FuzzPlan<FailingCase, CampaignResult> {
  const campaign = campaignOf(scenario, loaded, options);
  const system = fuzzTargetOf(campaign);
  const command = commandOf(scenario, options, campaign.system);
  const prefix = caseSyntaxOf(system).omitsSystemInFileName ? "" : `${campaign.system}-`;
  const pages = new Map<FailingCase, string | undefined>();
  const pagesOf = ({ findings }: CampaignResult): FindingFiles =>
    findings.map((finding) => pages.get(finding));
  return {
    defaults: { runs: 1_000, shrink: 4_000 },
    run(driverOptions) {
      const running = runCampaign(campaign, driverOptions);
      void loadReports();
      return running;
    },
    kindOf: ({ kind }) => kind,
    caseFile: async (finding) => ({
      name: `${prefix}${finding.name}-seed${campaign.seed}-run${finding.run}`,
      text: formatCase(system, finding.case, finding.verdict, caseHeading(campaign, finding, command)),
    }),
    lostCaseFile: async ({ case: subject, run, message }) => ({
      name: `lost-seed${campaign.seed}-run${run}`,
      text: formatCase(system, subject as Case, undefined, [message]),
    }),
    async illustrate(finding, file) {
      const { caseDiagram, caseSteps, drawSpaceTime } = await loadReports();
      const { dir, name } = parse(file);
      pages.set(
        finding,
        await tryDebuggerPage(
          () => caseSteps(system, finding.case, { file, verdict: finding.verdict, withPictures: true }),
          dir,
          name,
        ),
      );
      const diagram = caseDiagram(system, finding.case, file);
      if (diagram !== undefined) await drawSpaceTime(diagram, file.replace(/\.yaml$/, ""));
    },
    isUntested: ({ outcome }) => outcome === "untested",
    json: (result, files) => resultJson(result, files, pagesOf(result), options.profile === "published"),
    async report(result, replayArguments) {
      const { renderCampaign } = await loadReports();
      return (colour) => renderCampaign(result, replayArguments, colour, pagesOf(result));
    },
  };
}

function campaignOf(
  scenario: string | undefined,
  loaded: AnyScenario | undefined,
  options: FuzzOptions,
): Campaign {
  const { seed, mutation = "none", profile, defect = [], faults } = options;
  const name = options.system ?? loaded?.system ?? DEFAULT_SYSTEM;
  const system = findFuzzTarget(name);
  if (system === undefined) {
    const near = suggestion(name, fuzzTargetNames(), "available systems");
    throw new InputError(
      `--system ${name}: unknown system${near}. To fuzz a custom system, pass its module with --load.`,
    );
  }
  const { mutations: bugs, defects } = system;
  const { published } = system.fuzz;
  const bug = bugNamed(mutation, bugs);
  if (bug === undefined) {
    const near = suggestion(mutation, ["none", ...Object.keys(bugs)], "available bugs");
    throw new InputError(`--mutation ${mutation}: ${name} has no such bug${near}`);
  }
  const unknown = defect.find((id) => defects?.[id] === undefined);
  if (unknown !== undefined) {
    throw new InputError(
      `--defect ${unknown}: ${defects === undefined ? `${name} has no released implementation with known defects` : `unknown defect; the defects of the released ${name} are ${Object.keys(defects).join(", ")}`}`,
    );
  }
  if (profile === "published" && published === undefined)
    throw new InputError(`--profile published: ${name} has no model of a released implementation`);
  if (scenario !== undefined && system.fuzz.fromScenario === undefined)
    throw new InputError(
      `${scenario}: the fuzzer generates all settings of ${name} and cannot use a scenario. Omit it and pass --system ${name}.`,
    );
  const released = profile === "published" ? published : {};
  const switched = [...new Set([...(released?.defects ?? []), ...defect])];
  const given = {
    ...(loaded === undefined ? givenBySet(system, options) : givenBy(loaded, scenario!, name, system)),
    ...released,
    ...(switched.length > 0 && { defects: switched }),
  };
  for (const kind of faults || []) {
    const reason = system.fuzz.faultModel(given).unavailable[kind];
    if (reason !== undefined) throw new InputError(`--faults ${kind}: ${reason}`);
  }
  const scenarioFaults = loaded === undefined ? [] : kindsPlanned(loaded.faults.plan);
  return {
    system: name,
    seed,
    mutation: bug,
    calm: faults === false,
    given,
    ...(faults && { faults }),
    ...(scenarioFaults.length > 0 && { scenarioFaults }),
  };
}

/** Returns the settings that a campaign takes from a scenario of its system. */
function givenBy(loaded: AnyScenario, scenario: string, name: string, system: FuzzTarget): Given {
  if (loaded.system !== name)
    throw new InputError(
      `${scenario}: this scenario is for the system ${loaded.system}, but --system is ${name}`,
    );
  return system.fuzz.fromScenario!(loaded);
}

function givenBySet(system: FuzzTarget, { set }: FuzzOptions): Given {
  if (set === undefined) return {};
  if (!takesFixedSettings(system))
    throw new InputError(
      `--set needs a scenario, because the settings of ${system.name} depend on the generated cluster`,
    );
  const settings = parseSettings(system.settings, set);
  const problem = problemWithSettings(system, settings);
  if (problem !== undefined) throw new InputError(`--set: ${problem}`);
  return { settings };
}

function resultJson(
  { findings, campaign, ...rest }: CampaignResult,
  files: FindingFiles,
  pages: FindingFiles,
  isReleased: boolean,
): object {
  const system = fuzzTargetOf(campaign);
  const bugs = system.mutations;
  const { firstLayout } = caseSyntaxOf(system);
  const isNumbered = Object.values(bugs).some(({ number }) => number !== undefined);
  const numberOf = (mutation: string) => bugs[mutation]?.number ?? (isNumbered ? 0 : mutation);
  const { defects = [], ...base } = campaign.given;
  return {
    format: "bokisim-campaign-1",
    bokisimVersion: BOKISIM_VERSION,
    system: campaign.system,
    seed: campaign.seed,
    mutation: numberOf(campaign.mutation),
    defects,
    released: isReleased,
    base: downgraded(base, firstLayout),
    ...rest,
    findings: findings.map(({ run, name, case: subject, verdict, attempts }, i) => ({
      run,
      name,
      file: files[i],
      page: pages[i],
      attempts,
      // The JSON format keeps the field names of the first release and identifies bugs by number.
      case: { ...downgraded(subject, firstLayout), mutation: numberOf(subject.mutation) },
      verdict,
    })),
  };
}

/** Loaded lazily, because the chart libraries take about 0.3 s to load. */
const loadReports = preload(async () => {
  const [{ renderCampaign }, { caseDiagram }, { caseSteps }, { drawSpaceTime }] = await Promise.all([
    import("../../../reports/documents/verification/campaign.ts"),
    import("../../../scenarios/cases/diagram.ts"),
    import("../../../scenarios/cases/steps.ts"),
    import("../../../reports/documents/inspection/space-time-page.ts"),
  ]);
  return { renderCampaign, caseDiagram, caseSteps, drawSpaceTime };
});
