/**
 * Log records. Most workloads ignore payloads, so a record is just its ID unless the client supplied a value.
 */

/** A record: its unique ID, with or without a payload. */
export type LogRecord = number | { readonly id: number; readonly value: unknown };

export const idOf = (record: LogRecord): number => (typeof record === "number" ? record : record.id);

/** Extracts the optional payload from an append's input or message. */
export function payloadOf(from: unknown): { readonly value?: unknown } {
  const { value } = (from ?? {}) as { readonly value?: unknown };
  return value === undefined ? {} : { value };
}

export function recordOf(id: number, from: unknown): LogRecord {
  const contents = payloadOf(from);
  return "value" in contents ? { id, value: contents.value } : id;
}
