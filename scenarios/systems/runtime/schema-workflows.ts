/** The `workflows` section of application scenarios. */

import { WORKFLOW_SETTINGS, WORKFLOWS_RELEASED } from "../../../models/functions/workflow-settings.ts";
import { allOpen, sectionOf, writtenAs } from "../../format/setting-fields.ts";

const released: Readonly<Record<string, unknown>> = WORKFLOWS_RELEASED;

export const workflowFields = sectionOf(
  WORKFLOW_SETTINGS,
  "The library that gives workflows exactly-once effects (docs/guides/workflows.md), and one field for each way in which the released libraries differ from their design. `profile: published` selects the released behaviour.",
  {
    open: allOpen(WORKFLOW_SETTINGS, (setting, name) => {
      const designed = String(writtenAs(setting, setting.byDefault));
      return name in released ? `${designed}; published: ${writtenAs(setting, released[name])}` : designed;
    }),
  },
);
