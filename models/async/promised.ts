/** Turns an API of generators into one of promises. */

import type { FunctionSteps } from "../functions/requests.ts";
import type { Outcome } from "../system/operations/trace.ts";
import { isInterface, isLocating, isSteps } from "../system/user-code/missing-yield.ts";
import { atSite, captureSite, type Site } from "../system/user-code/source-line.ts";
import { isMisuse, userCodeError } from "../system/user-code/user-code-error.ts";
import { type Activation, awaiting } from "./activation.ts";

/** Decides when an operation starts. It must call `start` once; `start` calls `done` when the operation has ended. */
export type Scheduler = (start: (done: () => void) => void) => void;

const IMMEDIATELY: Scheduler = (start) => start(() => {});

type Method = (...given: unknown[]) => unknown;

/** The methods that return a handle without a request. */
const SYNCHRONOUS = ["openObjects", "openMongodb"];

/** Stands for a stack trace, which would cost as much as the rest of an operation. */
const NO_SITE: Site = {};

/** Wraps each method of an API, and of the handles that it returns or passes to a callback. */
export function promised<Api>(activation: Activation, api: object, prefix = "", schedule = IMMEDIATELY): Api {
  const wrapped: Record<string, unknown> = {};
  for (const [name, each] of Object.entries(api))
    wrapped[name] =
      typeof each === "function" ? operationOf(activation, prefix + name, each, schedule) : each;
  return wrapped as Api;
}

function operationOf(activation: Activation, name: string, method: Method, schedule: Scheduler): Method {
  const { scope, relays } = activation;
  const asHandle = (value: unknown): unknown => (isInterface(value) ? promised(activation, value) : value);
  const asArgument = (value: unknown): unknown => {
    if (value instanceof Promise) throw userCodeError(`${name}(...) got a promise; add the missing "await"`);
    if (typeof value !== "function") return value;
    return (...given: unknown[]) => awaiting(() => value(...given.map(asHandle)));
  };
  /** An error that the library has created would otherwise point only at the library. */
  const located = (error: unknown, site: Site, hasCallback: boolean): unknown => {
    if (error instanceof Error && site !== NO_SITE && !hasCallback) atSite(error, site);
    if (isMisuse(error)) scope.fail(error);
    return error;
  };
  return function operation(...given): unknown {
    const site = isLocating() ? captureSite() : NO_SITE;
    const relay = relays.size === 0 ? undefined : [...relays].find((each) => each.accepts());
    if (relay !== undefined && !SYNCHRONOUS.includes(name)) return relay.run(() => operation(...given));
    if (relay === undefined && !scope.admits(name)) return new Promise(() => {});
    let result: unknown;
    try {
      result = method(...given.map(asArgument));
    } catch (error) {
      throw located(error, site, false);
    }
    if (!isSteps(result)) return asHandle(result);
    const hasCallback = given.some((each) => typeof each === "function");
    return scope.promise(name, site, (settle) =>
      schedule((done) =>
        activation.drive(result as FunctionSteps<unknown>, (outcome: Outcome) => {
          if ("error" in outcome) settle({ error: located(outcome.error, site, hasCallback) });
          else settle({ value: hasCallback ? outcome.value : asHandle(outcome.value) });
          done();
        }),
      ),
    );
  };
}
