/** Warns about the streams that a function reads directly from a fake, because those reads get no faults. */

import { isConsumed, isStream, isUntouched } from "../shapes.ts";
import { hasAddedMethods, isByteStream, unreadBodyOf } from "./remote-bodies.ts";
import { type RealResponse, realResponseOf } from "./responses.ts";

interface Source {
  readonly name: string;
  readonly service: string;
  /** See `ExternalOptions`. */
  readonly streamsBodies: boolean | undefined;
}

type Reading = readonly [subject: string, reason: string];

interface Reporter {
  warn(subject: string, reason: string): unknown;
  caution(subject: string, reason: string): void;
}

/** Whether the real server probably sends a response in parts. A truncated JSON document cannot be mistaken for a whole one. */
function isStreamed(value: object, response: RealResponse): boolean {
  const body = unreadBodyOf(value);
  if (body === undefined) return false;
  const type = response.get("headers").get("content-type") ?? "";
  return /event-stream|ndjson|jsonl/.test(type) || (!/\bjson\b/.test(type) && !isByteStream(body));
}

function reasonFor(value: object, { service }: Source): string {
  if (unreadBodyOf(value) === undefined || hasAddedMethods(value)) return "it is a stream";
  return `it is a stream. To check a connection that fails between two chunks, give external("${service}", ...) the option { streamsBodies: true }. Otherwise set that option to false`;
}

export class DirectStreams {
  private readonly streams = new Map<object, Reading>();
  private readonly responses = new Map<RealResponse, Reading>();

  /** Takes a stream in a property or in the result of a synchronous call. */
  noteMember({ name }: Source, stream: object, reason = "it is a stream"): void {
    if (!isConsumed(stream)) this.streams.set(stream, [`Reading ${name}`, reason]);
  }

  /** Takes each object in the result of an operation, unless the function gets a stream of its own in its place. */
  noteResult(source: Source, value: object): void {
    if (source.streamsBodies === false) return;
    if (isStream(value)) this.noteMember(source, value, reasonFor(value, source));
    const response = realResponseOf(value);
    if (response !== undefined && isStreamed(value, response))
      this.responses.set(response, [`Reading the body of ${source.name}`, reasonFor(value, source)]);
  }

  /** Call it at the end of the run. An HTTP response has streams that most callers ignore, so only those count that code may have used. */
  warn(reporter: Reporter): void {
    for (const [stream, reading] of this.streams) if (!isUntouched(stream)) reporter.warn(...reading);
    for (const [{ get }, reading] of this.responses) if (get("bodyUsed")) reporter.caution(...reading);
  }
}
