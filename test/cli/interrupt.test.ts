import tty from "node:tty";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { interruptSignal, withInterrupt } from "../../cli/interrupt.ts";

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
const before = SIGNALS.map((name) => process.listeners(name));
beforeEach(() => {
  vi.useFakeTimers();
  vi.spyOn(process, "exit").mockReturnValue(undefined as never);
});
afterEach(() => {
  SIGNALS.forEach((name, index) => {
    for (const each of process.listeners(name)) if (!before[index]!.includes(each)) process.off(name, each);
  });
  vi.useRealTimers();
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

test("the process exits if the work ignores the interrupt", async () => {
  void withInterrupt(() => new Promise(() => {}));
  process.emit("SIGTERM");
  await vi.advanceTimersByTimeAsync(10_000);
  expect(process.exit).toHaveBeenCalledWith(130);
});

test("results are written completely, even if the signal arrives during writing", async () => {
  await withInterrupt(async () => "made");
  process.emit("SIGTERM");
  await vi.advanceTimersByTimeAsync(10_000);
  expect(process.exit).not.toHaveBeenCalled();
});

test.each([
  ["stops a command that was started in it", true, undefined, true],
  ["does not stop a detached command, as under `nohup`", false, undefined, false],
  ["does not stop a command started by `nohup` on macOS", true, "/usr/bin/nohup", false],
])("closing the terminal %s", (_, hasTerminal, begun, isEnded) => {
  vi.stubEnv("_", begun);
  vi.spyOn(tty, "isatty").mockReturnValue(hasTerminal);
  const signal = interruptSignal();
  process.emit("SIGHUP");
  expect(signal.aborted).toBe(isEnded);
});
