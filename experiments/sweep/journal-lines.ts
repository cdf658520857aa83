/** The line format of a sweep journal: a header, then one line per run. */

import { createHash } from "node:crypto";
import { z } from "zod";
import { type Stored, storedAs } from "../../scenarios/format/files/stored.ts";
import { type ByPercentile, byPercentile, LATER_PERCENTILES } from "../../scenarios/format/metrics.ts";
import type { SweepRun } from "./sweep-types.ts";

/** The header, which describes all runs of the journal. */
export interface JournalHead {
  readonly format: "bokisim-sweep-journal-1";
  /** The version that created the journal. */
  readonly bokisimVersion: string;
  /** The scenario's text, and the `--set` values that apply to all runs. */
  readonly text: string;
  readonly set: readonly string[];
  /**
   * The sweep options of the `--renew` command that created the journal. Recorded only if user programs were
   * loaded.
   */
  readonly renewedFor?: string;
}

/** Identifies a run within its sweep. */
export interface RunKey {
  /** The run's variant. Absent if all runs have the same variant or the scenario has none. */
  readonly variant?: string;
  /**
   * Set if the sweep has several lines. The variant's fields then take precedence over `--set`, as in `run`, so
   * that the lines stay different. Only the swept values override them.
   */
  readonly isCompared?: true;
  /** The swept values, as `--set` takes them: `boki.globalCut=100us`. */
  readonly settings: readonly string[];
  readonly seed: number;
  /**
   * A hash of the run's applications, or of the program that defines its system. Undefined if it has neither,
   * and in runs of version 0.1.0.
   */
  readonly applications?: string | undefined;
}

/** The part of a key that selects the variant. @internal */
export type VariantKey = Pick<RunKey, "variant" | "isCompared">;

/** @internal */
export const variantKeyOf = ({ variant, isCompared }: VariantKey): VariantKey => ({
  ...(variant !== undefined && { variant }),
  ...(isCompared && { isCompared }),
});

export interface FinishedRun extends RunKey {
  readonly run: SweepRun & { readonly bokisimVersion: string };
}

export const keyOf = ({ variant, isCompared, settings, seed, applications }: RunKey): string =>
  [
    ...(variant === undefined ? [] : [`${isCompared ? "compared " : ""}variant ${JSON.stringify(variant)}`]),
    `${[...settings].sort().join(" ")} seed ${seed}${applications === undefined ? "" : ` of ${applications}`}`,
  ].join(" ");

const texts = z.array(z.string()).readonly();

const head: z.ZodType<JournalHead> = z.object({
  format: z.literal("bokisim-sweep-journal-1"),
  bokisimVersion: z.string(),
  text: z.string(),
  set: texts,
  renewedFor: z.string().exactOptional(),
});

const count = z.int().min(0);

const percentiles = byPercentile((each) =>
  LATER_PERCENTILES.some((later) => later === each) ? z.number().exactOptional() : z.number(),
) as ByPercentile<z.ZodNumber>;

const run = z.object({
  digest: z.string(),
  main: z.string().exactOptional(),
  warnings: texts.exactOptional(),
  warningDetails: z
    .array(
      z.object({
        kind: z.string(),
        subject: z.string(),
        text: z.string(),
        summary: z.string().exactOptional(),
      }),
    )
    .readonly()
    .exactOptional(),
  violated: texts.exactOptional(),
  failures: z
    .array(
      z.object({
        operation: z.string(),
        total: count,
        failed: count,
        aborted: count,
        unknown: count,
        unanswered: count,
        backlog: count,
        unsent: count.exactOptional(),
        usual: count.exactOptional(),
        httpStatuses: z.array(count).readonly(),
        faults: texts,
      }),
    )
    .readonly()
    .exactOptional(),
  asyncCalls: z
    .array(
      z.object({
        target: z.string(),
        succeeded: count,
        failed: count,
        lost: count,
        retrying: count,
        retries: count,
      }),
    )
    .readonly()
    .exactOptional(),
  changes: z
    .array(
      z.object({
        kind: z.enum(["during", "after", "resumed"]),
        causes: texts,
        operation: z.string(),
        figures: z
          .array(
            z.object({
              metric: z.enum(["throughput", "p50", "p99", "max"]),
              baseline: z.number(),
              value: z.number(),
            }),
          )
          .readonly(),
        slow: z.object({ share: z.number(), p50Nanos: z.number() }).exactOptional(),
      }),
    )
    .readonly()
    .exactOptional(),
  extrapolation: z.string().exactOptional(),
  shortfall: z.object({ offeredPerSecond: z.number(), servedPerSecond: z.number() }).exactOptional(),
  backlog: z
    .object({
      place: z.string(),
      growthPerSecond: z.number(),
      unit: z.literal("bytes").exactOptional(),
      afterFault: z.literal(true).exactOptional(),
      sustainableShare: z.number().exactOptional(),
      sustainable: z.object({ operation: z.string(), perSecond: z.number() }).exactOptional(),
    })
    .exactOptional(),
  service: z
    .array(
      z.object({
        replication: count,
        operation: z.string(),
        faults: texts,
        outageNanos: z.number(),
        recoveryNanos: z.number(),
        notRecovered: z.enum(["stopped", "failing", "reduced", "slow"]).exactOptional(),
        faultsLast: z.literal(true).exactOptional(),
        outages: z.object({ count, totalNanos: z.number() }).exactOptional(),
        partial: z
          .object({
            kind: z.enum(["failed", "blocked", "reduced"]),
            share: z.number(),
            count,
            totalNanos: z.number(),
          })
          .exactOptional(),
        slowdown: z
          .object({
            baselineP99Nanos: z.number(),
            degradedP99Nanos: z.number(),
            baselineP50Nanos: z.number().exactOptional(),
            degradedP50Nanos: z.number().exactOptional(),
            degradedMaxNanos: z.number().exactOptional(),
            count: count.exactOptional(),
            totalNanos: z.number().exactOptional(),
            faults: texts.exactOptional(),
          })
          .exactOptional(),
        availability: z.number().exactOptional(),
        reason: z.string().exactOptional(),
      }),
    )
    .readonly()
    .exactOptional(),
  operations: z
    .array(
      z.object({
        operation: z.string(),
        count,
        failed: count,
        unknown: count,
        throughputPerSecond: z.number(),
        meanNanos: z.number(),
        ...percentiles,
        maxNanos: z.number(),
      }),
    )
    .readonly(),
  deadlines: z
    .array(z.object({ operation: z.string(), deadlineNanos: z.number(), met: count, missed: count }))
    .readonly()
    .exactOptional(),
  instances: z
    .object({
      calls: count,
      coldCalls: count,
      rejected: count,
      started: count,
      evicted: count,
      busyGibSeconds: z.number(),
      idleGibSeconds: z.number(),
    })
    .exactOptional(),
}) satisfies z.ZodType<SweepRun>;

