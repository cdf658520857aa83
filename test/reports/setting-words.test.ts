import { readFileSync } from "node:fs";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { distinctSettingWords, settingWords } from "../../reports/charts/common/setting-words.ts";

/** The fields in the reference pages, with a name or index for each list. */
function documentedPaths(): string[] {
  const prefixes: Readonly<Record<string, string>> = { workload: "workload.users", faults: "faults.0" };
  return ["scenario-fields", "system-settings"].flatMap((page) =>
    readFileSync(new URL(`../../docs/reference/${page}.md`, import.meta.url), "utf8")
      .split(/^## /m)
      .flatMap((section) => {
        const name = page === "system-settings" ? "settings" : /^`(\w+)`/.exec(section)?.[1];
        const prefix = name === undefined ? "" : `${prefixes[name] ?? name}.`;
        return [...section.matchAll(/^\| `([\w.<>]+)`/gm)].map(
          ([, field]) => prefix + field!.replace("<name>", "search"),
        );
      }),
  );
}

describe("the words for a setting", () => {
  test.each([
    ["workload.users.arrival.closedLoop.clients", "clients"],
    ["workload.0.arrival.poisson.rate", "offered load"],
    ["workload.day.arrival.file.scale", "scale of the recording"],
    ["boki.globalCut", "global cut interval"],
    ["boki.storageAuxCacheSize", "storage auxiliary data cache size"],
    ["boki.unflushedRecordsMax", "maximum unflushed records"],
    ["costs.tcpSend", "CPU cost of TCP send"],
    ["faults[0].for", "duration of the fault"],
    ["faults.1.packetLoss.share", "packet loss fraction"],
    ["services.Search.queueLimit", "queue limit of Search"],
    ["settings.cutEvery", "cut interval"],
  ])("%s is %s", (path, words) => expect(settingWords(path)).toBe(words));

  test("have no dots or camel case for any documented field", () => {
    const paths = documentedPaths();
    expect(paths.length).toBeGreaterThan(400);
    const words = paths.map((path) =>
      settingWords(path).replaceAll(/LogBooks|ZooKeeper|OpenFaaS|(?<=^weight of ).+/g, "name"),
    );
    expect(words.filter((each) => /^$|\.|[a-z][A-Z]/.test(each))).toEqual([]);
  });

  test("name the part of the path that tells two fields apart", () => {
    const paths = [
      "workload.a.arrival.poisson.rate",
      "workload.b.arrival.poisson.rate",
      "faults.0.for",
      "faults.1.for",
    ];
    expect(distinctSettingWords(paths)).toEqual([
      "offered load (a)",
      "offered load (b)",
      "duration of the fault (faults 0)",
      "duration of the fault (faults 1)",
    ]);
  });

  test("differ for different fields", () => {
    const part = fc.constantFrom("workload", "boki", "settings", "mix", "a", "b");
    const path = fc.array(part, { minLength: 1, maxLength: 4 }).map((parts) => parts.join("."));
    fc.assert(
      fc.property(fc.uniqueArray(path, { maxLength: 30, size: "max" }), (paths) => {
        expect(new Set(distinctSettingWords(paths)).size).toBe(paths.length);
      }),
      { seed: 70, numRuns: 500, endOnFailure: true },
    );
  });
});
