/** Builds and runs scenarios of a small application in which `front` calls `back`. */

import { runReplication } from "../../../../../experiments/replication/replication.ts";
import { variantResult } from "../../../../../experiments/run/run.ts";
import { loadAny } from "../../../../../scenarios/systems/load.ts";

export const service = (steps, more = {}) => ({ language: "go", methods: { Do: { steps } }, ...more });

export const applicationOf = (back, call = {}, more = {}) => ({
  name: "app",
  functions: { front: service([{ call: { to: "back.Do", ...call } }]), back },
  requests: { do: { call: "front.Do" } },
  ...more,
});

export const steady = (perSecond, more = {}) => [
  { name: "users", arrival: { constantRate: { rate: `${perSecond}/s` } }, ...more },
];

/** The CPUs have no noise, so that results can be computed by hand. */
export function load(system, application, fields = {}) {
  const scenario = {
    name: "services",
    system,
    application: "app.yaml",
    warmup: "0s",
    duration: "5s",
    workload: steady(20),
    network: { cpuJitter: 1 },
    ...fields,
    cluster: { siblingSlowdown: 1, neighbourNoise: 0, ...fields.cluster },
  };
  return loadAny(JSON.stringify(scenario), "services.yaml", {
    set: [],
    applications: { "app.yaml": JSON.stringify(application) },
  });
}

export function run(system, application, fields = {}, mode = "fast") {
  const scenario = load(system, application, fields);
  const replication = runReplication({ scenario, seed: 1, replication: 0, mode });
  const result = variantResult({ name: "base", settings: {}, scenario }, [replication], undefined);
  return {
    ...result,
    request: replication.operations.find(({ operation }) => operation === "request"),
    unfinished: Math.abs(replication.inFlightGrowth.request),
    callsTo: (target) => result.calls?.find((each) => each.target === target),
  };
}
