/** The part of the format of scenarios of applications that describes Nightcore: every flag, and every departure from the design. */

import { NIGHTCORE_SETTINGS, RELEASED } from "../../../models/nightcore/protocol/config.ts";
import { allOpen, sectionOf, writtenAs } from "../../format/setting-fields.ts";

const released: Readonly<Record<string, unknown>> = RELEASED;

export const nightcoreFields = sectionOf(
  NIGHTCORE_SETTINGS,
  "The runtime: flags of the release with its defaults, and where the release departs from the design a field each; `profile: published` is the release.",
  {
    open: allOpen(NIGHTCORE_SETTINGS, (setting, name) => {
      const designed = String(writtenAs(setting, setting.byDefault));
      return name in released ? `${designed}; published: ${writtenAs(setting, released[name])}` : designed;
    }),
  },
);
