/** The sensitivity table of docs/results/calibration.md. `sweep --sensitivity` would vary many more constants. */

import { variantsOf } from "../../scenarios/format/variants.ts";
import { constantsOf, scaledBy } from "../../scenarios/systems/constants.ts";
import { loadAny } from "../../scenarios/systems/load.ts";
import { code, ROOT, read, table } from "../docs/markdown.ts";
import { formatError } from "../published/agreement.ts";
import type { Values } from "./values.ts";

const FACTOR = 1.2;
const CONSTANTS = [
  "cluster.siblingSlowdown",
  "cluster.coldCaches",
  "costs.wakeRuntime",
  "costs.tcpSend",
  "costs.tcpReceive",
  "costs.kernelWorker",
  "network.latency",
  "costs.factorGo",
];
const HOTEL = ["published-hotelreservation", "4,000/s", "replications=2"] as const;
const QUEUE = [
  "published-queue",
  "128 producers",
  "replications=2",
  "warmup=100ms",
  "duration=400ms",
] as const;

export function sensitivityTable(values: Values): string {
  const rows = CONSTANTS.map((path) => {
    const effect = (metric: string, scenario: string, variant: string, ...set: string[]): string => {
      const file = `scenarios/${scenario}.yaml`;
      const [loaded] = variantsOf(loadAny(read(file), ROOT + file, { set, variant }));
      const constant = constantsOf(loaded!.scenario).find((each) => each.path === path);
      if (constant === undefined) return "not used";
      const raised = `${path}=${JSON.stringify(scaledBy(constant, FACTOR))}`;
      const latency = values(scenario, metric);
      return formatError(latency(variant, ...set, raised) / latency(variant, ...set) - 1);
    };
    const effects = [
      effect("request.p50", ...HOTEL),
      effect("request.p99", ...HOTEL),
      effect("push.p50", ...QUEUE),
    ];
    if (effects.every((each) => each === "not used")) throw new Error(`no scenario has the constant ${path}`);
    return [code(path), ...effects];
  });
  return table(["constant", "HotelReservation p50", "HotelReservation p99", "BokiQueue push p50"], rows);
}
