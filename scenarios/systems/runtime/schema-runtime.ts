/** The schema of scenarios that run an application on Nightcore or on a baseline system. */

import { z } from "zod";
import { CLUSTER_SETTINGS } from "../../../models/applications/deployment.ts";
import { NETWORK_SETTINGS } from "../../../models/applications/network.ts";
import {
  CLUSTER_SETTINGS as LOG_CLUSTER_SETTINGS,
  NETWORK_SETTINGS as LOG_NETWORK_SETTINGS,
} from "../../../models/boki/protocol/config.ts";
import { COLLECTION_SETTINGS } from "../../../models/functions/collection-settings.ts";
import { bugNumber } from "../../../models/nightcore/protocol/mutations.ts";
import { SECOND } from "../../../sim/units.ts";
import { timetableThreads } from "../../format/arrival-fields.ts";
import { TIMES } from "../../format/distribution-fields.ts";
import {
  asText,
  choice,
  count,
  orKeyword,
  orUnlimited,
  quantity,
  scalar,
  text,
  word,
  wrong,
} from "../../format/fields.ts";
import { diskFields, networkOf } from "../../format/hardware-fields.ts";
import { FACTOR, FINE_TIME, parseQuantity, RATE, TIME } from "../../format/quantity.ts";
import { fileFields } from "../../format/replay/fields.ts";
import { commonFields } from "../../format/schema-common.ts";
import type { Format } from "../../format/schemas/json-schema.ts";
import { sectionOf } from "../../format/setting-fields.ts";
import { formatOf } from "../../format/zod-format.ts";
import { bokiFields, withReplicas } from "../boki/schema-cluster.ts";
import { value } from "./applications/schema.ts";
import { operationFaultFields } from "./operation-faults.ts";
import { RUNTIMES } from "./scenario.ts";
import { lambdaFields, openFaasFields, rpcFields } from "./schema-baselines.ts";
import { instancesSection } from "./schema-instances.ts";
import { nightcoreFields } from "./schema-nightcore.ts";
import { workflowFields } from "./schema-workflows.ts";
import { healthCheckFields, overrideSections, policyFields } from "./services/schema.ts";

/** An entry of `costs`: a time or a factor. rules-runtime.ts checks that the type matches the name. */
const costField = scalar(
  { description: "Replaces the calibrated value.", kind: "time or factor", type: ["number", "string"] },
  "1.5us",
  (found) => {
    const isFactor = typeof found === "number";
    const parsed = parseQuantity(isFactor ? FACTOR : FINE_TIME, isFactor ? String(found) : asText(found));
    return parsed.ok ? { ok: true, value: { isFactor, value: parsed.value } } : parsed;
  },
);

const { storages, sequencers, spareStorages, spareSequencers, coresPerHost } = LOG_CLUSTER_SETTINGS;
const { zookeeperDelay } = LOG_NETWORK_SETTINGS;
const logFields = sectionOf(
  { storages, sequencers, spareStorages, spareSequencers, coresPerHost, zookeeperDelay },
  "The shared log of `nightcore-boki`: its storage nodes and sequencers. The engines run on the worker nodes.",
);

const onePerSecond = quantity(
  RATE,
  { description: "Requests per second, over all connections." },
  { positive: true },
);
const rate = z
  .union([
    onePerSecond,
    z
      .array(
        z.strictObject({
          from: quantity(TIME, {
            description: "When this rate starts, counted from the start of the warm-up.",
          }),
          rate: quantity(RATE, { description: "Requests per second." }),
        }),
      )
      .min(1, { error: "must have at least one step" })
      .check(({ value, issues }) => {
        if (value.some(({ from }, i) => i > 0 && from <= value[i - 1]!.from)) {
          issues.push({ code: "custom", input: value, message: "steps must be in increasing order of time" });
        }
      }),
  ])
  .meta({
    description:
      "Requests per second: a constant such as `4k/s`, or steps such as `[{from: 0s, rate: 700/s}, {from: 2s, rate: 6k/s}]`.",
  });
const connections = orUnlimited(
  count(
    {
      description:
        "Number of connections, or `unlimited`. Each has at most one request in flight, and further requests queue in the client.",
      otherwise: "1000; unlimited on `lambda` and with `timeout` or `retry`",
    },
    1,
    1_000_000,
  ),
  null,
).optional();

const arrivalFields = choice(
  {
    timetable: z
      .strictObject({
        rate,
        connections: count(
          { description: "Number of connections, each with its own schedule." },
          1,
          1_000_000,
        ),
        threads: timetableThreads,
      })
      .meta({
        description:
          "The load generator of the papers' experiments. Each connection follows a fixed schedule.",
      }),
    poisson: z.strictObject({ rate, connections }).meta({ description: "Open loop with Poisson arrivals." }),
    constantRate: z
      .strictObject({ rate, connections })
      .meta({ description: "Open loop with evenly spaced arrivals." }),
    closedLoop: z
      .strictObject({
        clients: count({ description: "Number of clients, each with one connection." }, 1, 1_000_000),
        think: TIMES.meta({ description: "Think time between a response and the next request." }).prefault(
          "0us",
        ),
        generator: word(
          {
            description:
              "`ideal` clients use no CPU time. `go` models the Go load generator of the paper's Retwis experiments (docs/models/applications.md).",
          },
          ["ideal", "go"],
        ).prefault("ideal"),
      })
      .meta({
        description:
          "Closed loop: each client sends its next request after it has received the previous response and the think time has passed.",
      }),
    file: fileFields,
  },
  { description: "The arrival process, which determines when requests start." },
);

