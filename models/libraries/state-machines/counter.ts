/** A counter that is replicated through a shared log. */

import { defineStateMachine } from "./system.ts";

export const counter = defineStateMachine({
  name: "replicated-counter",
  summary: "A counter replicated through a shared log",
  initial: () => ({ total: 0 }),
  commands: {
    add: {
      description: "Add a number from 1 to 9 and return the total.",
      input: ({ choose }) => 1 + choose(9),
      apply(state, by: number) {
        state.total += by;
        return state.total;
      },
    },
  },
  queries: { read: { description: "Return the total.", evaluate: ({ total }) => total } },
});
