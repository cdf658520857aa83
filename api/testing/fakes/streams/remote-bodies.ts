/**
 * The body of a real response arrives after its headers, so a connection can fail while code reads it. With the option `streamsBodies`,
 * a function gets its own stream, each of whose reads is an operation. It is a real stream and not a stand-in, because SDKs pipe and tee it.
 */

import { type Duplex, Readable } from "node:stream";
import { inspect } from "node:util";
import { isProxy } from "../../../../sim/structures/plain-data.ts";
import { isFunction, isUntouched } from "../shapes.ts";
import { realResponseOf } from "./responses.ts";

/** The end of the name of a read's operation. */
export const READ = ".body.read";

type Body = ReadableStream | Readable;

interface Connection {
  /** Runs a read of the fake's stream as an operation. */
  request(read: () => Promise<IteratorResult<unknown>>): unknown;
  /** The signals whose abort ends the stream. */
  readonly signals: readonly AbortSignal[];
}

/** Returns a readable stream or the body of a `Response`, unless it already has a reader or can also be written. */
export function unreadBodyOf(value: object): Body | undefined {
  if (isProxy(value)) return undefined;
  const response = realResponseOf(value);
  const body = response === undefined ? value : response.get("body");
  try {
    if (body instanceof Readable) return isUntouched(body as Duplex) ? body : undefined;
    return body instanceof ReadableStream && !body.locked && !response?.get("bodyUsed") ? body : undefined;
  } catch {
    // A mock can have the prototype of a stream without its state.
    return undefined;
  }
}

/** Whether the fake has added methods to a stream or a response. They would read the fake's own stream, so a function must keep that one. */
export function hasAddedMethods(value: object): boolean {
  const platform: unknown[] = [
    Readable.prototype,
    ReadableStream.prototype,
    realResponseOf(value)?.prototype,
    null,
  ];
  for (let holder = value; !platform.includes(holder); holder = Object.getPrototypeOf(holder))
    for (const [key, member] of Object.entries(Object.getOwnPropertyDescriptors(holder)))
      if (key !== "constructor" && !key.startsWith("_") && isFunction(member.value ?? member.get))
        return true;
  return false;
}

/** Node.js gives a response such a stream if the fake has created it from a whole string or buffer. Only inspecting shows this without a lock. */
export const isByteStream = (body: Body): boolean =>
  body instanceof ReadableStream && inspect(body, { colors: false }).includes("supportsBYOB: true");

function remoteStream(body: Body, { request, signals }: Connection): ReadableStream {
  const hasBytes = isByteStream(body);
  // The iterator locks the fake's stream, which a method such as `json` may still need if the function never reads.
  let chunks: AsyncIterator<unknown> | undefined;
  const read = async (): Promise<IteratorResult<unknown>> => (chunks ??= body[Symbol.asyncIterator]()).next();
  let isCancelled = false;
  return new ReadableStream(
    {
      ...(hasBytes && { type: "bytes" as never }),
      async pull(controller) {
        for (const signal of signals) signal.throwIfAborted();
        const { done, value } = (await request(read)) as IteratorResult<unknown>;
        if (isCancelled) return;
        // A stream of bytes detaches the memory of each chunk, which other buffers may share.
        if (!done) return controller.enqueue(hasBytes ? new Uint8Array(value as Uint8Array) : value);
        controller.close();
        (controller as Partial<ReadableByteStreamController>).byobRequest?.respond(0);
      },
      // The fake is not told, because its code would then run in the function's process.
      cancel: () => void (isCancelled = true),
    },
    // Otherwise the stream would read its first chunk at once, even if the function ignores the body.
    { highWaterMark: 0 },
  );
}

function withOwnFields(copy: object, original: object): object {
  // A fake adds a response's `url` or a stream's `headers` in this way. Node's own fields of a stream start with `_`.
  for (const [key, member] of Object.entries(Object.getOwnPropertyDescriptors(original)))
    if (!key.startsWith("_")) Object.defineProperty(copy, key, member);
  return copy;
}

/** Returns the function's version of a value for which `unreadBodyOf` has returned `body`. */
export function withRemoteBody(value: object, body: Body, connection: Connection): object {
  const stream = remoteStream(body, connection);
  if (value instanceof Readable) {
    const { readableObjectMode: objectMode, readableEncoding: encoding } = value;
    return withOwnFields(
      Readable.fromWeb(stream as never, { objectMode, ...(encoding && { encoding }) }),
      value,
    );
  }
  const { prototype, get } = realResponseOf(value) ?? {};
  if (get === undefined) return withOwnFields(stream, value);
  const options = { status: get("status"), statusText: get("statusText"), headers: get("headers") };
  return withOwnFields(Reflect.construct(prototype!.constructor, [stream, options]), value);
}
