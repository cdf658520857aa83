/**
 * Checks that a search measured steady state, by repeating loads near its result with a much longer warm-up. The
 * time to settle grows with the load, so a pilot run at the scenario's own load is not enough.
 *
 * The longer warm-up may let a higher load pass, or make a lower load fail. Noise does that too, so the check needs
 * further evidence: a transient in the run's time series, or the same change with other seeds. The second kind
 * needs more runs, but covers every transient that affects the SLO, such as one of the tail or of failures.
 */

import { isMap, parseDocument } from "yaml";
import { MILLISECOND, type Nanos } from "../../sim/units.ts";
import { hasFaults } from "../inputs/system-queries.ts";
import { cheapWaitNanos, isStillSettling, longestWaitNanos, type Settling } from "../run/steady-state.ts";
import { totalPerSecond } from "./load.ts";
import { accepts, type Probe, type ProbeRequest, type Subject, scenarioOf } from "./probe.ts";
import type { Unsettled } from "./result.ts";
import type { SearchResult } from "./search.ts";

/** The check starts at this multiple of the capacity. A transient that costs less is tolerated. */
const ABOVE = 1.05;
/**
 * The check for a flattering start begins at the capacity divided by this. The margin is wider than `ABOVE`,
 * because every queue starts empty, which favours a short run slightly.
 */
const UNDER = 1.1;
/** The further ratios to the capacity that are tried, for as long as the longer warm-up changes the outcome. */
const FURTHER = [1.25, 1.6, 2.5];
/**
 * The warm-up matters once the seeds that confirm it lead the others by this many. Noise confirms it with a
 * probability of at most 1/4 per seed, and so reaches this lead, without falling behind first, in under 1% of tests.
 */
const CONFIRMING_LEAD = 4;
/** Ends a test that stays undecided. */
const CONFIRMING_SEEDS_MAX = 12;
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

/** `seedOffset` counts from the seed of the search. Default: 0. */
export type RunProbe = (
  subject: Subject,
  request: Omit<ProbeRequest, "seed">,
  seedOffset?: number,
) => Promise<Probe>;

interface UnsettledLoad {
  /** The load factor that showed the transient. */
  readonly factor: number;
  readonly unsettled: Unsettled;
  /** Whether that load passes after a longer warm-up. */
  readonly isSlowStart: boolean;
  /** The run of that load, if it is the one that a search with the suggested warm-up would start with. */
  readonly probe?: Probe;
}

/** A variant without its faults, and the means to run it. */
interface Check {
  readonly subject: Subject;
  readonly withFaults: boolean;
  readonly durationNanos: Nanos;
  readonly run: RunProbe;
}

/** A probe with a longer warm-up than the search had. */
interface LateProbe extends Probe {
  readonly waitNanos: Nanos;
}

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

/** Returns the reason why a search did not measure steady state, or undefined if the check finds none. */
export async function checkSettled(
  given: Subject,
  result: SearchResult<Probe>,
  run: RunProbe,
): Promise<UnsettledLoad | undefined> {
  if (result.kind === "always") return undefined;
  const scenario = scenarioOf(given);
  // Faults and other timed events would move with the warm-up, and they are transients themselves.
  const withFaults = hasFaults(scenario);
  const subject = withFaults ? { ...given, settings: [...given.settings, "faults=[]", "heal="] } : given;
  if (!accepts(subject, ["warmup=auto"])) return undefined;
  const check = { subject, withFaults, durationNanos: scenario.durationNanos, run };

  const factor = result.kind === "found" ? ABOVE * result.factor : FACTOR_IF_NONE;
  // Noise can look like a trend in one run, so it takes at least two to conclude that a load never settles.
  const longestNanos = Math.max(longestWait(check, factor), 2 * firstWait(check, factor));
  const above = await runUntilSettled(check, factor, isStillSettling, longestNanos);
  const settling = above.held ? undefined : above.settling.find(isStillSettling);
  // An overloaded system may add workers forever. The load is then too high, whatever the warm-up.
  if (settling !== undefined && !above.settling.some(isLatencyRising))
    return unsettledAt("never", above, settling, above.waitNanos);

  // Without its faults the system sustains more anyway, so higher loads say nothing about the warm-up.
  const further = result.kind === "found" && !withFaults ? FURTHER.map((each) => each * result.factor) : [];
  const found =
    (above.held ? await slowStart(check, above, further) : undefined) ??
    (factor <= FACTOR_IF_NONE ? await slowStartAtOtherLoads(check, factor, result.kind) : undefined);
  if (found !== undefined || result.kind !== "found") return found;
  return (
    (await endlessSlowdown(check, result.probes)) ??
    (above.held ? undefined : await fastStart(check, result.factor))
  );
}

