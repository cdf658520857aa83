/** `bokisim replay --step`: shows one entry at a time in a terminal. */

import { emitKeypressEvents } from "node:readline";
import { print } from "./output.ts";

export const canStepThrough = (): boolean => process.stdin.isTTY && process.stdout.isTTY;

/** Returns when the user presses `q` or the terminal closes. */
export async function stepThrough(entries: readonly string[]): Promise<void> {
  const { stdin } = process;
  let at = -1;
  const show = (): void => {
    void print(`\n[${at + 1} of ${entries.length}] ${entries[at] ?? "before the first step"}\n`);
  };
  await print("n or → next step, p or ← previous step, q quit\n");
  show();
  emitKeypressEvents(stdin);
  stdin.setRawMode(true);
  stdin.resume();
  await new Promise<void>((resolve) => {
    for (const end of ["end", "error"]) stdin.once(end, () => resolve());
    stdin.on("keypress", (_, key: { readonly name?: string; readonly ctrl?: boolean }) => {
      if (key.name === "q" || (key.ctrl === true && (key.name === "c" || key.name === "d"))) {
        resolve();
        return;
      }
      const by =
        key.name === "n" || key.name === "right" ? 1 : key.name === "p" || key.name === "left" ? -1 : 0;
      const next = Math.min(entries.length - 1, Math.max(-1, at + by));
      if (next === at) return;
      at = next;
      show();
    });
  });
  stdin.setRawMode(false);
  stdin.pause();
}
