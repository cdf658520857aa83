/** The fields that scenarios of all systems share. */

import { z } from "zod";
import { faultFields } from "./faults/schema.ts";
import { count, onOff, quantity, scalar, text, word, wrong } from "./fields.ts";
import { TIME } from "./quantity.ts";

const MINUTE_NANOS = 60_000_000_000;
/** The parsed value of `warmup: auto`. */
export const WARMUP_AUTO = -1;
/** Keeps simulated time in nanoseconds well within the range of exact integers. */
export const RUN_NANOS_MAX = 7 * 24 * 60 * MINUTE_NANOS;
const ONE_LINE = /^[^\r\n]*$/;
/** Scenario names are used as file names and chart labels. */
const SCENARIO_NAME = /^[A-Za-z0-9][\w.-]*$/;

const settingFields = z.record(z.string(), z.unknown()).meta({
  description:
    "The fields that this variant overrides, by path, such as `boki.localCut: 100us` or `workload.producers.tagsPerRecord: 3`.",
});

const variantFields = z
  .strictObject({
    name: text({ description: "Name in tables and charts." }, /\S/, "100us", "is not a name"),
    set: settingFields.prefault({}),
  })
  .meta({ description: "A run of the scenario with some fields overridden." });

const sweepFields = z
  .strictObject({
    path: text(
      { description: "Path of the field to vary." },
      /\S/,
      "boki.localCut",
      "is not the path of a field",
    ).optional(),
    paths: z
      .array(text({ description: "Path of a field." }, /\S/, "boki.localCut", "is not the path of a field"))
      .min(1, { error: "must name a field" })
      .meta({ description: "Paths of several fields that are all set to each value." })
      .optional(),
    values: z
      .array(z.unknown())
      .min(1, { error: "must have at least one value" })
      .meta({ description: "The values to try, one per variant." }),
    label: text(
      { description: "Variants are named `label=value`.", otherwise: "the last segment of the path" },
      /\S/,
      "clients",
      "is not a label",
    ).optional(),
  })
  .check(({ value, issues }) => {
    if ((value.path === undefined) === (value.paths === undefined)) {
      issues.push({ code: "custom", input: value, message: 'needs either "path" or "paths"' });
    }
  })
  .meta({ description: "Creates one variant for each value of a field." });

/** Listed in the order of the reference page. */
export const commonFields = {
  name: text(
    { description: "Name of the scenario, used in reports and output paths." },
    SCENARIO_NAME,
    "quickstart",
    "is not a valid name; use letters, digits, dots, dashes and underscores",
  ),
  summary: text(
    { description: "One-line description, shown by `bokisim list`." },
    ONE_LINE,
    "Appends at the published load",
    "is not one line of text",
  ).prefault(""),
  seed: count(
    { description: "Seed of the first replication. Later replications use consecutive seeds." },
    0,
    2 ** 48,
  ).prefault(1),
  duration: quantity(
    TIME,
    {
      description:
        "Length of the measured period, in simulated time. If a workload replays a file, the default is the length of the recording.",
    },
    { positive: true, example: "2s", max: [RUN_NANOS_MAX, "7 days"] },
  ),
  warmup: quantity(
    TIME,
    {
      description:
        "Warm-up period, simulated before `duration` and excluded from the results. With `auto`, a pilot run determines how long the system takes to reach steady state. If a workload replays a file, the default is 0s.",
    },
    { max: [RUN_NANOS_MAX, "7 days"], word: ["auto", WARMUP_AUTO] },
  ).prefault("500ms"),
  replications: count(
    { description: "Number of runs with different seeds. Confidence intervals need at least two." },
    1,
    1_000,
  ).prefault(1),
  check: onOff({
    description: "Checks the system's invariants during the run, which makes it slower.",
  }).prefault("off"),
  design: text(
    {
      description:
        "A design that replaces decisions of Boki or Nightcore, or `none`. Load its module with `--load`; see docs/reference/designs.md.",
    },
    ONE_LINE,
    "majority",
    "is not the name of a design",
  ).optional(),
  profile: word(
    {
      description:
        "`intended` is the protocol as designed. `published` is the released code, with all of its known defects.",
    },
    ["intended", "published"],
  ).prefault("intended"),
  faults: z.array(faultFields).meta({ description: "The faults to inject." }).prefault([]),
  heal: quantity(TIME, {
    description:
      "When all faults end, counted from the start of the warm-up. No new faults start afterwards.",
    otherwise: "never",
  }).optional(),
  variants: z
    .array(variantFields)
    .meta({
      description:
        "Runs of the scenario with some fields overridden. If there are none, the scenario itself runs.",
    })
    .prefault([]),
  sweep: z
    .union([
      sweepFields,
      z.array(sweepFields).meta({ description: "Several sweeps produce every combination of their values." }),
    ])
    .meta({
      description:
        "Creates one variant for each value of a field. If `variants` is also set, every value is combined with every variant.",
    })
    .optional(),
  expect: z
    .array(
      text(
        { description: "A condition, such as `append.p99 < 2ms` or `request.success(100ms) >= 99%`." },
        /\S/,
        "append.p99 < 2ms",
        "is not an expectation",
      ),
    )
    .meta({
      description:
        "Conditions that must hold in every variant. If one fails, the command exits with status 1.",
    })
    .prefault([]),
  measured: z
    .record(
      z.string(),
      // The key determines the unit, so measured/entries.ts parses the value.
      scalar(
        {
          description: "The value measured on the real system, or a mapping from each load to its value.",
          kind: "value",
          type: ["string", "number", "object"],
        },
        "2ms",
        (found) =>
          Array.isArray(found)
            ? wrong("is not a value or a mapping from loads to values, such as { 1k/s: 2ms, 2k/s: 3ms }")
            : { ok: true, value: found },
      ),
    )
    .meta({
      description:
        "Measurements of the real system to compare the results with, such as `request.p50: 2.65ms`, `append.throughput: 130k/s` or `request.p99: { 1k/s: 6ms, 2k/s: 13ms }` (docs/reference/measured.md).",
    })
    .prefault({}),
  measuredFile: text(
    {
      description:
        "A CSV file of measurements, relative to the scenario. It has the columns `metric` and `value`, and optionally `variant`, `load`, `from` and `until`.",
      otherwise: "none",
    },
    /\S/,
    "measured.csv",
    "is not the path of a file",
  ).optional(),
  measuredVariant: text(
    {
      description: "Selects the rows of `measuredFile` by their column `variant`.",
      otherwise: "the variant's name",
    },
    /\S/,
    "staging",
    "is not a name",
  ).optional(),
  clockError: z
    .record(
      z.string(),
      quantity(TIME, { description: "Standard deviation of a host's clock error." }, { positive: true }),
    )
    .meta({
      description:
        "For operations in `measured` that were timed across two hosts' clocks: the standard deviation of the clock error, such as `delivery: 1.5ms`. The error is added only for the comparison and does not change the reported latencies.",
    })
    .prefault({}),
};

/** The parsed values of the common fields. */
export type CommonFields = z.output<z.ZodObject<typeof commonFields>>;
