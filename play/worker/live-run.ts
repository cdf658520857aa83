/** One execution of a scenario that advances on request and can be inspected in between. It never goes back. */

import { describeError } from "#describe-error";
import { backlogResult } from "../../experiments/bottlenecks/backlog.ts";
import type { ReplicationFaults } from "../../experiments/faults/results.ts";
import { runsApplication } from "../../experiments/inputs/system-queries.ts";
import { type StartedReplication, startReplication } from "../../experiments/replication/replication.ts";
import { faultsResult } from "../../experiments/run/aggregate.ts";
import { mainOperation } from "../../experiments/run/operation-order.ts";
import { windowsIn } from "../../experiments/windows/combine.ts";
import { systemOf } from "../../models/registry.ts";
import { allFaultSentences, type RunFacts } from "../../reports/documents/faults/fault-summary.ts";
import { formatCount } from "../../reports/render/format.ts";
import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import { Abridger } from "../../scenarios/tracing/abridger.ts";
import { drawPicture } from "../../scenarios/tracing/draw-picture.ts";
import { abridgedPlainOf, type Plain } from "../../scenarios/tracing/plain-state.ts";
import type { FaultPeriod } from "../../sim/faults/fault.ts";
import { selectorsOf } from "../../sim/faults/selector.ts";
import type { TracedOperation } from "../../sim/trace/records.ts";
import type { Tracer } from "../../sim/trace/tracer.ts";
import { FOREVER, MILLISECOND, type Nanos } from "../../sim/units.ts";
import { leadersOf } from "../hints.ts";
import { EVENTS_MAX, tooLarge } from "../limits.ts";
import type { Ending, FaultStatus, Frame, Journey, NodeStatus, Transit, View } from "../protocol.ts";
import { type Topology, topologyOf } from "../topology.ts";
import { Activity, queuedAt } from "./activity.ts";
import { journeyOf } from "./journey.ts";
import { seriesOf } from "./series.ts";

/** The run advances in slices of about this many events, which are far fewer than the tracer holds. */
const SLICE_EVENTS = 1_000;
const RECORDS_MAX = 2 ** 17;
const WINDOW_NANOS_MAX = 250 * MILLISECOND;
/** The picture and the charts show only the latest occurrences of faults. */
const FAULTS_SHOWN_MAX = 200;
const MESSAGES_SHOWN_MAX = 300;
/** The costs of faults are measured at most this often, and in at most a tenth of the time. */
const COSTS_MILLIS_MIN = 500;
/** `follow` gives up after this many events without a successful operation. */
const FOLLOW_EVENTS_MAX = 500_000;

export class LiveRun {
  readonly topology: Topology;
  readonly endNanos: Nanos;
  nowNanos: Nanos = 0;
  ending: Ending | undefined;

  private scenario: AnyScenario;
  private readonly replication: StartedReplication;
  private readonly leaders: readonly string[];
  /** The window of the averages in the picture. */
  private readonly windowNanos: Nanos;
  private sliceNanos: Nanos = MILLISECOND;
  /** Tracing slows a run down, so it begins only shortly before the first time that is shown. */
  private activity: Activity | undefined;
  private onOperation: ((operation: TracedOperation, tracer: Tracer) => void) | undefined;
  private costs: Frame["costs"] = { sentences: [], atNanos: 0 };
  private costsDueMillis = 0;
  /** Checking a finished run may continue it, so its last frame is taken before that. */
  private lastFrame: Frame | undefined;

  constructor(scenario: AnyScenario) {
    this.scenario = scenario;
    this.replication = startReplication({ scenario, seed: scenario.seed, replication: 0, mode: "fast" });
    this.topology = topologyOf(this.replication.running);
    this.endNanos = scenario.warmupNanos + scenario.durationNanos;
    this.windowNanos = Math.min(WINDOW_NANOS_MAX, Math.ceil(this.endNanos / 100));
    this.leaders = leadersOf(scenario);
  }

