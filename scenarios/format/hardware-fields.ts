/** The `network` and `disk` sections, which the scenario formats of all systems share. */

import { DISK_SETTINGS } from "../../models/system/constants/hardware.ts";
import type { Settings } from "../../models/system/settings.ts";
import { zonesFields } from "./faults/zone-schema.ts";
import { sectionOf } from "./setting-fields.ts";

/** A `network` section: the system's own settings, and zones. */
export const networkOf = <S extends Settings>(settings: S) =>
  sectionOf(settings, "Delays of network links, pipes and schedulers, and the placement of hosts in zones.", {
    extra: { zones: zonesFields.optional() },
  });

export const diskFields = sectionOf(DISK_SETTINGS, "The disk of each storage node.");
