/**
 * The faults of a case: those of the log within its fault budget, those of the runtime, and those on the links
 * that only the two together have.
 */

import type { Fault, Selector } from "../../../sim/faults/fault.ts";
import { MICROSECOND, MILLISECOND } from "../../../sim/units.ts";
import { namesIn as logNamesIn } from "../../boki/fuzz/case.ts";
import { isWithinBudget } from "../../boki/fuzz/fault-budget.ts";
import { logRisks } from "../../boki/fuzz/risks.ts";
import { clientNames, runtimeNames } from "../../nightcore/fuzz/case.ts";
import { risksOf as runtimeRisks } from "../../nightcore/fuzz/risks.ts";
import type { Draw } from "../../system/fuzz/draw.ts";
import { type FaultGenerator, linkRisks, several } from "../../system/fuzz/draw-faults.ts";
import { planWith } from "../../system/fuzz/faults.ts";
import { CASE_CLUSTER, CASE_SETTINGS, type CombinedCase, hasWorkflows, logCaseOf } from "./case.ts";
import { STORE } from "./programs.ts";

const GATEWAY: Selector = { names: ["gateway"] };
const STORE_PROCESS = `store-${STORE}`;

/** Returns the names of the processes that a fault can target. Workers and launchers are selected by role. */
export const namesIn = (subject: CombinedCase): string[] => [
  ...new Set([
    ...logNamesIn(subject),
    ...runtimeNames({ ...CASE_CLUSTER, ...subject.population }.engines, subject.functions),
  ]),
  STORE_PROCESS,
  ...clientNames(subject),
];

export function risksOf(draw: Draw, subject: CombinedCase): Readonly<Record<string, FaultGenerator>> {
  const { engines: nodes } = { ...CASE_CLUSTER, ...subject.population };
  const engines = (): Selector =>
    several(
      draw,
      namesIn(subject).filter((name) => name.startsWith("engine-")),
    );
  // The log's generator crashes engines and their hosts, because it keeps those within the budget.
  const {
    engine: _engine,
    host: _host,
    ...ofRuntime
  } = runtimeRisks(draw, { ...subject, population: { nodes } });
  const toGateway = linkRisks(draw, () => ({ of: engines(), to: GATEWAY }));
  const timesOut = (subject.settings.callTimeoutNanos ?? CASE_SETTINGS.callTimeoutNanos) > 0;
  const withWorkflows = (weight: number): number => (hasWorkflows(subject) ? weight : 0);
  const store: Selector = { names: [STORE_PROCESS] };
  const workers: Selector = { part: "running worker", count: 1 };
  return {
    ...logRisks(draw, logCaseOf(subject), 0),
    ...Object.fromEntries(Object.entries(ofRuntime).map(([name, risk]) => [`runtime ${name}`, risk])),
    // The libraries must survive a crash or a pause between any two of their steps.
    crashWorker: { weight: 8, fault: () => ({ kind: "crash", of: workers }) },
    pauseWorker: { weight: 6, fault: () => ({ kind: "pause", of: workers }) },
    delayToGateway: {
      weight: 1,
      fault: () => ({
        kind: "link",
        of: engines(),
        to: GATEWAY,
        bothWays: draw.chance(0.5),
        rule: hold(draw),
      }),
    },
    lossToGateway: { weight: timesOut ? 2 : 0, fault: toGateway.loss },
    partitionFromGateway: {
      weight: timesOut ? 4 : 0,
      fault: () => ({
        kind: "partition",
        shape: draw.pick(["symmetric", "oneWay"] as const),
        of: engines(),
        from: GATEWAY,
      }),
    },
    // Writes then reach DynamoDB in another order than that of their records in the log.
    delayToStore: {
      weight: withWorkflows(30),
      fault: () => ({
        kind: "link",
        of: draw.chance(0.3) ? workers : { part: "processes" },
        to: store,
        rule: { extraLatency: { kind: "exponential", mean: draw.spread(2 * MILLISECOND, 40 * MILLISECOND) } },
      }),
    },
    pauseStore: { weight: withWorkflows(2), fault: () => ({ kind: "pause", of: store }) },
    resetStore: { weight: withWorkflows(3), fault: () => ({ kind: "reset", of: store }) },
  };
}

const hold = (draw: Draw) =>
  ({ extraLatency: { kind: "constant", value: draw.spread(200 * MICROSECOND, 20 * MILLISECOND) } }) as const;

/** The processes of the runtime that can crash at any time, because they hold nothing that must survive. */
const isStateless = ({ names, part, role }: Selector): boolean =>
  role === undefined &&
  (part === undefined
    ? names?.every((name) => name === "gateway" || name.startsWith("client-")) === true
    : /^(gateway|launcher|idle worker|running worker)/.test(part));

/** Whether the log stays within its fault budget, and DynamoDB keeps its data. */
export function survives(subject: CombinedCase): boolean {
  const { timed, repeated = [] } = subject.faults;
  const concernsLog = ({ fault }: { readonly fault: Fault }): boolean =>
    !(fault.kind === "crash" && fault.wholeHost !== true && isStateless(fault.of));
  const faults = planWith(subject.faults, timed.filter(concernsLog), repeated.filter(concernsLog));
  return isWithinBudget({ ...logCaseOf(subject), faults });
}
