/** Names a scenario field in words, for the titles of axes and legends. */

/** Fields whose last part does not say enough, or says it in an abbreviation. The first match wins. */
const WORDS: readonly (readonly [pattern: RegExp, words: string])[] = [
  [/^load$|\.arrival\.\w+\.rate$/, "offered load"],
  [/\.arrival\.\w+\.think$/, "think time"],
  [/\.arrival\.paced\.interval$/, "time between requests"],
  [/\.arrival\.\w+\.(\w+)$/, "$1"],
  [/\.logBooks\.count$/, "LogBooks"],
  [/\.logBooks\.zipf$/, "Zipf skew of LogBooks"],
  [/\.tags\.count$/, "tags"],
  [/\.tags\.zipf$/, "Zipf skew of tags"],
  [/\.mix\.(.+)$/, "weight of $1"],
  [/^(?:cluster|log)\.storages$/, "storage nodes"],
  [/^cluster\.nodes$/, "worker nodes"],
  [/^boki\.(local|global)Cut$/, "$1 cut interval"],
  [/^workers\.min$/, "minimum workers"],
  [/^workers\.max$/, "maximum workers"],
  [/^pools\.(.+)$/, "workers of $1"],
];

/** Sections whose fields have a meaning without the section's name: `boki.physicalLogs` is "physical logs". */
const SILENT_SECTIONS = /^(?:boki|nightcore|cluster|log|settings|variables|workload\.[^.]+)\./;
/** In these sections, the second part is a name that the user chose, as in `services.Search.replicas`. */
const NAMED_SECTIONS = /^(?:services|stores|instances\.functions)\.([^.]+)\.(.+)$/;

/** Returns a field's name without a unit, such as "clients" for `workload.users.arrival.closedLoop.clients`. */
export function settingWords(path: string): string {
  for (const [pattern, words] of WORDS) {
    const match = pattern.exec(path);
    if (match !== null) return words.replace("$1", () => match[1]!);
  }
  const [, owner, field] = NAMED_SECTIONS.exec(path) ?? [];
  if (owner !== undefined) return `${spaced(field!)} of ${owner}`;
  if (path.startsWith("costs.")) return `CPU cost of ${spaced(path.slice("costs.".length))}`;
  return spaced(path.replace(SILENT_SECTIONS, "").replace(/^faults(?:\.|\[)(\d+)\]?/, "fault"));
}

/**
 * Names several fields. Fields that would get the same words, such as the rates of two workloads, are told apart
 * by the parts of their paths that differ.
 */
export function distinctSettingWords(paths: readonly string[]): string[] {
  const words = paths.map(settingWords);
  return paths.map((path, i) => {
    const others = paths.filter((other, j) => other !== path && words[j] === words[i]);
    if (others.length === 0) return words[i]!;
    const own = path.split(".").filter((part) => others.some((other) => !other.split(".").includes(part)));
    return `${words[i]} of ${own.join(" ")}`;
  });
}

const spaced = (path: string): string =>
  path
    .replaceAll(/(?<=[a-z\d])[A-Z]/g, (capital) => ` ${capital.toLowerCase()}`)
    .replaceAll(".", " ")
    .replaceAll(/\bcpu\b/g, "CPU")
    .replaceAll(/\bzoo ?keeper\b/g, "ZooKeeper");
