/** Lists all generated blocks, and builds those that compare results with the abstracts and the talks. */

import type { CapacityResult, CapacityVariant } from "../../experiments/capacity/result.ts";
import { formatCount } from "../../reports/render/format.ts";
import { MILLISECOND } from "../../sim/units.ts";
import { code, table } from "../docs/markdown.ts";
import { formatError, percent } from "../published/agreement.ts";
import { type CurvePoint, highestLoad, P99_BOUND_NANOS, p99At, peakRatios } from "../published/curves.ts";
import { savedJson } from "../published/results.ts";
import { type ComparedRow, compared, configurationsOf, curveOf } from "../published/talk-comparison.ts";
import { talkRows } from "../published/talk-rows.ts";
import { GALLERY_PAGE } from "./commands.ts";
import { sensitivityTable } from "./sensitivity.ts";
import { rounded, STUDIES } from "./studies.ts";
import type { Values } from "./values.ts";

const ONE_SERVER = {
  "nightcore-one-server-write": "SocialNetwork (write)",
  "nightcore-one-server-mixed": "SocialNetwork (mixed)",
  "nightcore-one-server-moviereview": "MovieReview",
  "nightcore-one-server-hotelreservation": "HotelReservation",
  "nightcore-one-server-hipstershop": "HipsterShop",
};
const EIGHT_SERVERS = "nightcore-eight-servers";
const FEATURES = "nightcore-ideas";
const STUDIES_PAGE = "docs/results/studies.md";
const WORKFLOWS = ["workflows-compared", "workflows-compared-travel"];

const range = (values: readonly number[], format: (value: number) => string): string =>
  [...new Set([Math.min(...values), Math.max(...values)].map(format))].join(" to ");
const times = (ratio: number): string => ratio.toFixed(2);

const ratiosOf = (scenarios: readonly string[], metric: string): ComparedRow[] =>
  talkRows()
    .filter(
      (row) => scenarios.includes(row.scenario) && row.metric === metric && row.statistic.endsWith("ratio"),
    )
    .map((row) => compared(row));

const talkCurve = (scenario: string, system: string): CurvePoint[] =>
  talkRows()
    .filter((row) => row.scenario === scenario && row.variant === system && row.metric === "request.p99")
    .map(({ load, value }) => ({
      perSecond: Number.parseFloat(load),
      p99Nanos: Number.parseFloat(value) * MILLISECOND,
    }));

const ourCurve = (scenario: string, system: string): CurvePoint[] =>
  curveOf(configurationsOf(scenario), system);

function claimsTable(): string {
  const simulated = (rows: readonly ComparedRow[]): number[] => rows.map((row) => row.simulated);
  const onEight = (metric: string): number[] =>
    simulated(ratiosOf([EIGHT_SERVERS], metric).filter(({ variant }) => variant.endsWith("Nightcore")));
  const onOne = (curve: typeof ourCurve, metric: "throughput" | "p99"): number[] =>
    Object.keys(ONE_SERVER).map(
      (each) => peakRatios(curve(each, "Nightcore"), curve(each, "RPC servers"))[metric],
    );
  const lower = (ratios: readonly number[]): string => `up to ${percent(1 - Math.min(...ratios))} lower`;
  const oneServer = (format: (curve: typeof ourCurve) => string): string[] => [
    format(ourCurve),
    `the talk's five workloads, whose published curves give ${format(talkCurve)}`,
  ];
  return table(
    ["claim", "source", "bokisim gives", "measured on"],
    [
      [
        "Boki speeds up workflows by up to 4.7 times.",
        "abstract (4.2 times in TOCS '24)",
        `${range(simulated(ratiosOf(WORKFLOWS, "request.p50")), (ratio) => ratio.toFixed(1))} times`,
        "the medians of Beldi and BokiFlow, for movie reviews at 200/s and travel reservation at 500/s",
      ],
      [
        "On **eight** servers, Nightcore has 1.36 to 2.93 times the throughput of RPC servers.",
        "abstract",
        `${range(onEight("request.throughput"), times)} times`,
        "the talk's four applications",
      ],
      [
        "On **eight** servers, its tail latency is up to 69% lower.",
        "abstract",
        lower(onEight("request.p99")),
        "the same",
      ],
      [
        "On **one** server, it has 1.27 to 1.59 times the throughput.",
        "talk",
        ...oneServer((curve) => `${range(onOne(curve, "throughput"), times)} times`),
      ],
      [
        "On **one** server, its tail latency is up to 34% lower.",
        "talk",
        ...oneServer((curve) => lower(onOne(curve, "p99"))),
      ],
    ],
  );
}

function eightServersTable(): string {
  const tails = ratiosOf([EIGHT_SERVERS], "request.p99");
  const cells = ({ value, simulated, isClose }: ComparedRow): string[] => [
    value,
    isClose ? times(simulated) : `**${times(simulated)}**`,
  ];
  return table(
    [
      "application and system",
      "published throughput",
      "simulated throughput",
      "published p99",
      "simulated p99",
    ],
    ratiosOf([EIGHT_SERVERS], "request.throughput").map((row) => [
      row.variant,
      ...cells(row),
      ...cells(tails.find(({ variant }) => variant === row.variant)!),
    ]),
  );
}

