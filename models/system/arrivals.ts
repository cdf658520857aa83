/** When clients start their operations. */

import type { Distribution } from "../../sim/random/distribution.ts";
import type { Nanos } from "../../sim/units.ts";

/** When a client acts. */
export type Arrival =
  /** `clients` long function calls, each: operation, wait for `think`, next operation. */
  | { readonly kind: "closedLoop"; readonly clients: number; readonly think: Distribution }
  /**
   * `clients` long function calls, each begins an operation every `intervalNanos`, or at once when the last took longer. `together`: those
   * on one host do so at the same moment (docs/models/boki.md, "Workloads").
   */
  | {
      readonly kind: "paced";
      readonly clients: number;
      readonly intervalNanos: Nanos;
      readonly together?: boolean;
    }
  /** Each operation is an external call of its own; gaps are exponential. */
  | { readonly kind: "poisson"; readonly perSecond: number }
  | { readonly kind: "constantRate"; readonly perSecond: number }
  /**
   * The load generator of the authors (a modified wrk2): `connections` over `threads`, each connection with one request
   * outstanding and a fixed timetable; a late connection catches up at 1.2 times its pace.
   */
  | {
      readonly kind: "timetable";
      readonly perSecond: number;
      readonly connections: number;
      readonly threads: number;
    };