const finishedRun: z.ZodType<FinishedRun> = z.object({
  variant: z.string().exactOptional(),
  isCompared: z.literal(true).exactOptional(),
  settings: texts,
  seed: z.int(),
  applications: z.string().exactOptional(),
  // Keys are in the same order as in a fresh run, so that a resumed sweep writes identical files.
  run: z.object({ bokisimVersion: z.string(), ...run.shape }),
});

/**
 * The line format of version 0.1.0. That version ignores newer lines, so it repeats those runs if it is used
 * again.
 */
const keyedRun = z.object({ key: z.string().regex(/ seed \d+$/), run });

export function readHead(line: string): Stored<JournalHead> {
  const found = parsed(line);
  return found === undefined ? { ok: false, problem: "not valid JSON" } : storedAs(head, found);
}

export const headLine = (content: JournalHead): string => `${JSON.stringify(content)}\n`;

/** Formats a run with a checksum, because a corrupted digit would still be valid JSON and a plausible run. */
export const runLine = (finished: FinishedRun): string =>
  `${JSON.stringify({ ...finished, checksum: checksumOf(finished) })}\n`;

/** Hashes the parsed content, so that reformatting the whitespace does not invalidate a line. */
const checksumOf = (content: object): string =>
  createHash("sha256").update(JSON.stringify(content)).digest("hex").slice(0, 16);

export interface RunLine {
  readonly key: string;
  readonly finished: FinishedRun;
  /**
   * "none" means that the checksum was lost or the version wrote none. "never" marks the 0.1.0 format, which
   * has none.
   */
  readonly checksum: "right" | "none" | "never";
}

/** Parses a run's line. Returns undefined if the line is damaged or is not a run. */
export function readLine(line: string, { bokisimVersion }: JournalHead): RunLine | undefined {
  const { checksum, ...found } = (parsed(line) ?? {}) as Record<string, unknown>;
  if (checksum !== undefined && checksum !== checksumOf(found)) return undefined;
  const { data: finished } = finishedRun.safeParse(found);
  if (finished !== undefined) {
    if (checksum === undefined) return { key: keyOf(finished), finished, checksum: "none" };
    // The checksum also covers the fields that the schema would drop, and a resumed sweep needs them all.
    return { key: keyOf(finished), finished: found as unknown as FinishedRun, checksum: "right" };
  }
  const keyed = keyedRun.safeParse(found);
  if (!keyed.success) return undefined;
  const { key, run: made } = keyed.data;
  const [, swept = "", seed] = /^(.*) seed (\d+)$/s.exec(key) ?? [];
  // Values may contain spaces, but paths cannot.
  const settings = swept.split(/ (?=[^\s=<>]+=)/).filter((each) => each !== "");
  return {
    key,
    finished: { settings, seed: Number(seed), run: { bokisimVersion, ...made } },
    checksum: "never",
  };
}

function parsed(line: string): unknown {
  try {
    return JSON.parse(line);
  } catch {
    return undefined;
  }
}
