/** Sorts the recorded work by station: the service or store at which it may have queued. */

import { sum } from "../../../sim/metrics/sum.ts";
import { type Execution, lengthOf, operationKey, type Timed } from "../executions.ts";
import { ascending, quantile } from "../numbers.ts";
import { excessNanos, ownNanos } from "../overhead.ts";
import { type Recording, startsOf } from "../recording.ts";
import { isStateMachine } from "../span.ts";
import { selfNanos } from "../steps.ts";

/** An execution at a service, or a request to a store. */
export interface Visit {
  readonly source: Timed;
  /** The name of the service or store. */
  readonly station: string;
  /** Visits of one class are taken to need the same time at every load, apart from queueing. */
  readonly class: string;
  readonly instance: string;
  /** The service that waits for the visit, if any. */
  readonly caller: string | undefined;
  readonly trace: number;
  /** The arrival, counted from the start of the trace. */
  readonly offsetNanos: number;
  /** The time at the station, including any queueing. */
  readonly nanos: number;
  /** The time spent in calls, during which a worker stays occupied. */
  readonly callsNanos: number;
}

/** The visits to a station in one recording. */
export interface Load {
  readonly recording: Recording;
  readonly visits: readonly Visit[];
  readonly replicas: number;
}

export interface Station {
  /** A `node` has the visits of all services. */
  readonly kind: "service" | "store" | "node";
  readonly name: string;
  /** One for each recording, in ascending order of rate. */
  readonly loads: readonly Load[];
  /** The transport time of a call that did not queue. */
  readonly transportNanos: number;
}

const REPLICAS_MAX = 256;

/** Returns the services and stores of the first recording. */
export function stationsOf(recordings: readonly Recording[]): Station[] {
  const kindOf = ({ source }: Visit): Station["kind"] => ("service" in source ? "service" : "store");
  const transportOf = ({ source }: Visit): number =>
    "service" in source ? Math.max(0, excessNanos(source)) : 0;
  const grouped = recordings.map((each) =>
    Map.groupBy(visitsOf(each), (visit) => kindOf(visit) + visit.station),
  );
  const starts = recordings.map(({ requests }) => startsOf(requests));
  return [...grouped[0]!].map(([key, first]) => {
    // Many servers start their span only when a thread takes the call, so their queue looks like slow transport.
    const transportNanos = quantile(ascending(first.map(transportOf)), 0.25);
    const loads = recordings.map((recording, i): Load => {
      const visits = (grouped[i]!.get(key) ?? []).map((visit) => ({
        ...visit,
        nanos: visit.nanos + Math.max(0, transportOf(visit) - transportNanos),
      }));
      return { recording, visits, replicas: replicasOf(visits, starts[i]!) };
    });
    return { kind: kindOf(first[0]!), name: first[0]!.station, loads, transportNanos };
  });
}

export const serviceStation = (stations: readonly Station[], service: string): Station | undefined =>
  stations.find(({ kind, name }) => kind === "service" && name === service);

export function nodeOf(services: readonly Station[]): Station {
  const loads = services[0]!.loads.map(({ recording }, i) => ({
    recording,
    visits: services.flatMap((each) => each.loads[i]!.visits),
    replicas: 1,
  }));
  return { kind: "node", name: "node", loads, transportNanos: 0 };
}

/** Returns the mean number of visits in progress (Little's law), or 0 if the rate is unknown. */
export const concurrencyOf = ({ recording, visits }: Load, nanosOf: (visit: Visit) => number): number =>
  ((recording.perSecond ?? 0) * sum(visits.map(nanosOf))) / recording.requests.length / 1e9;

function visitsOf({ requests, failures }: Recording): Visit[] {
  const visits: Visit[] = [];
  function add(execution: Execution, trace: number, offsetNanos: number, caller?: string): void {
    // The time until a timeout says nothing about the work that a call needs.
    if (failures.get(execution) === "origin") return;
    const own = operationKey(requests[trace]!.entry) + operationKey(execution);
    // A state machine does not queue for the application's cores or workers.
    if (!isStateMachine(execution.top.span))
      visits.push({
        source: execution,
        station: execution.service,
        class: own,
        instance: execution.instance,
        caller,
        trace,
        offsetNanos,
        nanos: ownNanos(execution),
        callsNanos: lengthOf(execution) - selfNanos(execution),
      });
    // Offsets are sums of durations, so that clock skew does not affect them.
    const startNanos = offsetNanos + Math.max(0, excessNanos(execution));
    for (const call of execution.calls) {
      const at = startNanos + call.start - execution.start;
      if ("callee" in call) add(call.callee, trace, at, call.kind === "call" ? execution.service : undefined);
      else if (call.kind === "publish") for (const consumer of call.consumers) add(consumer, trace, at);
      else if (call.kind === "store") {
        visits.push({
          source: call,
          station: call.store,
          class: own + call.command,
          instance: "",
          caller: execution.service,
          trace,
          offsetNanos: at,
          nanos: lengthOf(call),
          callsNanos: 0,
        });
      }
    }
  }
  for (const [trace, { entry }] of requests.entries()) add(entry, trace, 0);
  return visits;
}

/** Counts the instances that were in use at the same time, so that a restart does not add a replica. */
function replicasOf(visits: readonly Visit[], starts: readonly number[]): number {
  const named = visits.filter(({ instance }) => instance !== "");
  const changes = [...Map.groupBy(named, ({ instance }) => instance).values()].flatMap((own) => [
    { at: starts[own[0]!.trace]!, by: 1 },
    { at: starts[own.at(-1)!.trace]!, by: -1 },
  ]);
  let [active, most] = [0, 1];
  for (const { by } of changes.sort((a, b) => a.at - b.at || b.by - a.by)) {
    active += by;
    most = Math.max(most, active);
  }
  return Math.min(most, REPLICAS_MAX);
}
