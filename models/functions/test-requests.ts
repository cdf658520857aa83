/** The requests that only the cluster of a test answers. They are not part of the public `FunctionRequest`. */

import type { Nanos } from "../../sim/units.ts";
import type { Reply } from "../boki/client/log-api.ts";
import type { FunctionSteps } from "./requests.ts";

/** Returns the reply of an external service, or else the time after which to look again. */
export type PendingReply = () => Reply | Nanos;

export type TestRequest =
  /** A call of a method of `external(...)`. The fake runs outside the simulated processes. */
  | { readonly op: "external"; readonly name: string; send(afterNanos: Nanos): PendingReply }
  /** See `TestHooks.isLost`. */
  | { readonly op: "isLost"; readonly instance: number; readonly request: number };

export function* askTest(request: TestRequest): FunctionSteps<Reply> {
  return (yield request as never) as Reply;
}
