/** Runs a model's checks. A check that throws is a violation, as it is in a fuzz run. */

import { ContractError } from "../../processes/step-errors.ts";
import { EXCEPTION, type Violation } from "../model.ts";

export const NO_VIOLATIONS: readonly Violation[] = [];

/** Returns the violations that `check` reports. */
export function collect(
  check: (report: (invariant: string, message: string) => void) => void,
): readonly Violation[] {
  const violations: Violation[] = [];
  try {
    check((invariant, message) => void violations.push({ invariant, message }));
  } catch (error) {
    if (error instanceof ContractError) throw error;
    violations.push({
      invariant: EXCEPTION,
      message: String(error instanceof Error ? error.message : error),
    });
  }
  return violations.length === 0 ? NO_VIOLATIONS : violations;
}

export function violationsOf<Subject>(
  properties: readonly { readonly name: string; check(subject: Subject): string | undefined }[],
  subject: Subject,
): readonly Violation[] {
  return collect((report) => {
    for (const { name, check } of properties) {
      const message = check(subject);
      if (message !== undefined) report(name, message);
    }
  });
}
