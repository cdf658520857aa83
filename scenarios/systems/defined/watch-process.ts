/** Notes what a program learns of the process that it runs in: variables of the environment, and the working directory. */

import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { BOKISIM, isNoted, note } from "./program-reads.ts";
import { type Anything, quietly } from "./watch-calls.ts";

export function watchProcess(): void {
  const { cwd } = process;
  process.cwd = function watched() {
    quietly(() => {
      if (isNoted("place")) return;
      // Also by way of `path.resolve`.
      const caller = callersOf(watched).find((file) => !isOfNode(file));
      if (caller !== undefined && isOfProgram(caller)) note("place");
    });
    return cwd();
  };
  process.env = new Proxy(process.env, VARIABLES);
}

type Called = (...given: Anything[]) => unknown;

/** Variables that programs have set themselves, and those that libraries of bokisim ask for, some at every step: finding a caller takes microseconds. */
const passed = new Set<string | symbol>();

const VARIABLES: ProxyHandler<NodeJS.ProcessEnv> = {
  get: asking(Reflect.get),
  has: asking(Reflect.has),
  getOwnPropertyDescriptor: asking(Reflect.getOwnPropertyDescriptor),
  ownKeys: function watched(variables) {
    quietly(() => {
      if (!isNoted("environment") && isOfProgram(callersOf(watched)[0])) note("environment");
    });
    return Reflect.ownKeys(variables);
  },
  set(variables, name, value) {
    passed.add(name);
    return Reflect.set(variables, name, value);
  },
};

function asking<T>(answer: (variables: object, name: string | symbol) => T): typeof answer {
  return function watched(variables, name) {
    quietly(() => {
      if (typeof name !== "string" || passed.has(name)) return;
      if (isNoted("variable", name) || isNoted("environment")) return;
      const [caller = ""] = callersOf(watched);
      if (isOfProgram(caller)) note("variable", name);
      else if (!isOfNode(caller)) passed.add(name);
    });
    return answer(variables, name);
  };
}

/** Not all of a checkout: people keep their programs in it as well. */
const OWN = ["dist", "node_modules", "api", "cli", "experiments", "scenarios", "models", "sim"].map((each) =>
  join(BOKISIM, each, "/"),
);

const isOfNode = (file: string): boolean => file.startsWith("node:");

/** Node and bokisim ask as well, for what changes no run: colours, for instance. */
const isOfProgram = (file = ""): boolean => !isOfNode(file) && !OWN.some((each) => file.startsWith(each));

/** Enough for Node's own between a function and a program. */
const FRAMES = 10;

/** The files of those who have called it, the nearest first. */
function callersOf(called: Called): readonly string[] {
  const { prepareStackTrace, stackTraceLimit } = Error;
  Error.prepareStackTrace = (_, frames) => frames;
  Error.stackTraceLimit = FRAMES;
  const trace: { stack?: readonly NodeJS.CallSite[] } = {};
  Error.captureStackTrace(trace, called);
  const { stack = [] } = trace;
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  return stack
    .flatMap((frame) => frame.getFileName() || [])
    .map((file) => (file.startsWith("file:") ? fileURLToPath(file) : file));
}
