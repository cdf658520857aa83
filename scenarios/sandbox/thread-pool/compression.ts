/**
 * Lets simulated code await `node:zlib` and `CompressionStream`, which Node.js runs in its thread pool. All their functions and streams
 * write to a native handle, which also has a synchronous method. Replacing the handle's method therefore covers a function that was
 * saved before the run, such as `promisify(gzip)`. The handles are undocumented, so a runtime with other ones keeps its thread pool.
 */

import type { Zlib } from "node:zlib";
import { runningScope } from "../../../models/async/scope.ts";
import { type AnyFunction, Patches } from "../patches.ts";

interface Handle {
  init: AnyFunction;
  write: AnyFunction;
  writeSync: AnyFunction;
  onerror: AnyFunction;
}

interface HandleType {
  readonly prototype: Handle;
  /** Node's function that continues after a write. It gets the handle as `this`. */
  readonly afterWrite: AnyFunction;
}

/** Unlike an import, this gives Node's own module even if a test runner has mocked it. */
const zlib = process.getBuiltinModule("node:zlib");

const FACTORIES = [
  zlib.createInflate,
  zlib.createBrotliCompress,
  zlib.createBrotliDecompress,
  zlib.createZstdCompress,
  zlib.createZstdDecompress,
];

function handleTypeOf(create: () => Zlib): HandleType[] {
  function newHandle(): Partial<Handle> | undefined {
    const stream = create();
    const handle = Reflect.get(stream, "_handle");
    stream.close();
    return handle;
  }
  const prototype: Handle = Object.getPrototypeOf(newHandle() ?? {});
  const { init, write, writeSync } = prototype;
  if (![init, write, writeSync].every((each) => typeof each === "function")) return [];
  let afterWrite: AnyFunction | undefined;
  const patches = new Patches();
  patches.set(prototype, "init", function (this: Handle, ...given: unknown[]): unknown {
    afterWrite = given.find((each): each is AnyFunction => typeof each === "function");
    return init.apply(this, given);
  });
  try {
    newHandle();
  } finally {
    patches.restore();
  }
  return afterWrite === undefined ? [] : [{ prototype, afterWrite }];
}

/** Node.js reports the end of a real write in a later tick, through either `afterWrite` or `onerror`. */
function writeNow(handle: Handle, given: readonly unknown[], afterWrite: AnyFunction): void {
  const { onerror } = handle;
  let report = (): unknown => afterWrite.call(handle);
  handle.onerror = (...details) => (report = () => onerror.apply(handle, details));
  try {
    handle.writeSync(...given);
  } finally {
    handle.onerror = onerror;
  }
  process.nextTick(report);
}

let handleTypes: readonly HandleType[] | undefined;

export function simulateCompression(patches: Patches): void {
  handleTypes ??= FACTORIES.flatMap(handleTypeOf);
  for (const { prototype, afterWrite } of handleTypes) {
    const { write } = prototype;
    patches.set(prototype, "write", function (this: Handle, ...given: unknown[]): unknown {
      const scope = runningScope();
      if (scope === undefined) return write.apply(this, given);
      process.nextTick(() => (scope.hasThreadPoolResult = true));
      return writeNow(this, given, afterWrite);
    });
  }
}
