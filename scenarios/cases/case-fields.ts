/**
 * The case file fields that all systems share. Cases use the simulator's own representation, with times in
 * nanoseconds.
 */

import { z } from "zod";
import type { Setting, Settings } from "../../models/system/settings.ts";
import type { FuzzTarget } from "../../models/system/system.ts";
import type { Fault } from "../../sim/faults/fault.ts";
import { formerNamesOf } from "../format/fields.ts";
import type { Layout } from "./layout.ts";

/** The syntax of one system's case files. */
export interface CaseSyntax {
  /** `population`, `settings`, `network`, `requests`, and any fields that only this system's cases have. */
  readonly fields: Readonly<Record<string, z.ZodType>>;
  /** The layout of case files that have no `format` field. */
  readonly firstLayout: Layout;
  /** Whether the names of saved cases omit the system's name. */
  readonly omitsSystemInFileName?: boolean;
}

export const nanos = z.int().min(0);
export const count = z.int().min(0);
/**
 * The number of processes, threads or connections, all of which a run allocates up front. The limit keeps a
 * typo in an edited case from exhausting memory.
 */
export const population = z.int().min(0).max(1_000);
/** Matches the settings that are subject to the `population` limit. */
const POPULATION = /Threads$|^connections|Replicas$|^physicalLogs$|^hashTokens$|SlotsPerThread$/;
const share = z.number().min(0).max(1);

export const distribution: z.ZodType = z.lazy(() =>
  z.discriminatedUnion("kind", [
    z.strictObject({ kind: z.literal("constant"), value: z.number() }),
    z.strictObject({ kind: z.literal("uniform"), low: z.number(), high: z.number() }),
    z.strictObject({ kind: z.literal("exponential"), mean: z.number(), floor: z.number().optional() }),
    z.strictObject({
      kind: z.literal("lognormal"),
      median: z.number(),
      sigma: z.number(),
      floor: z.number().optional(),
    }),
    z.strictObject({
      kind: z.literal("quantiles"),
      probabilities: z.array(z.number()),
      values: z.array(z.number()),
    }),
    z.strictObject({
      kind: z.literal("mixture"),
      weights: z.array(z.number()),
      parts: z.array(distribution),
    }),
  ]),
);

/** Returns an optional field for each of a model's settings, under its internal name. */
export const settingsOf = (settings: Settings): Record<string, z.ZodType> =>
  Object.fromEntries(
    Object.entries(settings).map(([name, each]) => [
      name,
      settingOf(name, each).optional().meta(formerNamesOf(each)),
    ]),
  );

function settingOf(name: string, { kind, words }: Setting): z.ZodType {
  switch (kind) {
    case "onOff":
      return z.boolean();
    case "word":
      return z.enum(words as string[]);
    case "times":
    case "factors":
      return distribution;
    default:
      return POPULATION.test(name) ? population : z.number().min(0);
  }
}

const selector = z.strictObject({
  names: z.array(z.string()).optional(),
  role: z.string().optional(),
  part: z.string().optional(),
  count: z.int().min(1).optional(),
});
/** The type requires a schema for every kind of the simulation kernel. */
const faultSchemas = {
  crash: z.strictObject({
    kind: z.literal("crash"),
    of: selector,
    wholeHost: z.boolean().optional(),
    disk: z.enum(["kept", "lost"]).optional(),
  }),
  pause: z.strictObject({ kind: z.literal("pause"), of: selector }),
  slowCpu: z.strictObject({ kind: z.literal("slowCpu"), of: selector, factor: z.number().positive() }),
  reset: z.strictObject({ kind: z.literal("reset"), of: selector, and: selector.optional() }),
  partition: z.strictObject({
    kind: z.literal("partition"),
    shape: z.enum(["symmetric", "oneWay", "ring", "partial"]),
    of: selector,
    from: selector.optional(),
  }),
  link: z.strictObject({
    kind: z.literal("link"),
    of: selector,
    to: selector.optional(),
    bothWays: z.boolean().optional(),
    kinds: z.array(z.string()).min(1).optional(),
    rule: z.strictObject({
      blocked: z.boolean().optional(),
      lossShare: share.optional(),
      packetLossShare: share.optional(),
      duplicateShare: share.optional(),
      corruptShare: share.optional(),
      extraLatency: distribution.optional(),
      reorder: z.boolean().optional(),
      outlivesRestart: z.boolean().optional(),
      slowdown: z.number().positive().optional(),
    }),
  }),
  disk: z.strictObject({
    kind: z.literal("disk"),
    of: selector,
    rule: z.strictObject({
      slowdown: z.number().positive().optional(),
      stalled: z.boolean().optional(),
      full: z.boolean().optional(),
      writeErrorShare: share.optional(),
      unsyncedLossShare: share.optional(),
      tornShare: share.optional(),
      misdirectedShare: share.optional(),
      corruptShare: share.optional(),
      readErrorShare: share.optional(),
    }),
  }),
  clock: z.strictObject({
    kind: z.literal("clock"),
    of: selector,
    offsetNanos: z.int().optional(),
    driftPpm: z.number().optional(),
  }),
} satisfies { [Kind in Fault["kind"]]: z.ZodType<{ kind: Kind }> };
type FaultSchema = (typeof faultSchemas)[keyof typeof faultSchemas];
const fault = z.discriminatedUnion("kind", Object.values(faultSchemas) as [FaultSchema, ...FaultSchema[]]);
const faultPlan = z.strictObject({
  timed: z
    .array(z.strictObject({ number: count.optional(), atNanos: nanos, forNanos: nanos.optional(), fault }))
    .default([]),
  repeated: z
    .array(
      z.strictObject({
        number: count.optional(),
        fromNanos: nanos,
        untilNanos: nanos.optional(),
        everyNanos: distribution,
        lengthNanos: distribution,
        fault,
      }),
    )
    .optional(),
  healAtNanos: nanos.optional(),
});

/** Returns the schema of a system's cases. Omitted fields take their values from the empty case. */
export const caseFields = ({ mutations }: FuzzTarget, { fields }: CaseSyntax) =>
  z
    .strictObject({
      system: z.string(),
      design: z.string(),
      seed: count,
      mutation: z.enum(["none", ...Object.keys(mutations)]),
      shuffleTies: z.boolean(),
      costs: z.boolean(),
      faults: faultPlan,
      healNanos: nanos,
      staysDown: z.array(z.string()),
      ...fields,
    })
    .partial();

export const expectedFields = z.strictObject({
  version: z.string(),
  digest: z.string(),
  failures: z.array(z.string()),
  program: z.string().optional(),
});
