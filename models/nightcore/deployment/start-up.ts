/** How long a deployment takes to start. Scenario time, warm-up and load begin afterwards. */

import type { Distribution } from "../../../sim/random/distribution.ts";
import { compile } from "../../../sim/random/sampling.ts";
import { streamFor } from "../../../sim/random/streams.ts";
import { MILLISECOND, type Nanos, SECOND } from "../../../sim/units.ts";
import type { DeploymentConfig } from "../../applications/deployment.ts";
import { INITIAL_WORKERS, type NightcoreConfig } from "../protocol/config.ts";
import { COSTS, type Costs } from "./costs.ts";

/** Long enough for hundreds of workers that are launched concurrently to connect. */
export const START_UP_NANOS: Nanos = SECOND;

/** With the default `launchDelay`, almost every launch takes less time than this. */
const LAUNCH_DELAY_NANOS: Nanos = 400 * MILLISECOND;
/** Allows for uneven scheduling and for CPU time taken by other tenants. */
const MARGIN = 1.25;

/**
 * Returns the start-up time in whole seconds. It exceeds one second if launching the initial workers keeps a
 * node's cores busy for long, or if `nightcore.launchDelay` is long.
 */
export function startUpOf(
  config: Pick<DeploymentConfig, "application" | "cluster" | "costs"> & {
    readonly nightcore?: NightcoreConfig;
  },
): Nanos {
  const { launchCpp, launchShared } = { ...COSTS, ...(config.costs as Partial<Costs>) };
  const { coresPerNode, siblingSlowdown } = config.cluster;
  let allNanos = 0;
  // The workers of one process start sequentially.
  let longestNanos = 0;
  for (const { language, minWorkers = INITIAL_WORKERS } of config.application.functions) {
    allNanos += minWorkers * (language === "cpp" ? launchCpp : launchShared);
    if (language !== "cpp") longestNanos = Math.max(longestNanos, minWorkers * launchShared);
  }
  const busyNanos = siblingSlowdown * Math.max(allNanos / coresPerNode, longestNanos);
  const languages = new Set(config.application.functions.map(({ language }) => language));
  const delays = [...languages].flatMap((language) => config.nightcore?.launchDelay[language] ?? []);
  const delayNanos = Math.max(LAUNCH_DELAY_NANOS, ...delays.map((delay) => MARGIN * p99Of(delay)));
  return START_UP_NANOS * Math.ceil((MARGIN * busyNanos + delayNanos) / START_UP_NANOS);
}

const SAMPLES = 1_000;

/** Sampling takes a tenth of a test's run, which builds the same deployment hundreds of times. */
const P99S = new WeakMap<Distribution, Nanos>();

/** Estimates the 99th percentile with a fixed seed, so that all replications have the same start-up. */
function p99Of(delay: Distribution): Nanos {
  if (!P99S.has(delay)) {
    const [sampler, stream] = [compile(delay), streamFor(0, "start-up")];
    P99S.set(
      delay,
      Float64Array.from({ length: SAMPLES }, () => sampler.draw(stream)).sort()[0.99 * SAMPLES]!,
    );
  }
  return P99S.get(delay)!;
}