  /** Runs until a time, or until `shouldPause` returns true between two slices. */
  advance(toNanos: Nanos, shouldPause: () => boolean): void {
    const untilNanos = Math.min(toNanos, this.endNanos);
    const traceFromNanos = untilNanos - 2 * this.windowNanos;
    try {
      while (this.ending === undefined && this.nowNanos < untilNanos) {
        if (this.nowNanos >= traceFromNanos) this.trace();
        this.runSlice(this.activity === undefined ? traceFromNanos : untilNanos);
        if (shouldPause()) break;
      }
      if (this.ending === undefined && this.nowNanos === this.endNanos) this.finish();
    } catch (error) {
      const { simulation, startUpNanos } = this.replication.running;
      this.nowNanos = Math.min(this.endNanos, simulation.nowNanos - startUpNanos);
      this.ending = { kind: "exception", message: describeError(error) };
    }
  }

  /**
   * Adds and ends faults as a scenario does that differs from this run's only in that way, and only after the
   * current time. Returns false, and changes nothing, if this run cannot do so.
   */
  adoptFaults(scenario: AnyScenario): boolean {
    const { running, faultLog } = this.replication;
    const [before, { timed, repeated = [] }] = [this.scenario.faults.plan.timed, scenario.faults.plan];
    // A new entry renumbers the recurring faults, and so changes their random times in the past too.
    if (this.ending !== undefined || repeated.length > 0 || timed.length < before.length) return false;
    const changes = timed.flatMap((entry, index) => {
      if (index >= before.length) return [{ index, entry, atNanos: entry.atNanos }];
      const atNanos = entry.atNanos + (entry.forNanos ?? FOREVER);
      return entry.forNanos === before[index]!.forNanos ? [] : [{ index, entry, atNanos }];
    });
    if (changes.some(({ atNanos }) => atNanos <= this.nowNanos)) return false;
    for (const { index, entry, atNanos } of changes) {
      const simulatedNanos = running.startUpNanos + atNanos;
      if (index < before.length) faultLog.endAt(index, simulatedNanos);
      else faultLog.add({ number: index, ...entry, atNanos: simulatedNanos });
    }
    this.scenario = scenario;
    return true;
  }

  /** Simulates the run without faults up to the current time. The costs of the faults are measured against it. */
  advanceTwin(): void {
    this.replication.advanceTwin();
  }

  private runSlice(limitNanos: Nanos): void {
    const { simulation, invariants } = this.replication.running;
    const eventsBefore = simulation.events;
    const isWhole = this.nowNanos + this.sliceNanos <= limitNanos;
    this.nowNanos = Math.min(limitNanos, this.nowNanos + this.sliceNanos);
    this.replication.advance(this.nowNanos);
    this.activity?.update();
    const events = simulation.events - eventsBefore;
    if (events > 2 * SLICE_EVENTS) this.sliceNanos = Math.ceil(this.sliceNanos / 2);
    else if (isWhole && events < SLICE_EVENTS / 2)
      this.sliceNanos = Math.min(
        2 * this.sliceNanos,
        Math.max(this.windowNanos, Math.ceil(this.endNanos / 1_000)),
      );
    const violation = invariants?.violations[0];
    if (violation !== undefined) {
      this.ending = { kind: "violation", invariant: violation.invariant, message: violation.message };
    } else if (simulation.events > EVENTS_MAX) {
      const message = tooLarge(`it has more than ${formatCount(EVENTS_MAX)} events`);
      this.ending = { kind: "tooLarge", message };
    }
  }

  private trace(): Activity {
    if (this.activity !== undefined) return this.activity;
    const { simulation, startUpNanos } = this.replication.running;
    const warmNanos = startUpNanos + this.scenario.warmupNanos;
    const tracer: Tracer = simulation.trace({
      recordsMax: RECORDS_MAX,
      keyOf: this.replication.running.phases.keyOf,
      onMessage: (id, message) => this.activity!.onMessage(id, message),
      onOperation: (operation) => this.onOperation?.(operation, tracer),
    });
    return (this.activity = new Activity(simulation, this.topology, tracer, this.windowNanos, warmNanos));
  }

