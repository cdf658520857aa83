/** The first layout of cases of Boki's log, and the one in which programs have them (docs/guides/property-tests.md). They do not name their system. */

import type { Layout } from "./layout.ts";

export const LOG_1: Layout = {
  moved: { cluster: "population", boki: "settings", calls: "requests" },
  unsaid: ["system"],
};
