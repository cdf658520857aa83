/**
 * Checks the OTLP trace against opentelemetry/proto/trace/v1/trace.proto and common/v1/common.proto, in the
 * JSON encoding of "OTLP/HTTP" (https://opentelemetry.io/docs/specs/otlp/#json-protobuf-encoding):
 * hexadecimal IDs, 64-bit integers as decimal strings, enums as integers, lowerCamelCase names, and no
 * unknown fields.
 */

import { describe, expect, test } from "vitest";
import { z } from "zod";
import { otlpJson } from "../../../reports/export/trace-otlp.ts";
import { OPERATIONS_MAX } from "../../../scenarios/tracing/trace.ts";
import { traced } from "../trace-fixture.ts";

/** fixed64 and int64 are strings in JSON. */
const unsigned64 = z.string().regex(/^\d{1,20}$/);
const signed64 = z.string().regex(/^-?\d{1,19}$/);
/** A oneof: exactly one kind of value is set. */
const anyValue = z.union([
  z.strictObject({ stringValue: z.string() }),
  z.strictObject({ boolValue: z.boolean() }),
  z.strictObject({ intValue: signed64 }),
]);
const attributes = z
  .array(z.strictObject({ key: z.string().min(1), value: anyValue }))
  .refine((list) => new Set(list.map(({ key }) => key)).size === list.length, "keys are unique");
/** 16 and 8 bytes, not all zero. */
const traceId = z.string().regex(/^(?!0+$)[0-9a-f]{32}$/);
const spanId = z.string().regex(/^(?!0+$)[0-9a-f]{16}$/);
const span = z.strictObject({
  traceId,
  spanId,
  parentSpanId: spanId.optional(),
  name: z.string().min(1),
  /** INTERNAL to CONSUMER; 0 is "unspecified" and must not be used. */
  kind: z.number().int().min(1).max(5),
  startTimeUnixNano: unsigned64,
  endTimeUnixNano: unsigned64,
  attributes,
  status: z
    .strictObject({
      code: z.union([z.literal(0), z.literal(1), z.literal(2)]),
      message: z.string().optional(),
    })
    .optional(),
});
const request = z.strictObject({
  resourceSpans: z.array(
    z.strictObject({
      resource: z.strictObject({ attributes }),
      scopeSpans: z.array(
        z.strictObject({
          scope: z.strictObject({ name: z.string().min(1), version: z.string() }),
          spans: z.array(span).min(1),
        }),
      ),
    }),
  ),
});
type Span = z.infer<typeof span>;

const { trace, digest } = traced("operations", { operations: 40 });
const json = otlpJson(trace, digest, "0.1.0");
const { resourceSpans } = request.parse(JSON.parse(json));
const spans = resourceSpans.flatMap(({ scopeSpans }) => scopeSpans.flatMap((scope) => scope.spans));
const traces = new Map<string, Span[]>();
for (const each of spans) traces.set(each.traceId, [...(traces.get(each.traceId) ?? []), each]);

describe("the spans of sampled operations", () => {
  test("form one trace per operation, with a root span of the operation's duration", () => {
    expect(trace.operations.length).toBeGreaterThan(20);
    expect(traces.size).toBe(trace.operations.length);
    const roots = spans.filter(({ parentSpanId }) => parentSpanId === undefined);
    expect(roots).toHaveLength(traces.size);
    const lengths = roots.map(({ name, startTimeUnixNano, endTimeUnixNano }) => [
      name,
      Number(BigInt(endTimeUnixNano) - BigInt(startTimeUnixNano)),
    ]);
    const operations = trace.operations.map(({ name, startNanos, endNanos }) => [
      name,
      endNanos - startNanos,
    ]);
    expect(lengths.sort()).toEqual(operations.sort());
  });

  test("have IDs that are unique in their trace, and parents that exist and started earlier", () => {
    for (const [, its] of traces) {
      const byId = new Map(its.map((each) => [each.spanId, each]));
      expect(byId.size).toBe(its.length);
      for (const { parentSpanId, startTimeUnixNano, endTimeUnixNano } of its) {
        expect(BigInt(startTimeUnixNano) <= BigInt(endTimeUnixNano)).toBe(true);
        if (parentSpanId === undefined) continue;
        const parent = byId.get(parentSpanId);
        expect(parent).toBeDefined();
        // A step that an operation waited for may have started before the operation.
        if (parent!.parentSpanId === undefined) continue;
        expect(BigInt(parent!.startTimeUnixNano) <= BigInt(startTimeUnixNano)).toBe(true);
      }
    }
  });

  test("cover everything that the operation caused, not only its critical path", () => {
    const appends = trace.operations.filter(({ name, outcome }) => name === "append" && outcome === "ok");
    const replicas = appends.map(({ steps }) => steps.filter(({ name }) => name === "replicate").length);
    // Some appends cause more steps: the cut that they trigger completes other appends, whose clients then
    // send again.
    expect(Math.min(...replicas)).toBe(3);
    for (const { path, steps, begunBy } of trace.operations) {
      const present = new Set(steps.map(({ id }) => id));
      for (const id of path) expect(id === begunBy || present.has(id)).toBe(true);
    }
  });

  test("have phases on their root span that add up to its duration", () => {
    const roots = spans.filter(({ parentSpanId }) => parentSpanId === undefined);
    for (const { attributes: its, startTimeUnixNano, endTimeUnixNano } of roots) {
      const sum = its
        .filter(({ key }) => key.startsWith("bokisim.phase."))
        .reduce((all, { value }) => all + BigInt("intValue" in value ? value.intValue : 0), 0n);
      expect(sum).toBe(BigInt(endTimeUnixNano) - BigInt(startTimeUnixNano));
    }
  });

  test("belong to the processes that ran them", () => {
    const services = resourceSpans.map(
      ({ resource }) => resource.attributes.find(({ key }) => key === "service.name")!.value,
    );
    for (const name of ["engine-1", "storage-1", "sequencer-1"]) {
      expect(services).toContainEqual({ stringValue: name });
    }
  });

  test("are deterministic", () => {
    const again = traced("operations", { operations: 40 });
    expect(otlpJson(again.trace, again.digest, "0.1.0")).toBe(json);
  });
});

test("a percentage selects a sample of the operations, up to a limit", () => {
  const countsOf = (share: number): Map<string, number> => {
    const counts = new Map<string, number>();
    for (const { name } of traced("operations", { share }).trace.operations) {
      counts.set(name, (counts.get(name) ?? 0) + 1);
    }
    return counts;
  };
  const [all, tenth] = [countsOf(1), countsOf(0.1)];
  const sum = [...all.values()].reduce((a, b) => a + b, 0);
  expect(sum).toBeGreaterThan(200);
  expect(sum).toBeLessThanOrEqual(OPERATIONS_MAX);
  // Each operation name is sampled separately, so operations that always alternate with another are included
  // too.
  expect(tenth).toEqual(new Map([...all].map(([name, count]) => [name, Math.ceil(count / 10)])));
});
