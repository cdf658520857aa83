/** The tables of docs/models/boki.md are those of the code: invariants, flags, messages. */

import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { INVARIANTS } from "../../models/boki/invariants/violations.ts";

const page = readFileSync("docs/models/boki.md", "utf8");

/** Rows of the first table of a section, without its head: the cells of each. */
function tableOf(text: string, title: string): string[][] {
  const section = text.slice(text.search(new RegExp(`^#+ ${title}$`, "m"))).split(/\n#+ /)[0]!;
  const lines = section.split("\n");
  const head = lines.findIndex((line) => /^\| ?-/.test(line));
  const rows = lines.slice(head + 1);
  const end = rows.findIndex((line) => !line.startsWith("|"));
  return rows.slice(0, end < 0 ? rows.length : end).map((line) =>
    line
      .split(/(?<!\\)\|/)
      .slice(1, -1)
      .map((cell) => cell.trim().replaceAll("`", "")),
  );
}

describe("docs/models/boki.md", () => {
  test("says of every invariant what it says in the code", () => {
    expect(Object.fromEntries(tableOf(page, "Invariants"))).toEqual(INVARIANTS);
  });

  test("has the flags for which the experiments, and so the quickstart, have another value than the release", () => {
    const reference = tableOf(readFileSync("docs/reference/scenario-fields.md", "utf8"), "`boki`");
    const quickstart = parse(readFileSync("scenarios/quickstart.yaml", "utf8")).boki as Record<
      string,
      unknown
    >;
    const inGibibytes = (value: string) =>
      value.replace(/^(\d+)MiB$/, (_, mebi) => `${Number(mebi) / 1_024}GiB`);
    const written = (value: unknown) => inGibibytes(value === true ? "on" : String(value));
    const flags = reference.map(([field, , fallback]) => [
      field!,
      fallback!,
      written(quickstart[field!] ?? fallback),
    ]);
    expect(tableOf(page, "Flags and timers")).toEqual(
      flags.filter(([, fallback, taken]) => fallback !== taken && !fallback!.startsWith(`${taken}, or `)),
    );
  });

  test("has every kind of message once", () => {
    const documented = tableOf(page, "Messages").flatMap(([kinds]) => kinds!.split(", "));
    const source = readFileSync("models/boki/protocol/messages.ts", "utf8");
    const kinds = [...source.matchAll(/readonly kind: "(\w+)"/g)].map(([, kind]) => kind!);
    expect(documented.sort()).toEqual(kinds.sort());
  });
});
