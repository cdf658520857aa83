/** Reads the commands of the gallery from its page, so that the page shows exactly what made each figure. */

import type { Simulation } from "../published/results.ts";

export const GALLERY_PAGE = "docs/results/reproducing.md";

export interface Experiment {
  /** The name of the figure, without an extension. */
  readonly figure: string;
  /** The example that `init` copies first. */
  readonly example: string | undefined;
  readonly simulations: readonly Simulation[];
  /** The arguments of `plot`. */
  readonly plot: readonly string[];
}

export function experimentsIn(page: string): Experiment[] {
  return [...page.matchAll(/```sh\n([^`]*)```/g)].map(([, block]) => {
    const commands = block!.replaceAll("\\\n", " ").trim().split("\n").map(argumentsOf);
    const plot = commands.at(-1)!;
    const [, figure] = /^(.+)\.pdf$/.exec(outOf(plot) ?? "") ?? [];
    if (plot[0] !== "plot" || figure === undefined)
      throw new Error(`a block must end with plot --out NAME.pdf:\n${block}`);
    const example = commands[0]![0] === "init" ? commands.shift()![1] : undefined;
    const simulations = commands
      .slice(0, -1)
      .map((args) => ({ args, directory: outOf(args) ?? `out/${args[1]}` }));
    return { figure, example, simulations, plot };
  });
}

const outOf = (args: readonly string[]): string | undefined =>
  args.includes("--out") ? args[args.indexOf("--out") + 1] : undefined;

/** Splits a line as a shell would. The page uses no other syntax than double quotes. */
function argumentsOf(line: string): string[] {
  const [npx, program, ...args] = [...line.matchAll(/"([^"]*)"|\S+/g)].map(
    ([word, quoted]) => quoted ?? word,
  );
  if (`${npx} ${program}` !== "npx bokisim") throw new Error(`not a command of bokisim: ${line}`);
  return args;
}
