/** The few exports that most programs need, by use. They come first on the start page and on their own pages. */

interface Use {
  readonly title: string;
  readonly introduction: string;
  readonly names: readonly (readonly [module: string, name: string, purpose: string])[];
}

export const USES: readonly Use[] = [
  {
    title: "Run a scenario",
    introduction: "See [Scenarios](../guides/scenarios.md) for the file format.",
    names: [
      ["bokisim", "simulate", "Run a scenario and get its measurements, or run one fuzz case."],
      ["bokisim", "report", "Write the HTML report of a result."],
      ["bokisim/functions", "defineFunctions", "Provide the function code that an application calls."],
    ],
  },
  {
    title: "Property-test",
    introduction:
      "The tutorials test [functions](../guides/testing.md) and a [protocol](../guides/two-phase-commit.md).",
    names: [
      ["bokisim/testing", "checkEveryFault", "Test your async functions with a fault at each operation."],
      ["bokisim/testing", "runOnce", "Run the same test once."],
      ["bokisim/testing", "external", "Turn a fake into a service whose calls get faults."],
      ["bokisim/system", "defineDesign", "Replace a decision of Boki or Nightcore."],
      ["bokisim/system", "defineSystem", "Define your own protocol and its invariants."],
      ["bokisim", "fuzz", "Test a protocol with random workloads and faults."],
      ["bokisim", "cases", "Generate such cases for your own fast-check property."],
      ["bokisim", "explore", "Check every schedule of a small configuration."],
    ],
  },
  {
    title: "Compare",
    introduction: "[Experiments](../guides/experiments.md#from-typescript) has a complete program.",
    names: [
      ["bokisim", "compare", "Compare variants or scenarios, with confidence intervals."],
      ["bokisim", "sweep", "Vary the load or a setting."],
      ["bokisim", "capacity", "Find the highest load that meets a latency objective."],
    ],
  },
];

/** The names that come first on the pages of the entry points that the uses above do not need. */
const SPECIALISED = [
  ["bokisim/kernel", "Simulation"],
  ["bokisim/kernel", "Machine"],
  ["bokisim/kernel", "Effects"],
  ["bokisim/histories", "parseHistory"],
  ["bokisim/histories", "check"],
  ["bokisim/histories", "runChecker"],
] as const;

export const mainNamesOf = (module: string): string[] =>
  [...USES.flatMap(({ names }) => names), ...SPECIALISED]
    .filter(([from]) => from === module)
    .map(([, name]) => name);
