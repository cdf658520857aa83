/** The comment at the top of a case file. */

import { fuzzTargetOf } from "../../models/registry.ts";
import { designCaveats } from "../../models/system/design/waivers.ts";
import type { Campaign } from "../../models/system/fuzz/case.ts";
import { describeFailure, rulesOf } from "../../models/system/fuzz/verdict.ts";
import { NONDETERMINISM } from "../../scenarios/cases/determinism.ts";
import { describeSize, sizeOf } from "../../scenarios/cases/size.ts";
import type { FailingCase } from "./campaign.ts";

/** Returns the comment's lines. `command` is the command line that found the case. */
export function caseHeading(
  campaign: Campaign,
  { name, original, run, verdict, ...finding }: FailingCase,
  command: string,
  variant?: string,
): string[] {
  const system = fuzzTargetOf(campaign);
  const sizeIn = (subject: typeof original) => describeSize(sizeOf(system, subject));
  const shown = verdict.failures.filter((failure) => failure.name === name).slice(0, 3);
  const others = Object.keys(verdict.counts).filter((each) => each !== name);
  const unshrunk = name === NONDETERMINISM ? "not shrunk" : "not shrunk yet";
  const where = variant === undefined ? "" : `, variant "${variant}"`;
  return [
    `${name}: ${rulesOf(system)[name]}.`,
    "",
    ...shown.map(describeFailure),
    ...(others.length === 0 ? [] : [`It also violates ${others.join(", ")}.`]),
    ...designCaveats(campaign, system),
    "",
    `Found by \`${command}\`, run ${run}${where}: ${sizeIn(original)}; ${finding.attempts === 0 ? unshrunk : `shrunk to ${sizeIn(finding.case)}`}.`,
    "Replay it by passing this file to `bokisim run`. Times are in nanoseconds since the deployment came up.",
  ];
}
