/** Tells whether a failure of the recovery check comes from a known defect of the released code. */

import type { Case, Given } from "../../models/system/fuzz/case.ts";
import { RECOVERY_RULES } from "../../models/system/fuzz/recovery.ts";
import type { CaseVerdict } from "../../models/system/fuzz/verdict.ts";
import type { FuzzTarget } from "../../models/system/system.ts";
import { runCase } from "./run-case.ts";

/** Reruns the case without each defect and released setting in turn. Returns at most one sentence. */
export function knownDefectNote(
  system: FuzzTarget,
  subject: Case & Given,
  { failures }: CaseVerdict,
): string[] {
  const { published } = system.fuzz;
  const name = failures[0]?.name ?? "";
  if (published === undefined || !Object.hasOwn(RECOVERY_RULES, name)) return [];
  const { defects = [] } = subject;
  const settings = Object.entries(subject.settings);
  const released = new Map(Object.entries(published.settings ?? {}));
  const all = [
    ...defects,
    ...settings.flatMap(([each, value]) => (released.get(each) === value ? each : [])),
  ];
  const failuresWith = (kept: readonly string[]): CaseVerdict["failures"] =>
    runCase(system, {
      ...subject,
      ...(defects.length > 0 && { defects: defects.filter((each) => kept.includes(each)) }),
      settings: Object.fromEntries(settings.filter(([each]) => kept.includes(each) || !all.includes(each))),
    }).failures;
  if (all.length === 0 || failuresWith([]).length > 0) return [];
  let needed = all;
  for (const candidate of all) {
    const others = needed.filter((each) => each !== candidate);
    if (failuresWith(others)[0]?.name === name) needed = others;
  }
  return [
    `This is a known defect of the released code: ${needed.join(", ")} (docs/reference/defects.md). The case passes without the released behaviour.`,
  ];
}