  private finish(): void {
    const frame = this.frame({ withMessages: false, isPaused: false, stateOf: undefined }, false);
    const { measured, check } = this.replication.finish();
    const backlog = backlogResult(this.scenario, [measured], undefined);
    const facts = { windows: windowsIn({ windows: measured.windows ?? [] }), ...(backlog && { backlog }) };
    const costs = { sentences: this.sentencesOf(measured.faults, "ended", facts), atNanos: this.nowNanos };
    this.lastFrame = { ...frame, costs };
    const [violation] = check().violations;
    this.ending =
      violation === undefined
        ? { kind: "finished", digest: measured.digest }
        : { kind: "violation", invariant: violation.invariant, message: violation.message };
  }

  /** See `Requests.nextArrival`. */
  nextArrival(): Nanos {
    const { simulation, startUpNanos } = this.replication.running;
    const activity = this.trace();
    const eventsMax = simulation.events + FOLLOW_EVENTS_MAX;
    while (this.ending === undefined && simulation.events < eventsMax) {
      const arrivals = activity.transits.map(({ arrivedNanos }) => arrivedNanos - startUpNanos);
      const arrivalNanos = Math.min(...arrivals.filter((nanos) => nanos > this.nowNanos));
      // An event before that arrival may send a message that arrives even earlier.
      let eventNanos = this.endNanos;
      simulation.queue.forEachInOrder((slot) => {
        eventNanos = Math.min(eventNanos, simulation.queue.times[slot]! - startUpNanos);
      });
      const untilNanos = Math.max(this.nowNanos + 1, Math.min(arrivalNanos, eventNanos));
      this.advance(untilNanos, () => false);
      if (untilNanos >= arrivalNanos) break;
    }
    return this.nowNanos;
  }

  /** See `Requests.follow`. */
  follow(name: string): Journey | undefined {
    const { running } = this.replication;
    const { simulation } = running;
    const fromNanos = simulation.nowNanos;
    const eventsMax = simulation.events + FOLLOW_EVENTS_MAX;
    let journey: Journey | undefined;
    this.trace();
    this.onOperation = (operation, tracer) => {
      if (operation.name === name && operation.outcome === "ok" && operation.startNanos > fromNanos)
        journey ??= journeyOf(running, this.topology, tracer, operation);
    };
    this.advance(this.endNanos, () => journey !== undefined || simulation.events > eventsMax);
    this.onOperation = undefined;
    return journey !== undefined && journey.endNanos <= this.endNanos ? journey : undefined;
  }

  /** With `withCosts`, measures the costs of the faults again if that is due. */
  frame({ withMessages, isPaused, stateOf }: View, withCosts: boolean): Frame {
    const state = stateOf === undefined ? undefined : this.stateOf(stateOf);
    const { ending } = this;
    if (this.lastFrame !== undefined) return { ...this.lastFrame, state, ending };
    const { running, periods } = this.replication;
    const { simulation, startUpNanos, sections } = running;
    const picture = systemOf(this.scenario).presentation?.picture;
    if (withCosts && ending?.kind !== "exception") this.measureCosts(isPaused || ending !== undefined);
    return {
      nowNanos: this.nowNanos,
      nodes: this.statuses(),
      links: this.activity?.links ?? [],
      messages: withMessages ? this.messages() : [],
      faults: periods.slice(-FAULTS_SHOWN_MAX).map((period) => this.faultStatus(period)),
      viewChangesNanos: (sections?.viewChanges ?? []).flatMap(({ nextViewNanos }) =>
        nextViewNanos === undefined ? [] : [nextViewNanos - startUpNanos],
      ),
      costs: this.costs,
      series: seriesOf(this.replication),
      state,
      picture: picture && drawPicture(picture, simulation),
      ending,
    };
  }

