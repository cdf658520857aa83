/** The projects in examples/. */

export interface Example {
  /** The name of its folder. */
  readonly name: string;
  readonly summary: string;
  /** The first command of its README. */
  readonly command: string;
  /** Whether that command fails, because the example has a bug to find. */
  readonly hasBug?: true;
}

export const EXAMPLES: readonly Example[] = [
  {
    name: "fault-study",
    summary: "crash a node of Boki and measure the outage",
    command: "npx bokisim run crash.yaml",
  },
  {
    name: "log-property",
    summary: "test a property of Boki's log under generated faults",
    command: "npx vitest run log.test.mts",
  },
  {
    name: "tested-workflow",
    summary: "test a BokiFlow workflow with a fault at every operation",
    command: "npx vitest run shop.test.mts",
    hasBug: true,
  },
  {
    name: "logbook-app",
    summary: "measure and test functions that use the shared log",
    command: "npx bokisim run theatre.yaml --load seats.mts",
  },
  {
    name: "protocol",
    summary: "fuzz a model of two-phase commit",
    command: "npx vitest run commit.test.mts",
    hasBug: true,
  },
  {
    name: "figure",
    summary: "compare designs and draw a figure for a paper",
    command: "npx bokisim compare cuts.yaml --metric append.p50 --precision 5%",
  },
  {
    name: "design",
    summary: "change one decision of Boki, then measure and fuzz it",
    command: "npx bokisim compare replicas.yaml --metric append.p50 --precision 10% --load designs.mts",
  },
  {
    name: "scripts",
    summary: "call the simulation kernel and a history checker directly",
    command: "node skew.mts",
  },
];
