/** The `file` arrival, which replays a recording on any system (docs/reference/recordings.md). */

import { z } from "zod";
import { decimal, quantity, text, word } from "../fields.ts";
import { TIME } from "../quantity.ts";

const FACTOR_MAX = 1_000_000;
const TIME_UNITS = ["ns", "us", "ms", "s", "min", "h", "d"] as const;

const path = (description: string, otherwise?: string) =>
  text({ description, ...(otherwise && { otherwise }) }, /\S/, "calls.csv", "is not the path of a file");
const recordingPath = path("Path of the recording, relative to this file.");
const companion = (content: string) =>
  path(
    `Path of Azure 2019's file of ${content}, relative to this file.`,
    "found beside the recording",
  ).optional();
const column = (content: string) =>
  text(
    { description: `Header of the column with ${content}.`, otherwise: "recognized by its header" },
    /\S/,
    "Time",
    "is not the header of a column",
  ).optional();
const detected = <T extends string>(description: string, words: readonly T[]) =>
  word({ description, otherwise: "detected" }, words).optional();

const options = z.strictObject({
  path: recordingPath,
  from: quantity(TIME, {
    description: "Start of the window to replay, counted from the start of the recording.",
  }).prefault("0s"),
  until: quantity(TIME, {
    description: "End of the window to replay, counted from the start of the recording.",
    otherwise: "end of the recording",
  }).optional(),
  scale: decimal(
    { description: "Multiplies the number of calls, by dropping or copying calls at random." },
    FACTOR_MAX,
    1e-9,
  ).prefault(1),
  speed: decimal(
    { description: "Replays this many times as fast. The durations of calls do not change." },
    FACTOR_MAX,
    1 / FACTOR_MAX,
  ).prefault(1),
  requests: z
    .union([
      word({ description: "Ignores the recorded names and samples every request from the mix." }, ["mix"]),
      z.record(
        z.string(),
        text({ description: "The request or operation to issue." }, /\S/, "product", "is not a name"),
      ),
    ])
    .meta({
      description:
        "Maps recorded names to requests or operations, such as `{GET /product: product}`. With `mix`, the names are ignored.",
      otherwise: "each name selects the request of the same name",
    })
    .optional(),
  columns: z
    .strictObject({
      time: column("the time of each row"),
      date: column("the date, if `time` has only the time of day"),
      request: column("the request's name"),
      duration: column("the call's duration"),
      count: column("the number of calls per interval"),
      rate: column("the calls per second"),
      ignore: z
        .array(text({ description: "Header of a column." }, /\S/, "value", "is not the header of a column"))
        .meta({ description: "Columns to leave unused without a warning.", otherwise: "none" })
        .optional(),
    })
    .meta({ description: "Names the columns that are not recognized automatically." })
    .optional(),
  timeUnit: detected("The unit of times that are plain numbers.", TIME_UNITS),
  durationUnit: detected("The unit of durations that are plain numbers.", TIME_UNITS),
  dateOrder: detected("How to read a date such as 03/02/2026.", ["dayFirst", "monthFirst"]),
  decimal: detected("The decimal mark in a number such as 1,250.", ["point", "comma"]),
  interval: quantity(
    TIME,
    { description: "The time that one row of counts or rates covers.", otherwise: "detected" },
    { positive: true, example: "1min" },
  ).optional(),
  resolution: quantity(
    TIME,
    {
      description: "Spreads each call over this interval after its time; 0s keeps the times.",
      otherwise: "detected",
    },
    { example: "1s" },
  ).optional(),
  durations: companion("durations"),
  memory: companion("memory sizes"),
});

export type FileFields = z.output<typeof options>;

/** The options that are paths. */
export const FILE_PATHS = ["path", "durations", "memory"] as const satisfies (keyof FileFields)[];

export const fileFields = z
  .union([recordingPath.transform((written): FileFields => options.parse({ path: written })), options])
  .meta({
    description:
      "Open loop that replays a recording: a path, or a `path` with options; see docs/reference/recordings.md.",
  });

/** Returns the fields that affect how a recording is parsed. */
export function parsingOptions({
  columns,
  timeUnit,
  durationUnit,
  dateOrder,
  decimal,
  interval,
  resolution,
}: FileFields) {
  return {
    columns,
    timeUnit,
    durationUnit,
    dateOrder,
    decimal,
    intervalNanos: interval,
    resolutionNanos: resolution,
  };
}
