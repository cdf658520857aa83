/**
 * Checks that a search measured steady state. The time to settle grows with the load, so a pilot run at the
 * scenario's own load is not enough. The check repeats a load just above the capacity with a much longer
 * warm-up. If that load then passes and the run shows a transient, the search measured the transient.
 */

import { isMap, parseDocument } from "yaml";
import { MILLISECOND, type Nanos } from "../../sim/units.ts";
import { hasFaults } from "../inputs/system-queries.ts";
import { cheapWaitNanos, isStillSettling, longestWaitNanos, type Settling } from "../run/steady-state.ts";
import { totalPerSecond } from "./load.ts";
import { accepts, type Probe, type ProbeRequest, type Subject, scenarioOf } from "./probe.ts";
import type { Unsettled } from "./result.ts";
import type { SearchResult } from "./search.ts";

/** The check runs at this multiple of the capacity. A transient that costs less is tolerated. */
const ABOVE = 1.05;
/** At this multiple of the capacity, rising latency cannot be explained by overload. */
const BELOW = 0.8;
/** The load that is checked if none passed. It is low enough to pass, and high enough to show a trend. */
const FACTOR_IF_NONE = 0.25;
/**
 * Further loads to check if the capacity is zero or far below the scenario's load. The first check may then
 * have had too few operations to show a trend, or have overloaded even the settled system.
 */
const FACTORS_IF_LOW = [1 / 32, FACTOR_IF_NONE, 1];
/** A raised warm-up exceeds the transient by this factor, because higher loads take longer to settle. */
const WARMUP_MARGIN = 1.5;
/** The first check waits for at most this many run lengths, so that a quick search stays quick. */
const FIRST_WAIT_RUNS = 10;

export type RunProbe = (subject: Subject, request: Omit<ProbeRequest, "seed">) => Promise<Probe>;

/**
 * Whether the warm-up must be used as it is: the user gave its length, or times in the scenario count from its
 * start. The default warm-up and `auto` may be extended.
 */
export function isWarmupFixed(subject: Subject, isAuto: boolean): boolean {
  if (isAuto) return false;
  const { contents } = parseDocument(subject.text);
  const isGiven =
    (isMap(contents) && contents.has("warmup")) || subject.settings.some((each) => /^warmup\s*=/.test(each));
  return isGiven || !accepts(subject, ["warmup=auto"]);
}

/** Returns the reason why a search did not measure steady state, with the load factor that showed it. */
export async function checkSettled(
  given: Subject,
  result: SearchResult<Probe>,
  run: RunProbe,
): Promise<{ readonly factor: number; readonly unsettled: Unsettled } | undefined> {
  if (result.kind === "always") return undefined;
  const scenario = scenarioOf(given);
  // Faults and other timed events would move with the warm-up, and they are transients themselves.
  const withFaults = hasFaults(scenario);
  const subject = withFaults ? { ...given, settings: [...given.settings, "faults=[]", "heal="] } : given;
  if (!accepts(subject, ["warmup=auto"])) return undefined;
  const { warmupNanos, fields } = subject;
  const { durationNanos } = scenario;
  const firstWait = (factor: number): Nanos =>
    Math.max(
      2 * warmupNanos,
      warmupNanos + durationNanos / 2,
      Math.min(
        cheapWaitNanos(totalPerSecond(fields, factor), durationNanos),
        FIRST_WAIT_RUNS * (warmupNanos + durationNanos),
      ),
    );
  const runAfter = (waitNanos: Nanos, factor: number): Promise<Probe> =>
    run({ ...subject, warmupNanos: roundedUp(waitNanos) }, { factor, settlingFromNanos: warmupNanos });
  const finding = (
    reason: Unsettled["reason"],
    { factor, summary }: Probe,
    { operation, of }: Settling,
    nanos: Nanos,
  ) => ({
    factor,
    unsettled: { reason, operation, of, perSecond: summary.perSecond, nanos },
  });

  const transientIn = (probe: Probe, waitNanos: Nanos) => {
    // Without its faults the load may pass anyway, so only a change of latency shows that the warm-up matters.
    const late = probe.settling.filter(
      (each) =>
        (each.of === "p50" || (each.of === "workers" && !withFaults)) &&
        (isStillSettling(each) || (each.endNanos ?? 0) > warmupNanos),
    );
    if (late.length === 0) return undefined;
    const endOf = ({ endNanos }: Settling): Nanos =>
      Math.min(waitNanos, WARMUP_MARGIN * (endNanos ?? waitNanos));
    const last = late.reduce((latest, each) => (endOf(each) > endOf(latest) ? each : latest));
    return finding("warmup", probe, last, roundedUp(Math.max(2 * warmupNanos, endOf(last))));
  };

  const above = result.kind === "found" ? ABOVE * result.factor : FACTOR_IF_NONE;
  // Noise can look like a trend in one run, so it takes at least two to conclude that a load never settles.
  const longestNanos = Math.max(
    longestWaitNanos(durationNanos, totalPerSecond(fields, above)),
    2 * firstWait(above),
  );
  for (let waitNanos = firstWait(above); ; waitNanos *= 2) {
    const probe = await runAfter(waitNanos, above);
    if (probe.held) {
      const found = transientIn(probe, waitNanos);
      if (found !== undefined) return found;
      break;
    }
    const settling = probe.settling.find(isStillSettling);
    if (settling === undefined) break;
    if (waitNanos >= longestNanos) {
      // An overloaded system may add workers forever. The load is then too high, whatever the warm-up.
      if (probe.settling.some(isLatencyRising)) break;
      return finding("never", probe, settling, roundedUp(waitNanos));
    }
  }

  if (above <= FACTOR_IF_NONE) {
    for (const factor of FACTORS_IF_LOW.filter(
      (each) => each > above || (result.kind === "never" && each < above),
    )) {
      const probe = await runAfter(firstWait(factor), factor);
      const found = probe.held ? transientIn(probe, firstWait(factor)) : undefined;
      if (found !== undefined) return found;
    }
  }

  // The opposite error: a system that keeps slowing down passes only because the run is short.
  const highest = result.probes.findLast(({ held }) => held);
  if (withFaults || highest === undefined || !highest.settling.some(isLatencyRising)) return undefined;
  const below = BELOW * highest.factor;
  const probe = await runAfter(firstWait(below), below);
  const rising = probe.settling.find(isLatencyRising);
  return rising && finding("never", probe, rising, roundedUp(firstWait(below)));
}

const isLatencyRising = ({ of, isRising }: Settling): boolean => of === "p50" && isRising;

/** Rounds up to two significant digits and whole milliseconds, so that the user can type the value. */
function roundedUp(nanos: Nanos): Nanos {
  const unit = Math.max(MILLISECOND, 10 ** (Math.floor(Math.log10(nanos)) - 1));
  return Math.ceil(nanos / unit) * unit;
}
