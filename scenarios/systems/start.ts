/** Running a scenario, whatever system it is of. By itself, because threads that simulate need no more of how scenarios are read. */

import type { Running, RunOptions } from "../../models/system/running.ts";
import type { AnyScenario } from "../format/scenario.ts";
import { startBoki } from "./boki/start.ts";
import { startDefined } from "./defined/start.ts";
import { startRuntime } from "./runtime/start.ts";

export function startSystem(scenario: AnyScenario, options: RunOptions): Running {
  switch (scenario.kind) {
    case "log":
      return startBoki(scenario, options);
    case "runtime":
      return startRuntime(scenario, options);
    case "defined":
      return startDefined(scenario, options);
  }
}