const BOUNDS_NANOS = [20 * MILLISECOND, P99_BOUND_NANOS];

function kneesTable(): string {
  const rows = Object.entries(ONE_SERVER).flatMap(([scenario, application]) =>
    ["Nightcore", "RPC servers", "OpenFaaS"]
      .filter((system) => talkCurve(scenario, system).length > 0)
      .map((system) => [
        application,
        system,
        ...BOUNDS_NANOS.flatMap((bound) => {
          const curve = ourCurve(scenario, system);
          const [theirs, ours] = [highestLoad(talkCurve(scenario, system), bound), highestLoad(curve, bound)];
          if (ours === undefined) return [theirs === undefined ? "none" : formatCount(theirs), "none"];
          const shown = `${ours === curve.at(-1)!.perSecond ? "at least " : ""}${formatCount(ours)}`;
          return theirs === undefined
            ? ["none", shown]
            : [formatCount(theirs), `${shown} (${formatError(ours / theirs - 1)})`];
        }),
      ]),
  );
  const heads = BOUNDS_NANOS.flatMap((bound) => [
    `published, ${bound / MILLISECOND} ms`,
    `simulated, ${bound / MILLISECOND} ms`,
  ]);
  return table(["application", "system", ...heads], rows);
}

function featuresTable(): string {
  const variants = [
    "none of them",
    "+ managed concurrency",
    "+ internal fast path",
    "+ low-latency channels",
  ];
  const highest = (curve: readonly CurvePoint[]): string => {
    const load = highestLoad(curve, 20 * MILLISECOND);
    if (load === undefined) throw new Error(`a variant of ${FEATURES} has no load within the bound`);
    return `${load === curve.at(-1)!.perSecond ? "at least " : ""}${formatCount(load)}`;
  };
  const rows = variants.map((variant) => {
    const talk =
      variant === "+ internal fast path"
        ? talkCurve("nightcore-fast-path", "fast path")
        : talkCurve(FEATURES, variant);
    return [variant, highest(talk), highest(ourCurve(FEATURES, variant))];
  });
  return table(["features", "the authors' talk", "simulated"], rows);
}

const SEARCHED = {
  "nightcore-against-rpc-write": "SocialNetwork, writes",
  "nightcore-against-rpc": "SocialNetwork, mixed",
  "nightcore-against-rpc-moviereview": "MovieReview",
  "nightcore-against-rpc-hotelreservation": "HotelReservation",
  "nightcore-against-rpc-hipstershop": "HipsterShop",
};

/** Tail latencies are compared at this fraction of the RPC servers' capacity, where both systems keep up. */
const LOAD_SHARE = 0.8;

const searchedCurve = ({ curve }: CapacityVariant): CurvePoint[] =>
  curve.map(({ offeredPerSecond, operations }) => ({
    perSecond: offeredPerSecond,
    p99Nanos: operations.find(({ operation }) => operation === "request")!.p99Nanos,
  }));

/** Reads the searches of the figure nightcore-against-rpc. */
function rpcTable(): string {
  const rows = Object.entries(SEARCHED).map(([scenario, application]) => {
    const [nightcore, servers] = savedJson<CapacityResult>(scenario, "capacity.json").variants;
    const [ours, theirs] = [nightcore!.perSecond!.mean, servers!.perSecond!.mean];
    const tail = (variant: CapacityVariant): number => p99At(searchedCurve(variant), LOAD_SHARE * theirs);
    const isSteady = (nightcore!.unsettled ?? servers!.unsettled) === undefined;
    return [
      application,
      code(scenario),
      rounded(ours),
      rounded(theirs),
      `${(ours / theirs).toFixed(1)}${isSteady ? "" : " (not steady state)"}`,
      `${percent(1 - tail(nightcore!) / tail(servers!))} lower`,
    ];
  });
  const tail = `p99 at ${percent(LOAD_SHARE)} of the RPC servers' capacity`;
  return table(["application", "scenario", "Nightcore", "RPC servers", "ratio", tail], rows);
}

interface GeneratedTable {
  readonly page: string;
  /** The scenarios whose saved results it reads directly. `values` simulates the others on demand. */
  readonly runs: readonly string[];
  build(values: Values): string;
}

export const TABLES: Readonly<Record<string, GeneratedTable>> = {
  claims: {
    page: GALLERY_PAGE,
    runs: [...WORKFLOWS, EIGHT_SERVERS, ...Object.keys(ONE_SERVER)],
    build: claimsTable,
  },
  knees: { page: GALLERY_PAGE, runs: Object.keys(ONE_SERVER), build: kneesTable },
  eight: { page: GALLERY_PAGE, runs: [EIGHT_SERVERS], build: eightServersTable },
  rpc: { page: STUDIES_PAGE, runs: [], build: rpcTable },
  studyFeatures: { page: STUDIES_PAGE, runs: [FEATURES], build: featuresTable },
  ...Object.fromEntries(
    Object.entries(STUDIES).map(([name, build]) => [name, { page: STUDIES_PAGE, runs: [], build }]),
  ),
  sensitivity: { page: "docs/results/calibration.md", runs: [], build: sensitivityTable },
};
