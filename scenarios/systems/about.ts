/** What experiments want to know of a scenario, whichever system it is of. */

import { suggestion } from "../format/problems.ts";
import type { AnyScenario } from "../format/scenario.ts";
import type { Answers, AnyLoad, StationKind } from "./answers.ts";
import { aboutLog } from "./boki/answers.ts";
import type { Constant } from "./constants.ts";
import { aboutDefined } from "./defined/answers.ts";
import { aboutRuntime } from "./runtime/answers.ts";

const ABOUT = { log: aboutLog, runtime: aboutRuntime, defined: aboutDefined };

const about = ({ kind }: AnyScenario): Answers<AnyScenario> => ABOUT[kind] as Answers<AnyScenario>;

/** The loads that an operation is part of. */
export const loadsOf = (scenario: AnyScenario, operation: string): readonly AnyLoad[] =>
  about(scenario).loadsOf(scenario, operation);

/** What the requests of a load are measured as, where functions measure other things while they run; else empty. */
export const requestsOf = (scenario: AnyScenario, load: AnyLoad): readonly string[] =>
  about(scenario).requestsOf?.(scenario, load) ?? [];

/** Operations by which one counts what was asked for and answered: together they are all that does not wait for answers. */
export const countedIn = (scenario: AnyScenario): readonly string[] => about(scenario).countedIn(scenario);

/** Whether `check: on` has anything to check. */
export const hasInvariants = (scenario: AnyScenario): boolean =>
  about(scenario).hasInvariants?.(scenario) ?? true;

/** Constants of its machines that may matter in it. */
export const constantsOf = (scenario: AnyScenario): readonly Constant[] =>
  about(scenario).constantsOf(scenario);

/** Undefined: only a run can tell. */
export const knownOperations = (scenario: AnyScenario): readonly string[] | undefined =>
  about(scenario).operationsOf(scenario);

/** What is wrong with the name of an operation, in words; undefined: nothing that can be known before anything has run. */
export function operationMissing(scenarios: readonly AnyScenario[], operation: string): string | undefined {
  const known = scenarios.map(knownOperations);
  if (known.some((each) => each === undefined || each.includes(operation))) return undefined;
  const names = [...new Set(known.flatMap((each) => each ?? []))];
  return `there is no operation "${operation}"${suggestion(operation, names, "there are")}`;
}

/** What has to be known of a station that is full. */
interface Full {
  readonly role: string;
  readonly kind: StationKind;
}

/** A field of a scenario, as `--set` takes it, and twice as much of it. */
export interface MoreRoom {
  readonly path: string;
  readonly from: number;
  readonly to: number;
}

/** What may help where this station is full, or none is; the most direct first. Empty: no field of the scenario does. */
export function moreRoomFor(station: Full | null, scenario: AnyScenario): MoreRoom[] {
  const { roomFor, roomOtherwise } = about(scenario);
  const paths = station === null ? roomOtherwise : (roomFor[station.kind][station.role] ?? []);
  return paths.flatMap((path) => {
    const from = path
      .split(".")
      .reduce<unknown>((at, step) => (at as Partial<Record<string, unknown>>)?.[step], scenario.written);
    return typeof from === "number" ? [{ path, from, to: 2 * from }] : [];
  });
}
