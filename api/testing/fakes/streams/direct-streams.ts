/** Warns about the streams that a function reads directly from a fake, because those reads get no faults. */

import { inspect } from "node:util";
import { isConsumed, isStream, isUntouched, tagOf } from "../shapes.ts";
import { unreadBodyOf } from "./remote-bodies.ts";

interface Source {
  readonly name: string;
  readonly service: string;
  /** See `ExternalOptions`. */
  readonly streamsBodies: boolean | undefined;
}

interface Reporter {
  warn(subject: string, reason: string): unknown;
  caution(subject: string, reason: string): void;
}

/**
 * Whether the real server probably sends a response in parts. Node.js gives a response a stream of bytes if the fake has created it from a
 * whole string or buffer. Only inspecting that stream shows its kind without locking it.
 */
function isStreamedResponse(value: object): value is Response {
  const body = tagOf(value) === "Response" ? unreadBodyOf(value) : undefined;
  if (body === undefined) return false;
  const type = (value as Response).headers.get("content-type") ?? "";
  return (
    /event-stream|ndjson|jsonl/.test(type) || /supportsBYOB: false/.test(inspect(body, { colors: false }))
  );
}

const reasonWithRemedy = (service: string): string =>
  `it is a stream. To check a connection that fails between two chunks, give external("${service}", ...) the option { streamsBodies: true }. Otherwise set that option to false`;

export class DirectStreams {
  private readonly streams = new Map<object, readonly [subject: string, reason: string]>();
  private readonly responses = new Map<Response, Source>();

  /** Takes a stream in a property or in the result of a synchronous call. */
  noteMember({ name }: Source, stream: object, reason = "it is a stream"): void {
    if (!isConsumed(stream)) this.streams.set(stream, [`Reading ${name}`, reason]);
  }

  /** Takes each object in the result of an operation. */
  noteResult(source: Source, value: object): void {
    if (!isStream(value)) {
      if (source.streamsBodies === undefined && isStreamedResponse(value)) this.responses.set(value, source);
    } else if (unreadBodyOf(value) === undefined) this.noteMember(source, value);
    else if (source.streamsBodies === undefined)
      this.noteMember(source, value, reasonWithRemedy(source.service));
  }

  /** Call it at the end of the run. An HTTP response has streams that most callers ignore, so only those count that code may have used. */
  warn(reporter: Reporter): void {
    for (const [stream, [subject, reason]] of this.streams)
      if (!isUntouched(stream)) reporter.warn(subject, reason);
    for (const [{ bodyUsed }, { name, service }] of this.responses)
      if (bodyUsed) reporter.caution(`Reading the body of ${name}`, reasonWithRemedy(service));
  }
}
