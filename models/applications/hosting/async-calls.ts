/** Counts the asynchronous calls that a crash destroys, because no process is left that could count them. */

import type { Address } from "../../../sim/machine.ts";
import type { Simulation } from "../../../sim/simulation.ts";
import { asyncCounter } from "../../system/run/call-counters.ts";

/** `openIn` returns the callee of each asynchronous call that a process has accepted and not yet counted. */
export function countLostAsyncCalls<State>(
  simulation: Simulation,
  holders: readonly Address[],
  openIn: (state: State) => readonly string[],
): void {
  simulation.followLifecycle((_event, _addresses, lastStates) => {
    for (const address of holders.filter((each) => lastStates.has(each))) {
      for (const callee of openIn(lastStates.get(address) as State))
        simulation.recorder.count(asyncCounter("lost", callee), 1);
    }
  });
}
