/** Reads the members that 0.8.0 lacks, through annotated and structural parameters, and runs property tests. */

import { explore, FuzzFailure, fuzz } from "bokisim";
import { type ClientArgs, type Deployment, defineSystem, type Operation, ok, type WatchedRun } from "bokisim/system";
import commit from "./commit.mts";

const addressOf = ({ topology }: ClientArgs<number>): number => topology + 1;
const namesOf = ({ topology }: ClientArgs<{ names: string[] }>): string[] => topology.names.map((name) => name);
const topologyOf = <Topology,>(run: WatchedRun<object, Topology>): Topology => run.topology;
const declare = (deployment: Deployment<object>): void => deployment.addDynamicRole("leader", () => []);
const complain = (run: WatchedRun<object, number>): void => run.reportViolation("quiet", run.nameOf(run.topology));
const structural = (argument: { readonly topology: number }): number => argument.topology;

const locate: Operation<number> = {
  description: "Returns the next address.",
  *run(client) {
    return ok(addressOf(client));
  },
};
export const system = defineSystem({
  name: "parts",
  summary: "One server",
  settings: {},
  build(deployment) {
    declare(deployment);
    return 7;
  },
  operations: {
    locate,
    inline: {
      description: "Returns the address.",
      *run(client) {
        return ok(structural(client));
      },
    },
  },
  invariants: { quiet: "nothing happens" },
  check: (run) => ({ finish: () => complain(run) }),
  hasSettled: (run) => structural(run) === 7,
});
console.log(locate.run({ topology: 7, places: 7, id: 1, input: 0 }).next().done, typeof namesOf, typeof topologyOf);

try {
  fuzz(commit, { runs: 500, shrink: 1, out: false });
} catch (error) {
  console.log(error instanceof FuzzFailure && error.invariant);
}
console.log(explore("abd", { clients: 1 }).outcome);
