/** Loads scenarios of a small application on Lambda. */

import { buildReplication } from "../../../experiments/replication/build.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";
import type { RuntimeScenario } from "../../../scenarios/systems/runtime/scenario.ts";
import { SECOND } from "../../../sim/units.ts";

/** `own` is added to the function Notes, and `lines` to the scenario. */
export function load(lines: string, { steps = "[]", own = "", set = [] as string[] } = {}) {
  const application = `
name: notes
functions:
  Notes: { language: go, methods: { Get: { steps: ${steps} } }, ${own} }
  Mail: { language: go, methods: { Send: { steps: [sleep: 1s] } } }
requests: { get: { call: Notes.Get } }
mixes: { all: { get: 1 } }
`;
  const scenario = `
name: cold
system: lambda
application: app.yaml
lambda: { delay: 0ms }
warmup: 0s
duration: 10s
workload: [{ name: users, arrival: { poisson: { rate: 1/s } } }]
${lines}
`;
  return loadAny(scenario, "cold.yaml", {
    set,
    applications: { "app.yaml": application },
  }) as RuntimeScenario;
}

export function start(scenario: RuntimeScenario, mode: "fast" | "checked" = "fast") {
  const { running } = buildReplication({ scenario, seed: 1, replication: 0, mode });
  const { simulation, sections } = running;
  simulation.start();
  return {
    ...running,
    requests: () => simulation.recorder.results().find(({ name }) => name === "request")!,
    until(seconds: number) {
      simulation.run(seconds * SECOND);
      return sections!.instances!.usage(seconds * SECOND);
    },
  };
}
