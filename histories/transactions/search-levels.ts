/**
 * Runs the order search for the isolation levels that the dependency graph leaves open, and explains
 * failures.
 */

import { type AnomalyName, MEANINGS, type SearchName, TIME_MEANINGS } from "./anomalies.ts";
import { type ConsistencyModel, implies, isForbidden } from "./consistency-models.ts";
import { type AnomalyFinding, type AnomalyFindings, shownList, word } from "./findings.ts";
import { type Footprint, footprintsOf } from "./footprints.ts";
import { INITIAL, type KeyedSteps } from "./keys.ts";
import type { Requirement } from "./order-constraints.ts";
import { findOrder } from "./order-search.ts";
import type { TransactionTable } from "./table.ts";

interface Level extends Requirement {
  readonly model: ConsistencyModel;
  readonly name: SearchName;
}

/** Searched even if the user expects another level, so that the result can name the strongest that holds. */
const COMMON_LEVELS: readonly Level[] = [
  { model: "strict-serializable", name: "no-serial-order", rule: "serial", time: "-realtime" },
  { model: "strong-session-serializable", name: "no-serial-order", rule: "serial", time: "-process" },
  { model: "serializable", name: "no-serial-order", rule: "serial", time: "" },
  { model: "strong-snapshot-isolation", name: "no-snapshot-order", rule: "snapshot", time: "-realtime" },
  {
    model: "strong-session-snapshot-isolation",
    name: "no-snapshot-order",
    rule: "snapshot",
    time: "-process",
  },
  { model: "snapshot-isolation", name: "no-snapshot-order", rule: "snapshot", time: "" },
];

/** Searched only while the verdict is open. */
const OTHER_LEVELS: readonly Level[] = [
  { model: "update-serializable", name: "no-update-order", rule: "serial", time: "" },
  { model: "prefix", name: "no-prefix-order", rule: "prefix", time: "" },
  { model: "causal-cerone", name: "causality-violation", rule: "causal", time: "" },
  { model: "read-atomic", name: "fractured-read", rule: "atomic", time: "" },
  { model: "monotonic-atomic-view", name: "observed-transaction-vanishes", rule: "monotonic", time: "" },
];

/** The search keeps objects for every transaction, so it skips longer histories. */
const TRANSACTIONS_MAX = 200_000;
/** Above this length it searches only for levels that can change the verdict. */
const SURVEYED_MAX = 10_000;

const anomalyOf = ({ name, time }: Level): AnomalyName => `${name}${time}` as AnomalyName;

/** Adds the anomalies that the search proves to `findings`, and the levels that it proves to `proven`. */
export function searchLevels(
  keyed: KeyedSteps,
  positions: Int32Array | undefined,
  expected: readonly ConsistencyModel[],
  findings: AnomalyFindings<AnomalyName>,
  proven: ConsistencyModel[],
): void {
  const { table } = keyed;
  if (table.count > TRANSACTIONS_MAX) return;
  const refuted = new Map<Level, readonly Footprint[]>();
  const isBroken = (model: ConsistencyModel): boolean =>
    [...findings.counts.keys(), ...[...refuted.keys()].map(anomalyOf)].some((name) =>
      isForbidden(name, model),
    );
  const isProven = (model: ConsistencyModel): boolean => proven.some((each) => implies(each, model));
  let all: readonly Footprint[] | undefined;
  for (const level of [...COMMON_LEVELS, ...OTHER_LEVELS]) {
    if (isBroken(level.model) || isProven(level.model)) continue;
    const isCommon = COMMON_LEVELS.includes(level);
    // Real-time order keeps the search narrow, so a stronger level is often the easiest proof of a weaker
    // one.
    const matters = (model: ConsistencyModel): boolean =>
      !isProven(model) && (isForbidden(anomalyOf(level), model) || (isCommon && implies(level.model, model)));
    const isNeeded = !expected.some(isBroken) && expected.some(matters);
    if (!isNeeded && !(isCommon && table.count <= SURVEYED_MAX)) continue;
    all ??= footprintsOf(keyed, positions);
    const isPartial = level.model === "update-serializable";
    const footprints = isPartial ? all.filter(({ writes }) => writes.size > 0) : all;
    const { outcome, stuckAt } = findOrder(footprints, level);
    if (outcome === "found") {
      if (!isPartial) proven.push(level.model);
      continue;
    }
    const part = refutedPart(footprints, level, stuckAt) ?? (outcome === "none" ? footprints : undefined);
    if (part !== undefined) refuted.set(level, part);
  }
  for (const [level, part] of refuted) {
    const others = [...refuted.keys()].filter((other) => other !== level);
    if (others.some((other) => implies(level.model, other.model))) continue;
    findings.add(anomalyOf(level), () => explain(table, shrink(part, level), level));
  }
}

