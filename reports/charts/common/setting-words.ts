/** Names a scenario field in words, for the titles of axes and legends. */

/** Fields whose last part does not say enough, or says it in an abbreviation. The first match wins. */
const WORDS: readonly (readonly [pattern: RegExp, words: string])[] = [
  [/^load$|\.arrival\.\w+\.rate$/, "offered load"],
  [/\.arrival\.\w+\.think$/, "think time"],
  [/\.arrival\.paced\.interval$/, "time between requests"],
  [/\.arrival\.file\.(scale|speed)$/, "$1 of the recording"],
  [/\.arrival\.file\.path$/, "recording"],
  [/\.logBooks(?:\.count)?$/, "LogBooks"],
  [/\.logBooks\.zipf$/, "Zipf skew of LogBooks"],
  [/\.tags\.count$/, "tags"],
  [/\.tags\.zipf$/, "Zipf skew of tags"],
  [/\.mix\.(.+)$/, "weight of $1"],
  [/^(?:cluster|log)\.storages$/, "storage nodes"],
  [/^(?:cluster|log)\.spareStorages$/, "spare storage nodes"],
  [/^cluster\.nodes$/, "worker nodes"],
  [/^boki\.(local|global)Cut$/, "$1 cut interval"],
  [/^workers\.min$/, "minimum workers"],
  [/^workers\.max$/, "maximum workers"],
  [/^pools\.(.+)$/, "workers of $1"],
  [/^warmup$/, "warm-up"],
  [/^network\.zones\.count$/, "zones"],
  [/^network\.zones\.apart$/, "latency between zones"],
  [/^workflows\.library$/, "workflow library"],
  [/^costs\.perByte$/, "CPU cost per byte"],
  [/^faults\.\d+\.at$/, "time of the fault"],
  [/^faults\.\d+\.for$/, "duration of the fault"],
  [/^faults\.\d+\.every$/, "time between faults"],
  [/^faults\.\d+\.delay\.by$/, "added delay"],
  [/^faults\.\d+\.(\w+)\.slow$/, "$1 slowdown"],
];

/** Sections whose fields have a meaning without the section's name: `boki.physicalLogs` is "physical logs". */
const SILENT_SECTIONS =
  /^(?:boki|nightcore|cluster|log|settings|variables|faults\.\d+|workload\.[^.]+(?:\.arrival\.\w+(?=\.))?)\./;
/** In these sections, the second part is a name that the user chose, as in `services.Search.replicas`. */
const NAMED_SECTIONS = /^(?:services|stores|instances\.functions)\.([^.]+)\.(.+)$/;

const ACRONYMS = /\b(?:cpu|tcp|rpc|json|fifo)\b/g;
/** Spellings for the words of a path, once they are separated and in lower case. */
const SPELLINGS: readonly (readonly [pattern: RegExp, words: string])[] = [
  [/\bio\b/g, "I/O"],
  [/\bzoo ?keeper\b/g, "ZooKeeper"],
  [/\bopenfaas\b/g, "OpenFaaS"],
  [/\baux\b(?: data)?/g, "auxiliary data"],
  [/ every$/g, " interval"],
  [/ share$/g, " fraction"],
  [/^(.+) max$/g, "maximum $1"],
  [/^(.+) min$/g, "minimum $1"],
];

/** Returns a field's name without a unit, such as "clients" for `workload.users.arrival.closedLoop.clients`. */
export function settingWords(written: string): string {
  const path = dotted(written);
  for (const [pattern, words] of WORDS) {
    const match = pattern.exec(path);
    if (match !== null) return words.replace("$1", () => match[1]!);
  }
  const [, owner, field] = NAMED_SECTIONS.exec(path) ?? [];
  if (owner !== undefined) return `${spaced(field!)} of ${owner}`;
  if (path.startsWith("costs.")) return `CPU cost of ${spaced(path.slice("costs.".length))}`;
  return spaced(path.replace(SILENT_SECTIONS, ""));
}

/**
 * Names several fields. Fields that would get the same words, such as the rates of two workloads, are distinguished
 * by the parts of their paths that differ.
 */
export function distinctSettingWords(paths: readonly string[]): string[] {
  const words = paths.map(settingWords);
  const qualified = paths.map((path, i) => {
    const others = paths.filter((other, j) => other !== path && words[j] === words[i]).map(partsOf);
    const own = partsOf(path).filter((part) => others.some((other) => !other.includes(part)));
    return own.length === 0 ? words[i]! : `${words[i]} (${own.join(" ")})`;
  });
  // Equal labels would merge two bars or lines into one, so the path is the last resort.
  return qualified.map((label, i) =>
    paths.some((other, j) => other !== paths[i] && qualified[j] === label) ? paths[i]! : label,
  );
}

/** Names the swept fields of a sweep. */
export const wordsOf = (fields: readonly { readonly path: string }[]): string[] =>
  distinctSettingWords(fields.map(({ path }) => path));

const SHORT_PATH_MAX = 20;

/** Labels the swept fields in sentences and tables. A short path stays, because the user has just typed it. */
export const labelsOf = (fields: readonly { readonly path: string }[]): string[] =>
  wordsOf(fields).map((words, i) => {
    const { path } = fields[i]!;
    return path.length <= Math.max(SHORT_PATH_MAX, words.length) ? path : words;
  });

const dotted = (path: string): string => path.replaceAll(/\[(\d+)\]/g, ".$1");

/** An index stays with its list, because a bare number would not say what it counts. */
const partsOf = (path: string): string[] =>
  dotted(path)
    .replaceAll(/\.(?=\d+\b)/g, " ")
    .split(".");

const spaced = (path: string): string =>
  SPELLINGS.reduce(
    (text, [pattern, words]) => text.replaceAll(pattern, words),
    path
      .replaceAll(/(?<=[a-z\d])[A-Z]/g, (capital) => ` ${capital.toLowerCase()}`)
      .replaceAll(".", " ")
      .replaceAll(ACRONYMS, (acronym) => acronym.toUpperCase()),
  );
