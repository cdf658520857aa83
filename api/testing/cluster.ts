/** The `Cluster` that a test's body receives. */

import type { Scope } from "../../models/async/scope.ts";
import { type Duration, nanosIn } from "../../models/async/timers.ts";
import { TAG_ALL } from "../../models/boki/protocol/identifiers.ts";
import { serializedCopy } from "../../models/functions/by-value.ts";
import { openObjects } from "../../models/libraries/objects/objects.ts";
import { shardTags } from "../../models/libraries/queue/shards.ts";
import { type Outcome, showOutcome, type TracedOperation } from "../../models/system/operations/trace.ts";
import { atSite, captureSite, type Site } from "../../models/system/user-code/source-line.ts";
import { guess, suggestion } from "../../models/system/user-code/suggestion.ts";
import { callerOf } from "./calls.ts";
import { serviceNames } from "./fakes/external.ts";
import { injectedOutage } from "./outages.ts";
import { settling } from "./settle.ts";
import { CLIENT, type SimulatedCluster } from "./simulated-cluster.ts";
import { valuesOf } from "./stored-data.ts";
import type { Cluster } from "./types.ts";

/** One use of a member by the body. `traced` is undefined if the trace is full. */
interface Use {
  readonly site: Site;
  readonly traced: TracedOperation | undefined;
}

export function clusterOf(simulated: SimulatedCluster, scope: Scope): Cluster {
  const { deployment, running, monitor, log, history } = simulated;
  const call = callerOf(simulated, scope);
  const traced = monitor.trace!.begin(CLIENT, 0, -1);
  let settles = 0;

  /** Wraps a member so that it is traced. A mistake in its arguments fails the test, even if the body catches it. */
  function member<Given extends unknown[], Value>(
    name: string,
    code: (use: Use, ...given: Given) => Value,
  ): (...given: Given) => Value {
    return (...given) => {
      const operation = traced.operation(`cluster.${name}`, given);
      const site = operation?.site ?? captureSite();
      if (!scope.admits(`cluster.${name}`))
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
    begin: (settle: (outcome: Outcome) => void, use: Use, ...given: Given) => void,
  ) =>
    member(name, (use, ...given: Given) =>
      scope.promise<never>(`cluster.${name}`, use.site, (settle) => {
        const end = (outcome: Outcome): void => {
          if (use.traced !== undefined) use.traced.outcome = showOutcome(outcome);
          settle("error" in outcome ? { error: atSite(outcome.error as Error, use.site) } : outcome);
        };
        begin(end, use, ...given);
      }),
    );

  return {
    call: asyncMember("call", (settle, { traced: operation }, name: string, given?: unknown) => {
      const names = Object.keys(deployment.functions);
      if (!names.includes(name))
        throw new TypeError(
          `there is no function "${name}"${suggestion(String(name), names, "the test has")}`,
        );
      if (given instanceof Promise)
        throw new TypeError('cluster.call(...) got a promise; add the missing "await"');
      const request = {};
      if (operation !== undefined) traced.attribute(request, operation);
      call(name, given, request, settle);
    }),

    sleep: asyncMember("sleep", (settle, _, duration: Duration) => {
      scope.timers.add(scope.nowNanos + nanosIn(duration, "cluster.sleep(...)"), () =>
        settle({ value: undefined }),
      );
    }),

    settle: asyncMember("settle", (settle, { site }, within: Duration = "40s") => {
      const pauses = settling(running, deployment, simulated, nanosIn(within, "cluster.settle(...)"));
      const name = `settle ${++settles}`;
      const finish = (): void => {
        const endNanos = simulated.waits.end(name, scope.nowNanos);
        if (endNanos > scope.nowNanos) scope.timers.add(endNanos, finish);
        else settle({ value: undefined });
      };
      const poll = (): void => {
        const { done, value } = pauses.next();
        if (!done) scope.timers.add(scope.nowNanos + value, poll);
        else if (value === undefined) finish();
        else scope.fail(atSite(new Error(`the cluster did not settle within ${within}: ${value}`), site));
      };
      poll();
    }),

    inject: member("inject", (_, fault) => {
      const { faults } = simulated;
      if (fault?.outage !== undefined)
        return faults.outages.add(injectedOutage(fault, deployment.options, scope.nowNanos));
      try {
        return faults.inject(deployment.resolve(fault));
      } catch (error) {
        const service = Object.values(fault ?? {}).find((each) => serviceNames.has(each as string));
        if (service !== undefined)
          (error as Error).message += `. To stop an external service, use { outage: "${service}" }`;
        throw error;
      }
    }),

    async withoutFaults(code) {
      monitor.suspensions++;
      try {
        return await code();
      } finally {
        monitor.suspensions--;
      }
    },

    table: member("table", (_, name) => {
      const { tables = new Map() } = simulated.store() ?? {};
      const hint = tables.has(name) ? "" : guess(String(name), [...tables.keys()]);
      if (hint !== "")
        simulated.doubts.add(`The test reads the table "${name}", but nothing has written it${hint}`);
      return serializedCopy(valuesOf(tables, name)) as never;
    }),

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
