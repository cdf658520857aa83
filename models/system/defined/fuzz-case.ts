/** The fuzz cases of a `defineSystem` value. */

import type { Distribution } from "../../../sim/random/distribution.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { Case } from "../fuzz/case.ts";

/** An operation that a client begins. */
export interface CaseOperation {
  /** Clients are numbered from 1: `client-1`. */
  readonly client: number;
  readonly atNanos: Nanos;
  readonly operation: string;
}

export interface DefinedCase extends Case {
  readonly settings: Readonly<Record<string, unknown>>;
  readonly network: { readonly latency?: Distribution };
  readonly requests: readonly CaseOperation[];
}
