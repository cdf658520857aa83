/** The simulation behind one run of a test: the deployment, its faults, and the test's client. */

import { withFunctions } from "../../models/applications/program-registry.ts";
import { RESTARTS_COUNTER } from "../../models/applications/program-requests.ts";
import { nanosIn } from "../../models/async/timers.ts";
import { serializedCopy } from "../../models/functions/by-value.ts";
import { startNightcoreBoki } from "../../models/nightcore-boki/start.ts";
import type { DynamodbState } from "../../models/stores/dynamodb.ts";
import type { OperationFault } from "../../models/system/operations/faults.ts";
import { OperationMonitor } from "../../models/system/operations/monitor.ts";
import type { Running } from "../../models/system/run/running.ts";
import { timerKey } from "../../sim/events/timer-key.ts";
import type { Selector, TimedFault } from "../../sim/faults/fault.ts";
import { installLiveFaults, type LiveFaults } from "../../sim/faults/injector.ts";
import type { Address } from "../../sim/machine.ts";
import { streamFor } from "../../sim/random/streams.ts";
import { MILLISECOND, type Nanos } from "../../sim/units.ts";
import { type OutgoingCall, testClient } from "./client.ts";
import { TABLES, type TestDeployment } from "./deployment.ts";
import type { Schedule } from "./schedule.ts";
import type { Activity } from "./settle.ts";
import { OrderedLog } from "./stored-data.ts";
import type { CallRecord } from "./types.ts";

/** The name of the test's client, in place of a method. */
export const CLIENT = "test";

/** How long a node stays down after a fault at an operation. */
const DOWN_NANOS: Nanos = 100 * MILLISECOND;
/** Delays vary by orders of magnitude up to this, so that one call can overtake several operations of another. */
const DELAY_NANOS_MAX: Nanos = 32 * MILLISECOND;

export class SimulatedCluster implements Activity {
  readonly deployment: TestDeployment;
  readonly running: Running;
  readonly monitor: OperationMonitor;
  readonly log: OrderedLog = new OrderedLog();
  readonly history: CallRecord[] = [];
  /** The signs that the test may check less than its author thinks. */
  readonly doubts: Set<string> = new Set();
  private readonly faults: LiveFaults;
  private readonly calls = new Map<number, OutgoingCall>();
  /** The end of each injected fault that has a duration. */
  private readonly faultEnds = new Map<number, Nanos>();
  private nextNumber = 1;

  /** Builds the cluster and runs its start-up. */
  constructor(deployment: TestDeployment, { seed, hasDelays, faults }: Schedule) {
    const { scenario, functions, options } = deployment;
    this.deployment = deployment;
    const clients = scenario.clients.with(0, { ...scenario.clients[0]!, machine: testClient(this.calls) });
    // Liveness is checked by `settle`, because a test may end at any moment.
    const runOptions = {
      seed,
      mode: "fast",
      completions: false,
      history: false,
      seriesIntervalNanos: 0,
      healedFromNanos: Infinity,
    } as const;
    this.running = withFunctions(functions, () => startNightcoreBoki({ ...scenario, clients }, runOptions));
    const { simulation, startUpNanos, holdersOf } = this.running;
    const delays = streamFor(seed, "test delays");
    const forNanos = nanosIn(options.stall ?? "1s", "the option stall");
    this.monitor = new OperationMonitor(simulation, {
      faults: faults.map((fault) => ({ ...fault, forNanos })),
      records: true,
      delayOf: hasDelays
        ? () =>
            delays.below(2) === 0 ? 0 : Math.ceil((delays.uniform() * DELAY_NANOS_MAX) / 4 ** delays.below(4))
        : undefined,
      onFault: (fault, process) => this.crashNode(fault, process),
    });
    this.faults = installLiveFaults(simulation, { timed: [] }, { resolve: holdersOf });
    simulation.addObserver((_, observed) => this.log.observe(observed));
    simulation.recorder.deferHistograms();
    simulation.start();
    simulation.run(startUpNanos);
    for (const [table, items] of Object.entries(serializedCopy(options.tables ?? {}))) {
      const partitions = Object.entries(items).map(([key, V]) => [key, new Map([["", { V }]])] as const);
      this.store()!.tables.set(table, new Map(partitions));
    }
  }

  /** Sends a call, and returns a function that stops waiting for its reply. */
  send(
    { method, value, onReply }: Omit<OutgoingCall, "method"> & { method: string },
    afterNanos: Nanos,
  ): () => void {
    const { simulation } = this.running;
    const exchange = this.nextNumber++;
    this.calls.set(exchange, {
      method: this.deployment.scenario.application.methods.findIndex(({ name }) => name === method),
      value,
      onReply(reply) {
        simulation.interrupt();
        onReply(reply);
      },
    });
    const client = simulation.processes[simulation.addressOf(`client-${CLIENT}`)]!;
    simulation.timers.arm(client, timerKey(exchange), simulation.nowNanos + afterNanos);
    return () => void this.calls.delete(exchange);
  }

  /** Injects a fault whose time counts from now, and returns a function that ends it. */
  inject(fault: TimedFault): () => void {
    const number = this.nextNumber++;
    const atNanos = this.running.simulation.nowNanos + fault.atNanos;
    this.faultEnds.set(number, atNanos + (fault.forNanos ?? 0));
    const end = this.faults.add({ ...fault, number, atNanos });
    return () => {
      this.faultEnds.delete(number);
      end();
    };
  }

  /** Whether a fault has begun without a target, such as a running worker when none was running. */
  hasMissedTarget(): boolean {
    return this.faults.attempts.some(({ hadTarget }) => !hadTarget);
  }

  private crashNode({ kind }: OperationFault, process: Address): void {
    const targets: Partial<Record<typeof kind, Selector>> = {
      engine: { names: [this.running.simulation.processes[process]!.name] },
      storage: { role: "storage", count: 1 },
      primary: { part: "primary" },
    };
    const of = targets[kind];
    if (of !== undefined)
      this.inject({ atNanos: 0, forNanos: DOWN_NANOS, fault: { kind: "crash", of, wholeHost: true } });
  }

  executions(): number {
    return Object.values(this.monitor.executions).reduce((sum, count) => sum + count, 0);
  }

  mayHaveLostCalls(): boolean {
    const { failures, injected } = this.monitor;
    // A late duplicate execution can log the intent of a callee that has already ended.
    const hasRestarted = this.running.simulation.recorder.counts().has(RESTARTS_COUNTER);
    return failures + injected.length + this.faults.attempts.length > 0 || hasRestarted;
  }

  openCalls(): number {
    return this.calls.size;
  }

  faultsEndNanos(): Nanos {
    return Math.max(0, ...this.faultEnds.values());
  }

  store(): DynamodbState | undefined {
    const { simulation } = this.running;
    return simulation.stateOf(simulation.addressOf(`store-${TABLES}`)) as DynamodbState | undefined;
  }
}
