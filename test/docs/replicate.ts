/** Runs one replication of a guide's scenario, whose programs may be async functions. */

import { runReplication } from "../../experiments/replication/replication.ts";
import { inSandbox } from "../../scenarios/sandbox/sandbox.ts";

type Scenario = Parameters<typeof runReplication>[0]["scenario"];

export const replicate = (
  scenario: Scenario,
  mode: "fast" | "checked" = "fast",
): Promise<ReturnType<typeof runReplication>> =>
  inSandbox(() => runReplication({ scenario, seed: 1, replication: 0, mode }));
