/** Records how long the cluster makes a test's body wait, so that another run can wait as long. */

import type { Nanos } from "../../sim/units.ts";

/** The end of each wait by its name, such as `settle 1`. */
export type WaitEnds = ReadonlyMap<string, Nanos>;

export class Waits {
  readonly ends: Map<string, Nanos> = new Map();
  private readonly earliest: WaitEnds | undefined;

  constructor(earliest: WaitEnds | undefined) {
    this.earliest = earliest;
  }

  /** Records that a wait can end at this time, and returns the time at which it does. */
  end(name: string, nanos: Nanos): Nanos {
    this.ends.set(name, nanos);
    return Math.max(nanos, this.earliest?.get(name) ?? 0);
  }
}
