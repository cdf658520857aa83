/** What an operation, or a role that is written like one, can be given at once: it has to wait for nothing. */

import type { Effects } from "../../sim/machine.ts";
import type { ClientRequest } from "./requests.ts";
import { notARequest } from "./user-code-error.ts";

type AtOnce = Exclude<ClientRequest, { readonly kind: "ask" | "pause" }>;

/** `who`: whose request it is, for who has made a slip. */
export function answerAtOnce(
  request: AtOnce,
  state: { memory: unknown },
  out: Pick<Effects, "now" | "choose" | "sample">,
  who: string,
): unknown {
  switch (request?.kind) {
    case "clock":
      return out.now;
    case "choose":
      return out.choose(request.options);
    case "sample":
      return out.sample(request.distribution);
    case "recall":
      return state.memory;
    case "remember":
      state.memory = request.value;
      return undefined;
    default:
      throw notARequest(who);
  }
}
