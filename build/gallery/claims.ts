/** The tables that set the results of the gallery beside the claims of the papers' abstracts. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { CapacityResult, CapacityVariant } from "../../experiments/capacity/result.ts";
import type { ScenarioResult } from "../../experiments/result/result.ts";
import { latencyOf } from "../../experiments/run/latency.ts";
import { formatCount } from "../../reports/render/format.ts";
import { code, table } from "../docs/markdown.ts";

const APPLICATIONS = {
  "nightcore-against-rpc-write": "SocialNetwork, writes",
  "nightcore-against-rpc": "SocialNetwork, mixed",
  "nightcore-against-rpc-moviereview": "MovieReview",
  "nightcore-against-rpc-hotelreservation": "HotelReservation",
  "nightcore-against-rpc-hipstershop": "HipsterShop",
};

/** Tail latencies are compared at this fraction of the RPC servers' capacity, where both systems keep up. */
const LOAD_SHARE = 0.8;

const read = <Result>(directory: string, scenario: string, file: string): Result =>
  JSON.parse(readFileSync(join(directory, "out", scenario, file), "utf8"));

/** Returns Beldi's median divided by BokiFlow's, at each load that both ran. */
function speedups({ variants }: ScenarioResult): number[] {
  const medianOf = (name: string): number | undefined => {
    const own = variants.find(({ variant }) => variant === name);
    const requests = own?.operations.find(({ operation }) => operation === "request");
    return requests && latencyOf(requests, "p50")?.mean;
  };
  return variants
    .filter(({ variant }) => variant.startsWith("Beldi, "))
    .map(({ variant }) => medianOf(variant)! / medianOf(variant.replace("Beldi", "BokiFlow"))!);
}

/** Interpolates a variant's p99 linearly between the two loads around `perSecond`. */
function p99At({ curve }: CapacityVariant, perSecond: number): number {
  const after = curve.findIndex(({ offeredPerSecond }) => offeredPerSecond >= perSecond);
  const [low, high] = [curve[after - 1]!, curve[after]!].map(({ offeredPerSecond, operations }) => ({
    load: offeredPerSecond,
    nanos: operations.find(({ operation }) => operation === "request")!.p99Nanos,
  }));
  return low!.nanos + ((high!.nanos - low!.nanos) * (perSecond - low!.load)) / (high!.load - low!.load);
}

const range = (values: readonly number[], format: (value: number) => string): string =>
  `${format(Math.min(...values))} to ${format(Math.max(...values))}`;
const times = (ratio: number): string => ratio.toFixed(1);
const percent = (fraction: number): string => `${Math.round(100 * fraction)}%`;
const rounded = (perSecond: number): string => formatCount(Number(perSecond.toPrecision(3)));

/** `directory` is where the gallery's commands ran. */
export function claimTables(directory: string): Record<string, () => string> {
  const boki = ["published-movie", "published-travel"].flatMap((scenario) =>
    speedups(read(directory, scenario, "result.json")),
  );
  const rpc = Object.entries(APPLICATIONS).map(([scenario, application]) => {
    const [nightcore, servers] = read<CapacityResult>(directory, scenario, "capacity.json").variants;
    const [ours, theirs] = [nightcore!.perSecond!.mean, servers!.perSecond!.mean];
    const lower = 1 - p99At(nightcore!, LOAD_SHARE * theirs) / p99At(servers!, LOAD_SHARE * theirs);
    return {
      scenario,
      application,
      ours,
      theirs,
      ratio: ours / theirs,
      lower,
      isSteady: (nightcore!.unsettled ?? servers!.unsettled) === undefined,
    };
  });
  const steady = rpc.filter(({ isSteady }) => isSteady);
  const unsteady = rpc
    .filter(({ isSteady }) => !isSteady)
    .map(
      ({ application, ratio }) =>
        `, and ${times(ratio)} times for ${application}, which was not in a steady state`,
    );
  const tail = `p99 at ${percent(LOAD_SHARE)} of the RPC servers' capacity`;
  return {
    claims: () =>
      table(
        ["the abstract claims", "bokisim gives", "measured as"],
        [
          [
            "Boki speeds up workloads by up to 4.7 times (SOSP '21), or up to 4.2 times (TOCS '24).",
            `${range(boki, times)} times`,
            "Beldi's median latency divided by BokiFlow's, for movie reviews and travel reservation",
          ],
          [
            "Nightcore has 1.36 to 2.93 times the throughput of RPC servers.",
            `${range(
              steady.map(({ ratio }) => ratio),
              times,
            )} times${unsteady.join("")}`,
            "capacity with a p99 below 20 ms, for five workloads on one worker server",
          ],
          [
            "Nightcore has up to 69% lower tail latency.",
            `${range(
              rpc.map(({ lower }) => lower),
              percent,
            )} lower`,
            `${tail}, for the same workloads`,
          ],
        ],
      ),
    rpc: () =>
      table(
        ["application", "scenario", "Nightcore", "RPC servers", "ratio", tail],
        rpc.map(({ application, scenario, ours, theirs, ratio, lower, isSteady }) => [
          application,
          code(scenario),
          rounded(ours),
          rounded(theirs),
          `${times(ratio)}${isSteady ? "" : " (not steady state)"}`,
          `${percent(lower)} lower`,
        ]),
      ),
  };
}
