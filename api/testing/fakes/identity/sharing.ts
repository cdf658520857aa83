/**
 * Decides whether a synchronous method can get a wrapper for a listener. If a test fails to remove a wrapper from a fake that all runs
 * share, that changes the later runs, and no repetition can correct it.
 */

import { EventEmitter } from "node:events";
import { holdsListeners, isCollection, isFunction, isObject, type Method } from "../shapes.ts";
import type { Destination } from "./callbacks.ts";
import { lacksInspector } from "./inspector.ts";
import { piecesOf } from "./method-source.ts";
import { type Reach, reachOf, type View } from "./reach.ts";

/** The work of one scan for a listener, which is nearly always close to its root. */
const BUDGET = 3_000;

/** Any two pieces of code can reach the internals of Node.js, which hold none of a fake's listeners. */
const isOfPlatform = (value: object): boolean =>
  value === process ||
  (isFunction(value) &&
    [EventEmitter.prototype, EventTarget.prototype].some((type) => Object.values(type).includes(value)));

/** The value of a variable that a closure cannot see. */
const HIDDEN = Symbol();

const hasParameter = (code: Method, name: string): boolean =>
  piecesOf(code)
    .parameters.split(",")
    .some((each) => each.trim() === name);

const isNodeEmitter = (value: unknown): boolean => isObject(value) && holdsListeners(value);

const mayHoldListeners = (value: unknown): boolean =>
  isCollection(value) || isNodeEmitter(value) || value instanceof EventTarget;

export class Sharing {
  private readonly body: unknown;
  private readonly handlers: readonly unknown[];
  private readonly view: View;
  /** The scan from the test's functions, which is the same for all listeners. */
  private knownFunctions: Reach | undefined;

  constructor(body: unknown, handlers: readonly unknown[], view: View) {
    this.body = body;
    this.handlers = handlers;
    this.view = {
      ...view,
      isClosed: (value) => view.isClosed(value) || isOfPlatform(value),
      // In `on(handler)`, the parameter hides an outer variable of that name.
      variable: (closure, name, value) =>
        hasParameter(closure, name) ? HIDDEN : view.variable(closure, name, value),
    };
  }

  /** Whether some code may compare a listener with the one that a fake stores. */
  isShared(listener: Method, { roots, added }: Destination): boolean {
    if (lacksInspector()) return true;
    // `SharedHolders` shows functions the original, so only a list that outlives the run is a risk.
    if (added) return this.mayOutliveRun(roots, added.create);
    const fake = reachOf([...roots], new Set([listener]), this.view, BUDGET);
    if (fake.found.size > 0 || this.mayBodyCompare(listener, fake, roots)) return true;
    if (hasDirectAccess(this.functions, fake, roots)) return true;
    // A listener that outlives the run may already be in a part of the fake that the scan has not reached.
    return !fake.isComplete && !roots.some(isNodeEmitter) && this.functions.visited.has(listener);
  }

  private get functions(): Reach {
    // A workflow keeps its code in the field `run`.
    return (this.knownFunctions ??= reachOf([...this.handlers], new Set(), this.view, Infinity, ["run"]));
  }

  private mayOutliveRun(roots: readonly unknown[], create: unknown): boolean {
    const scans = [this.functions, this.reachOfBody(), reachOf([create], new Set(), this.view, BUDGET)];
    return roots.some((root) => !isFunction(root) && scans.some(({ visited }) => visited.has(root)));
  }

  /** The scan stays out of the functions, whose names appear in the body's source, as in `cluster.call("consume")`. */
  reachOfBody(): Reach {
    const isClosed = (value: object): boolean => this.view.isClosed(value) || this.handlers.includes(value);
    return reachOf([this.body], new Set(), { ...this.view, isClosed }, BUDGET);
  }

  private mayBodyCompare(listener: Method, fake: Reach, roots: readonly unknown[]): boolean {
    const body = this.reachOfBody();
    return body.visited.has(listener) && hasDirectAccess(body, fake, roots);
  }
}

/** Whether the scanned code can use the place in which a fake may store a listener, without going through a stand-in. */
function hasDirectAccess(code: Reach, fake: Reach, roots: readonly unknown[]): boolean {
  const objects = [
    ...roots.filter((each) => isObject(each) && !isFunction(each)),
    ...[...fake.visited].filter(mayHoldListeners),
  ];
  const emptyVariables = new Set(
    fake.variables.flatMap(({ name, value }) => ((value ?? null) === null ? name : [])),
  );
  return (
    objects.some((each) => code.visited.has(each)) ||
    code.variables.some(({ name }) => emptyVariables.has(name))
  );
}
