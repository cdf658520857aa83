/** The lines of a journal as they are written and read: first what all runs have in common, then a run on each. */

import { createHash } from "node:crypto";
import { z } from "zod";
import { type Stored, storedAs } from "../../scenarios/format/files/stored.ts";
import type { SweepRun } from "./sweep-types.ts";

/** What the runs of a journal have in common. */
export interface JournalHead {
  readonly format: "bokisim-sweep-journal-1";
  /** The version that began it. */
  readonly bokisimVersion: string;
  /** The scenario's text and what was set for all runs. */
  readonly text: string;
  readonly set: readonly string[];
  /** What was asked for when everything was to be made anew, where programs were loaded. */
  readonly renewedFor?: string;
}

/** A run by what tells it from the others of its sweep. */
export interface RunOf {
  /** Of which variant of the scenario; absent where that is set for all runs, or there is none. */
  readonly variant?: string;
  /** What was swept, as `--set` takes it: `boki.globalCut=100us`. */
  readonly settings: readonly string[];
  readonly seed: number;
  /** A hash of the applications that it runs, or of the program that describes its system. Undefined: none, or version 0.1.0 made it, which did not write it down. */
  readonly applications?: string | undefined;
}

export interface FinishedRun extends RunOf {
  readonly run: SweepRun & { readonly bokisimVersion: string };
}

export const keyOf = ({ variant, settings, seed, applications }: RunOf): string =>
  [
    ...(variant === undefined ? [] : [`variant ${JSON.stringify(variant)}`]),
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

const run = z.object({
  digest: z.string(),
  violated: texts.exactOptional(),
  shortfall: z.object({ offeredPerSecond: z.number(), servedPerSecond: z.number() }).exactOptional(),
  operations: z
    .array(
      z.object({
        operation: z.string(),
        count,
        failed: count,
        unknown: count,
        throughputPerSecond: z.number(),
        meanNanos: z.number(),
        p50Nanos: z.number(),
        p75Nanos: z.number().exactOptional(),
        p90Nanos: z.number(),
        p95Nanos: z.number().exactOptional(),
        p99Nanos: z.number(),
        p999Nanos: z.number(),
        maxNanos: z.number(),
      }),
    )
    .readonly(),
}) satisfies z.ZodType<SweepRun>;

const finishedRun: z.ZodType<FinishedRun> = z.object({
  variant: z.string().exactOptional(),
  settings: texts,
  seed: z.int(),
  applications: z.string().exactOptional(),
  // In the order of what was just made: a sweep that was resumed writes the same files.
  run: z.object({ bokisimVersion: z.string(), ...run.shape }),
});

/** As version 0.1.0 wrote it. It takes other lines for none, so if it is used again it makes the runs of later versions itself. */
const keyedRun = z.object({ key: z.string().regex(/ seed \d+$/), run });

export function readHead(line: string): Stored<JournalHead> {
  const found = parsed(line);
  return found === undefined ? { ok: false, mistake: "there is no JSON" } : storedAs(head, found);
}

export const headLine = (content: JournalHead): string => `${JSON.stringify(content)}\n`;

/** With a checksum: a digit that has changed leaves JSON, and a run that looks like any other. */
export const runLine = (finished: FinishedRun): string =>
  `${JSON.stringify({ ...finished, checksum: checksumOf(finished) })}\n`;

/** Of what a line says, whatever spaces a tool has put between. */
const checksumOf = (content: object): string =>
  createHash("sha256").update(JSON.stringify(content)).digest("hex").slice(0, 16);

export interface RunLine {
  readonly key: string;
  readonly finished: FinishedRun;
  /** "none": it was lost, or its version wrote none. "never": lines of this form have none. */
  readonly checksum: "right" | "none" | "never";
}

/** Undefined: it is no line of a journal, as disks and editors leave them. */
export function readLine(line: string, { bokisimVersion }: JournalHead): RunLine | undefined {
  const { checksum, ...found } = (parsed(line) ?? {}) as Record<string, unknown>;
  if (checksum !== undefined && checksum !== checksumOf(found)) return undefined;
  const { data: finished } = finishedRun.safeParse(found);
  if (finished !== undefined)
    return { key: keyOf(finished), finished, checksum: checksum === undefined ? "none" : "right" };
  const keyed = keyedRun.safeParse(found);
  if (!keyed.success) return undefined;
  const { key, run: made } = keyed.data;
  const [, swept = "", seed] = /^(.*) seed (\d+)$/s.exec(key) ?? [];
  // Values may have spaces in them, paths have none.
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
