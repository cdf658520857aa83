/** Reads the values of the two conference talks (data/talks/README.md). */

import { readdirSync } from "node:fs";
import { basename, join } from "node:path";
import Papa from "papaparse";
import { ROOT, read } from "../docs/markdown.ts";

/** A `duplicate` repeats or follows from other values, and is compared but not counted. */
type Kind = "withheld" | "known" | "guess" | "calibration" | "duplicate";

/** A row of any file. A column that its file lacks is empty. */
export interface TalkRow {
  readonly scenario: string;
  readonly variant: string;
  readonly load: string;
  readonly metric: string;
  readonly value: string;
  readonly from: string;
  readonly until: string;
  readonly slide: string;
  readonly kind: Kind | "";
  /** Only in derived.csv. */
  readonly baseline: string;
  readonly statistic: string;
  /** Only in not-compared.csv. */
  readonly what: string;
  readonly reason: string;
}

const FOLDER = "data/talks";
const OTHER_FILES = ["derived", "not-compared"];
const EMPTY = {
  variant: "",
  load: "",
  metric: "",
  from: "",
  until: "",
  kind: "",
  baseline: "",
  statistic: "",
};

export function talkRows(): TalkRow[] {
  const files = readdirSync(join(ROOT, FOLDER)).filter((file) => file.endsWith(".csv"));
  return files.sort().flatMap((file) => {
    const name = basename(file, ".csv");
    const { data } = Papa.parse<object>(read(`${FOLDER}/${file}`), {
      header: true,
      skipEmptyLines: true,
      comments: "#",
    });
    const scenario = OTHER_FILES.includes(name) ? "" : name;
    return data.map((row) => ({ ...EMPTY, what: "", reason: "", scenario, ...row }) as TalkRow);
  });
}

/** The experiment of each scenario, in the order of the talks. */
export const EXPERIMENTS: Readonly<Record<string, string>> = {
  "nightcore-light-load": "Nightcore: light load on RPC servers and Lambda",
  "nightcore-internal-calls": "Nightcore: internal calls",
  "nightcore-cpu-use": "Nightcore: CPU use",
  "nightcore-load-steps": "Nightcore: load steps",
  noop: "Nightcore: no-op calls",
  "nightcore-one-server-write": "Nightcore: one server",
  "nightcore-one-server-mixed": "Nightcore: one server",
  "nightcore-one-server-moviereview": "Nightcore: one server",
  "nightcore-one-server-hotelreservation": "Nightcore: one server",
  "nightcore-one-server-hipstershop": "Nightcore: one server",
  "nightcore-ideas": "Nightcore: design features",
  "nightcore-fast-path": "Nightcore: design features",
  "nightcore-weak-scaling": "Nightcore: weak scaling",
  "nightcore-eight-servers": "Nightcore: eight servers",
  "logbook-append-scaling": "Boki: appends",
  "logbook-read-latency": "Boki: reads",
  "workflow-operations": "Boki: single operations",
  "workflows-compared": "Boki: workflows",
  "workflows-compared-travel": "Boki: workflows",
  "published-retwis": "Boki: object store",
  "queues-compared": "Boki: queues",
};
