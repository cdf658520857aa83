/** The built-in rules of `pickNode`, by the value of the setting that selects them. */

import type { NodeChoice } from "./decisions.ts";

export const BALANCING = {
  random: ({ nodes, choose }: NodeChoice): number => choose(nodes.length),
  roundRobin: ({ nodes, turn }: NodeChoice): number => turn % nodes.length,
  leastLoad: ({ loads }: NodeChoice): number => loads.indexOf(Math.min(...loads)),
} as const;
