/** The page that lists the invariants of every system. */

import { fuzzTargetNames, fuzzTargetOf } from "../../models/registry.ts";
import { rulesOf } from "../../models/system/fuzz/verdict.ts";
import { code, contents, type GeneratedFile, page, plain, table } from "./markdown.ts";

export const INVARIANTS_PAGE: GeneratedFile = {
  file: "docs/reference/invariants.md",
  text: () =>
    page(
      "Invariants",
      "the invariants that each system in models/ declares",
      `\`bokisim fuzz\` checks these invariants in every run. A scenario checks them if it sets \`check: on\`, except for
\`determinism\`, which the fuzzer checks by running a case twice. A scenario of \`nightcore-boki\` also leaves out
the libraries' invariants, which need the fuzzer's own programs. Each system has its own names, so Boki's I1 and
Nightcore's I1 are unrelated. The model pages say under which faults the invariants of
[Boki](../models/boki.md#invariants) and [Nightcore](../models/nightcore.md#invariants) hold, and
[Mutation results](mutations.md) shows which injected bugs they catch.`,
      contents(fuzzTargetNames()),
      ...fuzzTargetNames().flatMap((system) => [
        `## ${system}`,
        table(
          ["name", "invariant"],
          Object.entries(rulesOf(fuzzTargetOf({ system }))).map(([name, text]) => [code(name), plain(text)]),
        ),
      ]),
    ),
};
