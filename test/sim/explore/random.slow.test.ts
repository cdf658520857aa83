/** The search, its reductions and the reference explorer agree on randomly generated systems. */

import { expect, test } from "vitest";
import { defineSystem } from "../../../models/system/definition.ts";
import { always, eventually } from "../../../models/system/invariant-forms.ts";
import { ask, ok, replyTo, unknown } from "../../../models/system/requests.ts";
import { streamFor } from "../../../sim/random/streams.ts";
import { exploreAndCompare } from "./compare.ts";

const MODES = 3;
/** The number of steps after its start in which a process has an effect, so that the states are finite. */
const FUEL = 2;
const INPUTS = ["start", "a", "b", "call", "closed", "prompt", "timeout", "synced"];

const EFFECTS = {
  sendA: (out, peers) => peers.map((to) => out.send(to, { kind: "a" })),
  sendB: (out, peers) => peers.map((to) => out.send(to, { kind: "b" })),
  prompt: (out) => out.setTimer("prompt", 0),
  timeout: (out) => out.setTimer("timeout", 1_000),
  cancel: (out) => out.cancelTimer("timeout"),
  watch: (out, peers) => peers.map((peer) => out.watch(peer)),
  put: (out, _peers, mode) => out.put("mode", 0, mode, 1),
  sync: (out) => out.sync("synced"),
};

/** A machine that looks up its next mode and its effect in a random table. It ignores the other inputs. */
function randomMachine(random) {
  const pick = (options) => options[random.below(options.length)];
  const rule = () => ({
    modes: [random.below(MODES), random.below(MODES)],
    effect: pick(Object.values(EFFECTS)),
  });
  const table = Array.from({ length: MODES }, () =>
    Object.fromEntries(INPUTS.flatMap((input) => (random.below(4) === 0 ? [] : [[input, rule()]]))),
  );
  const isChoosing = random.below(4) === 0;
  function step(state, input, out) {
    const found = table[state.mode][input];
    if (found === undefined || state.fuel === 0) return;
    state.fuel--;
    state.mode = found.modes[isChoosing ? out.choose(2) : 0];
    found.effect(out, state.peers, state.mode);
  }
  return {
    start(peers, out) {
      const state = { peers, mode: out.get("mode", 0) ?? 0, fuel: FUEL + 1 };
      step(state, "start", out);
      return state;
    },
    receive(state, from, message, out) {
      if (message.kind === "call") out.send(from, replyTo(message, { kind: "done" }));
      step(state, message.kind, out);
    },
    timeout: step,
  };
}

/** A hub and two interchangeable spokes, with an invariant that rules out one combination of modes. */
function randomExploration(seed: number) {
  const random = streamFor(seed, "system");
  const roles = { hub: randomMachine(random), spoke: randomMachine(random) };
  const [hubMode, spokeMode, spokes] = [random.below(MODES), random.below(MODES), 1 + random.below(2)];
  const property = [always, eventually][random.below(2)](
    "a combination of modes does not occur",
    roles,
    (live) => {
      const matching = live.spoke.filter(({ state }) => state.mode === spokeMode && state.fuel < FUEL);
      return live.hub[0]?.state.mode !== hubMode || matching.length < spokes;
    },
  );
  const isObsolete = ({ fuel }, { kind }) => fuel === 0 && kind !== "call";
  const definition = defineSystem({
    name: "random",
    summary: "A random system",
    settings: {},
    build({ add }) {
      add("hub", { machine: roles.hub, config: [1, 2], hasDisk: true });
      return [1, 2].map(() => add("spoke", { machine: roles.spoke, config: [0], hasDisk: true }));
    },
    operations: {
      call: {
        description: "Calls the hub.",
        *run() {
          return (yield* ask(0, { kind: "call" }, 1_000)) === undefined ? unknown() : ok();
        },
      },
    },
    invariants: { property },
    mayCrash: () => ({ hub: 1, spoke: 1 }),
    explore: { symmetric: ["spoke"], obsolete: { hub: isObsolete, spoke: isObsolete } },
  });
  const fault = ["crashes", "losses", "duplicates", "timeouts"][random.below(4)];
  return [definition, { clients: random.below(2), timeouts: random.below(2), [fault]: 1, consumesAll: true }];
}

test("random systems have the same states, verdict and counterexample length", () => {
  const endings = new Set();
  for (let seed = 0; seed < 30; seed++) endings.add(exploreAndCompare(...randomExploration(seed)).ending);
  expect(endings).toEqual(new Set([undefined, "step", "deadEnd"]));
});
