/** What stands above a case in its file, for people. */

import { fuzzTargetOf } from "../../models/registry.ts";
import type { Campaign } from "../../models/system/fuzz/case.ts";
import { describeFailure, rulesOf } from "../../models/system/fuzz/verdict.ts";
import { describeSize, sizeOf } from "../../scenarios/cases/size.ts";
import type { Finding } from "./campaign.ts";

/** The lines of prose above a case in its file. `command`: what found it. */
export function headingOf(
  campaign: Campaign,
  { name, original, run, verdict, ...finding }: Finding,
  command: string,
): string[] {
  const system = fuzzTargetOf(campaign);
  const sizeIn = (subject: typeof original) => describeSize(sizeOf(system, subject));
  const shown = verdict.failures.filter((failure) => failure.name === name).slice(0, 3);
  const others = Object.keys(verdict.counts).filter((each) => each !== name);
  return [
    `${name}: ${rulesOf(system)[name]}.`,
    "",
    ...shown.map(describeFailure),
    ...(others.length === 0 ? [] : [`It breaks ${others.join(", ")} as well.`]),
    "",
    `Found by \`${command}\`, run ${run}: ${sizeIn(original)}; ${finding.attempts === 0 ? "not made small yet" : `made small: ${sizeIn(finding.case)}`}.`,
    "Replay it with `bokisim run` and the name of this file. Times are in nanoseconds, from the moment the deployment is up.",
  ];
}
