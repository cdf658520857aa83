/** The simulation behind one run of a test: the deployment, its faults, and the test's client. */

import { hasRestarter } from "../../models/applications/hosting/restarter.ts";
import { withFunctions } from "../../models/applications/program-registry.ts";
import { RESTARTS_COUNTER } from "../../models/applications/program-requests.ts";
import type { Scope } from "../../models/async/scope.ts";
import { nanosIn } from "../../models/async/timers.ts";
import type { FunctionRequest } from "../../models/functions/requests.ts";
import { startNightcoreBoki } from "../../models/nightcore-boki/start.ts";
import type { DynamodbState } from "../../models/stores/dynamodb.ts";
import type { ItemKey } from "../../models/stores/items.ts";
import type { OperationFault } from "../../models/system/operations/faults.ts";
import { OperationMonitor } from "../../models/system/operations/monitor.ts";
import type { Running } from "../../models/system/run/running.ts";
import { timerKey } from "../../sim/events/timer-key.ts";
import type { Address } from "../../sim/machine.ts";
import { streamFor } from "../../sim/random/streams.ts";
import { MILLISECOND, type Nanos, SECOND } from "../../sim/units.ts";
import { type OutgoingCall, testClient } from "./client.ts";
import { ClusterFaults } from "./cluster-faults.ts";
import { collectOnDemand } from "./collection-rounds.ts";
import { TABLES, type TestDeployment } from "./deployment.ts";
import { Services } from "./fakes/services.ts";
import { suspendHeartbeats } from "./heartbeats.ts";
import { fillTables, resolveKeys } from "./initial-tables.ts";
import { LeftTimers } from "./module-state/left-timers.ts";
import type { Outage } from "./outages.ts";
import { Referees } from "./races/referees.ts";
import { Restarts } from "./restarts.ts";
import type { Schedule } from "./schedule.ts";
import type { Activity } from "./settle.ts";
import { OrderedLog } from "./stored-data.ts";
import type { CallRecord } from "./types.ts";
import { Waits } from "./waits.ts";

/** The name of the test's client, in place of a method. */
export const CLIENT = "test";

