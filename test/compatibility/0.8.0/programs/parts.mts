/** Unit tests that call the parts of a system with hand-built arguments. */

import { MODELS, type Model, type Operation as Call } from "bokisim/histories";
import { type ClientArgs, type Deployment, defineSystem, type Operation, ok, type WatchedRun } from "bokisim/system";

const locate: Operation<number> = {
  says: "Returns the address of the server.",
  input: ({ places }) => places,
  *run({ places }) {
    return ok(places);
  },
};
const system = defineSystem({
  name: "parts",
  summary: "One server",
  settings: {},
  build: () => 7,
  operations: { locate },
  promises: { quiet: "nothing happens" },
  check: ({ broken }) => ({ finish: () => broken("quiet", "something happened") }),
  hasSettled: ({ places }) => places === 7,
  mutations: { old: { says: "Breaks a promise that was removed.", breaks: ["retired"] } },
});

class FakeDeployment implements Deployment<object> {
  settings = {};
  mutation = undefined;
  add = () => 0;
}
const client: ClientArgs<number> = { places: system.build(new FakeDeployment()), id: 1, input: undefined };
const view = { settings: {}, places: 7, stateOf: () => undefined };
const run: WatchedRun<object, number> = { ...view, broken: (name) => console.log(name) };
system.check!(run).finish!([], 0);
console.log(system.hasSettled!(view), locate.run(client).next().done, locate.input!({ id: 1, choose: () => 0, places: 7 }));

const says: string = locate.says;
const reads = (model: Model<unknown>, calls: Call[]): Call[] => calls.filter((call) => model.isReadOnly(call));
console.log(says.length > 0, reads(MODELS.register, []).length);
