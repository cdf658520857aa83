/** The `Cluster` that a test's body receives. */

import type { Scope } from "../../models/async/scope.ts";
import { type Duration, nanosIn } from "../../models/async/timers.ts";
import { outputOf, type Reply } from "../../models/boki/client/log-api.ts";
import { TAG_ALL } from "../../models/boki/protocol/identifiers.ts";
import { serializedCopy } from "../../models/functions/by-value.ts";
import { openObjects } from "../../models/libraries/objects/objects.ts";
import { shardTags } from "../../models/libraries/queue/shards.ts";
import { type Outcome, showOutcome, type TracedOperation } from "../../models/system/operations/trace.ts";
import { atSite, captureSite, type Site } from "../../models/system/user-code/source-line.ts";
import { suggestion } from "../../models/system/user-code/suggestion.ts";
import { SECOND } from "../../sim/units.ts";
import { failure } from "./client.ts";
import { methodOf } from "./deployment.ts";
import { settling } from "./settle.ts";
import { CLIENT, type SimulatedCluster } from "./simulated-cluster.ts";
import { valuesOf } from "./stored-data.ts";
import type { CallRecord, Cluster } from "./types.ts";

/** As released, the gateway has no timeout, and a call whose worker has crashed gets no response. */
const CALL_TIMEOUT_NANOS = 60 * SECOND;

