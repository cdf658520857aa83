/** Values that enter or leave function code behave as if they were serialized, in every mode. */

import fc from "fast-check";
import { expect, test } from "vitest";
import * as api from "../../../api/functions.ts";
import { faultSpacesOf } from "../../../experiments/fuzz/scenario-faults/fault-space.ts";
import { runTrials } from "../../../experiments/fuzz/scenario-faults/trials.ts";
import { runReplication } from "../../../experiments/replication/replication.ts";
import { useFunctions } from "../../../models/applications/program-registry.ts";
import * as log from "../../../models/boki/client/log-api.ts";
import * as requests from "../../../models/functions/requests.ts";
import * as objects from "../../../models/libraries/objects/objects.ts";
import * as queue from "../../../models/libraries/queue/queue.ts";
import * as mongodb from "../../../models/stores/mongodb-client.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";
import { functionsFor, PLAIN_PLACES, programOn, WORKFLOW_PLACES } from "./mutating-programs.ts";

const APPLICATION = `name: values
stores: { tables: { kind: dynamodb }, documents: { kind: mongodb } }
functions:
  Main: { language: go, methods: { Plain: { steps: [{ run: plain }] }, Flow: { steps: [{ run: inWorkflow }] } } }
  Callee: { language: go, methods: { Plain: { steps: [{ run: plainCallee }] }, Flow: { steps: [{ run: workflowCallee }] } } }
requests: { plain: { call: Main.Plain }, flow: { call: Main.Flow } }
mixes: { plain: { plain: 1 }, flow: { flow: 1 } }
`;

const scenarioOn = (library: string) =>
  loadAny(
    `name: values
system: nightcore-boki
application: values.app.yaml
warmup: 0s
duration: 900ms
boki: { engineCache: on }
workflows: { library: ${library}, restartEvery: 200ms, restartAfter: 100ms }
workload:
  - { name: plain, arrival: { constantRate: { rate: 10/s } }, mix: plain, stop: 150ms }
  - { name: flow, arrival: { constantRate: { rate: 10/s } }, mix: flow, stop: 150ms }
faults: [{ at: 10ms, for: 1ms, crash: any running worker }]
heal: 200ms
`,
    "values.yaml",
    { set: [], applications: { "values.app.yaml": APPLICATION } },
  );

/** Runs the registered programs without faults. A program throws if it differs from the reference. */
function run(library: string, mode: "fast" | "checked") {
  const scenario = { ...scenarioOn(library), faults: { plan: { timed: [] }, labels: [] } };
  const { digest, operations } = runReplication({ scenario, seed: 1, replication: 0, mode });
  const succeeded = operations.filter(
    ({ operation, count }) => operation.startsWith("request ") && count > 0,
  );
  return { digest, succeeded: succeeded.map(({ operation }) => operation).sort() };
}

const LIBRARIES = ["bokiflow", "beldi", "unsafe"];

// Each test favours one place, so that few programs are enough to reach all of them.
test.for(PLAIN_PLACES.map((place, i) => [place, LIBRARIES[i % 3]!] as const))(
  "with %s and %s, fast mode, checked mode and the fuzzer agree with a reference that serializes everything",
  ([place, library]) => {
    const programs = [
      programOn([...PLAIN_PLACES, ...PLAIN_PLACES.map(() => place)]),
      programOn(WORKFLOW_PLACES),
    ] as const;
    fc.assert(
      fc.property(...programs, fc.nat(), (plain, inWorkflow, seed) => {
        useFunctions(functionsFor(plain, inWorkflow));
        const fast = run(library, "fast");
        expect(fast.succeeded).toEqual(["request flow", "request plain"]);
        expect(run(library, "checked")).toEqual(fast);
        expect(runTrials(faultSpacesOf(scenarioOn(library))[0]!, seed, 1, 2).failed).toEqual([]);
      }),
      { numRuns: 3 },
    );
  },
);

test.for<[string, (typeof PLAIN_PLACES)[number], Partial<typeof api>]>([
  ["append", "log", { append: log.append }],
  ["checkTail", "log", { checkTail: log.checkTail }],
  ["ask", "dynamo", { ask: requests.ask }],
  ["pop", "queue", { pop: queue.pop }],
  ["openObjects", "object", { openObjects: objects.openObjects }],
  ["mongodbTransaction", "session", { mongodbTransaction: mongodb.mongodbTransaction }],
])("the property fails if %s shares its values", ([, place, sharing]) => {
  const property = fc.property(programOn([place]), (plain) => {
    useFunctions(functionsFor(plain, [], { ...api, ...sharing }));
    run("unsafe", "fast");
  });
  const { errorInstance } = fc.check(property, { numRuns: 400, endOnFailure: true });
  expect(String(errorInstance)).toMatch(/instruction \d+ gives/);
});
