/** The synthetic inputs of docs/guides/your-service.md: traces of an invented note service, and a day of calls. */

import { exp, log } from "../../sim/random/deterministic-math.ts";
import { type RandomStream, streamFor } from "../../sim/random/streams.ts";
import type { GeneratedFile } from "./markdown.ts";

const FOLDER = "docs/samples/notes";
const MIDNIGHT_MILLIS = Date.UTC(2025, 2, 3);
const NETWORK_MICROS = 250;

/** A span in Zipkin's format, as a tree. `micros` is its typical self time. */
interface Step {
  readonly service: string;
  readonly name: string;
  readonly micros: number;
  readonly isQuery?: true;
  readonly children?: readonly Step[];
}

const query = (service: string, name: string, micros: number): Step => ({
  service,
  name,
  micros,
  isQuery: true,
});
const AUTH: Step = { service: "auth", name: "verify", micros: 2_000 };
const viaApi = (name: string, step: Step): Step => ({
  service: "api",
  name,
  micros: 3_000,
  children: [AUTH, step],
});

const REQUESTS = [
  {
    file: "read",
    count: 42,
    root: viaApi("read", {
      service: "notes",
      name: "get",
      micros: 6_000,
      children: [query("notes", "SELECT", 2_500)],
    }),
  },
  {
    file: "write",
    count: 12,
    root: viaApi("write", {
      service: "notes",
      name: "put",
      micros: 9_000,
      children: [query("notes", "INSERT", 6_000)],
    }),
  },
  {
    file: "search",
    count: 6,
    root: viaApi("search", {
      service: "search",
      name: "find",
      micros: 25_000,
      children: [query("search", "SELECT", 8_000)],
    }),
  },
];

/** Returns one trace. A call of another service has a client span and a server span. */
function traceOf(root: Step, startMicros: number, random: RandomStream): object[] {
  const id = (): string => [0, 1].map(() => (2 ** 28 + random.below(2 ** 30)).toString(16)).join("");
  const traceId = id();
  const spans: object[] = [];
  const add = (step: Step, kind: string, ids: object, timestamp: number, end: number): void => {
    const tags = step.isQuery && { "db.system": "postgresql", "db.operation": step.name };
    const localEndpoint = { serviceName: step.service };
    spans.push({
      traceId,
      ...ids,
      name: step.name,
      kind,
      timestamp,
      duration: end - timestamp,
      localEndpoint,
      tags,
    });
  };
  /** Returns the time at which the step ends. */
  const visit = (step: Step, parentId: string | undefined, start: number): number => {
    const own = id();
    const half = Math.round((step.micros * exp(0.6 * (random.uniform() + random.uniform() - 1))) / 2);
    let now = start + half;
    for (const child of step.children ?? []) {
      if (child.isQuery) {
        now = visit(child, own, now);
        continue;
      }
      const client = id();
      const end = visit(child, client, now + NETWORK_MICROS) + NETWORK_MICROS;
      add({ ...child, service: step.service }, "CLIENT", { id: client, parentId: own }, now, end);
      now = end;
    }
    add(step, step.isQuery ? "CLIENT" : "SERVER", { id: own, parentId }, start, now + half);
    return now + half;
  };
  visit(root, undefined, startMicros);
  return spans;
}

function tracesText({ file, count, root }: (typeof REQUESTS)[number]): string {
  const random = streamFor(1, file);
  const noonMicros = (MIDNIGHT_MILLIS + 12 * 3_600_000) * 1_000;
  const spans = Array.from({ length: count }, (_, i) =>
    traceOf(root, noonMicros + Math.round(((i + random.uniform()) * 1_200e6) / count), random),
  ).flat();
  return `[\n${spans.map((span) => JSON.stringify(span)).join(",\n")}\n]\n`;
}

/** The mean number of calls in each hour of the day. */
const CALLS_PER_HOUR = [
  8, 5, 4, 4, 5, 10, 30, 90, 200, 280, 300, 280, 220, 260, 290, 270, 220, 150, 90, 70, 60, 45, 25, 12,
];

function callsText(): string {
  const random = streamFor(1, "calls");
  const gap = (perHour: number): number => -log(1 - random.uniform()) / perHour;
  const lines = ["time"];
  for (const [hour, perHour] of CALLS_PER_HOUR.entries()) {
    for (let at = gap(perHour); at < 1; at += gap(perHour))
      lines.push(new Date(MIDNIGHT_MILLIS + Math.floor((hour + at) * 3_600_000)).toISOString());
  }
  return `${lines.join("\n")}\n`;
}

export const SAMPLE_SERVICE: readonly GeneratedFile[] = [
  ...REQUESTS.map((each) => ({ file: `${FOLDER}/traces/${each.file}.json`, text: () => tracesText(each) })),
  { file: `${FOLDER}/calls.csv`, text: callsText },
];
