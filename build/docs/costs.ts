/**
 * Generates docs/reference/costs.md from the provenance tags of the constants (models/system/constants/provenance.ts).
 */

import { GENERATOR_CONSTANTS } from "../../models/applications/client/go-generator.ts";
import { COST_SETTINGS as APPLICATION_COSTS } from "../../models/applications/cost-table.ts";
import { GARBAGE_CONSTANTS } from "../../models/applications/garbage.ts";
import { NETWORK_SETTINGS as RUNTIME_NETWORK } from "../../models/applications/network.ts";
import { LAMBDA_SETTINGS, OPENFAAS_SETTINGS, RPC_SETTINGS } from "../../models/baselines/config.ts";
import { COST_SETTINGS as BASELINE_COSTS } from "../../models/baselines/costs.ts";
import { COST_SETTINGS as BOKI_COSTS } from "../../models/boki/deployment/costs.ts";
import { NETWORK_SETTINGS as BOKI_NETWORK } from "../../models/boki/protocol/config.ts";
import { RETRY_CONSTANTS } from "../../models/functions/throttled-retries.ts";
import { corfu } from "../../models/logs/corfu/corfu.ts";
import { erwin } from "../../models/logs/erwin/erwin.ts";
import { COST_SETTINGS as NIGHTCORE_COSTS } from "../../models/nightcore/deployment/costs.ts";
import { LAUNCH_DELAYS } from "../../models/nightcore/protocol/config.ts";
import { STORE_CONSTANTS } from "../../models/stores/timings.ts";
import {
  DISK_SETTINGS,
  JSON_GO,
  LOG_WORK_SETTINGS,
  MACHINE_COST_SETTINGS,
  MACHINES,
  PROCESSORS,
} from "../../models/system/constants/hardware.ts";
import type { Provenance } from "../../models/system/constants/provenance.ts";
import { POLL_DELAY, THREAD_STAGGER } from "../../models/system/load/timetable.ts";
import type { Setting, Settings } from "../../models/system/settings.ts";
import { nameInFile, writtenAs } from "../../scenarios/format/setting-fields.ts";
import type { Distribution } from "../../sim/random/distribution.ts";
import { code, type GeneratedFile, page, table } from "./markdown.ts";

/**
 * Tables of constants, each with the prefix of its scenario fields. Constants without a field have no prefix.
 */
type Tables = readonly (readonly [prefix: string, settings: Settings])[];

const SECTIONS: Readonly<Record<string, Tables>> = {
  "Shared by all systems": [
    ["cluster.", PROCESSORS],
    ["network.", MACHINES],
    ["disk.", DISK_SETTINGS],
    ["costs.", { ...MACHINE_COST_SETTINGS, ...LOG_WORK_SETTINGS, jsonGo: JSON_GO }],
  ],
  Boki: [
    ["network.", BOKI_NETWORK],
    ["costs.", BOKI_COSTS],
  ],
  Nightcore: [
    ["network.", RUNTIME_NETWORK],
    ["costs.", NIGHTCORE_COSTS],
    ["", LAUNCH_DELAYS],
  ],
  "Applications and load generators": [
    ["costs.", APPLICATION_COSTS],
    [
      "",
      { ...GARBAGE_CONSTANTS, ...GENERATOR_CONSTANTS, pollDelay: POLL_DELAY, threadStagger: THREAD_STAGGER },
    ],
  ],
  "Stores and queues": [["", { ...RETRY_CONSTANTS, ...STORE_CONSTANTS }]],
  "RPC servers, OpenFaaS and Lambda": [
    ["rpc.", RPC_SETTINGS],
    ["openfaas.", OPENFAAS_SETTINGS],
    ["lambda.", LAMBDA_SETTINGS],
    ["costs.", BASELINE_COSTS],
  ],
  CORFU: [["settings.", { tokenCost: corfu.settings.tokenCost, agreement: corfu.settings.agreement }]],
  Erwin: [["settings.", { appendCost: erwin.settings.appendCost, agreement: erwin.settings.agreement }]],
};

