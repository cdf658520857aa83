/** The hosts that faults can target in scenarios of applications. */

import type { Application } from "../../../models/applications/application.ts";
import { placeReplicas } from "../../../models/applications/resources.ts";
import type { RuntimeFields } from "./schema-runtime.ts";

/** Returns the names of the hosts, except those that are also the name of a process, which takes precedence. */
export function hostNames(
  { system, cluster }: Pick<RuntimeFields, "system" | "cluster">,
  { functions, stores, queues }: Application,
): string[] {
  const ofFunctions =
    system === "lambda"
      ? ["service", ...functions.map(({ name }) => `environments-${name}`)]
      : [...new Set(placeReplicas(functions, cluster.nodes).flat())].map((node) => `node-${node}`);
  const processes = [
    // RPC servers have no gateway process. Their host `gateway` runs the web servers.
    ...(system === "rpc" ? [] : ["gateway"]),
    ...stores.map(({ name }) => `store-${name}`),
    ...queues.flatMap(({ name, consumer }) => [`queue-${name}`, `consumer-${consumer.name}`]),
  ];
  const hosts = new Set([...ofFunctions, "gateway", ...[...stores, ...queues].map(({ machine }) => machine)]);
  return [...hosts].filter((name) => !processes.includes(name));
}
