/** The part of the format of scenarios of applications that says what workflows run on. */

import { WORKFLOW_SETTINGS, WORKFLOWS_RELEASED } from "../../../models/libraries/workflows/settings.ts";
import { allOpen, sectionOf, writtenAs } from "../../format/setting-fields.ts";

const released: Readonly<Record<string, unknown>> = WORKFLOWS_RELEASED;

export const workflowFields = sectionOf(
  WORKFLOW_SETTINGS,
  "What makes the effects of workflows happen once (docs/guides/workflows.md), and where the released libraries depart from their design a field each; `profile: published` is the release.",
  {
    open: allOpen(WORKFLOW_SETTINGS, (setting, name) => {
      const designed = String(writtenAs(setting, setting.byDefault));
      return name in released ? `${designed}; published: ${writtenAs(setting, released[name])}` : designed;
    }),
  },
);
