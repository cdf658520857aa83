/**
 * Exports sampled operations as OpenTelemetry spans: an `ExportTraceServiceRequest` in OTLP's JSON encoding,
 * which collectors accept at `/v1/traces` or from a file. Each operation is one trace, with the operation as
 * its root span. The other spans are the steps on its critical path and the steps that it caused. Each span
 * is a child of the step that caused it. A request of an application also has the client and server spans of
 * its calls, with each function as a service. `bokisim import` reads those.
 *
 * The format is opentelemetry/proto/trace/v1/trace.proto with the rules of "OTLP/HTTP, JSON Protobuf
 * Encoding": IDs in lower-case hexadecimal, 64-bit integers as decimal strings, enums as numbers, and names
 * in lowerCamelCase.
 *
 * Tools expect dates, so simulated time 0 (the start of the warm-up) maps to 1 January 2000, 00:00 UTC.
 */

import type { CallTarget } from "../../models/system/run/call-messages.ts";
import type { CallSpan } from "../../scenarios/tracing/call-spans.ts";
import type { SampledOperation, Trace, TracedProcess, TraceStep } from "../../scenarios/tracing/trace.ts";

const EPOCH_NANOS = 946_684_800n * 1_000_000_000n;
const INTERNAL = 1;
const SERVER = 2;
const CLIENT = 3;
const PRODUCER = 4;
const STATUS_OK = 1;
const STATUS_ERROR = 2;
/** Root span IDs start at 2^63, so that they cannot collide with the IDs of steps. */
const ROOT = 2n ** 63n;
/** The IDs of call spans start at 2^62. */
const CALL = 2n ** 62n;

interface Span {
  readonly process: number;
  readonly span: object;
}

export function otlpJson(trace: Trace, digest: string, version: string): string {
  const byProcess = new Map<number, object[]>();
  for (const operation of trace.operations) {
    for (const { process, span } of spansOf(trace, operation, digest)) {
      const of = byProcess.get(process);
      if (of === undefined) byProcess.set(process, [span]);
      else of.push(span);
    }
  }
  const resourceSpans = [...byProcess]
    .sort(([a], [b]) => a - b)
    .map(([process, spans]) => {
      const { name, role, host } = trace.processes[process]!;
      return {
        resource: {
          attributes: [
            text("service.name", name),
            text("service.namespace", trace.scenario),
            text("service.instance.id", name),
            text("host.name", host),
            text("bokisim.role", role),
            whole("bokisim.seed", trace.seed),
          ],
        },
        scopeSpans: [{ scope: { name: "bokisim", version }, spans }],
      };
    });
  return `${JSON.stringify({ resourceSpans: [...resourceSpans, ...callResources(trace, digest, version)] })}\n`;
}

/** Returns one resource for each function, with the spans of its calls. */
function callResources(trace: Trace, digest: string, version: string): object[] {
  // With several kinds of request, each request also completes as `request`, which would duplicate its calls.
  const hasKinds = trace.operations.some(({ name }) => name.startsWith("request "));
  const requests = trace.operations.filter(({ name }) => !hasKinds || name !== "request");
  const spans = requests.flatMap(({ operation, calls = [] }) =>
    calls.map((call, i) => ({
      owner: call.owner,
      span: {
        traceId: digest + hex(BigInt(operation)),
        spanId: hex(CALL + BigInt(i)),
        parentSpanId: hex(call.parent < 0 ? ROOT + BigInt(operation) : CALL + BigInt(call.parent)),
        name: call.target.operation,
        kind: callKind(call),
        startTimeUnixNano: unixNanos(call.startNanos),
        endTimeUnixNano: unixNanos(call.endNanos),
        attributes: [
          text("bokisim.process", trace.processes[call.process]!.name),
          ...targetAttributes(call.target),
        ],
      },
    })),
  );
  return [...Map.groupBy(spans, ({ owner }) => owner.service)].map(([service, own]) => ({
    resource: {
      attributes: [
        text("service.name", service),
        text("service.namespace", trace.scenario),
        text("telemetry.sdk.language", own[0]!.owner.technology.replace(/^node$/, "nodejs")),
        whole("bokisim.seed", trace.seed),
      ],
    },
    scopeSpans: [{ scope: { name: "bokisim.calls", version }, spans: own.map(({ span }) => span) }],
  }));
}

