import type { Running } from "../../models/system/run/running.ts";
import type { Nanos } from "../../sim/units.ts";
import type { LogSizeSeries } from "../result/result.ts";
import type { Sampler } from "./watch-pools.ts";

/** Returns a sampler for the size of the live log, or undefined if the system does not measure it. */
export function watchLogSize(
  { sections: { logSize } = {} }: Running,
  intervalNanos: Nanos,
): Sampler<LogSizeSeries> | undefined {
  const bytes: (number | null)[] = [];
  return logSize && { sample: () => void bytes.push(logSize()), series: { intervalNanos, bytes } };
}
