/** A key-value store with copies, on a shared log. */

import type { InputDraw } from "../../system/definition.ts";
import { MUTATIONS_OF_LISTS } from "./mutations.ts";
import { defineStateMachine } from "./system.ts";

const KEYS = 10;
const someKey = ({ choose }: InputDraw): number => choose(KEYS);

interface Entry {
  readonly key: number;
  readonly value: number;
}

export const keyValues = defineStateMachine(
  {
    name: "replicated-kv",
    summary: "A key-value store with copies on several servers, on a shared log",
    initial: () => new Map<number, number>(),
    commands: {
      put: {
        says: "Put a value for a key, and learn which it had.",
        input: (draw): Entry => ({ key: someKey(draw), value: draw.id }),
        apply: putOne,
      },
      putTwo: {
        says: "The same for two keys at one moment.",
        input: (draw): readonly Entry[] => [1, 2].map(() => ({ key: someKey(draw), value: draw.id })),
        apply: (values, entries: readonly Entry[]) => entries.map((entry) => putOne(values, entry)),
      },
    },
    queries: {
      get: {
        says: "Read the value of a key.",
        input: someKey,
        answer: (values, key: number) => values.get(key),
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
