/** Converts between warnings and the two fields in which results store them. */

import { textsOf, type Warning, type WarningDetail } from "../../models/system/run/warning.ts";
import { warningFromText } from "./untyped.ts";

/** A variant's result, a run's summary or a compared variant. */
export interface StoredWarnings {
  readonly warnings?: readonly string[];
  readonly warningDetails?: readonly WarningDetail[];
}

/** Returns no fields if there are no warnings. */
export const storeWarnings = (all: readonly Warning[]): StoredWarnings =>
  all.length === 0 ? {} : { warnings: textsOf(all), warningDetails: all };

/** The sentences decide which warnings there are, because old results have nothing else, and programs may edit them. */
export const warningsIn = ({ warnings = [], warningDetails = [] }: StoredWarnings): Warning[] =>
  warnings.map(
    (text) =>
      (warningDetails.find((each) => each.text === text) as Warning | undefined) ?? warningFromText(text),
  );

/** Omits the failure counts, which the summary and the tables already show. */
export const shownWarnings = (stored: StoredWarnings): Warning[] =>
  warningsIn(stored).filter(({ kind }) => kind !== "failureCount");
