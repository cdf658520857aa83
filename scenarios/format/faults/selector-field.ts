/**
 * The syntax of fault targets: `storage-2`, `storages`, `any 2 storages`, `primary of log 2`, `any backup`,
 * `any idle worker of Feed`, `service Feed`, or a list of names.
 */

import { z } from "zod";
import type { Selector } from "../../../sim/faults/fault.ts";
import { type FieldDoc, text } from "../fields.ts";

/**
 * Boki's process groups, as singular and plural. Those that are not roles are defined in
 * models/boki/deployment/role-selectors.ts.
 */
const LOG_GROUPS = {
  storage: "storages",
  engine: "engines",
  sequencer: "sequencers",
  worker: "workers",
  client: "clients",
  node: "nodes",
  backup: "backups",
  process: "processes",
} as const;
/** Additional groups in scenarios of applications. */
const RUNTIME_GROUPS = {
  launcher: "launchers",
  server: "servers",
  watchdog: "watchdogs",
  store: "stores",
  queue: "queues",
  consumer: "consumers",
  "web server": "web servers",
} as const;
const PLURALS = { ...LOG_GROUPS, ...RUNTIME_GROUPS };
type Singular = keyof typeof PLURALS;

/** Boki's selectors other than process names, used for "did you mean" hints. */
export const SELECTOR_WORDS: readonly string[] = [
  "primary",
  "primary of log 1",
  ...Object.values(LOG_GROUPS),
  ...Object.keys(LOG_GROUPS).map((singular) => `any ${singular}`),
  ...Object.values(LOG_GROUPS).map((plural) => `all ${plural}`),
  ...Object.values(LOG_GROUPS).map((plural) => `any 2 ${plural}`),
];

const OF_LOG = "(?: of log [1-9]\\d*)?";
const PRIMARY = new RegExp(`^primary${OF_LOG}$`);
const QUANTIFIER = "(?:(all|any|any [1-9]\\d*) )?";
const GROUP = new RegExp(
  `^${QUANTIFIER}(?:(${Object.values(PLURALS).join("|")})|(${Object.keys(PLURALS).join("|")}))(${OF_LOG})$`,
);
/**
 * Nightcore's groups (models/nightcore/deployment/role-selectors.ts), optionally limited to a function or
 * node.
 */
const RUNTIME_PART = new RegExp(
  `^${QUANTIFIER}(?:((?:idle|running) worker|launcher|engine|process)|((?:idle|running) workers|launchers|engines|processes))((?: of (?!log )\\w[\\w-]*)?(?: on node [1-9]\\d*)?)$`,
);
/** The processes that run the code of one function of an application. */
const SERVICE = /^service [A-Za-z][\w-]*$/;
const NAME = /^[A-Za-z][\w.-]*$/;
/** A quantified group of any role, for systems that define their own roles. */
const OTHER_GROUP = /^(?:all|any|any [1-9]\d*) [A-Za-z][\w-]*$/;
const ONE = new RegExp(
  `${GROUP.source}|${PRIMARY.source}|${RUNTIME_PART.source}|${SERVICE.source}|${NAME.source}|${OTHER_GROUP.source}`,
);

/** Parses a selector. Text that is not a known group is treated as a process name. */
export function parseSelector(written: string): Selector {
  if (PRIMARY.test(written) || SERVICE.test(written)) return { part: written };
  const match = GROUP.exec(written);
  if (match === null) return parseRuntimePart(written) ?? { names: [written] };
  const [, quantifier = "all", plural, singular, ofLog = ""] = match;
  const word = singular ?? singularOf(plural!);
  const isPart = word === "node" || word === "backup" || word === "process";
  // Only backups can be limited to a log: "engines of log 2" is invalid.
  if (!quantifierAgrees(quantifier, singular !== undefined) || (ofLog !== "" && word !== "backup")) {
    return { names: [written] };
  }
  const role = word === "web server" ? "web" : word;
  return {
    ...(isPart ? { part: `${PLURALS[word as Singular]}${ofLog}` } : { role }),
    ...counted(quantifier),
  };
}

/**
 * Parses selectors such as `any idle worker` or `running workers of Feed on node 2`. Returns undefined for
 * others.
 */
function parseRuntimePart(written: string): Selector | undefined {
  const match = RUNTIME_PART.exec(written);
  if (match === null) return undefined;
  const [, quantifier = "all", one, many, where] = match;
  if (!quantifierAgrees(quantifier, one !== undefined)) return undefined;
  const which = one ?? (many === "processes" ? "process" : many!.slice(0, -"s".length));
  return { part: `${which === "process" ? "processes" : which}${where}`, ...counted(quantifier) };
}

/** "any storage", "any 2 storages" and "storages" are valid. "all storage" and a bare "storage" are not. */
const quantifierAgrees = (quantifier: string, isOne: boolean): boolean => isOne === (quantifier === "any");

const counted = (quantifier: string): { count?: number } =>
  quantifier === "all" ? {} : { count: Number(quantifier.slice("any ".length) || 1) };

const singularOf = (plural: string): string =>
  Object.entries(PLURALS).find(([, each]) => each === plural)![0];

/** Returns the schema of a fault target. Each system's rules check that the processes exist. */
export function selector(doc: FieldDoc) {
  const one = text(
    { ...doc },
    ONE,
    "any storage",
    'is not a process, host or group, such as "storage-2", "primary" or "any 2 storages"',
  ).transform((written): WrittenSelector => ({ written, selector: parseSelector(written) }));
  const many = z
    .array(text({ description: "Name of a process." }, NAME, "storage-1", "is not the name of a process"))
    .min(1, { error: "must name a process" })
    .transform((names): WrittenSelector => ({ written: names.join(", "), selector: { names } }));
  return z.union([one, many]).meta({ ...doc, kind: "processes" });
}

/** A selector with its original text, which labels and errors quote. */
export interface WrittenSelector {
  readonly written: string;
  readonly selector: Selector;
}
