/**
 * Calls `crypto.subtle` synchronously. Its promises settle only when the real event loop runs, which it cannot do during a run. A
 * worker thread has its own event loop, so it makes the call while this thread blocks. It also caches random results, so that runs repeat.
 */

import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from "node:worker_threads";
import { runningScope, switchScope } from "../../../models/async/scope.ts";
import type { Outcome } from "../../../models/system/operations/trace.ts";
import { captureSite } from "../../../models/system/user-code/source-line.ts";

export interface CryptoCall {
  readonly owner: "subtle" | "module";
  readonly method: string;
  readonly given: readonly unknown[];
  /** Set if the result is random. Calls with the same token and the same arguments get the same result. */
  readonly token: string | undefined;
}

/** An error crosses threads without its `code`, and a `DOMException` without its `cause`. */
type Reply =
  { readonly value: unknown } | { readonly error: Error; readonly code: unknown; readonly cause: unknown };

interface Channel {
  readonly port: MessagePort;
  /** The worker sets its only element to 1 when it has started, and after each reply. */
  readonly isReady: Int32Array;
}

const START_MILLIS_MAX = 60_000;

/** The worker's program. The worker gets its source text, so it must not use this module's imports or variables. */
function serve(): void {
  const module = process.getBuiltinModule("node:crypto");
  const { hash, KeyObject } = module;
  const { inspect } = process.getBuiltinModule("node:util");
  const { port, isReady }: Channel = process.getBuiltinModule("node:worker_threads").workerData;
  const randomResultsMax = 10_000;
  const randomResults = new Map<string, Promise<unknown>>();

  function contentOf(value: unknown): unknown {
    if (value instanceof CryptoKey) return [value, KeyObject.from(value).export({ format: "jwk" })];
    if (value instanceof KeyObject && value.type === "secret") return contentOf(value.export());
    // Unlike JWK, PEM can hold keys for DSA and RSA-PSS.
    if (value instanceof KeyObject)
      return value.export({ format: "pem", type: value.type === "private" ? "pkcs8" : "spki" });
    // The options of `sign` contain the key.
    if (value?.constructor === Object) return Object.entries(value).map((entry) => entry.map(contentOf));
    // A message can be large, and `inspect` takes far longer for each byte than a hash does.
    const bytes = value instanceof ArrayBuffer ? new Uint8Array(value) : value;
    return ArrayBuffer.isView(bytes) ? hash("sha256", bytes as Uint8Array) : value;
  }

  function fingerprintOf({ method, given, token }: CryptoCall): string {
    const whole = { depth: null, maxArrayLength: null, maxStringLength: null };
    return hash("sha256", inspect([method, token, given.map(contentOf)], whole));
  }

  async function resultOf(call: CryptoCall): Promise<unknown> {
    const owner = call.owner === "subtle" ? crypto.subtle : module;
    const compute = async (): Promise<unknown> => Reflect.get(owner, call.method).apply(owner, call.given);
    // Node.js cannot export every key. A call with such a key gets a new result each time.
    const fingerprint =
      call.token === undefined ? undefined : await Promise.try(fingerprintOf, call).catch(() => undefined);
    if (fingerprint === undefined) return compute();
    if (randomResults.size === randomResultsMax) randomResults.clear();
    return randomResults.getOrInsertComputed(fingerprint, compute);
  }

  function wake(): void {
    Atomics.store(isReady, 0, 1);
    Atomics.notify(isReady, 0);
  }

  port.on("message", async (call: CryptoCall) => {
    try {
      port.postMessage({ value: await resultOf(call) });
    } catch (error) {
      const { code, cause } = error as NodeJS.ErrnoException;
      port.postMessage({ error, code, cause });
    } finally {
      wake();
    }
  });
  wake();
}

let channel: Channel | undefined;

function start(): Channel {
  const { port1, port2 } = new MessageChannel();
  const isReady = new Int32Array(new SharedArrayBuffer(4));
  // Without the options and the environment of this process, the worker does not load a test runner's modules.
  new Worker(`(${serve})()`, {
    eval: true,
    // Exporting a key for its fingerprint is deprecated, which the user cannot act on.
    execArgv: ["--no-warnings"],
    env: {},
    workerData: { port: port2, isReady },
    transferList: [port2],
  }).unref();
  if (Atomics.wait(isReady, 0, 0, START_MILLIS_MAX) === "timed-out")
    throw new Error("it has not answered within a minute");
  return { port: port1, isReady };
}

/** Inside a scope, the start of a worker would be reported as the simulated code's real I/O. */
function startOutsideScope(): Channel {
  const scope = runningScope()!;
  switchScope(undefined);
  try {
    return start();
  } catch (error) {
    // A test that tolerates failed calls would hide an ordinary error.
    scope.misuse(
      `uses cryptography, for which bokisim cannot start a worker thread: ${error}`,
      captureSite(),
    );
    throw error;
  } finally {
    switchScope(scope);
  }
}

/** Returns undefined if an argument cannot be copied to another thread. */
export function callInWorker(call: CryptoCall): Outcome | undefined {
  const { port, isReady } = (channel ??= startOutsideScope());
  Atomics.store(isReady, 0, 0);
  try {
    port.postMessage(call);
  } catch {
    return undefined;
  }
  while (Atomics.load(isReady, 0) === 0) Atomics.wait(isReady, 0, 0);
  const reply: Reply = receiveMessageOnPort(port)!.message;
  if ("value" in reply) return reply;
  const { error, code, cause } = reply;
  if (typeof code === "string") Object.assign(error, { code });
  if (cause !== undefined)
    Object.defineProperty(error, "cause", { value: cause, writable: true, configurable: true });
  Error.captureStackTrace(error);
  return { error };
}
