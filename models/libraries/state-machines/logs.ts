/** The logs that state machines can be on, each by what its clients do anyway. */

import { corfu } from "../../logs/corfu/corfu.ts";
import { erwin } from "../../logs/erwin/erwin.ts";
import { raft } from "../../logs/raft/raft.ts";
import { scalog } from "../../logs/scalog/scalog.ts";
import type { ClientArgs, Deployment, SystemDefinition } from "../../system/definition.ts";
import type { Ended, Step } from "../../system/requests.ts";
import { type Setting, type Settings, word } from "../../system/settings.ts";

// biome-ignore lint/suspicious/noExplicitAny: systems with settings of every kind side by side.
type AnyLog = SystemDefinition<any, any>;

const LOGS = { raft, corfu, scalog, erwin } as const satisfies Readonly<Record<string, AnyLog>>;
export type LogName = keyof typeof LOGS;
const NAMES = Object.keys(LOGS) as [LogName, ...LogName[]];

/**
 * What state machines ask of a log. `append` gives the position of a record, `tail` the position behind all that was acknowledged before, `read` what is at a
 * position below that, or at the next that it has not read; `trim` gives up all below one.
 */
export type LogPrograms = Readonly<
  Record<"append" | "read" | "tail" | "trim", (client: ClientArgs<unknown>) => Step<Ended>>
>;

export function programsOf(log: LogName): LogPrograms {
  const operations: AnyLog["operations"] = LOGS[log].operations;
  const { append, place = append, read, tail, trim } = operations;
  return { append: place!.run, read: read!.run, tail: tail!.run, trim: trim!.run };
}

/** What the logs answer to a server, and what that is for. */
export const LOG_ANSWERS = {
  "log: append": ["accepted", "written", "appended", "placed"],
  "log: its end": ["tail", "end", "projection"],
  "log: what came before": ["content"],
} as const;

/** Mean the same in all of them. */
const SHARED = ["durable", "recordSize", "patience", "retryWait", "giveUp"] as const;
interface Shared {
  readonly log: Setting<LogName>;
  readonly durable: Setting<boolean>;
  readonly recordSize: Setting<number>;
  readonly patience: Setting<number>;
  readonly retryWait: Setting<number>;
  readonly giveUp: Setting<number>;
}

const isShared = (name: string): boolean => (SHARED as readonly string[]).includes(name);
const nameFor = (log: LogName, name: string): string =>
  isShared(name) ? name : `${log}${name[0]!.toUpperCase()}${name.slice(1)}`;

/** Campaigns try what they try with all logs. */
function sharedSetting(name: (typeof SHARED)[number]): Setting {
  const [first, ...others] = NAMES.map((log): Setting => LOGS[log].settings[name]);
  const { drawn, ...setting } = first!;
  const common = drawn?.filter((value) => others.every((other) => other.drawn?.includes(value)));
  return common === undefined || common.length === 0 ? setting : { ...setting, drawn: common };
}

/** Which log it is, and the settings of each: `chains` of CORFU is `corfuChains`. */
export const LOG_SETTINGS: Settings & Shared = {
  log: word(NAMES, "The log that the state machines are on.", { drawn: NAMES }),
  ...(Object.fromEntries(SHARED.map((name) => [name, sharedSetting(name)])) as Omit<Shared, "log">),
  ...Object.fromEntries(
    NAMES.flatMap((log) =>
      Object.entries<Setting>(LOGS[log].settings)
        .filter(([name]) => !isShared(name))
        .map(([name, setting]) => [nameFor(log, name), setting]),
    ),
  ),
};

export interface OfLog {
  readonly log: LogName;
}

/** The settings of the log that was chosen, as it knows them. */
const settingsOf = (values: OfLog): Readonly<Record<string, unknown>> =>
  Object.fromEntries(
    Object.keys(LOGS[values.log].settings).map((name) => [
      name,
      (values as unknown as Record<string, unknown>)[nameFor(values.log, name)],
    ]),
  );

export const conflictsOfLog = (values: OfLog) =>
  ((LOGS[values.log] as AnyLog).conflicts?.(settingsOf(values)) ?? []).map(
    ({ field, related = [], message }) => ({
      field: nameFor(values.log, field),
      related: related.map((each) => nameFor(values.log, each)),
      message,
    }),
  );

export const buildLog = (values: OfLog, deployment: Deployment<unknown>): unknown =>
  (LOGS[values.log] as AnyLog).build({ ...deployment, settings: settingsOf(values), mutation: undefined });

export const mayCrashInLog = (values: OfLog): Readonly<Record<string, number>> =>
  (LOGS[values.log] as AnyLog).mayCrash?.(settingsOf(values)) ?? {};
