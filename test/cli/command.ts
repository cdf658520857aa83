/**
 * Runs the command line in the test's process, which saves the half second that starting a process takes. Use
 * it for commands that end before simulating anything.
 */

import { main } from "../../cli/main.ts";
import { scenarioServices } from "../../cli/scenarios.ts";
import type { Services } from "../../cli/services.ts";
import type { CommandResult } from "./launch.ts";

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/**
 * Must not be called concurrently, because the working directory and output streams belong to the process.
 */
export async function command(
  directory: string,
  args: readonly string[],
  services: Services = scenarioServices,
): Promise<CommandResult> {
  const streams = [process.stdout, process.stderr] as const;
  const texts = ["", ""];
  const before = streams.map((stream) => ({
    write: stream.write,
    heard: new Set(stream.listeners("error")),
  }));
  const signals = SIGNALS.map((name) => ({ name, heard: new Set(process.listeners(name)) }));
  const { NO_COLOR } = process.env;
  const place = process.cwd();
  streams.forEach((stream, index) => {
    stream.write = (text: string | Uint8Array, ...rest: unknown[]) => {
      texts[index] += String(text);
      const done = rest.at(-1);
      if (typeof done === "function") done();
      return true;
    };
  });
  process.env.NO_COLOR = "1";
  process.chdir(directory);
  try {
    const status = await main(args, services);
    return { status, out: texts[0]!, err: texts[1]! };
  } finally {
    process.chdir(place);
    if (NO_COLOR === undefined) delete process.env.NO_COLOR;
    else process.env.NO_COLOR = NO_COLOR;
    // A command assumes that it owns the process, and does not remove its listeners.
    for (const { name, heard } of signals)
      for (const listener of process.listeners(name)) if (!heard.has(listener)) process.off(name, listener);
    streams.forEach((stream, index) => {
      const { write, heard } = before[index]!;
      stream.write = write;
      for (const listener of stream.listeners("error"))
        if (!heard.has(listener)) stream.off("error", listener as () => void);
    });
  }
}