export function clusterOf(simulated: SimulatedCluster, scope: Scope): Cluster {
  const { deployment, running, monitor, log } = simulated;
  const { simulation, startUpNanos } = running;
  const traced = monitor.trace!.begin(CLIENT, 0, -1);
  const history: CallRecord[] = [];

  /** Wraps a member so that it is traced. A mistake in its arguments fails the test, even if the body catches it. */
  function member<Given extends unknown[], Value>(
    name: string,
    code: (
      operation: { readonly site: Site; readonly traced: TracedOperation | undefined },
      ...given: Given
    ) => Value,
  ): (...given: Given) => Value {
    return (...given) => {
      const operation = traced.operation(`cluster.${name}`, given);
      const site = operation?.site ?? captureSite();
      if (!scope.admits(`cluster.${name}`, site))
        throw new Error(`cluster.${name}(...) works only in the body of its test, while that runs`);
      try {
        const value = code({ site, traced: operation }, ...given);
        if (operation !== undefined && !(value instanceof Promise))
          operation.outcome = typeof value === "function" ? "ok" : showOutcome({ value });
        return value;
      } catch (error) {
        scope.fail(atSite(error as Error, site));
        throw error;
      }
    };
  }

  /** Like `member`, for one that takes simulated time. */
  const asyncMember = <Given extends unknown[]>(
    name: string,
    begin: (
      settle: (outcome: Outcome) => void,
      operation: Parameters<Parameters<typeof member>[1]>[0],
      ...given: Given
    ) => void,
  ) =>
    member(name, (operation, ...given: Given) =>
      scope.promise<never>(`cluster.${name}`, operation.site, (settle) => {
        const end = (outcome: Outcome): void => {
          if (operation.traced !== undefined) operation.traced.outcome = showOutcome(outcome);
          settle(outcome);
        };
        begin(end, operation, ...given);
      }),
    );

  /** Sends one call, and records it in the history. */
  function send(name: string, input: unknown, site: Site, done: (outcome: Outcome) => void): void {
    const index = history.length;
    const invokedNanos = simulation.nowNanos - startUpNanos;
    history.push({ process: index, operation: name, input, outcome: "unknown", invokedNanos });
    const timeout = scope.timers.add(scope.nowNanos + CALL_TIMEOUT_NANOS, () => {
      cancel();
      onReply(failure("timeout"));
    });
    const onReply = (reply: Reply): void => {
      scope.timers.remove(timeout);
      try {
        const output = outputOf(reply, `the call of ${name}`);
        history[index] = {
          ...history[index]!,
          outcome: "ok",
          output,
          returnedNanos: simulation.nowNanos - startUpNanos,
        };
        done({ value: serializedCopy(output) });
      } catch (error) {
        done({ error: atSite(error as Error, site) });
      }
    };
    const cancel = simulated.send(methodOf(name), input, onReply);
  }

  let calls = 0;
  return {
    call: asyncMember("call", (settle, { site, traced: operation }, name: string, given?: unknown) => {
      const names = Object.keys(deployment.functions);
      if (!names.includes(name))
        throw new TypeError(
          `there is no function "${name}"${suggestion(String(name), names, "the test has")}`,
        );
      if (given instanceof Promise)
        throw new TypeError('cluster.call(...) got a promise; add the missing "await"');
      const input = serializedCopy(given);
      const point = { method: CLIENT, call: 0, operation: ++calls };
      const description = "cluster.call";
      const fault = monitor.faultAt({ ...point, description, hasEffect: true, isCall: true });
      if (fault === undefined)
        return void scope.timers.add(scope.nowNanos + monitor.delay(), () => send(name, input, site, settle));
      const duplicate = (done: (outcome: Outcome) => void): void => {
        if (operation !== undefined) traced.attribute(point, operation);
        monitor.inject(fault, description, point, 0);
        send(name, input, site, done);
      };
      if (fault.when === "after") return send(name, input, site, () => scope.post(() => duplicate(settle)));
      // The test gets the reply to the first request, when both have ended.
      const outcomes: Outcome[] = [];
      const collect = (index: number) => (outcome: Outcome) => {
        outcomes[index] = outcome;
        if (0 in outcomes && 1 in outcomes) settle(outcomes[0]!);
      };
      send(name, input, site, collect(0));
      duplicate(collect(1));
    }),

    sleep: asyncMember("sleep", (settle, _, duration: Duration) => {
      scope.timers.add(scope.nowNanos + nanosIn(duration, "cluster.sleep(...)"), () =>
        settle({ value: undefined }),
      );
    }),

    settle: asyncMember("settle", (settle, { site }, within: Duration = "40s") => {
      const waits = settling(running, deployment, simulated, nanosIn(within, "cluster.settle(...)"));
      const poll = (): void => {
        const { done, value } = waits.next();
        if (!done) scope.timers.add(scope.nowNanos + value, poll);
        else if (value === undefined) settle({ value });
        else scope.fail(atSite(new Error(`the cluster did not settle within ${within}: ${value}`), site));
      };
      // Calls that the body has just made are sent first.
      scope.timers.add(scope.nowNanos, poll);
    }),

    inject: member("inject", (_, fault) => simulated.inject(deployment.resolve(fault))),

    async withoutFaults(code) {
      monitor.suspensions++;
      try {
        return await code();
      } finally {
        monitor.suspensions--;
      }
    },

    table: member(
      "table",
      (_, name) => serializedCopy(valuesOf(simulated.store()?.tables ?? new Map(), name)) as never,
    ),

    log: member("log", (_, tag = TAG_ALL) => {
      if (typeof tag !== "number") throw new TypeError("the tag of cluster.log(...) must be a number");
      return serializedCopy(
        log.entries(tag).map(({ seqnum, record: { tags, value } }) => ({ seqnum, tags, value })),
      ) as never;
    }),

    object: member("object", (_, name) => serializedCopy(log.read(openObjects().get(name))) as never),

    queue: member("queue", (_, queue, shards = 1) => {
      const all =
        typeof queue === "number" ? Array.from({ length: shards }, (_, i) => shardTags(queue, i)) : [queue];
      if (!all.every((tags) => typeof tags?.queue === "number" && typeof tags.pushes === "number"))
        throw new TypeError("cluster.queue(...) needs the tag of openQueue, or the tags { queue, pushes }");
      return serializedCopy(all.flatMap((tags) => log.messages(tags))) as never;
    }),

    get history() {
      return serializedCopy(history);
    },
  };
}
