/**
 * What a system adds to cases: which requests its clients make, what a campaign draws for it, how far faults may go, and how a deployment is built
 * and watched. All the rest is the same for every system.
 */

import type { z } from "zod";
import type { Bug } from "../../models/system/bugs.ts";
import type { Case, Given } from "../../models/system/fuzz/case.ts";
import type { Draw } from "../../models/system/fuzz/draw.ts";
import type { Risk } from "../../models/system/fuzz/draw-faults.ts";
import type { Happening } from "../../models/system/fuzz/happening.ts";
import type { Ended } from "../../models/system/fuzz/verdict.ts";
import type { Phases } from "../../models/system/phases.ts";
import type { FaultPeriod, FaultPlan } from "../../sim/faults/fault.ts";
import type { Address } from "../../sim/machine.ts";
import type { HistoryEvent } from "../../sim/metrics/recorder.ts";
import type { Violation } from "../../sim/metrics/violations.ts";
import type { Simulation } from "../../sim/simulation.ts";
import type { Nanos } from "../../sim/units.ts";
import type { Path } from "../format/files/source.ts";
import type { AnyScenario } from "../format/scenario.ts";
import type { Layout } from "./layouts/layout.ts";

export interface CaseSystem<Subject extends Case = Case> extends Simpler<Subject> {
  /** A case of nothing: what files leave out. */
  readonly empty: Subject;
  /** `population`, `settings`, `network` and `requests` in a file, and what only cases of this system have. */
  readonly fields: Readonly<Record<string, z.ZodType>>;
  /** The first thing that is wrong between fields that are right by themselves. */
  mistakeIn(subject: Subject): Mistake | undefined;
  /** Its cases in files that say no format. */
  readonly firstLayout: Layout;
  /** By the names that a case has for them; some also have a number. */
  readonly bugs: Readonly<Record<string, Bug & { readonly number?: number }>>;
  /** Of a released program, each of them a switch: `defects` of a campaign's `given` and of cases has their names. */
  readonly defects?: Readonly<Record<string, Bug & { readonly name: string }>>;
  /** What cases are given that are to be as released; undefined: there is no release beside what was designed. */
  readonly published?: Given;
  /** What must hold in every run, by the names of failures. */
  readonly promises: Readonly<Record<string, string>>;
  /** The promise that is broken where something never ends. `alone`: only where no other is, which would explain it. Undefined: checks see to that. */
  readonly endless?: { readonly name: string; readonly alone: boolean };
  /** Situations that a campaign has to reach, or it has shown little; by name, what each means. */
  readonly marks: Readonly<Record<string, string>>;
  /** What people compare cases by, besides faults. */
  sizeOf(subject: Subject): Readonly<Record<string, number>>;
  /** When the deployment is up. */
  startUpOf(subject: Subject): Nanos;
  readonly phases: Phases;
  /** A hash of the program that describes the system; undefined: it ships. */
  readonly program?: () => string | undefined;

  /** What a campaign takes from a scenario of the system; undefined: it draws everything. */
  givenBy?(scenario: AnyScenario): Given;
  /** Draws its own parts of a case: processes, settings, delays, requests. */
  draw(drawing: Drawing): Partial<Subject>;
  /** Whether requests fill the time that is drawn for them; else they take theirs. */
  readonly fillsSpan?: boolean;
  /** What may go wrong in a case, by name, drawn from what is given. */
  risks(draw: Draw, subject: Subject): Readonly<Record<string, Risk>>;
  /** Of those that crash, some that never come back; default: none. */
  lose?(draw: Draw, subject: Subject, faults: FaultPlan): readonly string[];

  deploy(subject: Subject, run: RunOfCase): Deployed;
  /** How long a request goes on asking; default: it asks once. */
  lengthOf?(request: Subject["requests"][number]): Nanos;
  /** Whether no more goes wrong than the system promises to survive; default: always. */
  survives?(subject: Subject): boolean;
  /** What is no failure where more goes wrong than that: to stop, and to say that something is lost. */
  readonly clearLoss?: ReadonlySet<string>;

  /** An operation in words of its own, of which `undefined` is not told; default: its name, input and output. */
  told?(begun: HistoryEvent, ended: HistoryEvent | undefined): Pick<Happening, "what" | "result"> | undefined;
  /** What happened besides operations and faults. */
  ordersIn?(subject: Subject): readonly Happening[];
}

/** What a system is told of a case that it draws its own parts of. */
export interface Drawing {
  streamOf(part: string): Draw;
  /** Within which about everything happens. */
  readonly spanNanos: Nanos;
  /** Whether anything will go wrong. */
  readonly isFaulty: boolean;
  readonly calm: boolean;
  readonly costs: boolean;
  readonly given: Given;
}

/** A method, so that what a system has for its own cases is taken for cases of all. */
interface Simplify<Subject> {
  values(value: never, of: Subject): readonly unknown[];
}

/** What shrinking (shrink.ts) has to know of a system. */
export interface Simpler<Subject extends Case = Case> {
  /** How many there are of each kind of process, and how many there must be. */
  readonly population: Readonly<Record<string, { readonly usual: number; readonly least: number }>>;
  /** Lists that can be shorter, the most important first; default: the requests. */
  readonly lists?: readonly string[];
  /** By the names of fields in lists and settings: simpler values to try in the place of one. */
  readonly simpler: Readonly<Record<string, Simplify<Subject>["values"]>>;
  /** Processes that faults may name. */
  namesIn(subject: Subject): readonly string[];
  /** Mends what no longer fits where something was left out; undefined: it cannot be left out. */
  mended?(subject: Subject, before: Subject): Subject | undefined;
}

export interface Mistake {
  /** Within the case. */
  readonly path: Path;
  readonly message: string;
}

/** What building a deployment is told of the run that it is for. */
export interface RunOfCase {
  /** When everything is whole and asked for. */
  readonly wholeNanos: Nanos;
  /** Whether what clients saw is wanted. */
  readonly history: boolean;
  /** The faults that have happened so far. */
  periods(): readonly FaultPeriod[];
  /** Says that a promise is broken. */
  fail(name: string, nowNanos: Nanos, message: string): void;
}

export interface Deployed {
  readonly simulation: Simulation;
  /** The processes that play a part now, for faults. */
  resolve(part: string): readonly Address[];
  readonly checks: {
    readonly violations: readonly Violation[];
    readonly counts: ReadonlyMap<string, number>;
    finish(nowNanos: Nanos): void;
  };
  /** Everything must have ended so long after everything was whole. */
  readonly settleNanos: Nanos;
  /** Whether it has; default: when no operation of a client is open that is still there. */
  hasSettled?(): boolean;
  /** How soon after it was looked at is it looked at again; default: a quarter later each time. */
  readonly lookNanos?: Nanos;
  /** Until when the run goes on after it has; default: no longer. */
  lastNanos?(settledNanos: Nanos): Nanos;
  /** Marks that were reached, with how often. */
  marks(periods: readonly FaultPeriod[], requests: Ended): Readonly<Record<string, number>>;
}
