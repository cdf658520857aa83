/** Reports the keys and tables that DynamoDB throttled, because the SDK's retries show only as latency. */

import { sum } from "../../../sim/metrics/sum.ts";
import type { Simulation } from "../../../sim/simulation.ts";
import type { DynamodbState } from "../../stores/dynamodb.ts";
import { perSecondOf } from "../../stores/throttling.ts";
import type { PoolTraits } from "../../system/resource-pools.ts";
import { backoffCounter, programCallCounter } from "../../system/run/wait-counters.ts";
import { type Warning, warning } from "../../system/run/warning.ts";
import type { ThrottlingLimit } from "../../system/system.ts";
import type { Application, Code } from "../application.ts";
import { connectionPoolName } from "../resource-pools.ts";
import type { ApplicationScenario } from "./scenario.ts";

/** Returns a warning for each throttled key or table. Call it at the end of a run. */
export function throttledKeys(
  simulation: Pick<Simulation, "processes" | "stateOf">,
  { stores }: Pick<Application, "stores">,
): Warning[] {
  return stores.flatMap(({ name, kind }) => {
    if (kind !== "dynamodb") return [];
    const { address, up } = simulation.processes.find((each) => each.name === `store-${name}`)!;
    if (!up) return [];
    const { exceeded } = (simulation.stateOf(address) as DynamodbState).buckets;
    return [...exceeded.values()].map((limit) => {
      const { table, key, access } = limit;
      const rate = `${perSecondOf(limit).toLocaleString("en-US")} ${access} per second`;
      const cause = `the table "${table}" of "${name}", which exceeded ${rate}. The SDK retries such requests with backoff.`;
      const subject = `${access} of ${name}/${table}`;
      return key === undefined
        ? warning(
            "throttledTable",
            subject,
            `DynamoDB throttled ${cause} The limit is that of a new on-demand table (cluster.dynamodbTableLimits).`,
          )
        : warning(
            "throttledKey",
            `${subject}/${key}`,
            `DynamoDB throttled the key "${key}" in ${cause} Spread them over more keys.`,
          );
    });
  });
}

type Counters = Readonly<Record<string, number>>;

/** Implements `System.throttlingLimit`. */
export function dynamodbLimit(
  counters: Counters,
  scenario: ApplicationScenario,
): ThrottlingLimit | undefined {
  const { "dynamodb.throttled": all = 0, "dynamodb.tableThrottled": ofTables = 0 } = counters;
  if (all === 0) return undefined;
  return {
    name: ofTables > all / 2 ? "The limit of a DynamoDB table" : "A hot key in DynamoDB",
    backoffNanos: (pool) =>
      sum(awaitedBy(pool, scenario, counters).map((method) => counters[backoffCounter(method)] ?? 0)),
  };
}

/** Returns the names of the methods whose programs a member of the pool runs or waits for. */
function awaitedBy(pool: PoolTraits, scenario: ApplicationScenario, counters: Counters): string[] {
  const { methods } = scenario.application;
  const codes = new Set(codesOf(pool, scenario));
  const names = new Set<string>();
  for (const code of codes)
    for (const step of code) {
      if (step.op === "call") codes.add(methods[step.method]!.code);
      if (step.op !== "program") continue;
      names.add(step.method);
      for (const [callee, number] of Object.entries(step.names.methods))
        if (counters[programCallCounter(step.method, callee)]) codes.add(methods[number]!.code);
    }
  return [...names];
}

function codesOf(pool: PoolTraits, { application, clients }: ApplicationScenario): Code[] {
  const { functions, methods, queues, requests } = application;
  if (pool.kind === "consumers") return queues.map(({ consumer }) => consumer.code);
  const workload = clients.find(({ name }) => connectionPoolName(name) === pool.name);
  if (workload === undefined)
    return methods
      .filter(({ fn }) => pool.fn === undefined || functions[fn]!.name === pool.fn)
      .map(({ code }) => code);
  const { own, mix = application.mix } = workload;
  const sent = own === undefined ? requests.filter((_, kind) => mix[kind]! > 0) : [own];
  return sent.map(({ entry, code, method }) => (entry === "web" ? code : methods[method]!.code));
}
