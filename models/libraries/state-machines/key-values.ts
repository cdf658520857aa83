/** A key-value store that is replicated through a shared log. */

import type { InputContext } from "../../system/definition.ts";
import { MUTATIONS_OF_LISTS } from "./mutations.ts";
import { defineStateMachine } from "./system.ts";

const KEYS = 10;
const someKey = ({ choose }: InputContext): number => choose(KEYS);

interface Entry {
  readonly key: number;
  readonly value: number;
}

export const keyValues = defineStateMachine(
  {
    name: "replicated-kv",
    summary: "A key-value store replicated through a shared log",
    initial: () => new Map<number, number>(),
    commands: {
      put: {
        description: "Set a key and return its previous value.",
        input: (draw): Entry => ({ key: someKey(draw), value: draw.id }),
        apply: putOne,
      },
      putTwo: {
        description: "Set two keys atomically and return their previous values.",
        input: (draw): readonly Entry[] => [1, 2].map(() => ({ key: someKey(draw), value: draw.id })),
        apply: (values, entries: readonly Entry[]) => entries.map((entry) => putOne(values, entry)),
      },
    },
    queries: {
      get: {
        description: "Read the value of a key.",
        input: someKey,
        evaluate: (values, key: number) => values.get(key),
      },
    },
  },
  MUTATIONS_OF_LISTS,
);

function putOne(values: Map<number, number>, { key, value }: Entry): number | undefined {
  const before = values.get(key);
  values.set(key, value);
  return before;
}
