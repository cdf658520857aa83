import { hasTopField } from "../format/files/top-fields.ts";

/** Whether a text is a case rather than a scenario. */
export const isCaseText = (text: string): boolean => hasTopField(text, "case");

/** The `format` of the cases that `bokisim explore` saves. */
export const SCHEDULE_FORMAT = "bokisim-schedule-1";
