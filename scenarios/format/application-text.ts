/** Tells applications from scenarios without reading either. */

import { hasTopField } from "./files/top-fields.ts";

/** Whether a text is an application rather than a scenario that names one. */
export const isApplicationText = (text: string): boolean =>
  hasTopField(text, "functions") && !hasTopField(text, "workload", "application", "duration");
