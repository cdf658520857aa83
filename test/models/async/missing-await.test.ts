/** A scenario's function that leaves background work after it has used Node's thread pool. */

import { afterEach, expect, test, vi } from "vitest";
import { defineFunctions } from "../../../api/functions.ts";
import { runReplication } from "../../../experiments/replication/replication.ts";
import { withFunctions } from "../../../models/applications/program-registry.ts";
import { inSandbox } from "../../../scenarios/sandbox/sandbox.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";

afterEach(() => void vi.restoreAllMocks());

const APPLICATION = `
name: audit
functions: { Audit: { language: node, methods: { Run: { steps: [{ run: { program: audit } }] } } } }
requests: { audit: { call: Audit.Run } }`;
const SCENARIO = `
name: audit
system: nightcore-boki
application: audit.app.yaml
duration: 1s
workload: [{ name: load, arrival: { poisson: { rate: 20/s } } }]`;

test("the scenario runs, and warns once", async () => {
  vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const audit = async ({ append }) =>
    void crypto.subtle.digest("SHA-1", new Uint8Array(1)).then(() => append([1], 8));
  await inSandbox(() =>
    withFunctions(defineFunctions({ audit }).functions, () => {
      const applications = { "audit.app.yaml": APPLICATION };
      const scenario = loadAny(SCENARIO, "audit.yaml", { set: [], applications });
      return runReplication({ scenario, seed: 1, replication: 0, mode: "fast" });
    }),
  );
  expect(process.emitWarning).toHaveBeenCalledExactlyOnceWith(
    expect.stringContaining("audit returned without awaiting append(...)"),
    "BokisimWarning",
  );
});
