/**
 * Small Boki deployments for tests, with fast hosts, short timers, and function calls at scheduled times.
 *
 * Times count from the end of the cluster's start-up. Steps cost no CPU time unless `free` is false, so a run
 * of a few milliseconds has only a few thousand events.
 */

import type { LogProgram } from "../../../models/boki/client/log-api.ts";
import type { Reconfiguration } from "../../../models/boki/control/operator.ts";
import {
  createDeployment,
  type Deployment,
  START_UP_NANOS,
} from "../../../models/boki/deployment/cluster.ts";
import { holdersOf } from "../../../models/boki/deployment/role-selectors.ts";
import { createInvariants } from "../../../models/boki/invariants/invariants.ts";
import type { InvariantName } from "../../../models/boki/invariants/violations.ts";
import {
  BOKI_DEFAULTS,
  type BokiConfig,
  type ClusterConfig,
  NETWORK_DEFAULTS,
  type NetworkConfig,
} from "../../../models/boki/protocol/config.ts";
import type { DefectId } from "../../../models/boki/protocol/defects.ts";
import type { BokiMessage } from "../../../models/boki/protocol/messages.ts";
import type { WorkloadConfig } from "../../../models/boki/workload/config.ts";
import { DISK_DEFAULTS } from "../../../models/system/constants/hardware.ts";
import type { InvariantMonitor } from "../../../models/system/invariants.ts";
import type { FaultPlan } from "../../../sim/faults/fault.ts";
import { installFaults } from "../../../sim/faults/injector.ts";
import type { Address, Machine } from "../../../sim/machine.ts";
import { MICROSECOND, MILLISECOND, type Nanos } from "../../../sim/units.ts";
import { PROGRAMS } from "./programs.ts";

/** An external function call, scheduled relative to the end of the start-up. */
export interface Call {
  readonly atNanos: Nanos;
  readonly logBook: number;
  readonly program: string;
  readonly args: unknown;
}

export interface Setup {
  readonly seed?: number;
  readonly mode?: "fast" | "checked";
  readonly mutation?: number;
  readonly cluster?: Partial<ClusterConfig>;
  readonly boki?: Partial<BokiConfig>;
  readonly network?: Partial<NetworkConfig>;
  readonly workloads?: readonly WorkloadConfig[];
  readonly calls?: readonly Call[];
  readonly programs?: Readonly<Record<string, LogProgram<never>>>;
  /** The duration of the run after the start-up. */
  readonly nanos?: Nanos;
  /** Whether CPU costs are disabled. */
  readonly free?: boolean;
  readonly check?: boolean;
  readonly stuckNanos?: Nanos;
  readonly promptNanos?: Nanos;
  readonly defects?: readonly DefectId[];
  readonly reconfigurations?: readonly Reconfiguration[];
  /** The fault plan. Its times count from the end of the start-up. */
  readonly faults?: FaultPlan;
  /** The end of the last fault. Liveness is checked from then on. */
  readonly healedFromNanos?: Nanos;
  /** Called before the run, to inspect the deployment or inject faults directly. */
  readonly prepare?: (deployment: Deployment) => void;
}

const SMALL_CLUSTER: ClusterConfig = {
  engines: 3,
  storages: 3,
  sequencers: 3,
  workersPerEngine: 8,
  spareEngines: 0,
  spareStorages: 0,
  spareSequencers: 0,
  coresPerHost: 4,
  siblingSlowdown: 1,
  coldCachesNanos: 0,
  neighbourNoise: 0,
  runQueues: false,
};

const QUICK_BOKI: BokiConfig = {
  ...BOKI_DEFAULTS,
  localCutNanos: 100 * MICROSECOND,
  globalCutNanos: 100 * MICROSECOND,
  engineThreads: 2,
  engineCache: true,
  propagateAuxData: true,
  blockingReadLimitNanos: 2 * MILLISECOND,
};

const QUICK_NETWORK: NetworkConfig = {
  ...NETWORK_DEFAULTS,
  latency: { kind: "lognormal", median: 60 * MICROSECOND, sigma: 0.5 },
};

export interface Run {
  readonly deployment: Deployment;
  readonly invariants: InvariantMonitor;
  /** The exception that ended the run, if a mutated role threw one. */
  readonly abort: unknown;
}

/** Runs a deployment with the invariant checkers, unless `check` is false. */
export function run(setup: Setup): Run {
  const boki = { ...QUICK_BOKI, ...setup.boki };
  let deployment: Deployment | undefined;
  const invariants = createInvariants({
    inspected: () => deployment!,
    blockingReadLimitNanos: boki.blockingReadLimitNanos,
    stuckNanos: setup.stuckNanos ?? 10 * MILLISECOND,
    promptNanos: setup.promptNanos ?? 3 * MILLISECOND,
    healedFromNanos: START_UP_NANOS + (setup.healedFromNanos ?? 0),
  });
  const check = setup.check ?? true;
  deployment = createDeployment({
    seed: setup.seed ?? 1,
    mode: setup.mode ?? "fast",
    cluster: { ...SMALL_CLUSTER, ...setup.cluster },
    boki,
    network: { ...QUICK_NETWORK, ...setup.network },
    disk: DISK_DEFAULTS,
    costs: {},
    workloads: setup.workloads ?? [],
    programs: { ...PROGRAMS, ...setup.programs },
    mutation: setup.mutation ?? 0,
    defects: setup.defects ?? [],
    reconfigurations: setup.reconfigurations ?? [],
    free: setup.free ?? true,
    history: true,
    ...(check ? { observer: invariants.observe } : {}),
  });
  const { simulation, gateway } = deployment;
  simulation.addProcess({
    name: "caller",
    role: "client",
    machine: caller,
    config: { gateway, calls: setup.calls ?? [] },
  });
  const { faults } = setup;
  if (faults !== undefined) {
    const timed = faults.timed.map((each) => ({ ...each, atNanos: START_UP_NANOS + each.atNanos }));
    installFaults(simulation, { ...faults, timed }, { resolve: (part) => holdersOf(part, deployment!) });
  }
  setup.prepare?.(deployment);
  simulation.start();
  let abort: unknown;
  try {
    simulation.run(START_UP_NANOS + (setup.nanos ?? 30 * MILLISECOND));
  } catch (error) {
    if (setup.mutation === undefined || setup.mutation === 0) throw error;
    abort = error;
  }
  if (check) invariants.finish(simulation.nowNanos);
  return { deployment, invariants, abort };
}

/** Returns the names of the invariants that a run violated, in alphabetical order. */
export function brokenBy({ invariants }: Run): InvariantName[] {
  return [...invariants.counts.keys()].sort();
}

interface CallerConfig {
  readonly gateway: Address;
  readonly calls: readonly Call[];
}

/** A client that issues each call of a test at its scheduled time. */
const caller: Machine<CallerConfig, { readonly config: CallerConfig; replies: number }, BokiMessage> = {
  start(config, out) {
    config.calls.forEach(({ atNanos }, i) => {
      out.setTimer(i, START_UP_NANOS + atNanos - out.now);
    });
    return { config, replies: 0 };
  },

  receive(state, _from, message) {
    if (message.kind === "reply") state.replies++;
  },

  timeout(state, timer, out) {
    const { logBook, program, args } = state.config.calls[Number(timer)]!;
    out.send(state.config.gateway, {
      kind: "request",
      request: Number(timer),
      logBook,
      input: { program, args },
    });
  },
};
