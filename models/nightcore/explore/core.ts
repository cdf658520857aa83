/** Nightcore for `bokisim explore`: the real roles and checkers, with fixed worker pools and without time. */

import { type Nanos, SECOND } from "../../../sim/units.ts";
import { type AnyDefinition, defineSystem } from "../../system/definition.ts";
import { count, oneOf, size } from "../../system/settings.ts";
import { createNightcore } from "../deployment/cluster.ts";
import { RUNTIME_PICTURE } from "../engine/picture.ts";
import { createRuntimeChecker } from "../invariants/invariants.ts";
import { RUNTIME_INVARIANTS } from "../invariants/violations.ts";
import { NIGHTCORE_DEFAULTS, NIGHTCORE_SETTINGS, type NightcoreConfig } from "../protocol/config.ts";
import { INLINE_BYTES_MAX } from "../protocol/messages.ts";
import { BUGS, Mutation, type MutationName } from "../protocol/mutations.ts";
import type { Observation } from "../protocol/observations.ts";
import { APPLICATION_ASSUMPTIONS, addRuntime, CALLS, FUNCTIONS, OWN_OUTPUT } from "./application.ts";

const IMMEDIATE = { kind: "constant", value: 0 } as const;

const UNTIMED: NightcoreConfig = {
  ...NIGHTCORE_DEFAULTS,
  // With one connection between an engine and the gateway, a FIFO link is exact.
  engineThreads: 1,
  gatewayThreads: 1,
  connectionsPerThread: 1,
  // A timeout would mask a lost call.
  callTimeoutNanos: 0,
  launchDelay: { cpp: IMMEDIATE, go: IMMEDIATE, node: IMMEDIATE, python: IMMEDIATE },
};

/** These three invariants compare clocks. */
const { I11: _queueingTime, I13: _limit, I14: _growth, ...INVARIANTS } = RUNTIME_INVARIANTS;

/** These bugs show only once time passes, or once the measured averages have lowered the concurrency limit. */
const NEEDS_TIME: readonly MutationName[] = [
  "throttleInverted",
  "arrivalOvertakes",
  "limitMayBeZero",
  "successAsFailure",
  "zeroGap",
  "dropSilent",
  "queueingTwice",
  "clampLost",
  "rateLate",
];

/** The checkers count a call as lost after a deadline. In an idle system, every open call misses it. */
const AFTER_DEADLINES_NANOS: Nanos = 60 * SECOND;

export const nightcoreCore: AnyDefinition = defineSystem({
  name: "nightcore",
  summary: "Nightcore's gateway, engines, launchers and workers, running two functions",
  settings: {
    nodes: count(1, "Number of worker nodes.", { min: 1, max: 8 }),
    workers: count(1, "Function workers of each function on each node.", { min: 1, max: 8 }),
    language: oneOf(["node", "cpp"], "Node.js workers share a process. Each C++ worker has its own."),
    payloadSize: size(0, `Size of inputs and outputs. Above ${INLINE_BYTES_MAX} B, they go through files.`),
    maxRunningPerNode: NIGHTCORE_SETTINGS.maxRunningPerNode,
    balancing: NIGHTCORE_SETTINGS.balancing,
  },
  build(deployment) {
    const { nodes, workers, language, payloadSize, maxRunningPerNode, balancing } = deployment.settings;
    const mutation = Mutation[(deployment.mutation ?? "none") as MutationName];
    const nightcore = { ...UNTIMED, maxRunningPerNode, balancing };
    return addRuntime(deployment, { nodes, workers, language, payloadBytes: payloadSize }, (config) => {
      const { simulation, gateway } = createNightcore({ ...config, nightcore, mutation });
      return { simulation, entries: FUNCTIONS.map(() => gateway) };
    });
  },
  operations: CALLS,
  invariants: { ...INVARIANTS, abort: "no engine aborts", ownOutput: OWN_OUTPUT },
  check({ reportViolation }) {
    const checker = createRuntimeChecker(
      {
        report(invariant, _atNanos, message) {
          if (invariant in INVARIANTS) reportViolation(invariant, message);
        },
      },
      { settings: UNTIMED, functions: FUNCTIONS },
    );
    return {
      observe(at, observed) {
        const seen = observed as Observation;
        if (seen.kind === "engineCrashed")
          reportViolation("abort", `engine ${seen.node} aborted: ${seen.why}`);
        checker.observe(at, observed, 0);
      },
      finish: () => checker.finish(AFTER_DEADLINES_NANOS),
      memory: checker.memory,
    };
  },
  mutations: Object.fromEntries(
    Object.entries(BUGS).filter(([name]) => !NEEDS_TIME.includes(name as MutationName)),
  ),
  // While an engine or a worker is down, launchers can restart without limit, so the states never run out.
  mayCrash: () => ({ gateway: 1 }),
  presentation: { picture: RUNTIME_PICTURE },
  explore: {
    orderedLinks: true,
    timers: { launches: "never", probe: "prompt" },
    assumptions: [
      ...APPLICATION_ASSUMPTIONS,
      "Worker pools have a fixed size and the concurrency limit never adapts. I11, I13 and I14 compare clocks and are not checked.",
      "Worker launches do not time out.",
    ],
  },
});