const workloadFields = z
  .strictObject({
    name: text(
      { description: "Unique name of the workload." },
      /^[A-Za-z][\w-]*$/,
      "visitors",
      "is not a valid name; use letters, digits, dashes and underscores",
    ),
    arrival: arrivalFields,
    mix: text(
      {
        description: "Name of one of the application's request mixes.",
        otherwise: "the application's only mix, or the one named default",
      },
      /\S/,
      "write",
      "is not the name of a mix",
    ).optional(),
    stop: quantity(TIME, {
      description: "When the workload stops, counted from the start of the warm-up.",
      otherwise: "end of the run",
    }).optional(),
    requests: orUnlimited(
      count(
        {
          description:
            "The workload stops after this many requests, including those of the warm-up, or `unlimited`. Retries do not count.",
          otherwise: "unlimited",
        },
        0,
        1_000_000_000,
      ),
      undefined,
    ).optional(),
    ...policyFields,
  })
  .meta({ description: "A group of clients with the same behaviour." });

export const runtimeFields = z
  .strictObject({
    system: word({ description: "The system that runs the application." }, RUNTIMES),
    ...commonFields,
    application: text(
      {
        description: "Path of the application file, relative to this file; see docs/guides/applications.md.",
        otherwise: "derived from the recording, if every workload replays an Azure file",
      },
      /\S/,
      "apps/guestbook.yaml",
      "is not the path of a file",
    ).optional(),
    variables: z
      .record(z.string(), value({ description: "The variable's fixed value." }))
      .meta({ description: "Fixed values that replace the distributions of the application's variables." })
      .prefault({}),
    workers: z
      .strictObject({
        min: orKeyword(
          count(
            {
              description: "Minimum number of workers. `default` ignores the application's `minWorkers`.",
              otherwise: "the application's value",
            },
            0,
            16_383,
          ),
          "default",
          null,
        ).optional(),
        max: orUnlimited(
          count(
            {
              description: "Maximum number of workers, or `unlimited`. 0 means the same.",
              otherwise: "the application's value",
            },
            0,
            16_383,
          ),
          0,
        ).optional(),
      })
      .meta({ description: "Limits on the number of workers in each replica of every function." })
      .prefault({}),
    pools: z
      .record(
        z.string(),
        count({ description: "Fixed number of workers in each replica of this function." }, 1, 16_383),
      )
      .meta({
        description:
          "Fixed worker pool sizes for individual functions, for example to match a measured deployment.",
      })
      .prefault({}),
    ...overrideSections,
    healthCheck: healthCheckFields.prefault({}),
    instances: instancesSection.optional(),
    cluster: sectionOf(
      CLUSTER_SETTINGS,
      "The hosts of the deployment and the connections between them.",
    ).prefault({}),
    nightcore: nightcoreFields.prefault({}),
    workflows: workflowFields.prefault({}),
    collection: sectionOf(
      COLLECTION_SETTINGS,
      "Garbage collection of the records of BokiStore and BokiFlow (docs/guides/objects.md).",
    ).prefault({}),
    log: logFields.prefault({}),
    boki: bokiFields("Settings of the shared log of `nightcore-boki`.").prefault({}),
    disk: diskFields.prefault({}),
    rpc: rpcFields.prefault({}),
    openfaas: openFaasFields.prefault({}),
    lambda: lambdaFields.prefault({}),
    network: networkOf(NETWORK_SETTINGS).prefault({}),
    costs: z
      .record(z.string(), costField)
      .meta({
        description:
          "Overrides the CPU time of individual steps and the speed factors of languages; see docs/reference/costs.md.",
      })
      .prefault({}),
    design: commonFields.design,
    mutation: scalar(
      { description: "A bug to inject.", kind: "bug", type: ["integer", "string"], hidden: true },
      1,
      (found) => {
        const number = bugNumber(found);
        return number === undefined
          ? wrong("is not a known mutation; see docs/reference/mutations.md")
          : { ok: true, value: number };
      },
    ).prefault(0),
    workload: z
      .array(workloadFields)
      .min(1, { error: "must have at least one workload" })
      .meta({ description: "The client workloads, which run concurrently." }),
    operationFaults: z
      .array(operationFaultFields)
      .meta({
        description:
          "Faults at particular requests of function code, as `fuzz` saves them; see docs/guides/fuzzing.md.",
        otherwise: "none",
      })
      .optional(),
    progressWithin: quantity(
      TIME,
      {
        description:
          "After the run, checks that the application makes progress within this time, or `off`; see docs/guides/fuzzing.md.",
        otherwise: "off, and at least 40s in `fuzz`",
      },
      { min: [SECOND, "1s"], word: ["off", 0], example: "40s" },
    ).optional(),
    measured: commonFields.measured,
    measuredFile: commonFields.measuredFile,
    measuredVariant: commonFields.measuredVariant,
    clockError: commonFields.clockError,
  })
  .meta({
    title: "bokisim scenario of an application",
    description: "An application, the system that runs it, and its load.",
  });

/** Parses a scenario and fills in the defaults that depend on other fields. */
export const runtimeReader = runtimeFields.transform((fields) => ({
  ...fields,
  boki: withReplicas(
    fields.boki,
    { ...fields.log, engines: fields.cluster.nodes },
    fields.profile,
    "roundRobin",
  ),
}));

export type RuntimeFields = z.output<typeof runtimeReader>;

export const runtimeFormat: Format = formatOf(runtimeFields);
