/**
 * Measures the Nightcore model on one worker node, in events and requests per CPU second. Each request makes
 * seven function calls and six store requests, about as many as in the paper's SocialNetwork.
 */

import type { Application } from "../models/applications/application.ts";
import { CLUSTER_DEFAULTS } from "../models/applications/deployment.ts";
import { NETWORK_DEFAULTS } from "../models/applications/network.ts";
import { createNightcore } from "../models/nightcore/deployment/cluster.ts";
import { START_UP_NANOS } from "../models/nightcore/deployment/start-up.ts";
import { NIGHTCORE_DEFAULTS } from "../models/nightcore/protocol/config.ts";
import { median } from "../sim/metrics/sum.ts";
import { SECOND } from "../sim/units.ts";
import { cpuSecondsOf, type Options, type Row, roundsOf } from "./suite.ts";

const REQUESTS_PER_SECOND = 3_000;
const SERVICES = 6;

export async function run(options: Options): Promise<Row[]> {
  const lengthNanos = (options.quick ? 1 : 4) * SECOND;
  const rates: { events: number; requests: number }[] = [];
  const expected = (REQUESTS_PER_SECOND * lengthNanos) / SECOND;
  let completed = 0;
  for (let round = 0; round <= roundsOf(options); round++) {
    const { simulation } = createNightcore({
      seed: round,
      mode: "fast",
      application: APPLICATION,
      cluster: CLUSTER_DEFAULTS,
      nightcore: {
        ...NIGHTCORE_DEFAULTS,
        engineThreads: 2,
        gatewayThreads: 4,
        connectionsPerThread: 16,
        balancing: "leastLoad",
        maxRunningPerNode: 40,
      },
      network: NETWORK_DEFAULTS,
      costs: {},
      clients: [
        {
          name: "wrk",
          load: { kind: "timetable", rate: REQUESTS_PER_SECOND, connections: 64, threads: 4 },
        },
      ],
      mutation: 0,
    });
    simulation.start();
    simulation.run(START_UP_NANOS);
    const before = simulation.events;
    const cpuSeconds = cpuSecondsOf(() => simulation.run(START_UP_NANOS + lengthNanos));
    completed = simulation.recorder.results().find(({ name }) => name === "request")!.count;
    // The first round warms up the JIT compiler.
    if (round > 0)
      rates.push({ events: (simulation.events - before) / cpuSeconds, requests: completed / cpuSeconds });
  }
  const measure = "Nightcore, 1 node, 3,000 requests/s";
  const isRight = Math.abs(completed / expected - 1) < 0.05;
  const check = `${isRight ? "ok" : "WRONG"}: ${completed} requests, expected ${expected}`;
  const row = { measure, program: "bokisim", compared: "", check };
  return [
    { ...row, perSecond: median(rates.map(({ events }) => events)), unit: "events" },
    { ...row, perSecond: median(rates.map(({ requests }) => requests)), unit: "requests" },
  ];
}

const amount = (factor: number) => ({ factor, variables: [] });
const work = { op: "work", work: "compute", amount: amount(60) } as const;
const pool = { language: "cpp", minWorkers: 20, maxWorkers: 20 } as const;
const services = Array.from({ length: SERVICES }, (_, i) => i + 1);

/**
 * A page function behind a web server. It calls the services sequentially, and each service queries a store.
 */
const APPLICATION: Application = {
  name: "page",
  functions: [
    { name: "page", ...pool },
    ...services.map((service) => ({ name: `service-${service}`, ...pool })),
  ],
  methods: [
    {
      name: "page",
      fn: 0,
      code: [
        work,
        ...services.map((method) => ({ op: "call", method, inputBytes: amount(200) }) as const),
        { op: "end" },
      ],
      outputBytes: amount(800),
    },
    ...services.map((fn) => ({
      name: `service-${fn}`,
      fn,
      code: [
        work,
        {
          op: "store",
          store: 0,
          command: "get",
          units: amount(1),
          requestBytes: amount(60),
          replyBytes: amount(400),
        },
        { op: "end" },
      ] as const,
      outputBytes: amount(400),
    })),
  ],
  stores: [{ name: "cache", kind: "memcached", machine: "cache" }],
  queues: [],
  variables: [],
  requests: [
    {
      name: "page",
      entry: "web",
      draws: [],
      code: [{ op: "call", method: 0, inputBytes: amount(200) }, { op: "end" }],
      method: 0,
      inputBytes: amount(100),
    },
  ],
  mix: [1],
};
