/** The requests that only the cluster of a test answers. They are not part of the public `FunctionRequest`. */

import type { Nanos } from "../../sim/units.ts";
import type { Reply } from "../boki/client/log-api.ts";
import type { FunctionRequest, FunctionSteps } from "./requests.ts";

/** Returns the reply of an external service, or else the time after which to look again. */
export type PendingReply = () => Reply | Nanos;

export interface ExternalTarget {
  /** The name that was given to `external`. */
  readonly service: string;
  /** For example `stripe.charges.create`. */
  readonly name: string;
  /** See `IssuedRequest`. */
  readonly isIndirect: boolean;
  readonly isOrdered: boolean;
}

/** A call of a method of `external(...)`. The fake runs outside the simulated processes. */
export interface ExternalRequest extends ExternalTarget {
  readonly op: "external";
  send(afterNanos: Nanos): PendingReply;
  /** Announces that a fault or a delay holds the request for this time before it is sent. */
  hold(nanos: Nanos): void;
  /** Announces that a fault prevents the request from being sent. */
  drop(): void;
}

export type TestRequest =
  | ExternalRequest
  /** See `TestHooks.isLost`. */
  | { readonly op: "isLost"; readonly instance: number; readonly request: number };

export function* askTest(request: TestRequest): FunctionSteps<Reply> {
  return (yield request as never) as Reply;
}

/** Returns the name of the external service or the store that a request goes to, if it goes to one. */
export const serviceOf = (request: FunctionRequest | TestRequest): string | undefined =>
  request.op === "external" ? request.service : request.op === "store" ? request.store : undefined;
