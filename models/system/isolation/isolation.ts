/**
 * Keeps the processes and disks of a user's system from sharing objects (docs/guides/fuzzing.md, "Shared
 * objects").
 *
 * A run first passes references, and watches every object that a process sends, stores, reads or is configured
 * with. If none changes, copies would have given the same run, and objects keep their identity. Otherwise the
 * run is abandoned and repeated with copies.
 */

import type { AnyMachine } from "../../../sim/processes/interpreter.ts";
import { ContractError } from "../../../sim/processes/step-errors.ts";
import { type Change, ChangeDetector, type Origin } from "../../../sim/structures/change-detector.ts";
import { pathTo } from "../../../sim/structures/find-value.ts";
import { typeOf } from "../../../sim/structures/plain-data.ts";
import type { AnyDefinition } from "../definition.ts";
import { warnOnce } from "../user-code/warn-once.ts";
import { detachedCopy, hasHiddenState } from "./detached-copy.ts";
import { IsolatedEffects } from "./isolated-effects.ts";

interface Crossing extends Origin {
  readonly process: string;
}

/** Abandons a run by reference. It is a `ContractError` so that no check reports it as a failure. */
class NeedsCopies extends ContractError {}

/** An object is checked 1, 4, 16 and so on steps after it was shared, because a change may be undone later. */
const AGE_FACTOR = 4;

export class Isolation {
  private readonly copies: boolean;
  private readonly watchesMessages: boolean;
  /** The callbacks of a system may read what its processes write to a configuration, so that stays shared. */
  private readonly sharesConfigs: boolean;
  /** The objects that are shared. With copies, they are only those that cannot be copied. */
  private readonly shared: ChangeDetector<Crossing>;
  /** The parts of configurations that stay shared even if they change. */
  private readonly configs = new ChangeDetector<Crossing>();
  /** By step: the number of shared objects when it began. */
  private readonly sizes: number[] = [0];

  constructor({ check, hasSettled }: AnyDefinition, copies: boolean, watchesMessages = true) {
    this.watchesMessages = watchesMessages;
    this.copies = copies;
    this.sharesConfigs = check !== undefined || hasSettled !== undefined;
    this.shared = new ChangeDetector(warnOfHiddenState);
  }

  /** Returns a machine whose inputs and outputs pass through this isolation. */
  isolate(machine: AnyMachine, process: string): AnyMachine {
    const out = new IsolatedEffects((value, name) => this.pass(value, { name, process }));
    return {
      start: (config, effects) => {
        const state: unknown = machine.start(this.configFor(config, process), out.over(effects));
        this.endStep();
        return state;
      },
      receive: (state, from, message, effects) => {
        // A duplicated message is one object, so each delivery needs its own copy.
        const own = this.copies ? this.pass(message, { name: "message", process }) : message;
        const result = machine.receive(state, from, own, out.over(effects));
        this.endStep();
        return result;
      },
      timeout: (state, timer, effects) => {
        const result = machine.timeout(state, timer, out.over(effects));
        this.endStep();
        return result;
      },
    };
  }

  /** Call it when the run has ended, in whatever way. It throws if the run's result does not count. */
  finish(): void {
    this.react(this.shared.findChange());
    const change = this.configs.findChange();
    if (change !== undefined)
      warnOfConfig(change, "Other processes and later incarnations can see the change.");
  }

  private pass<T>(value: T, crossing: Crossing, detector: ChangeDetector<Crossing> = this.shared): T {
    if (typeof value !== "object" || value === null) return value;
    if (this.copies) return detachedCopy(value, (part) => detector.add(value, crossing, part));
    if (this.watchesMessages || crossing.name !== "message") this.shared.addQuickly(value, crossing);
    return value;
  }

  private configFor(config: unknown, process: string): unknown {
    const crossing = { name: CONFIG, process };
    if (!this.sharesConfigs) return this.pass(config, crossing, this.configs);
    this.configs.add(config, crossing);
    return config;
  }

  private endStep(): void {
    const { shared, sizes } = this;
    const steps = sizes.push(shared.size) - 1;
    for (let age = 1; age <= steps; age *= AGE_FACTOR)
      this.react(shared.findChange(sizes[steps - age], sizes[steps - age + 1]));
  }

  private react(change: Change<Crossing> | undefined): void {
    if (change === undefined) return;
    const { origin, path } = change;
    if (this.copies)
      throw new ContractError(
        `processes and disks must share nothing, but ${path} of ${origin.process} changed after it was sent, stored or read. It cannot be copied, because it has private fields or functions, or is of a built-in class. Use plain data`,
      );
    if (origin.name === CONFIG) warnOfConfig(change, "Each start therefore gets its own copy.");
    this.shared.undoChanges();
    throw new NeedsCopies("a shared object has changed");
  }
}

const CONFIG = "config";

const warnOfConfig = ({ origin, path }: Change<Crossing>, consequence: string): void =>
  warnOnce(
    `config ${consequence}`,
    () => `a step changes ${path} of ${origin.process}. ${consequence} Copy it in start().`,
  );

function warnOfHiddenState(value: unknown, root: unknown, { name, process }: Crossing): void {
  if (name === CONFIG || !hasHiddenState(value)) return;
  warnOnce(
    "hidden state",
    () =>
      `${pathTo(value, root, name)} of ${process} is ${typeOf(value)}, whose contents bokisim cannot see or copy. If it changes, processes share memory, and a pass proves nothing.`,
  );
}

interface RunOptions {
  /** Needed if the run has observers that must see only one execution. It runs the same case without them. */
  readonly rehearse?: ((isolation: Isolation) => unknown) | undefined;
  /** A run whose verdict does not count need not watch messages, which takes most of the time. */
  readonly isTrial?: boolean;
}

/**
 * Runs a system by reference, and again with copies if a shared object changes. `run` must call
 * `Isolation.finish`. Built-in systems are not isolated, because their tests run them in checked mode.
 */
export function runIsolated<Result>(
  system: AnyDefinition | undefined,
  run: (isolation: Isolation | undefined) => Result,
  { rehearse, isTrial = false }: RunOptions = {},
): Result {
  if (system?.isUserDefined !== true) return run(undefined);
  try {
    rehearse?.(new Isolation(system, false));
    return run(new Isolation(system, false, !isTrial));
  } catch (error) {
    if (!(error instanceof NeedsCopies)) throw error;
    return run(new Isolation(system, true));
  }
}
