/**
 * No command ignores an option silently: the option changes what would run, or a message names it. The options
 * come from the command line's declarations, so a new one fails here until it has an entry.
 */

import { isDeepStrictEqual } from "node:util";
import { expect, test } from "vitest";
import { use } from "../../models/system/design/designs.ts";
import { folderWith } from "../../package/folder.ts";
import { command } from "../command.ts";
import { invocationOf, SCENARIO_COMMANDS } from "./commands.ts";
import { allCommands, observe } from "./observe.ts";
import { FILES } from "./samples.ts";

use({});

/** The options that are not meant to change a run, by what they change instead. */
const OUTSIDE_RUNS = {
  output: ["--out", "--json", "--quiet", "--png", "--details", "--step", "--changes-only", "--metric"],
  execution: ["--jobs", "--on", "--cache", "--no-cache", "--renew", "--watch", "--load"],
  laterRuns: ["--bail", "--precision", "--max-replications", "--shrink", "capacity --seeds"],
  evaluation: ["capacity --slo", "spacetime --op", "spacetime --percentile", "spacetime --nodes"],
};

/** The value to try, followed by the options that it needs. A key with a command applies only to that command. */
const TRIED: Readonly<Record<string, readonly [value: string | undefined, ...needs: string[]]>> = {
  "--seed": ["9"],
  "--set": ["cluster.storages=4"],
  "--variant": ["b", "--set", "variants=[{ name: a }, { name: b, set: { cluster.storages: 4 } }]"],
  "--replication": ["1", "--set", "replications=2"],
  "--history": ["history.jsonl"],
  "--checked": [undefined],
  "--trace": ["otlp", "--out", "out"],
  "--trace-sample": ["7", "--trace", "otlp", "--out", "out"],
  "--trace-window": ["60ms..70ms", "--trace", "otlp", "--out", "out"],
  "--min-replications": ["3"],
  "--over": ["cluster.storages=4,5"],
  "--seeds": ["2"],
  "--sensitivity": [undefined],
  "sweep --faults": [undefined],
  "--role": ["primary"],
  "--kind": ["crash"],
  "--fault-duration": ["1s"],
  "--op": ["readPrev", "--set", "workload.0.mix={ append: 1, readPrev: 1 }"],
  "--percentile": ["90"],
  "--against": ["10"],
  "--window": ["60ms..61ms"],
  "--at": ["60ms"],
  "--until": ["70ms"],
  "--node": ["storage-1", "--at", "60ms"],
  "--system": ["raft"],
  "--runs": ["5"],
  "--time": ["0s"],
  "--profile": ["published"],
  "--mutation": ["cutUsesMax"],
  "--defect": ["P3"],
  "--faults": ["lateMessage"],
  "--no-faults": [undefined],
  "--calm": [undefined],
  "explore --system": ["paxos"],
  "explore --set": ["settings.servers=5", "--system", "paxos"],
  "explore --mutation": ["1"],
  "explore --design": ["mine", "--system", "boki"],
  "explore --clients": ["1"],
  "explore --operations": ["3"],
  "explore --mix": ["read"],
  "explore --script": ["read,write"],
  "explore --crashes": ["2", "--crash-roles", "replica"],
  "explore --crash-roles": ["replica"],
  "play --set": ["cluster.nonsense=1"],
  "play --variant": ["nonsense"],
  "explore --losses": ["2"],
  "explore --duplicates": ["2"],
  "explore --resets": ["2"],
  "explore --late-messages": ["2"],
  "explore --timeouts": ["3"],
  "explore --depth": ["2"],
  "explore --choices": ["3"],
  "explore --time": ["7m"],
  "explore --memory": ["3GiB"],
  "explore --no-symmetry": [undefined],
  "explore --no-partial-order": [undefined],
};

interface Effect {
  readonly runs: unknown;
  readonly err: string;
}

/** Returns the options of a command that change neither `runs` nor the messages. */
async function ignoredOptions(
  name: string,
  run: (args: readonly string[]) => Promise<Effect>,
): Promise<string[]> {
  const flags = allCommands()
    .find((each) => each.name() === name)!
    .options.map(({ long }) => long!)
    .filter(
      (flag) =>
        !Object.values(OUTSIDE_RUNS)
          .flat()
          .some((each) => each === flag || each === `${name} ${flag}`),
    );
  const ignored: string[] = [];
  for (const flag of flags) {
    const tried = TRIED[`${name} ${flag}`] ?? TRIED[flag];
    if (tried === undefined) throw new Error(`${name} ${flag} has no entry in TRIED or OUTSIDE_RUNS`);
    const [value, ...needs] = tried;
    const without = await run(needs);
    const given = await run([...needs, flag, ...(value === undefined ? [] : [value])]);
    expect(given.err, flag).not.toContain("--help");
    const isNamed = given.err.includes(flag) && !without.err.includes(flag);
    if (!isNamed && isDeepStrictEqual(given.runs, without.runs)) ignored.push(flag);
  }
  return ignored;
}

test.each(SCENARIO_COMMANDS.filter((name) => name !== "play"))(
  "%s uses or names every option",
  async (name) => {
    const directory = folderWith(FILES);
    const ignored = await ignoredOptions(name, async (args) => {
      const { tasks, err } = await observe(directory, [...invocationOf(name, "boki"), ...args]);
      return { runs: tasks, err };
    });
    expect(ignored).toEqual([]);
  },
);

// Writing a page takes seconds, so this gives values that the loader of the page's scenario must reject.
test("play uses every option", async () => {
  const directory = folderWith(FILES);
  const ignored = await ignoredOptions("play", async (args) =>
    args.length === 0
      ? { runs: [], err: "" }
      : { runs: [], ...(await command(directory, ["play", "boki.yaml", ...args])) },
  );
  expect(ignored).toEqual([]);
});

test("explore uses every option", async () => {
  const directory = folderWith({});
  const ignored = await ignoredOptions("explore", async (args) => {
    const { out, err } = await command(directory, [
      "explore",
      "--system",
      "abd",
      "--depth",
      "1",
      "--json",
      ...args,
    ]);
    expect(err).toBe("");
    const { wallMillis, peakMemoryBytes, ...result } = JSON.parse(out);
    return { runs: result, err };
  });
  expect(ignored).toEqual([]);
});

test("spacetime warns that a window has no percentile", async () => {
  const args = ["spacetime", "boki.yaml", "--window", "60ms..61ms", "--percentile", "50"];
  expect((await observe(folderWith(FILES), args)).err).toContain("does not use --percentile");
});
