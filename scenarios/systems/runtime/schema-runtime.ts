/**
 * The format of scenarios that run an application: on Nightcore, or on one of the systems that it is compared with. This is its only
 * definition, as schema.ts is of scenarios of the log.
 */

import { z } from "zod";
import { CLUSTER_SETTINGS } from "../../../models/applications/deployment.ts";
import { NETWORK_SETTINGS } from "../../../models/applications/network.ts";
import {
  CLUSTER_SETTINGS as LOG_CLUSTER_SETTINGS,
  NETWORK_SETTINGS as LOG_NETWORK_SETTINGS,
} from "../../../models/boki/protocol/config.ts";
import { bugNumber } from "../../../models/nightcore/protocol/mutations.ts";
import { timetableThreads } from "../../format/arrival-fields.ts";
import { TIMES } from "../../format/distribution-fields.ts";
import {
  asText,
  choice,
  count,
  type FieldDoc,
  quantity,
  scalar,
  text,
  word,
  wrong,
} from "../../format/fields.ts";
import { diskFields, networkOf } from "../../format/hardware-fields.ts";
import type { Format } from "../../format/json-schema.ts";
import { FACTOR, FINE_TIME, parseQuantity, RATE, TIME } from "../../format/quantity.ts";
import { commonFields } from "../../format/schema-common.ts";
import { sectionOf } from "../../format/setting-fields.ts";
import { formatOf } from "../../format/zod-format.ts";
import { bokiFields, withReplicas } from "../boki/schema-cluster.ts";
import { value } from "./applications/schema.ts";
import { RUNTIMES } from "./scenario.ts";
import { lambdaFields, openFaasFields, rpcFields } from "./schema-baselines.ts";
import { nightcoreFields } from "./schema-nightcore.ts";
import { workflowFields } from "./schema-workflows.ts";

/** A cost by its name: which of the two it must be, the name says (rules-runtime.ts). */
const costField = scalar(
  { description: "Instead of the calibrated one.", kind: "time or factor", type: ["number", "string"] },
  "1.5us",
  (found) => {
    const isFactor = typeof found === "number";
    const parsed = parseQuantity(isFactor ? FACTOR : FINE_TIME, isFactor ? String(found) : asText(found));
    return parsed.ok ? { ok: true, value: { isFactor, value: parsed.value } } : parsed;
  },
);

const number = (doc: FieldDoc, value: number, least: number, most?: number) =>
  count(doc, least, most).prefault(value);

const { storages, sequencers, spareStorages, spareSequencers, coresPerHost } = LOG_CLUSTER_SETTINGS;
const { zookeeperDelay } = LOG_NETWORK_SETTINGS;
const logFields = sectionOf(
  { storages, sequencers, spareStorages, spareSequencers, coresPerHost, zookeeperDelay },
  "The shared log of `nightcore-boki`: its nodes besides the engines, which are the worker servers'.",
);

const onePerSecond = quantity(
  RATE,
  { description: "Requests per second, of all connections together." },
  { positive: true },
);
const rate = z
  .union([
    onePerSecond,
    z
      .array(
        z.strictObject({
          from: quantity(TIME, { description: "From when on, counted from the start of the warm-up." }),
          rate: quantity(RATE, { description: "Requests per second." }),
        }),
      )
      .min(1, { error: "needs a step" })
      .check(({ value, issues }) => {
        if (value.some(({ from }, i) => i > 0 && from <= value[i - 1]!.from)) {
          issues.push({ code: "custom", input: value, message: "steps must be in the order of time" });
        }
      }),
  ])
  .meta({
    description:
      "Requests per second: `4k/s`, or steps of load, `[{from: 0s, rate: 700/s}, {from: 2s, rate: 6k/s}]`.",
  });
const connections = (value: number) =>
  number(
    { description: "Connections, with one request under way on each; further requests wait in the client." },
    value,
    1,
    1_000_000,
  );

