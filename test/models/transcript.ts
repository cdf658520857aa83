/** Formats steps without times and step numbers, so that a change to one step changes no other line. */

import { patchText } from "../../reports/documents/inspection/states.ts";

const LEGEND = `#
# Each step shows a process and its input, then its changes of state (+ added, − removed) and its messages. An ID that
# packs two numbers is shown as high:low. Heartbeats, bookkeeping and processes that only relay are left out.
# \`bokisim replay\` on the YAML file of the same name shows everything.
`;

/** `hidden` matches the names of the processes, inputs, messages and state paths that are not the transcript's topic. */
export function transcriptOf({ steps, processes }, hidden) {
  const nameOf = (address) => processes[address].name;
  const shown = steps.filter(
    ({ process, input }) => !hidden.test(nameOf(process)) && !hidden.test(input.name ?? input.kind),
  );
  const lines = shown.flatMap(({ process, input, patches, writes, sent, operations }) => {
    const changes = patches.filter(({ path }) => path.length > 0 && !hidden.test(path.join(".")));
    const effects = [
      ...changes.map((patch) => `state ${patchText(unpacked(patch))}`),
      ...writes.map(({ table, key, value }) => `write ${table}[${key}] = ${text(value)}`),
      ...sent
        .filter(({ name }) => !hidden.test(name))
        .map(({ name, to, payload }) => `send  ${name} to ${nameOf(to)} ${text(payload)}`),
      ...operations.map(({ op, name, outcome }) =>
        op === "begin" ? `begin ${name}` : `end   ${name}: ${outcome}`,
      ),
    ];
    if (input.kind === "timer" && effects.length === 0) return [];
    return [`${nameOf(process)} ${inputText(input, nameOf)}`, ...effects.map((line) => `    ${line}`)];
  });
  return `${LEGEND}\n${lines.join("\n")}\n`;
}

function inputText({ kind, name, from }, nameOf) {
  if (kind === "message") return `receives ${name} from ${nameOf(from)}`;
  return { start: "RESTARTS", crash: "CRASHES" }[kind] ?? `${kind} ${name}`;
}

function unpacked(value) {
  if (Array.isArray(value)) return value.map(unpacked);
  if (typeof value === "object" && value !== null)
    return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, unpacked(each)]));
  if (value === Number.MAX_SAFE_INTEGER) return "max";
  // BokiFlow's instance IDs and tags are hashes, which pack nothing.
  return value < 2 ** 45 && /^\d+$/.test(value) && value >= 2 ** 32
    ? `${Math.floor(value / 2 ** 32)}:${value % 2 ** 32}`
    : value;
}

/** A view and a directory have large derived tables, so a message shows only their members. */
const abridged = (key, value) => {
  if (key === "directory") return "…";
  return key === "view"
    ? { viewId: value.viewId, sequencers: value.sequencers, engines: value.engines, storages: value.storages }
    : value;
};

const text = (value) =>
  JSON.stringify(unpacked(value), abridged, 1)
    .replaceAll('"', "")
    .replaceAll(/\s+/g, " ")
    .replaceAll("[ ", "[")
    .replaceAll(" ]", "]");
