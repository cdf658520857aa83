/** Distinguishes application files from scenario files without validating them. */

import { hasTopField } from "./files/top-fields.ts";

/** Whether the text is an application, as opposed to a scenario that refers to one. */
export const isApplicationText = (text: string): boolean =>
  hasTopField(text, "functions") && !hasTopField(text, "workload", "application", "duration");
