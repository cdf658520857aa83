/**
 * The isolation levels, their implications and the anomalies that each forbids.
 *
 * The names and the hierarchy follow Adya (1999), Bailis et al. (2013), Cerone et al. (2015) and Daudjee and
 * Salem (2004), as used by Jepsen.
 */

import { ownOf } from "../../sim/structures/own-property.ts";
import type { AnomalyName } from "./anomalies.ts";
import { word } from "./findings.ts";

/** The weaker models that each model directly implies. */
const IMPLIED = {
  "strict-serializable": ["strong-session-serializable", "strong-snapshot-isolation"],
  "strong-session-serializable": ["serializable", "strong-session-snapshot-isolation"],
  "strong-snapshot-isolation": ["strong-session-snapshot-isolation", "strong-read-committed"],
  "strong-session-snapshot-isolation": ["snapshot-isolation", "strong-session-read-committed"],
  serializable: ["repeatable-read", "snapshot-isolation", "update-serializable", "view-serializable"],
  "snapshot-isolation": [
    "forward-consistent-view",
    "monotonic-snapshot-read",
    "parallel-snapshot-isolation",
    "prefix",
  ],
  "update-serializable": ["forward-consistent-view"],
  // Clients see no version order, so view and conflict serializability allow the same histories.
  "view-serializable": ["repeatable-read"],
  "forward-consistent-view": ["consistent-view"],
  "consistent-view": ["cursor-stability", "monotonic-view"],
  "repeatable-read": ["cursor-stability", "monotonic-atomic-view"],
  "parallel-snapshot-isolation": ["update-atomic", "causal-cerone"],
  prefix: ["causal-cerone"],
  "update-atomic": ["read-atomic"],
  "causal-cerone": ["read-atomic"],
  "read-atomic": ["monotonic-atomic-view"],
  "cursor-stability": ["read-committed"],
  "monotonic-view": ["read-committed"],
  "monotonic-snapshot-read": ["read-committed"],
  "monotonic-atomic-view": ["read-committed"],
  "strong-read-committed": ["strong-session-read-committed", "strong-read-uncommitted"],
  "strong-session-read-committed": ["read-committed", "strong-session-read-uncommitted"],
  "strong-read-uncommitted": ["strong-session-read-uncommitted"],
  "strong-session-read-uncommitted": ["read-uncommitted"],
  "read-committed": ["read-uncommitted"],
  "read-uncommitted": [],
} as const;

/** The name of an isolation level, such as `snapshot-isolation`. */
export type ConsistencyModel = keyof typeof IMPLIED;
export const CONSISTENCY_MODELS = Object.keys(IMPLIED) as readonly ConsistencyModel[];

const ALIASES: Readonly<Record<string, ConsistencyModel>> = {
  "PL-1": "read-uncommitted",
  "PL-2": "read-committed",
  "PL-2+": "consistent-view",
  "PL-2.99": "repeatable-read",
  "PL-SI": "snapshot-isolation",
  "PL-3": "serializable",
  "PL-SS": "strict-serializable",
  "strong-serializable": "strict-serializable",
  "conflict-serializable": "serializable",
};

/** Looks up a model by its name or by an alias such as Adya's `PL-2`. Throws if the name is unknown. */
export function consistencyModelOf(name: string): ConsistencyModel {
  const model = Object.hasOwn(IMPLIED, name) ? (name as ConsistencyModel) : ownOf(ALIASES, name);
  if (model !== undefined) return model;
  throw new Error(`${word(name)} is not an isolation level. Choose from ${CONSISTENCY_MODELS.join(", ")}`);
}

