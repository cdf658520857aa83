/** The settings of the baselines that Nightcore is compared with (docs/models/baselines.md). */

import { MEBIBYTE, MICROSECOND, MILLISECOND, type Nanos } from "../../sim/units.ts";
import type { Application } from "../applications/application.ts";
import type { DeploymentConfig } from "../applications/deployment.ts";
import type { FrontEndConfig } from "../applications/front-end/state.ts";
import { CALLS_PER_COLLECTION } from "../applications/garbage.ts";
import type { HealthCheckConfig } from "../applications/health-checks.ts";
import { fitted, fromSource } from "../system/constants/provenance.ts";
import { count, number, size, time, times, type ValuesOf } from "../system/settings.ts";

const SETTINGS_FILE = "The settings file of the ported Thrift services.";

export const RPC_SETTINGS = {
  // Servers in the other languages have no such limit.
  handlers: count(16, "Handler threads of each C++ server. Each thread runs one call at a time.", {
    ...fromSource(SETTINGS_FILE),
    min: 1,
    max: 10_000,
  }),
  // The settings file has 1 for most services and 2 for the busiest ones.
  ioThreads: count(2, "I/O threads of each C++ server, which read requests and write responses.", {
    ...fromSource(SETTINGS_FILE),
    min: 1,
    max: 1_000,
  }),
  connections: count(128, "Connections from each process to each server.", {
    ...fromSource(SETTINGS_FILE),
    min: 1,
    max: 65_536,
  }),
};
export type RpcConfig = ValuesOf<typeof RPC_SETTINGS>;

export const OPENFAAS_SETTINGS = {
  gatewayDelay: times(
    { kind: "lognormal", median: 110 * MICROSECOND, sigma: 1.25 },
    "Delay of each call at the gateway, in addition to its CPU time.",
    fitted("The medians of SocialNetwork and HipsterShop at a low load, and the tail of the no-op call."),
  ),
  clientDelayNanos: time(
    350 * MICROSECOND,
    "Extra delay of a call from a load generator to the gateway.",
    fitted("The median of the no-op call, which takes longer than a call within an application."),
  ),
  gatewayLimit: number(
    0.2,
    "CPU limit of the gateway, in cores for each core of the worker nodes. It stands for whatever limits the real call rate. 0 disables it.",
    { ...fitted("The loads at which SocialNetwork and HipsterShop saturate one server."), min: 0 },
  ),
};
export type OpenFaasConfig = ValuesOf<typeof OPENFAAS_SETTINGS>;

export const LAMBDA_SETTINGS = {
  delay: times(
    {
      kind: "mixture",
      weights: [0.97, 0.03],
      parts: [
        { kind: "lognormal", median: 10 * MILLISECOND, sigma: 0.2 },
        { kind: "lognormal", median: 20 * MILLISECOND, sigma: 0.6 },
      ],
    },
    "Delay from a call's arrival at the service until it reaches an execution environment.",
    fitted("The published no-op call on Lambda."),
  ),
  concurrency: count(1_000, "Concurrent executions that all functions share. Further calls fail with 429.", {
    ...fromSource("The default quota of an account in one region, in the Lambda Developer Guide."),
    min: 1,
    max: 10_000,
  }),
  memoryPerCoreBytes: size(
    1_769 * MEBIBYTE,
    "The memory that gives a function one full core. A function whose `memory` is lower computes proportionally more slowly.",
    {
      ...fromSource("The Lambda Developer Guide, on configuring a function's memory."),
      min: MEBIBYTE,
      formerName: "memoryPerCoreSize",
    },
  ),
};
/** The scenario loader turns `memoryPerCore` into the `cores` of each function. */
export type LambdaConfig = Omit<ValuesOf<typeof LAMBDA_SETTINGS>, "memoryPerCoreBytes">;

export interface BaselineConfig extends DeploymentConfig {
  /** A call fails if it has no response after this long. 0 disables the timeout. */
  readonly callTimeoutNanos: Nanos;
  /** Default: replicas are not checked. */
  readonly healthCheck?: HealthCheckConfig | undefined;
}

/** Returns the front end configuration for a server that runs the methods of function `fn`. */
export function methodsOf(
  { functions, methods }: Application,
  fn: number,
): Pick<FrontEndConfig, "codes" | "outputs" | "callsPerCollection" | "service" | "admission"> {
  const { name, language, workers, queueLimit } = functions[fn]!;
  return {
    service: name,
    ...(workers !== undefined && { admission: { workers, queueLimit } }),
    callsPerCollection: CALLS_PER_COLLECTION[language],
    codes: methods.map((method) => (method.fn === fn ? method.code : undefined)),
    outputs: methods.map(({ outputBytes }) => outputBytes),
  };
}