const RADII = [4, 16, 64];

/** Looks for a small part without a valid order around the transaction at which the search got stuck. */
function refutedPart(
  footprints: readonly Footprint[],
  level: Level,
  stuckAt: number,
): readonly Footprint[] | undefined {
  for (const radius of RADII) {
    const end = stuckAt + radius + 1;
    const near = footprints.slice(Math.max(0, stuckAt - radius), end);
    const keys = new Set(near.flatMap(({ writes }) => [...writes.keys()]));
    const early = new Set([INITIAL, ...footprints.slice(0, end).map(({ transaction }) => transaction)]);
    // A much later read of an old version also blocks the writers of its key.
    const blockers = footprints
      .slice(end)
      .filter(({ reads }) => reads.some(({ key, writer }) => keys.has(key) && early.has(writer)))
      .slice(-2 * radius);
    const chosen = new Set(
      [...near, ...blockers].flatMap(({ transaction, reads }) => [
        transaction,
        ...reads.map(({ writer }) => writer),
      ]),
    );
    const part = footprints.filter(({ transaction }) => chosen.has(transaction));
    if (findOrder(part, level).outcome === "none") return part;
  }
  return undefined;
}

const SHRINK_ATTEMPTS_MAX = 300;

/** Removes ever smaller runs of transactions as long as the rest has no valid order. */
function shrink(footprints: readonly Footprint[], level: Level): readonly Footprint[] {
  let part = footprints;
  let attempts = 0;
  for (let size = part.length >> 1; size >= 1; size >>= 1) {
    for (let at = 0; at < part.length && attempts++ < SHRINK_ATTEMPTS_MAX;) {
      const rest = part.toSpliced(at, size);
      if (findOrder(rest, level).outcome === "none") part = rest;
      else at += size;
    }
  }
  return part;
}

const PROOF_LINES_MAX = 30;

/** Lists the facts that no order satisfies together. */
function explain(table: TransactionTable, part: readonly Footprint[], { name, time }: Level): AnomalyFinding {
  const labels = new Map(part.map(({ transaction }, at) => [transaction, `T${at + 1}`]));
  const labelOf = ({ transaction }: Footprint): string => labels.get(transaction)!;
  const keyName = (key: number): string => word(table.keyNames[key]);
  const facts = new Set<string>();
  for (const footprint of part) {
    for (const { step, key, writer } of footprint.reads) {
      if (writer !== INITIAL && !labels.has(writer)) continue;
      const value = table.write === "append" ? shownList(table.listRead(step)) : word(table.values[step]);
      const source = writer === INITIAL ? "the initial state" : `the version of ${labels.get(writer)}`;
      facts.add(`${labelOf(footprint)} read ${keyName(key)} as ${value}, ${source}.`);
    }
  }
  const shown = part.slice(0, PROOF_LINES_MAX);
  for (const [at, a] of shown.entries()) {
    for (const b of shown.slice(at + 1)) {
      for (const [key, place] of a.writes) {
        const other = b.writes.get(key);
        if (other === undefined) continue;
        const first = place === other ? "" : `; reads show that ${labelOf(place < other ? a : b)} was first`;
        facts.add(`${labelOf(a)} and ${labelOf(b)} both wrote ${keyName(key)}${first}.`);
      }
      if (time === "-realtime" && a.returned < b.invoked) {
        facts.add(`${labelOf(a)} returned before ${labelOf(b)} was invoked.`);
      } else if (time !== "" && a.process === b.process && a.returned <= b.invoked) {
        facts.add(`Process ${a.process} ran ${labelOf(a)} before ${labelOf(b)}.`);
      }
    }
  }
  return {
    transactions: part.map(({ transaction }) => transaction),
    message: `${MEANINGS[name]}${TIME_MEANINGS[time]}`,
    proof: [...facts].slice(0, PROOF_LINES_MAX),
  };
}
