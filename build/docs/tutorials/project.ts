/** A temporary project that has bokisim installed, in which the commands of a tutorial run. */

import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ROOT } from "../markdown.ts";

/** Vitest leaves an installed package to Node, but it would transform a linked clone, which is slow. */
const CONFIG_FOR_CLONE = "export default { test: { server: { deps: { external: [/\\.[jt]s$/] } } } };\n";

export interface Printed {
  readonly out: string;
  readonly err: string;
}

export class Project {
  readonly folder: string = mkdtempSync(join(tmpdir(), "bokisim-docs-"));
  private readonly installed: string;

  /** `installed` is the folder of a clone or of a built package. */
  constructor(installed: string) {
    this.installed = installed;
    const modules = join(this.folder, "node_modules");
    mkdirSync(modules);
    symlinkSync(installed, join(modules, "bokisim"), "junction");
    for (const name of ["vitest", "fast-check"])
      symlinkSync(join(ROOT, "node_modules", name), join(modules, name), "junction");
    if (installed === ROOT) writeFileSync(join(this.folder, "vitest.config.mjs"), CONFIG_FOR_CLONE);
  }

  edit(file: string, diff: string): void {
    applyDiff(join(this.folder, file), diff);
  }

  /** Runs one command. Throws if it exits with another status. */
  run(line: string, expectedStatus: number): Printed {
    const words = line.replace(/\s+#.*/, "").match(/"[^"]*"|\S+/g) ?? [];
    const [first, ...rest] = words.map((word) => word.replaceAll('"', ""));
    const programs: Record<string, string[]> = {
      "npx bokisim": [join(this.installed, "cli/launch.cjs")],
      "npx vitest": [join(ROOT, "node_modules/vitest/vitest.mjs")],
      node: [],
    };
    const [name, args] = first === "npx" ? [`npx ${rest[0]}`, rest.slice(1)] : [String(first), rest];
    const program = programs[name];
    if (program === undefined) throw new Error(`Expected npx bokisim, npx vitest or node, found "${line}".`);
    const { status, stdout, stderr } = spawnSync(process.execPath, [...program, ...args], {
      cwd: this.folder,
      encoding: "utf8",
      env: { ...process.env, NO_COLOR: "1", FORCE_COLOR: undefined, COLUMNS: undefined },
    });
    if (status !== expectedStatus)
      throw new Error(`"${line}" exited with ${status} instead of ${expectedStatus}:\n${stdout}${stderr}`);
    return { out: trimmed(stdout), err: trimmed(stderr) };
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}

const trimmed = (text: string): string => text.replaceAll(/ +$/gm, "").replace(/^\n+/, "").trimEnd();

/** Applies one hunk whose lines start with `-`, `+` or a space. Its old text must occur exactly once. */
function applyDiff(file: string, diff: string): void {
  const without = (sign: string): string =>
    diff
      .split("\n")
      .filter((line) => !line.startsWith(sign))
      .map((line) => line.slice(1))
      .join("\n");
  const pieces = readFileSync(file, "utf8").split(without("+"));
  if (pieces.length !== 2) throw new Error(`This diff does not match exactly one place in ${file}:\n${diff}`);
  writeFileSync(file, pieces.join(without("-")));
}