/** The weakest models that forbid each anomaly. All stronger models forbid it too. */
const FORBIDDEN_BY: Readonly<Record<AnomalyName, readonly ConsistencyModel[]>> = {
  G0: ["read-uncommitted"],
  "duplicate-elements": ["read-uncommitted"],
  "cyclic-versions": ["read-uncommitted"],
  G1a: ["read-committed"],
  G1b: ["read-committed"],
  G1c: ["read-committed"],
  "dirty-update": ["read-committed"],
  "garbage-read": ["read-committed"],
  "incompatible-order": ["read-committed"],
  "future-read": ["read-committed"],
  internal: ["read-atomic", "consistent-view", "repeatable-read"],
  "lost-update": ["cursor-stability", "update-atomic"],
  "observed-transaction-vanishes": ["monotonic-atomic-view", "monotonic-view", "monotonic-snapshot-read"],
  "fractured-read": ["read-atomic", "consistent-view", "repeatable-read"],
  "causality-violation": ["causal-cerone", "consistent-view", "repeatable-read"],
  "G-single-item": ["consistent-view", "parallel-snapshot-isolation", "repeatable-read"],
  "G-nonadjacent-item": ["snapshot-isolation", "repeatable-read"],
  "no-prefix-order": ["prefix", "repeatable-read"],
  "no-snapshot-order": ["snapshot-isolation", "repeatable-read"],
  "G2-item": ["repeatable-read"],
  "no-update-order": ["update-serializable", "repeatable-read"],
  "no-serial-order": ["repeatable-read"],
  "G0-process": ["strong-session-read-uncommitted"],
  "G1c-process": ["strong-session-read-committed"],
  "G-single-item-process": ["strong-session-snapshot-isolation"],
  "G-nonadjacent-item-process": ["strong-session-snapshot-isolation"],
  "no-snapshot-order-process": ["strong-session-snapshot-isolation"],
  "G2-item-process": ["strong-session-serializable"],
  "no-serial-order-process": ["strong-session-serializable"],
  "G0-realtime": ["strong-read-uncommitted"],
  "G1c-realtime": ["strong-read-committed"],
  "G-single-item-realtime": ["strong-snapshot-isolation"],
  "G-nonadjacent-item-realtime": ["strong-snapshot-isolation"],
  "no-snapshot-order-realtime": ["strong-snapshot-isolation"],
  "G2-item-realtime": ["strict-serializable"],
  "no-serial-order-realtime": ["strict-serializable"],
};

/** All anomalies, most severe first. */
export const SEVERITY = Object.keys(FORBIDDEN_BY) as readonly AnomalyName[];

/** Whether the model constrains session order or real-time order. */
export const needsTime = (model: ConsistencyModel): boolean => /^str(ong|ict)-/.test(model);

const IMPLIED_BY_ALL = new Map(CONSISTENCY_MODELS.map((model) => [model, impliedBy(model)]));

/** Returns the model and all weaker models. */
function impliedBy(model: ConsistencyModel): ReadonlySet<ConsistencyModel> {
  return new Set([model, ...IMPLIED[model].flatMap((weaker) => [...impliedBy(weaker)])]);
}

export const implies = (strong: ConsistencyModel, weak: ConsistencyModel): boolean =>
  IMPLIED_BY_ALL.get(strong)!.has(weak);

export function isForbidden(anomaly: AnomalyName, model: ConsistencyModel): boolean {
  return FORBIDDEN_BY[anomaly].some((weakest) => implies(model, weakest));
}

/** The isolation levels that a history violates, and those that it may satisfy. */
export interface Levels {
  /** The strongest levels for which no anomaly was found. Only `TransactionResult.proven` is certain. */
  readonly holds: readonly ConsistencyModel[];
  /** The weakest levels that are violated. */
  readonly not: readonly ConsistencyModel[];
  /** The stronger levels, which are violated with them. */
  readonly alsoNot: readonly ConsistencyModel[];
}

/** Returns the models that no other model of the list implies. */
export const strongestOf = (models: readonly ConsistencyModel[]): ConsistencyModel[] =>
  models.filter((model) => !models.some((other) => other !== model && implies(other, model)));

export function levelsWith(
  anomalies: readonly AnomalyName[],
  models: readonly ConsistencyModel[] = CONSISTENCY_MODELS,
): Levels {
  const broken = models.filter((model) => anomalies.some((name) => isForbidden(name, model)));
  const held = models.filter((model) => !broken.includes(model));
  const isWeakest = (model: ConsistencyModel): boolean =>
    !broken.some((other) => other !== model && implies(model, other));
  return {
    holds: strongestOf(held),
    not: broken.filter(isWeakest),
    alsoNot: broken.filter((model) => !isWeakest(model)),
  };
}

/** The levels that databases commonly offer. */
const USUAL: readonly ConsistencyModel[] = [
  "read-uncommitted",
  "read-committed",
  "repeatable-read",
  "snapshot-isolation",
  "strong-snapshot-isolation",
  "serializable",
  "strict-serializable",
];

/** Summarises the usual levels and the expected ones in a few sentences. */
export function levelsText(
  anomalies: readonly AnomalyName[],
  proven: readonly ConsistencyModel[],
  expected: readonly ConsistencyModel[],
): string {
  const shown = [...new Set([...USUAL, ...expected])];
  const { holds, not, alsoNot } = levelsWith(anomalies, shown);
  const satisfied = shown.filter((model) => proven.some((each) => implies(each, model)));
  const open = holds.filter((model) => !satisfied.includes(model));
  const sentences: readonly (readonly [string, readonly string[], string])[] = [
    ["Violated: ", not, alsoNot.length === 0 ? "." : ", and all stronger levels."],
    ["Satisfied: ", strongestOf(satisfied), "."],
    ["No anomaly found, but not proven: ", open, "."],
  ];
  return sentences
    .flatMap(([before, models, after]) =>
      models.length === 0 ? [] : `${before}${models.join(", ")}${after}`,
    )
    .join(" ");
}
