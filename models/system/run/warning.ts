/** A warning about a run. Code decides by its kind and subject, so its text can be reworded freely. */

/** The form in which results store a warning. */
export interface WarningDetail {
  /** The condition that was found, such as `throttledKey`. Later versions may add kinds. */
  readonly kind: string;
  /** The operation, fault, field or table that it concerns, without measured figures. Empty for the whole run. */
  readonly subject: string;
  /** The sentences that reports print. */
  readonly text: string;
  /** A clause that qualifies the run's verdict. Only for a fault that never fired. */
  readonly summary?: string;
}

/** Two runs have the same warning if its kind and subject are equal. @internal */
export interface Warning extends WarningDetail {
  readonly kind: WarningKind;
}

/** @internal */
export type WarningKind =
  // The scenario.
  | "field"
  | "design"
  | "ignoredOverride"
  | "inertSetting"
  // The samples.
  | "fewSamples"
  | "meanOfMaxima"
  | "undecidedDeadline"
  | "omittedWait"
  | "unsteadyPilot"
  | "risingLatency"
  | "fallingLatency"
  // The faults.
  | "unfiredFault"
  | "skippedOccurrences"
  | "ignoredReconfiguration"
  | "droppedMessages"
  // The operations.
  | "laggingConsumers"
  | "stuckOperations"
  | "lostOperations"
  | "failureCount"
  // The system and the user's code.
  | "callTimeout"
  | "engineAbort"
  | "concurrencyLimit"
  | "instanceLimit"
  | "throttledKey"
  | "throttledTable"
  | "unwrittenTable"
  | "oversizedCheckpoint"
  | "uncollectedRecord"
  | "stalledTrim"
  // The checks.
  | "uncalledDecision"
  | "unsettled"
  | "undecidedLiveness"
  | "undecidedSerialOrder"
  | "uncheckedProgress"
  // A stored sentence whose kind is unknown.
  | "untyped";

/** @internal */
export const warning = (kind: WarningKind, subject: string, text: string): Warning => ({
  kind,
  subject,
  text,
});

/** @internal */
export const textsOf = (warnings: readonly WarningDetail[]): string[] => warnings.map(({ text }) => text);