const arrivalFields = choice(
  {
    timetable: z
      .strictObject({
        rate,
        connections: count({ description: "Connections, each with a timetable of its own." }, 1, 1_000_000),
        threads: timetableThreads,
      })
      .meta({
        description: "The load generator of the published experiments: each connection keeps to a timetable.",
      }),
    poisson: z
      .strictObject({ rate, connections: connections(1_000) })
      .meta({ description: "Requests at random moments." }),
    constantRate: z
      .strictObject({ rate, connections: connections(1_000) })
      .meta({ description: "Requests at equal distances." }),
    closedLoop: z
      .strictObject({
        clients: count({ description: "Clients, each with a connection." }, 1, 1_000_000),
        think: TIMES.meta({ description: "From an answer to the next request." }).prefault("0us"),
        generator: word(
          {
            description:
              'What the clients are: `ideal` ones cost nothing; `go` is a program as in the published runs of Retwis (docs/models/applications.md, "Clients").',
          },
          ["ideal", "go"],
        ).prefault("ideal"),
      })
      .meta({
        description: "Each client makes its next request when the last is answered and a pause has passed.",
      }),
  },
  { description: "When requests begin." },
);

const workloadFields = z
  .strictObject({
    name: text(
      { description: "Name, unlike that of any other workload." },
      /^[A-Za-z][\w-]*$/,
      "visitors",
      "is not a name of letters, digits, dashes and underscores",
    ),
    arrival: arrivalFields,
    mix: text(
      { description: "Which mix of the application's requests.", otherwise: "the only one" },
      /\S/,
      "write",
      "is not the name of a mix",
    ).optional(),
    stop: quantity(TIME, {
      description: "When it ends, counted from the start of the warm-up.",
      otherwise: "end of the run",
    }).optional(),
  })
  .meta({ description: "Clients that do the same." });

export const runtimeFields = z
  .strictObject({
    system: word({ description: "What runs the application." }, RUNTIMES),
    ...commonFields,
    application: text(
      { description: "The application's file, relative to this one; see docs/guides/applications.md." },
      /\S/,
      "apps/guestbook.yaml",
      "is not the path of a file",
    ),
    variables: z
      .record(z.string(), value({ description: "Always this." }))
      .meta({ description: "Variables of the application that are set instead of drawn as its file says." })
      .prefault({}),
    workers: z
      .strictObject({
        min: count({ description: "At least.", otherwise: "as the application says" }, 0, 16_383).optional(),
        max: count(
          { description: "At most; 0: no bound.", otherwise: "as the application says" },
          0,
          16_383,
        ).optional(),
      })
      .meta({ description: "Workers of every function on each node." })
      .prefault({}),
    pools: z
      .record(
        z.string(),
        count({ description: "Workers of this function on each node, from the start." }, 1, 16_383),
      )
      .meta({ description: "Pools of single functions that have a set size, such as one that was measured." })
      .prefault({}),
    cluster: sectionOf(CLUSTER_SETTINGS, "The machines, and what is kept between them.").prefault({}),
    nightcore: nightcoreFields.prefault({}),
    workflows: workflowFields.prefault({}),
    log: logFields.prefault({}),
    boki: bokiFields("Flags of the log of `nightcore-boki`.").prefault({}),
    disk: diskFields.prefault({}),
    rpc: rpcFields.prefault({}),
    openfaas: openFaasFields.prefault({}),
    lambda: lambdaFields.prefault({}),
    network: networkOf(NETWORK_SETTINGS).prefault({}),
    costs: z
      .record(z.string(), costField)
      .meta({
        description:
          "CPU times of single steps, and factors of languages, by their names in docs/reference/costs.md.",
      })
      .prefault({}),
    mutation: scalar(
      { description: "A bug to switch on.", kind: "bug", type: ["integer", "string"], hidden: true },
      1,
      (found) => {
        const number = bugNumber(found);
        return number === undefined
          ? wrong("is no bug; docs/models/nightcore.md has their numbers and names")
          : { ok: true, value: number };
      },
    ).prefault(0),
    workload: z
      .array(workloadFields)
      .min(1, { error: "must have an entry: without clients nothing happens" })
      .meta({ description: "Who makes requests, when; any number of workloads at the same time." }),
    measured: commonFields.measured,
    clockError: commonFields.clockError,
  })
  .meta({
    title: "bokisim scenario of an application",
    description: "An application, what runs it, and its load.",
  });

/** Reads a file; what it leaves open follows from what it says. */
export const runtimeReader = runtimeFields.transform((fields) => ({
  ...fields,
  boki: withReplicas(fields.boki, { ...fields.log, engines: fields.cluster.nodes }),
}));

export type RuntimeFields = z.output<typeof runtimeReader>;

export const runtimeFormat: Format = formatOf(runtimeFields);