const callKind = ({ side, target }: CallSpan): number =>
  side === "server" ? SERVER : target.kind === "queue" ? PRODUCER : CLIENT;

function targetAttributes({ kind, service, operation, technology }: CallTarget): object[] {
  switch (kind) {
    case "method":
      return [text("rpc.service", service), text("rpc.method", operation)];
    case "store":
      return [
        text("db.system.name", technology),
        text("db.namespace", service),
        text("db.operation.name", operation),
      ];
    case "queue":
      return [text("messaging.system", technology), text("messaging.destination.name", service)];
  }
}

function spansOf(trace: Trace, operation: SampledOperation, digest: string): Span[] {
  const traceId = digest + hex(BigInt(operation.operation));
  const rootId = hex(ROOT + BigInt(operation.operation));
  const present = new Set(operation.steps.map(({ id }) => id));
  const onPath = new Set(operation.path);
  const { name, process, startNanos, endNanos, outcome, phases, complete } = operation;
  const root = {
    traceId,
    spanId: rootId,
    name,
    kind: CLIENT,
    startTimeUnixNano: unixNanos(startNanos),
    endTimeUnixNano: unixNanos(endNanos),
    attributes: [
      text("bokisim.outcome", outcome),
      flag("bokisim.path.complete", complete),
      ...Object.entries(phases).map(([phase, nanos]) => whole(`bokisim.phase.${phase}`, nanos)),
    ],
    status: outcome === "ok" ? { code: STATUS_OK } : { code: STATUS_ERROR, message: outcome },
  };
  return [
    { process, span: root },
    ...operation.steps
      .filter(({ nanos }) => nanos.onCore !== undefined)
      .map((step) => ({
        process: step.process,
        span: {
          traceId,
          spanId: hex(BigInt(step.id)),
          parentSpanId: present.has(step.cause) ? hex(BigInt(step.cause)) : rootId,
          name: String(step.name),
          kind: step.kind === "message" ? SERVER : INTERNAL,
          startTimeUnixNano: unixNanos(step.nanos.onCore!),
          // Tracing stops when the operation completes, so the step that completes it has no recorded end.
          endTimeUnixNano: unixNanos(step.nanos.ended ?? Math.max(endNanos, step.nanos.onCore!)),
          attributes: attributesOf(step, trace.processes, onPath),
        },
      })),
  ];
}

function attributesOf(
  { id, kind, from, nanos }: TraceStep,
  processes: readonly TracedProcess[],
  onPath: ReadonlySet<number>,
): object[] {
  const { sent, arrived, reached, onThread, onCore } = nanos;
  return [
    text("bokisim.input", kind),
    text("bokisim.from", processes[from]?.name ?? ""),
    flag("bokisim.on_path", onPath.has(id)),
    whole("bokisim.way_nanos", difference(arrived, sent)),
    whole("bokisim.thread_wait_nanos", difference(onThread, reached)),
    whole("bokisim.core_wait_nanos", difference(onCore, onThread)),
  ];
}

const difference = (to: number | undefined, from: number | undefined): number =>
  to === undefined || from === undefined ? 0 : to - from;
const hex = (value: bigint): string => value.toString(16).padStart(16, "0");
const unixNanos = (nanos: number): string => String(EPOCH_NANOS + BigInt(nanos));
const text = (key: string, value: string) => ({ key, value: { stringValue: value } });
const whole = (key: string, value: number) => ({ key, value: { intValue: String(value) } });
const flag = (key: string, value: boolean) => ({ key, value: { boolValue: value } });