const LAG_NANOS: Nanos = 100 * MILLISECOND;
/** A run of up to this length keeps its heartbeats, which cost little. */
const PERIODIC_NANOS: Nanos = 2 * SECOND;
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
  /** For each function that the body has called outside `withoutFaults`: its first error, or undefined if a call succeeded. */
  readonly callErrors: Map<string, Error | undefined> = new Map();
  readonly faults: ClusterFaults;
  readonly restarts: Restarts;
  readonly services: Services;
  readonly leftTimers: LeftTimers;
  readonly referees: Referees;
  readonly waits: Waits;
  /** Whether the body has made a call, outside `withoutFaults`, while an earlier one or its background work was in progress. */
  hasConcurrentCalls = false;
  private readonly hasTextSorts = new Map<string, boolean>();
  private readonly calls = new Map<number, OutgoingCall>();
  private readonly collectBeyond: ((nanos: Nanos) => void) | undefined;
  private heartbeatsUntilNanos: Nanos;
  /** In the order of the suspensions. A message in flight can set a timer again, so there can be several. */
  private readonly resumers: (() => void)[] = [];
  private hasSuspended = false;
  private nextNumber = 1;

  /** Builds the cluster and runs its start-up. */
  constructor(deployment: TestDeployment, schedule: Schedule) {
    const { seed, hasDelays, isSpread, isPeriodic, faults, waits } = schedule;
    const { scenario, functions, options } = deployment;
    this.deployment = deployment;
    this.waits = new Waits(waits);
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
    const workflows = { ...scenario.workflows, knowsDeaths: !isPeriodic };
    this.running = withFunctions(functions, () =>
      startNightcoreBoki({ ...scenario, clients, workflows }, runOptions),
    );
    const { simulation, startUpNanos } = this.running;
    const delays = streamFor(seed, "test delays");
    const delay = (): Nanos =>
      !hasDelays || delays.below(2) === 0
        ? 0
        : Math.ceil((delays.uniform() * DELAY_NANOS_MAX) / 4 ** delays.below(4));
    const nodes = streamFor(seed, "test nodes");
    const stall = nanosIn(options.stall ?? "1s", "the option stall");
    // A longer delay of an append would fail all other appends of its node.
    const lengths: Partial<Record<OperationFault["kind"], Nanos>> = {
      stall,
      overlap: stall,
      pause: stall,
      late: Math.min(stall, SECOND),
      lag: LAG_NANOS,
    };
    const outageOf = (service: string): Outage | undefined =>
      this.faults.outages.activeFor(service, simulation.nowNanos, this.monitor.suspensions > 0);
    this.monitor = new OperationMonitor(simulation, {
      faults: faults.map((fault) => ({ forNanos: lengths[fault.kind] ?? 0, ...fault })),
      records: true,
      delayOf: (point) => delay() + (point === undefined ? 0 : this.faults.latenessOf(point)),
      onFault: (fault, process, request) => this.place(fault, process, request as FunctionRequest),
      test: {
        isLost: (instance, request) => this.restarts.isLost(instance, request),
        timeoutOf: (service) => {
          const outage = outageOf(service);
          return outage && this.faults.outages.timeoutOf(outage);
        },
        isDown: (service) => outageOf(service) !== undefined,
        onDeath: () => this.restarts.wake(),
        pickEngine: (engines) =>
          isSpread && this.monitor.suspensions === 0
            ? nodes.below(engines.length)
            : this.faults.laggingAmong(engines),
        onAsk: (store, command, question) => {
          const tables = store === TABLES ? this.store()?.tables : undefined;
          if (tables !== undefined) resolveKeys(tables, command, question as ItemKey, this.hasTextSorts);
        },
      },
    });
    this.faults = new ClusterFaults(this.running, {
      nextNumber: () => this.nextNumber++,
      onChange: (atNanos) => this.expectChange(atNanos),
    });
    this.restarts = new Restarts(simulation, this.monitor.trace!, workflows, () => this.faults.isDisturbed);
    this.services = new Services(simulation, this.monitor, deployment.learnt, schedule);
    this.referees = new Referees(deployment, schedule.probe);
    this.monitor.trace!.onCodeStart = (call) => {
      const scope = call.scope as Scope;
      scope.allowsBackgroundWork = options.allowsBackgroundWork === true;
      scope.referee = this.referees.refereeOf(call, scope);
    };
    this.leftTimers = new LeftTimers(simulation, this.monitor.trace!, options.keepsTimers, (timer) =>
      this.services.timerHints.has(timer),
    );
    this.heartbeatsUntilNanos = isPeriodic ? Infinity : startUpNanos + PERIODIC_NANOS;
    simulation.addObserver((_, observed) => this.log.observe(observed));
    simulation.recorder.deferHistograms();
    simulation.start();
    simulation.run(startUpNanos);
    this.restarts.wake();
    this.collectBeyond = scenario.collection && collectOnDemand(simulation, scenario.collection);
    fillTables(this.store()!.tables, deployment);
  }

  /** Whether the run so far equals that of the same schedule with `isPeriodic`. */
  get wasPeriodic(): boolean {
    return !this.hasSuspended && !this.restarts.hasInterfered;
  }

  /** Simulates until the test gets a reply, until `untilNanos`, or for about a second of events. */
  advance(untilNanos: Nanos): void {
    const { simulation } = this.running;
    let nextNanos = simulation.nowNanos;
    if (nextNanos >= this.heartbeatsUntilNanos && !this.faults.isDisturbed) {
      const resume = suspendHeartbeats(simulation);
      if (resume !== undefined) this.resumers.push(resume);
      this.hasSuspended = true;
      nextNanos = untilNanos;
      simulation.queue.forEachInOrder(
        (slot) => (nextNanos = Math.min(nextNanos, simulation.queue.times[slot]!)),
      );
      for (const { neighbours } of simulation.hosts) neighbours?.skipTo(nextNanos);
    }
    simulation.run(Math.min(untilNanos, nextNanos + SECOND));
  }

  /** Sends a call, and returns a function that stops waiting for its reply. */
  send(
    { method, value, onReply }: Omit<OutgoingCall, "method"> & { method: string },
    afterNanos: Nanos,
  ): () => void {
    const { simulation } = this.running;
    this.hasConcurrentCalls ||=
      this.monitor.suspensions === 0 && (this.calls.size > 0 || this.hasUnfinishedWork());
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

  /** Keeps the periodic traffic going until the cluster has recovered from a fault that begins or ends at this time. */
  private expectChange(atNanos: Nanos): void {
    const { log, network } = this.deployment.scenario;
    const recoveryNanos = 4 * log.boki.zookeeperSessionTimeoutNanos + network.keepAliveNanos;
    this.heartbeatsUntilNanos = Math.max(this.heartbeatsUntilNanos, atNanos + recoveryNanos);
    for (const resume of this.resumers.splice(0)) resume();
    this.collectBeyond?.(atNanos);
    this.restarts.wakeAt(atNanos);
    this.restarts.wakeAt(atNanos + recoveryNanos);
  }

  private place(fault: OperationFault, process: Address, request: FunctionRequest): void {
    const { restarts, monitor } = this;
    this.faults.place(fault, process, request);
    const cause = monitor.trace!.callOf(fault)!.request;
    const endNanos = monitor.nowNanos + fault.forNanos!;
    if (fault.kind === "overlap") {
      restarts.overlapping.set(cause, endNanos);
      restarts.wake();
    } else if (fault.kind === "outage") {
      restarts.outageEndNanos = endNanos;
      restarts.wakeAt(endNanos);
    } else if (fault.kind === "crash" && fault.isLong) {
      restarts.withheld.set(cause, endNanos);
      restarts.wakeAt(endNanos);
    }
  }

  /** Whether a function is running, or a workflow waits for its re-execution. */
  hasUnfinishedWork(): boolean {
    const executions = this.monitor.trace!.executions.filter(({ number }) => number > 0);
    const latest = new Map(executions.map((each) => [each.instance, each.status]));
    latest.delete(undefined);
    return (
      executions.some(({ status }) => status === "running") ||
      (hasRestarter(this.deployment.scenario) && [...latest.values()].includes("died"))
    );
  }

  executions(): number {
    return Object.values(this.monitor.executions).reduce((sum, count) => sum + count, 0);
  }

  mayHaveLostCalls(): boolean {
    const { failures, injected } = this.monitor;
    // A late duplicate execution can log the intent of a callee that has already ended.
    const hasRestarted = this.running.simulation.recorder.counts().has(RESTARTS_COUNTER);
    return failures + injected.length + this.faults.live.attempts.length > 0 || hasRestarted;
  }

  openCalls(): number {
    return this.calls.size + Number(this.services.isBusy);
  }

  store(): DynamodbState | undefined {
    const { simulation } = this.running;
    return simulation.stateOf(simulation.addressOf(`store-${TABLES}`)) as DynamodbState | undefined;
  }
}
