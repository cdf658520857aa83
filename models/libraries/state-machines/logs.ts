/** The logs that replicated state machines can run on, and their settings. */

import type { Nanos } from "../../../sim/units.ts";
import { corfu } from "../../logs/corfu/corfu.ts";
import { erwin } from "../../logs/erwin/erwin.ts";
import { raft } from "../../logs/raft/raft.ts";
import { scalog } from "../../logs/scalog/scalog.ts";
import type { Conflict, Deployment, SystemDefinition } from "../../system/definition.ts";
import type { ExploreDeclaration } from "../../system/explore/declaration.ts";
import { oneOf, type Setting, type Settings } from "../../system/settings.ts";
import { bokiLog } from "./boki-log.ts";
import type { AttachServer, LogClient, SharedLog } from "./log.ts";
import { SHARED_SETTINGS } from "./shared-settings.ts";

// biome-ignore lint/suspicious/noExplicitAny: each log has its own settings and topology.
type AnyLog = SharedLog<any, any>;

/**
 * Adapts a log that is a defined system. Servers run on their own hosts and use the log's client operations.
 */
function fromSystem<S extends Settings, Topology>(
  system: SystemDefinition<S, Topology>,
): SharedLog<S, Topology> {
  // Erwin's `append` returns no position; its `place` does.
  const { append, place = append, read, tail, trim } = system.operations;
  return {
    settings: system.settings,
    conflicts: (settings) => system.conflicts?.(settings) ?? [],
    mayCrash: (settings) => system.mayCrash?.(settings) ?? {},
    build(deployment) {
      const topology = system.build(deployment);
      return (_index, add) => add(topology);
    },
    client: { append: place!.run, read: read!.run, tail: tail!.run, trim: trim!.run },
  };
}

type LogName = "raft" | "corfu" | "scalog" | "erwin" | "boki";
const LOGS: Readonly<Record<LogName, AnyLog>> = {
  raft: fromSystem(raft),
  corfu: fromSystem(corfu),
  scalog: fromSystem(scalog),
  erwin: fromSystem(erwin),
  boki: bokiLog,
};
const NAMES = Object.keys(LOGS) as [LogName, ...LogName[]];

/**
 * The kinds of reply that a server gets from the logs, by the phase that `bokisim explain` shows for them.
 */
export const LOG_REPLIES = {
  "log: append": ["accepted", "written", "appended", "placed"],
  "log: tail": ["tail", "projection"],
  "log: read": ["content"],
  "log: append or read": ["opResult"],
} as const;

/** How exploration treats the timers of the logs. */
export const LOG_TIMERS: ExploreDeclaration["timers"] = Object.fromEntries(
  [raft, corfu, scalog, erwin].flatMap(({ explore }) => Object.entries(explore?.timers ?? {})),
);

const prefixed = (log: LogName, name: string): string =>
  name in SHARED_SETTINGS ? name : `${log}${name[0]!.toUpperCase()}${name.slice(1)}`;

/**
 * The choice of log, and every log's settings with its name as a prefix: CORFU's `chains` is `corfuChains`.
 */
export const LOG_SETTINGS: Settings & typeof SHARED_SETTINGS & { readonly log: Setting<LogName> } = {
  log: oneOf(NAMES, "The shared log that orders the commands.", { fuzzValues: NAMES }),
  ...SHARED_SETTINGS,
  ...Object.fromEntries(
    NAMES.flatMap((log) =>
      Object.entries<Setting>(LOGS[log].settings)
        .filter(([name]) => !(name in SHARED_SETTINGS))
        .map(([name, setting]) => [
          prefixed(log, name),
          { ...setting, ...(setting.formerName && { formerName: prefixed(log, setting.formerName) }) },
        ]),
    ),
  ),
};

interface ChosenLog {
  readonly client: LogClient<unknown>;
  readonly startUpNanos: Nanos;
  conflicts(): Conflict[];
  mayCrash(): Readonly<Record<string, number>>;
  build(deployment: Deployment<unknown>): AttachServer<unknown>;
}

/** Returns the log that a state machine's settings select, bound to those settings. */
export function chosenLog(values: { readonly log: LogName; readonly servers: number }): ChosenLog {
  const { log: name, servers } = values;
  const log = LOGS[name];
  const settings = Object.fromEntries(
    Object.keys(log.settings).map((each) => [
      each,
      (values as Record<string, unknown>)[prefixed(name, each)],
    ]),
  );
  return {
    client: log.client,
    startUpNanos: log.startUpNanos ?? 0,
    conflicts: () =>
      (log.conflicts?.(settings, servers) ?? []).map(({ field, related = [], message }) => ({
        field: prefixed(name, field),
        related: related.map((each) => prefixed(name, each)),
        message,
      })),
    mayCrash: () => log.mayCrash?.(settings, servers) ?? {},
    build: (deployment) => log.build({ ...deployment, settings, mutation: undefined }, servers),
  };
}