/**
 * Looks for a start-up that lowered the result, given a load above the result that passes after a longer warm-up.
 *
 * Such a search ends at the load whose transient lasts about as long as the warm-up. A slightly higher load therefore
 * shows almost nothing after the warm-up, however large the error is, and the `further` loads are needed.
 */
async function slowStart(
  check: Check,
  first: LateProbe,
  further: readonly number[],
): Promise<UnsettledLoad | undefined> {
  let highest = first;
  let found = transientIn(check, first);
  for (const factor of further) {
    if (found !== undefined) break;
    const probe = await runUntilSettled(check, factor, isDraining, longestWait(check, factor));
    if (!probe.held) break;
    highest = probe;
    found = transientIn(check, probe);
  }
  return found ?? confirmedChange(check, first, highest);
}

async function slowStartAtOtherLoads(
  check: Check,
  checked: number,
  kind: SearchResult<Probe>["kind"],
): Promise<UnsettledLoad | undefined> {
  const factors = FACTORS_IF_LOW.filter((each) => each > checked || (kind === "never" && each < checked));
  for (const factor of factors) {
    const probe = await runAfter(check, firstWait(check, factor), factor);
    const found = probe.held ? await slowStart(check, probe, []) : undefined;
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Looks for a start-up that raised the result, as an empty buffer or unused burst credit does. */
async function fastStart(check: Check, capacity: number): Promise<UnsettledLoad | undefined> {
  const failed: LateProbe[] = [];
  for (const ratio of [UNDER, ...FURTHER]) {
    const probe = await runAfter(check, firstWait(check, capacity / ratio), capacity / ratio);
    if (probe.held) break;
    failed.push(probe);
  }
  return failed.length === 0 ? undefined : confirmedChange(check, failed[0]!, failed.at(-1)!);
}

/** Looks for a system that keeps slowing down, and so passes only because the run is short. */
async function endlessSlowdown(check: Check, probes: readonly Probe[]): Promise<UnsettledLoad | undefined> {
  const highest = probes.findLast(({ held }) => held);
  if (check.withFaults || highest === undefined || !highest.settling.some(isLatencyRising)) return undefined;
  const below = BELOW * highest.factor;
  const probe = await runAfter(check, firstWait(check, below), below);
  const rising = probe.settling.find(isLatencyRising);
  return rising && unsettledAt("never", probe, rising, probe.waitNanos);
}

/**
 * A sequential sign test of whether the longer warm-up also changes the outcome with other seeds. `nearest` and
 * `farthest` span the loads at which it did so with the first seed. The test runs between them, where noise matters
 * least.
 */
async function confirmedChange(
  check: Check,
  nearest: LateProbe,
  farthest: LateProbe,
): Promise<UnsettledLoad | undefined> {
  const { held, waitNanos } = farthest;
  const factor = Math.sqrt(nearest.factor * farthest.factor);
  let lead = 0;
  for (let seedOffset = 1; lead >= 0 && seedOffset <= CONFIRMING_SEEDS_MAX; seedOffset++) {
    const early = await check.run(check.subject, { factor }, seedOffset);
    const late = early.held === held ? undefined : await runAfter(check, waitNanos, factor, seedOffset);
    lead += late?.held === held ? 1 : -1;
    if (lead < CONFIRMING_LEAD) continue;
    const missed = held ? early : late!;
    const operation =
      missed.broken.find((each) => each.operation !== null)?.operation ??
      (held ? late! : early).point.operations[0]!.operation;
    return unsettledAt("warmup", late!, { operation, of: "throughput" }, waitNanos);
  }
  return undefined;
}

/** Returns a transient in the time series of a probe that has passed, if it outlasts the search's warm-up. */
function transientIn(
  { subject: { warmupNanos }, withFaults }: Check,
  probe: LateProbe,
): UnsettledLoad | undefined {
  // Without its faults the load may pass anyway, so only a change of latency shows that the warm-up matters.
  const late = probe.settling.filter(
    (each) =>
      (each.of === "p50" || (each.of === "workers" && !withFaults)) &&
      (isStillSettling(each) || (each.endNanos ?? 0) > warmupNanos),
  );
  if (late.length === 0) return undefined;
  const { waitNanos } = probe;
  const endOf = ({ endNanos }: Settling): Nanos =>
    Math.min(waitNanos, WARMUP_MARGIN * (endNanos ?? waitNanos));
  const last = late.reduce((latest, each) => (endOf(each) > endOf(latest) ? each : latest));
  const found = unsettledAt("warmup", probe, last, Math.max(2 * warmupNanos, endOf(last)));
  return !withFaults && found.unsettled.nanos === roundedUp(waitNanos) ? { ...found, probe } : found;
}

/**
 * Whether this is the check's run just above the capacity, and it still fails after growing worker pools have left a backlog
 * that outlasted the search's warm-up. The search's own failing runs were then working off that backlog, which saturates
 * other stations than the steady load does.
 */
export function missesAfterLateStart(probe: Probe, result: SearchResult<Probe>, warmupNanos: Nanos): boolean {
  const { factor, held, settling } = probe;
  if (result.kind !== "found" || factor !== ABOVE * result.factor || held) return false;
  const latencies = settling.filter(({ of }) => of === "p50");
  const early = result.probes.findLast((each) => !each.held);
  const slowest = ({ point }: Probe): number => Math.max(...point.operations.map(({ p50Nanos }) => p50Nanos));
  return (
    settling.some(({ of }) => of === "workers") &&
    latencies.every(({ endNanos }) => endNanos !== null) &&
    latencies.some(({ endNanos }) => endNanos! > warmupNanos) &&
    // The latency of an overloaded system can level off too, but at a higher value.
    early !== undefined &&
    slowest(probe) < slowest(early)
  );
}

/** Doubles the warm-up, up to `longestNanos`, while the load fails and `mayRecover` holds for one of its metrics. */
async function runUntilSettled(
  check: Check,
  factor: number,
  mayRecover: (settling: Settling) => boolean,
  longestNanos: Nanos,
): Promise<LateProbe> {
  for (let waitNanos = firstWait(check, factor); ; waitNanos *= 2) {
    const probe = await runAfter(check, waitNanos, factor);
    if (probe.held || !probe.settling.some(mayRecover) || waitNanos >= longestNanos) return probe;
  }
}

const longestWait = ({ subject: { fields }, durationNanos }: Check, factor: number): Nanos =>
  longestWaitNanos(durationNanos, totalPerSecond(fields, factor));

function firstWait({ subject: { warmupNanos, fields }, durationNanos }: Check, factor: number): Nanos {
  return Math.max(
    2 * warmupNanos,
    warmupNanos + durationNanos / 2,
    Math.min(
      cheapWaitNanos(totalPerSecond(fields, factor), durationNanos),
      FIRST_WAIT_RUNS * (warmupNanos + durationNanos),
    ),
  );
}

async function runAfter(
  { subject, run }: Check,
  waitNanos: Nanos,
  factor: number,
  seedOffset = 0,
): Promise<LateProbe> {
  const request = { factor, settlingFromNanos: subject.warmupNanos };
  const probe = await run({ ...subject, warmupNanos: roundedUp(waitNanos) }, request, seedOffset);
  return { ...probe, waitNanos };
}

const unsettledAt = (
  reason: Unsettled["reason"],
  { factor, held, summary }: Probe,
  { operation, of }: Pick<Settling, "operation" | "of">,
  nanos: Nanos,
): UnsettledLoad => ({
  factor,
  unsettled: { reason, operation, of, perSecond: summary.perSecond, nanos: roundedUp(nanos) },
  isSlowStart: held,
});

const isDraining = (settling: Settling): boolean => settling.of === "p50" && isStillSettling(settling);

const isLatencyRising = ({ of, isRising }: Settling): boolean => of === "p50" && isRising;

/** Rounds up to two significant digits and whole milliseconds, so that the user can type the value. */
function roundedUp(nanos: Nanos): Nanos {
  const unit = Math.max(MILLISECOND, 10 ** (Math.floor(Math.log10(nanos)) - 1));
  return Math.ceil(nanos / unit) * unit;
}
