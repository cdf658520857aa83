import { MILLISECOND, type Nanos, SECOND } from "../../../sim/units.ts";

/** Formats a wait for the message of a liveness failure. */
export function describeNanos(nanos: Nanos): string {
  const [unit, name] = nanos >= SECOND ? [SECOND, "s"] : [MILLISECOND, "ms"];
  return `${Number((nanos / unit).toPrecision(3))} ${name}`;
}
