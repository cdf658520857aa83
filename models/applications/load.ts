/** When the clients of an application send their requests. */

import type { ClosedLoop, ConnectionArrival } from "../system/arrivals.ts";

export type Load =
  | (ClosedLoop & {
      /** `go` models a generator that uses CPU time and receives responses in two parts (go-generator.ts). */
      readonly generator?: "ideal" | "go";
    })
  | ConnectionArrival;
