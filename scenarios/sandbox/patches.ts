/** Replaces members of global objects and built-in modules, and restores them exactly. */

import { syncBuiltinESMExports } from "node:module";
import { runningScope, type Scope } from "../../models/async/scope.ts";

// biome-ignore lint/suspicious/noExplicitAny: the replaced functions have all kinds of signature.
export type AnyFunction = (...given: any[]) => unknown;

/** A built-in module: its CommonJS exports, and its bindings as an ES module. */
export type Builtin = readonly [exports: object, bindings: object];

export type Simulated = (scope: Scope, given: Parameters<AnyFunction>, real: AnyFunction) => unknown;

export class Patches {
  private readonly undo: (() => void)[] = [];

  set(owner: object, name: string, value: unknown): void {
    this.define(owner, name, { value, writable: true });
  }

  define(owner: object, name: PropertyKey, member: PropertyDescriptor): void {
    const before = Object.getOwnPropertyDescriptor(owner, name);
    Object.defineProperty(owner, name, {
      ...member,
      configurable: true,
      enumerable: before?.enumerable ?? false,
    });
    this.undo.push(() => {
      if (before === undefined) Reflect.deleteProperty(owner, name);
      else Object.defineProperty(owner, name, before);
    });
  }

  /** Replaces a function for simulated code. Other code, such as bokisim's own, still gets the real one. */
  simulate(owner: object, name: string, simulated: Simulated): void {
    const real = (owner as Record<string, AnyFunction>)[name]!;
    function replacement(this: unknown, ...given: unknown[]): unknown {
      const scope = runningScope();
      const self = this ?? owner;
      return scope === undefined
        ? real.apply(self, given)
        : simulated(scope, given, (...its) => real.apply(self, its));
    }
    // Keeps members such as `process.hrtime.bigint` and the hook of `util.promisify`.
    this.set(owner, name, Object.setPrototypeOf(replacement, real));
  }

  /** Like `simulate`, but keeps a test's mock of the function, whether the test installs it before the run or during it. */
  simulateUnlessMocked(owner: object, name: string, original: unknown, simulated: Simulated): void {
    if (Reflect.get(owner, name) !== original) return;
    this.simulate(owner, name, simulated);
    const [replacement, undo] = [Reflect.get(owner, name), this.undo.pop()!];
    this.undo.push(() => Reflect.get(owner, name) === replacement && undo());
  }

  /**
   * Makes `import { name }` of these modules see their current members. The bindings get their old values back,
   * which differ from the members while a test uses fake timers.
   */
  syncImports(modules: readonly Builtin[], names: readonly string[]): void {
    const before = modules.map(([exports, bindings]) => ({
      exports,
      bindings: { ...pick(bindings, names) },
    }));
    syncBuiltinESMExports();
    this.undo.unshift(() => {
      const temporary = new Patches();
      for (const { exports, bindings } of before)
        for (const [name, value] of Object.entries(bindings)) temporary.set(exports, name, value);
      syncBuiltinESMExports();
      temporary.restore();
    });
  }

  restore(): void {
    for (const undo of this.undo.splice(0).reverse()) undo();
  }
}

const pick = (object: object, names: readonly string[]): Record<string, unknown> =>
  Object.fromEntries(names.filter((name) => name in object).map((name) => [name, Reflect.get(object, name)]));