  private messages(): Transit[] {
    const { simulation, startUpNanos } = this.replication.running;
    return (this.activity?.transits ?? [])
      .filter(({ sentNanos }) => sentNanos <= simulation.nowNanos)
      .slice(0, MESSAGES_SHOWN_MAX)
      .map(({ message: { kind: _, ...fields }, sentNanos, arrivedNanos, ...rest }) => ({
        ...rest,
        sentNanos: sentNanos - startUpNanos,
        arrivedNanos: arrivedNanos - startUpNanos,
        content: abridgedPlainOf(fields, new Abridger()),
      }));
  }

  private measureCosts(isAtRest: boolean): void {
    const startMillis = performance.now();
    const ageNanos = this.nowNanos - Math.max(this.costs.atNanos, this.scenario.warmupNanos);
    const isDue = startMillis >= this.costsDueMillis || (isAtRest && ageNanos > this.windowNanos / 10);
    if (ageNanos <= 0 || !isDue) return;
    const sentences = this.sentencesOf(this.replication.faultsSoFar(), "running");
    this.costs = { sentences, atNanos: this.nowNanos };
    this.costsDueMillis = startMillis + Math.max(COSTS_MILLIS_MIN, 10 * (performance.now() - startMillis));
  }

  private sentencesOf(
    faults: ReplicationFaults | undefined,
    run: "ended" | "running",
    facts: Omit<RunFacts, "main"> = {},
  ): string[] {
    const result = faultsResult([{ faults }]);
    if (result === undefined) return [];
    const { recorder } = this.replication.running.simulation;
    const operations = recorder.results().map(({ name, count }) => ({ operation: name, count }));
    const main = mainOperation({ operations }, runsApplication(this.scenario));
    return allFaultSentences(result, this.scenario.warmupNanos, run, { main, ...facts });
  }

  private statuses(): NodeStatus[] {
    const { running } = this.replication;
    const { members, nodeOf } = this.topology;
    const holders = this.leaders.map((role) => running.holdersOf(role).map((address) => nodeOf[address]));
    return members.map((addresses, node) => {
      const processes = addresses.map((address) => running.simulation.processes[address]!);
      return {
        up: processes.filter(({ up }) => up).length,
        utilisation: this.activity?.utilisations[node],
        queued: processes.reduce((sum, process) => sum + queuedAt(process), 0),
        holds: this.leaders.filter((_, i) => holders[i]!.includes(node)),
      };
    });
  }

  private faultStatus({ index, fault, struck, fromNanos, untilNanos }: FaultPeriod): FaultStatus {
    const { simulation, startUpNanos } = this.replication.running;
    const { faults, written } = this.scenario;
    const nodesOf = (names: readonly string[]): number[] => [
      ...new Set(names.flatMap((name) => this.topology.nodeOf[simulation.findAddress(name) ?? -1] ?? [])),
    ];
    // The plan lists the faults that have a time first, in the order of the file.
    const timed = ((written.faults ?? []) as object[]).flatMap((entry, i) => ("at" in entry ? [i] : []));
    const counterpart = selectorsOf(fault)[1];
    return {
      label: faults.labels[index] ?? fault.kind,
      kind: fault.kind,
      entry: timed.length === faults.plan.timed.length ? timed[index] : undefined,
      nodes: nodesOf(struck),
      peers: counterpart && nodesOf(counterpart.names ?? []),
      fromNanos: fromNanos - startUpNanos,
      untilNanos: untilNanos === undefined ? undefined : untilNanos - startUpNanos,
    };
  }

  /** Returns the state of a node's first process, without the older entries of long collections. */
  private stateOf(node: number): Plain {
    const address = this.topology.members[node]?.[0];
    if (address === undefined) return null;
    return abridgedPlainOf(this.replication.running.simulation.stateOf(address), new Abridger());
  }
}
