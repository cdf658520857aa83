/** `bokisim fuzz` for a system: runs generated cases under every checker. */

import { parse } from "node:path";
import { parseSettings } from "../../../experiments/explore/settings.ts";
import { type CampaignResult, type FailingCase, runCampaign } from "../../../experiments/fuzz/campaign.ts";
import { problemWithSettings, takesFixedSettings } from "../../../experiments/fuzz/fixed-settings.ts";
import { caseHeading } from "../../../experiments/fuzz/heading.ts";
import { fuzzTargetOf } from "../../../models/registry.ts";
import { bugNamed } from "../../../models/system/bugs.ts";
import { designMember } from "../../../models/system/design/designs.ts";
import { waivedIn } from "../../../models/system/design/waivers.ts";
import type { Campaign, Case, Given } from "../../../models/system/fuzz/case.ts";
import { kindsPlanned } from "../../../models/system/fuzz/fault-kinds.ts";
import type { TimelineEntry } from "../../../models/system/fuzz/happening.ts";
import type { FuzzTarget } from "../../../models/system/system.ts";
import { formatCase } from "../../../scenarios/cases/case-file.ts";
import { downgraded } from "../../../scenarios/cases/layout.ts";
import { runWithTimeline } from "../../../scenarios/cases/timeline.ts";
import { DEFAULT_SYSTEM } from "../../../scenarios/format/defaults.ts";
import { valueAt } from "../../../scenarios/format/findings.ts";
import { InputError } from "../../../scenarios/format/input-error.ts";
import { nameInFile } from "../../../scenarios/format/setting-fields.ts";
import { isEmpty } from "../../../scenarios/systems/stated-fields.ts";
import { caseSyntaxOf } from "../../../scenarios/systems/syntax.ts";
import { BOKISIM_VERSION } from "../../../scenarios/version.ts";
import { tryDebuggerPage } from "../../debugger-page.ts";
import { preload } from "../../preload.ts";
import { commandOf, type FuzzOptions, type SeededOptions } from "./options.ts";
import type { FuzzedVariant } from "./scenario-variants.ts";
import type { FindingFiles, FuzzPlan } from "./session.ts";
import { optionProblem, SYSTEM_OPTIONS, targetNamed } from "./system-options.ts";

/** The variant that a campaign tests. `name` is its scenario as given on the command line. */
interface CampaignSource {
  readonly name: string;
  readonly variant: FuzzedVariant;
}

export function campaignPlan(
  options: SeededOptions,
  source?: CampaignSource,
): FuzzPlan<FailingCase, CampaignResult> {
  const profile = options.profile ?? source?.variant.scenario.profile;
  const campaign = campaignOf({ ...options, profile }, source?.variant);
  const system = fuzzTargetOf(campaign);
  const command = commandOf(source?.name, options, campaign.system);
  const { variant } = options;
  const prefix = [
    source?.variant.fileName,
    caseSyntaxOf(system).omitsSystemInFileName ? undefined : campaign.system,
  ]
    .map((part) => (part === undefined ? "" : `${part}-`))
    .join("");
  const pages = new Map<FailingCase, string | undefined>();
  const timelines = new Map<FailingCase, readonly TimelineEntry[]>();
  const pagesOf = ({ findings }: CampaignResult): FindingFiles =>
    findings.map((finding) => pages.get(finding));
  return {
    run({ runs = 1_000, shrinkAttempts = 4_000, ...rest }) {
      const running = runCampaign(campaign, { ...rest, runs, shrinkAttempts });
      void loadReports();
      return running;
    },
    kindOf: ({ kind }) => kind,
    caseFile: async (finding) => ({
      name: `${prefix}${finding.name}-seed${campaign.seed}-run${finding.run}`,
      text: formatCase(
        system,
        finding.case,
        finding.verdict,
        caseHeading(campaign, finding, command, variant),
      ),
    }),
    lostCaseFile: async ({ case: subject, run, message }) => ({
      name: `${source?.variant.fileName?.concat("-") ?? ""}lost-seed${campaign.seed}-run${run}`,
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
      timelines.set(finding, runWithTimeline(system, finding.case).timeline);
      const diagram = caseDiagram(system, finding.case, file);
      if (diagram !== undefined) await drawSpaceTime(diagram, file.replace(/\.yaml$/, ""));
    },
    json: (result, files) => resultJson(result, files, pagesOf(result), profile === "published", variant),
    async report(result, replayArguments, { details, isOneOfSeveral }) {
      const { renderCampaign } = await loadReports();
      const of = variant === undefined ? undefined : { variant, command, isOneOfSeveral };
      const findings = result.findings.map((finding, i) => ({
        finding,
        replay: replayArguments[i],
        page: pages.get(finding),
        timeline: timelines.get(finding),
      }));
      return (colour) => renderCampaign(result, findings, { colour, details, of });
    },
  };
}

/** The options take precedence over the variant's fields, and add to its defects. */
function campaignOf(options: SeededOptions, variant: FuzzedVariant | undefined): Campaign {
  const { mutation: stated = "none", defects: statedDefects = [] } = variant?.stated ?? {};
  const { seed, mutation = String(stated), profile, defect = [], faults } = options;
  const system = targetNamed(variant?.scenario.system ?? options.system ?? DEFAULT_SYSTEM);
  const released = profile === "published" ? system.fuzz.published : {};
  const switched = [...new Set([...(released?.defects ?? []), ...(statedDefects as string[]), ...defect])];
  const given = {
    ...(variant === undefined ? givenBySet(system, options) : givenBy(system, variant)),
    ...released,
    ...(switched.length > 0 && { defects: switched }),
  };
  for (const option of SYSTEM_OPTIONS) {
    const problem = optionProblem(system, option, options, given);
    if (problem !== undefined) throw new InputError(problem);
  }
  const scenarioFaults = variant === undefined ? [] : kindsPlanned(variant.scenario.faults.plan);
  return {
    system: system.name,
    ...designMember(variant?.scenario ?? {}),
    seed,
    mutation: bugNamed(mutation, system.mutations)!,
    calm: faults === false,
    given,
    ...(faults && { faults }),
    ...(scenarioFaults.length > 0 && { scenarioFaults }),
  };
}

const givenBy = ({ fuzz }: FuzzTarget, { scenario, stated }: FuzzedVariant): Given =>
  fuzz.scenarioUse!.given(
    scenario,
    (section, name) => !isEmpty(valueAt(stated, [section, nameInFile(name)])),
  );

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
  variant: string | undefined,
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
    variant,
    system: campaign.system,
    ...(campaign.design !== undefined && {
      design: campaign.design,
      waived: waivedIn(campaign, system.invariants),
    }),
    seed: campaign.seed,
    mutation: numberOf(campaign.mutation),
    defects,
    released: isReleased,
    base: downgraded(base, firstLayout),
    ...rest,
    findings: findings.map(({ run, name, case: subject, verdict, attempts }, i) => ({
      variant,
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
