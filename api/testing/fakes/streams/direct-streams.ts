/** Warns about the streams that a function reads directly from a fake, because those reads get no faults. */

import { isProxy } from "../../../../sim/structures/plain-data.ts";
import { isConsumed, isStream, isUntouched, tagOf } from "../shapes.ts";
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
  /** The subjects of the warnings about responses to which `streamsBodies` cannot apply, such as those of node-fetch. */
  private readonly imitations = new Set<string>();

  /** Takes each object that a function gets from a fake, unless the function gets a stream of its own in its place. */
  note(source: Source, value: object): void {
    const { name, streamsBodies } = source;
    if (streamsBodies === false) return;
    if (isStream(value) && !isConsumed(value))
      this.streams.set(value, [`Reading ${name}`, reasonFor(value, source)]);
    const [response, subject] = [realResponseOf(value), `Reading the body of ${name}`];
    if (response !== undefined && isStreamed(value, response))
      this.responses.set(response, [subject, reasonFor(value, source)]);
    if (streamsBodies && response === undefined && !isProxy(value) && tagOf(value) === "Response")
      this.imitations.add(subject);
  }

  /** Call it at the end of the run. An HTTP response has streams that most callers ignore, so only those count that code may have used. */
  warn(reporter: Reporter): void {
    for (const [stream, reading] of this.streams) if (!isUntouched(stream)) reporter.warn(...reading);
    for (const [{ get }, reading] of this.responses) if (get("bodyUsed")) reporter.caution(...reading);
    for (const subject of this.imitations)
      reporter.caution(
        subject,
        "the option streamsBodies needs a Response of Node.js or undici; let the fake return one",
      );
  }
}
