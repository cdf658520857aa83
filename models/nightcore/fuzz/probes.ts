/** The new requests with which the recovery check tests a runtime. */

import type { Simulation } from "../../../sim/simulation.ts";
import { clientsOf, fire } from "../../applications/client/control.ts";
import { isWorkload, NOTHING } from "../../applications/client/state.ts";
import type { Goal } from "../../system/fuzz/recovery.ts";
import { ALL_REQUESTS } from "../../system/run/operation-names.ts";

/** Requires one more request of each load to succeed. `value` is passed to the function. */
export const requestGoals = (simulation: Simulation, value?: object): Goal[] =>
  clientsOf(simulation)
    .filter(([, { config }]) => isWorkload(config))
    .map(([address, state]) => ({
      rule: "recovery",
      probe: {
        operations: [ALL_REQUESTS],
        send() {
          if (value !== undefined) state.memory = value;
          fire(simulation, address, { kind: "probe", index: state.config.application.mix.indexOf(1) });
        },
        isPending: () => state.connections.some(({ request }) => request !== NOTHING),
      },
    }));
