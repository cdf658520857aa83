/** The `nightcore` section of application scenarios. */

import { NIGHTCORE_SETTINGS, RELEASED } from "../../../models/nightcore/protocol/config.ts";
import { allOpen, sectionOf, writtenAs } from "../../format/setting-fields.ts";

const released: Readonly<Record<string, unknown>> = RELEASED;

export const nightcoreFields = sectionOf(
  NIGHTCORE_SETTINGS,
  "Nightcore's settings: the flags of the released code, and one field for each way in which that code differs from the design. `profile: published` selects the released behaviour.",
  {
    open: allOpen(NIGHTCORE_SETTINGS, (setting, name) => {
      const designed = String(writtenAs(setting, setting.byDefault));
      return name in released ? `${designed}; published: ${writtenAs(setting, released[name])}` : designed;
    }),
  },
);
