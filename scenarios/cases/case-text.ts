import { hasTopField } from "../format/files/top-fields.ts";

/** Whether a text is a case rather than a scenario. */
export const isCaseText = (text: string): boolean => hasTopField(text, "case");

/** The `format` of the cases that `bokisim explore` saves. */
export const SCHEDULE_FORMAT = "bokisim-schedule-1";

/** Whether a case is one of `bokisim explore`, in any version of its format. */
export const isExploredCaseText = (text: string): boolean =>
  isCaseText(text) && /(?:^|[{,])\s*"?format"?:\s*["']?bokisim-schedule-/m.test(text);

/** Returns the command that saved a case, for messages. */
export const commandOfCase = (text: string): string =>
  isExploredCaseText(text) ? "bokisim explore" : "bokisim fuzz";
