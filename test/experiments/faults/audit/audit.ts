/** Runs a generated scenario with and without its faults, and lists what its report gets wrong. */

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { load, simulate } from "bokisim";
import { stringify } from "yaml";
import { runReplication } from "../../../../experiments/replication/replication.ts";
import { renderTable } from "../../../../reports/render/table.ts";
import { ScenarioError } from "../../../../scenarios/format/problems.ts";
import { EXPECTATIONS, inconsistenciesOf } from "./consistency.ts";
import { isQueueing, requestsOf } from "./history.ts";
import { contradictionsOf, omissionsOf } from "./oracle.ts";
import { RELATIONS } from "./relations.ts";

/** Returns the scenario's file. */
export function save({ scenario, application }, folder) {
  mkdirSync(folder, { recursive: true });
  if (application) writeFileSync(join(folder, "app.yaml"), stringify(application));
  writeFileSync(join(folder, "scenario.yaml"), stringify(scenario));
  return join(folder, "scenario.yaml");
}

async function observe(file, changes) {
  const lines = { log: [], calls: [] };
  const result = await simulate(file, {
    jobs: 1,
    // The runs stay on this thread, where a test can plant a bug in their code.
    workers: { perform: async (_, spec) => runReplication(spec) },
    set: Object.entries(changes).map(([field, value]) => `${field}=${JSON.stringify(value)}`),
    onHistory: (all) => (lines.log = all),
    onCallHistory: (all) => (lines.calls = all),
  });
  const calls = requestsOf(lines.calls);
  const requests = requestsOf(lines.log);
  const [report] = result.variants;
  const [start, end] = [result.warmupNanos, result.warmupNanos + result.durationNanos];
  return { result, report, requests, calls, start, end };
}

function requestsFor(operation, { requests, calls }) {
  if (operation === "request") return calls;
  if (operation.startsWith("request ")) return calls.filter(({ kind }) => operation === `request ${kind}`);
  return requests.filter(({ kind }) => kind === operation);
}

/** The injected faults are facts of the run, and no conclusions. */
function faultFactsOf(
  { faults, workload, application, replications, reconfigure, cluster, boki },
  { periods },
) {
  const downTimesOf = (kinds, isHit) =>
    periods
      .filter(({ kind, struck, replication }) => kinds.includes(kind) && replication === 0 && isHit(struck))
      .map(({ fromNanos, untilNanos, struck }) => ({ from: fromNanos, to: untilNanos ?? Infinity, struck }));
  const crashed = faults.map(({ crash }) => crash?.of ?? crash);
  const isClient = (name) => name.startsWith("client-");
  return {
    replications,
    isApplication: application !== undefined,
    lastFault: Math.max(0, ...periods.flatMap((each) => (each.replication === 0 ? each.fromNanos : []))),
    lastHealing: Math.max(0, ...periods.flatMap((each) => (each.replication === 0 && each.untilNanos) || [])),
    isPoisson: workload.some(({ arrival }) => arrival.poisson),
    hasRetries: workload.some(({ retry }) => retry),
    hasEndlessFaults: faults.some((each) => !each.reset && (each.every ? !each.until : !each.for)),
    clientsDown: downTimesOf(["crash", "pause"], (struck) => struck.some(isClient)),
    crashes: downTimesOf(["crash"], () => true),
    enginesDown: downTimesOf(
      ["crash"],
      (struck) =>
        struck.filter((name) => name.startsWith("engine-")).length === (cluster?.engines ?? cluster?.nodes) &&
        boki !== undefined,
    ),
    onlyClientsCrash: !reconfigure && crashed.every((target) => target && isClient(target)),
  };
}

/** Returns undefined if bokisim rejects the scenario, as it does a crash of ZooKeeper. */
export async function audit(generated, folder) {
  const { scenario, relation } = generated;
  const file = save(generated, folder);
  try {
    load(file);
  } catch (error) {
    if (error instanceof ScenarioError) return undefined;
    throw error;
  }
  const run = await observe(file, { expect: EXPECTATIONS });
  const twin = await observe(file, {
    faults: [],
    replications: 1,
    ...(scenario.reconfigure && { reconfigure: [] }),
  });
  const { report, start, end } = run;
  const facts = { ...faultFactsOf(scenario, report.faults), start, end };
  // A restarted client adds its new requests to the old ones, which can overload the system.
  facts.onlyClientsCrash &&= !isQueueing(run.calls, facts);
  const found = [...inconsistenciesOf(report, renderTable(run.result, { colour: false }))];
  found.push(...omissionsOf(report.faults.service, twin.report.operations));
  for (const service of report.faults.service.filter(({ replication }) => replication === 0)) {
    const { operation } = service;
    const isInner = facts.isApplication && !operation.startsWith("request");
    // The history of a log has a blocking read under the name of the plain one.
    if (requestsFor(operation, twin).length === 0 || (isInner && operation === "readNext")) continue;
    const isOwn = (each) => each.operation === operation;
    const impacts = report.faults.periods
      .filter(({ replication }) => replication === 0)
      .flatMap(({ operations, together = [] }) => [...operations, ...together].filter(isOwn));
    const windows = report.windows
      .filter(({ replication }) => replication === 0)
      .map(({ periods, operations }) => ({ periods, completed: operations.find(isOwn)?.completed ?? 0 }));
    const claims = { service, impacts, windows, failures: report.failures?.find(isOwn) };
    const [own, usual] = [run, twin].map((each) => requestsFor(operation, each));
    for (const each of contradictionsOf(claims, own, usual, { ...facts, isInner }))
      found.push(`${each} (${operation})`);
  }
  const { change, compare } = RELATIONS[relation];
  found.push(...compare({ ...run, ...facts }, await observe(file, change(scenario))));
  return [...new Set(found)];
}
