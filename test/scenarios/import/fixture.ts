/** Builds traces from short descriptions, and encodes them in the three formats. Times are in milliseconds. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parse } from "yaml";
import { filesOf, importTraces } from "../../../scenarios/import/import-traces.ts";
import { readRecording } from "../../../scenarios/import/recording.ts";
import { checkApplication } from "../../../scenarios/systems/runtime/applications/load.ts";

export const span = (service, name, kind, start, duration, children = [], rest = {}) => ({
  service,
  name,
  kind,
  start,
  duration,
  children,
  tags: {},
  ...rest,
});

export const server = (service, name, start, duration, children = [], rest = {}) =>
  span(service, name, "server", start, duration, children, rest);

/** A client span that lasts 1 ms longer than its server span. It gets its parent's service. */
export const call = (service, name, start, duration, children = []) =>
  span(undefined, name, "client", start, duration + 1, [
    server(service, name, start + 0.5, duration, children),
  ]);

export const query = (start, duration, tags = { "db.system": "postgresql", "db.operation": "SELECT" }) =>
  span(undefined, "query", "client", start, duration, [], { tags });

/** Flattens trees into records, children first. Traces start one second apart. */
export function records(trees) {
  let next = 0xa0;
  const flatten = (node, trace, parent) => {
    const id = (next++).toString(16).padStart(16, "0");
    const record = {
      id,
      parent: parent?.id,
      trace: (trace + 1).toString(16).padStart(32, "0"),
      ...node,
      service: node.service ?? parent.service,
      micros: 1_800_000_000e6 + trace * 1e6 + Math.round(node.start * 1e3),
      durationMicros: Math.round(node.duration * 1e3),
    };
    return [...node.children.flatMap((child) => flatten(child, trace, record)), record];
  };
  return trees.flatMap((tree, trace) => flatten(tree, trace, undefined));
}

const KINDS = [undefined, "internal", "server", "client", "producer", "consumer"];
const attributes = (tags) =>
  Object.entries(tags).map(([key, stringValue]) => ({ key, value: { stringValue } }));

export const otlp = (all) => ({
  resourceSpans: all.map((each) => ({
    resource: {
      attributes: attributes({ "service.name": each.service, "telemetry.sdk.language": each.language ?? "" }),
    },
    scopeSpans: [
      {
        spans: [
          {
            traceId: each.trace,
            spanId: each.id,
            parentSpanId: each.parent,
            name: each.name,
            kind: KINDS.indexOf(each.kind),
            startTimeUnixNano: `${each.micros}000`,
            endTimeUnixNano: `${each.micros + each.durationMicros}000`,
            attributes: attributes(each.tags),
            links: each.links,
            status: each.failed ? { code: 2 } : {},
          },
        ],
      },
    ],
  })),
});

export const jaeger = (all) => ({
  data: [...Map.groupBy(all, ({ trace }) => trace.replace(/^0+/, ""))].map(([traceID, spans]) => {
    const services = [...new Set(spans.map(({ service }) => service))];
    return {
      traceID,
      processes: Object.fromEntries(services.map((serviceName, i) => [`p${i}`, { serviceName }])),
      spans: spans.map((each) => ({
        traceID,
        spanID: each.id,
        operationName: each.name,
        references: each.parent
          ? [{ refType: each.follows ? "FOLLOWS_FROM" : "CHILD_OF", traceID, spanID: each.parent }]
          : [],
        startTime: each.micros,
        duration: each.durationMicros,
        tags: Object.entries({ ...each.tags, "span.kind": each.kind }).map(([key, value]) => ({
          key,
          value,
        })),
        processID: `p${services.indexOf(each.service)}`,
      })),
    };
  }),
});

/** Server spans share the ids of their client spans. */
export function zipkin(all) {
  const byId = new Map(all.map((each) => [each.id, each]));
  const owner = (each) =>
    each?.kind === "server" && byId.get(each.parent)?.kind === "client" ? byId.get(each.parent) : each;
  return all.map((each) => ({
    traceId: each.trace.slice(16),
    id: owner(each).id,
    parentId: owner(byId.get(owner(each).parent))?.id,
    shared: owner(each) !== each || undefined,
    name: each.name,
    kind: each.kind?.toUpperCase(),
    timestamp: each.micros,
    duration: each.durationMicros,
    localEndpoint: { serviceName: each.service },
    tags: each.tags,
  }));
}

/** Runs `use` in a temporary folder with these files. Objects are written as JSON. */
export async function withFiles(files, use) {
  const folder = mkdtempSync(join(tmpdir(), "bokisim-import-"));
  try {
    for (const [name, content] of Object.entries(files)) {
      const isRaw = typeof content === "string" || Buffer.isBuffer(content);
      writeFileSync(join(folder, name), isRaw ? content : JSON.stringify(content));
    }
    return await use(folder);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Imports files, validates the application, and returns it parsed as `app`. */
export const importFiles = (files, options = {}) =>
  withFiles(files, (folder) => {
    const recording = readRecording([folder]);
    const imported = importTraces([recording], {
      name: "test",
      system: "rpc",
      selfTime: "cpu",
      schemas: ".",
      ...options,
    });
    const { applicationText } = filesOf(imported);
    checkApplication(applicationText, "app.yaml");
    const skippedTraces = [...recording.tallies.skipped.counts].map(([description, count]) => ({
      description,
      count,
    }));
    return { ...imported, skippedFiles: recording.skippedFiles, skippedTraces, app: parse(applicationText) };
  });

const MONGO = { "db.system": "mongodb", "db.name": "books", "db.operation": "find" };
const MYSQL = { "db.system.name": "mysql", "db.namespace": "loans", "db.operation.name": "INSERT" };

const search = (index, isMiss) => {
  const lookup = index + (isMiss ? 8 : 0);
  return server("desk", "GET /search", 0, 5 + lookup, [
    call("index", "Lookup", 2, lookup, isMiss ? [query(4, 8, MONGO)] : []),
    call("ratings", "Score", 2.1, 3),
  ]);
};

const borrow = (books) =>
  server("desk", "POST /borrow", 0, 11 + 4 * books, [
    call("ratings", "Score", 1, 3),
    call(
      "loans",
      "Lend",
      6,
      2 + 4 * books,
      Array.from({ length: books }, (_, i) => query(7 + 4 * i, 4, MYSQL)),
    ),
  ]);

/** A library with a parallel stage, a branch, a loop and two stores. */
export const LIBRARY = [
  search(5, false),
  search(6, true),
  borrow(1),
  search(4, false),
  search(5, false),
  borrow(2),
];