const MEANINGS: Readonly<Record<Provenance, string>> = {
  measured: "Taken from a microbenchmark or from the authors' logs, without regard to a published latency.",
  "read from source": "Taken from the real system's code, configuration or specification.",
  assumed: "Estimated from the work that the step does.",
  fitted: "Chosen or adjusted while a published result was in view. The basis names that result.",
};

interface Row {
  readonly section: string;
  readonly name: string;
  readonly setting: Setting;
}

/** Lists each constant once, in the first section that has it. Throws if a constant has no tag. */
export function constantRows(sections: Readonly<Record<string, Tables>>): Row[] {
  const rows = new Map<Setting, Row>();
  for (const [section, tables] of Object.entries(sections)) {
    for (const [prefix, settings] of tables) {
      for (const [key, setting] of Object.entries(settings)) {
        const name = prefix === "" ? key : prefix + nameInFile(key);
        if (setting.provenance === undefined)
          throw new Error(
            `${name} in "${section}" has no provenance. Tag it (models/system/constants/provenance.ts).`,
          );
        if (!rows.has(setting)) rows.set(setting, { section, name, setting });
      }
    }
  }
  return [...rows.values()];
}

function distributionText(distribution: Distribution, amount: (value: number) => string): string {
  switch (distribution.kind) {
    case "constant":
      return amount(distribution.value);
    case "uniform":
      return `uniform, ${amount(distribution.low)} to ${amount(distribution.high)}`;
    case "lognormal":
      return `lognormal, median ${amount(distribution.median)}, sigma ${distribution.sigma}`;
    case "exponential":
      return `exponential, mean ${amount(distribution.mean)}${distribution.floor ? `, floor ${amount(distribution.floor)}` : ""}`;
    case "mixture": {
      const total = distribution.weights.reduce((sum, weight) => sum + weight, 0);
      const percent = (index: number): number =>
        Number(((100 * distribution.weights[index]!) / total).toFixed(3));
      return distribution.parts
        .map((part, index) => `${percent(index)}%: ${distributionText(part, amount)}`)
        .join("; ");
    }
    default:
      throw new Error(`cannot describe a distribution of kind ${distribution.kind}`);
  }
}

function valueText(setting: Setting): string {
  if (setting.kind !== "times" && setting.kind !== "factors")
    return String(writtenAs(setting, setting.byDefault));
  const scalar: Setting = { ...setting, kind: setting.kind === "times" ? "time" : "factor" };
  return distributionText(setting.byDefault as Distribution, (value) => String(writtenAs(scalar, value)));
}

function costsPage(): string {
  const rows = constantRows(SECTIONS);
  return page(
    "Costs",
    "the tagged constants in models/",
    `These constants determine simulated latencies. [Calibration](../results/calibration.md) explains how they were chosen
and which of them matter most. A name with a dot is a scenario field, which you can override in a file or with, for
example, \`--set costs.tcpSend=5us\`. The other constants can be changed only in the source. Values under \`costs\` are CPU
time on an AWS c5 instance.`,
    table(
      ["provenance", "constants", "meaning"],
      Object.entries(MEANINGS).map(([provenance, meaning]) => [
        provenance,
        String(rows.filter(({ setting }) => setting.provenance === provenance).length),
        meaning,
      ]),
    ),
    ...Object.keys(SECTIONS).flatMap((title) => [
      `## ${title}`,
      table(
        ["constant", "value", "meaning", "provenance", "basis"],
        rows
          .filter(({ section }) => section === title)
          .map(({ name, setting }) => [
            code(name),
            valueText(setting),
            setting.description,
            setting.provenance!,
            setting.source ?? "",
          ]),
      ),
    ]),
  );
}

export const COSTS_PAGE: GeneratedFile = { file: "docs/reference/costs.md", text: costsPage };
