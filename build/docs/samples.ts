/**
 * Runs the commands of a tutorial page and fills in their output. Comments in the Markdown mark the code
 * blocks:
 *
 *     <!-- file: first.yaml -->    the next block is saved under this name
 *     <!-- append: first.yaml -->  the next block is added to the end of that file
 *     <!-- edit: models/a.ts -->   the next block is a diff; later commands use a copy of bokisim that has it
 *     <!-- run -->                 each line of the next block is a `bokisim` command that must exit with 0
 *     <!-- run: exit 1 -->         the same, with another exit status
 *     <!-- copy -->                the next block is `cp -r node_modules/bokisim/FOLDER/. .`
 *     <!-- output -->              the next block is what the commands of the last `run` block printed
 *
 * The blocks of a page run in order, in one temporary folder.
 */

import { spawnSync } from "node:child_process";
import {
  appendFileSync,
  cpSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ROOT } from "./markdown.ts";

const MARKED_BLOCK = /(<!-- (file|append|edit|copy|run|output)(?:: (.+?))? -->\n```\w*\n)([\s\S]*?)^```$/gm;
const SOURCE_LAUNCHER = "cli/bokisim.ts";
const SOURCES = [
  "package.json",
  "api",
  "sim",
  "histories",
  "models",
  "scenarios",
  "experiments",
  "reports",
  "play",
  "cli",
];

/**
 * Returns the page with the current output in its `output` blocks. Throws if a command exits differently.
 * `launcher` runs the commands until the page edits the source. Tests pass a build, which starts faster.
 */
export function withSamples(page: string, launcher: string = join(ROOT, SOURCE_LAUNCHER)): string {
  const folder = mkdtempSync(join(tmpdir(), "bokisim-docs-"));
  let checkout = ROOT;
  let printed = "";
  try {
    return page.replaceAll(
      MARKED_BLOCK,
      (block, opening: string, mark: string, argument: string | undefined, body: string) => {
        if (mark === "output") return `${opening}${printed}\n\`\`\``;
        if (mark === "file") writeFileSync(join(folder, argument!), body);
        else if (mark === "append") appendFileSync(join(folder, argument!), body);
        else if (mark === "copy") cpSync(join(ROOT, copiedFolder(body)), folder, { recursive: true });
        else if (mark === "edit") {
          if (checkout === ROOT) checkout = copyCheckout(join(folder, "bokisim"));
          applyDiff(join(checkout, argument!), body);
        } else {
          const status = Number(argument?.replace("exit ", "") ?? 0);
          const lines = body.trim().split("\n");
          const program = checkout === ROOT ? launcher : join(checkout, SOURCE_LAUNCHER);
          printed = lines.map((line) => runCommand(line, status, folder, program)).join("\n");
        }
        return block;
      },
    );
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function copiedFolder(command: string): string {
  const [, folder] = /^cp -r node_modules\/bokisim\/(\S+)\/\. \.\s/.exec(command) ?? [];
  if (folder === undefined)
    throw new Error(`Expected "cp -r node_modules/bokisim/FOLDER/. .", found "${command}".`);
  return folder;
}

function copyCheckout(target: string): string {
  for (const name of SOURCES) cpSync(join(ROOT, name), join(target, name), { recursive: true });
  symlinkSync(join(ROOT, "node_modules"), join(target, "node_modules"), "junction");
  return target;
}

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

function runCommand(line: string, expectedStatus: number, folder: string, program: string): string {
  const words = line.replace(/\s+#.*/, "").match(/"[^"]*"|\S+/g) ?? [];
  const [npx, bokisim, ...args] = words.map((word) => word.replaceAll('"', ""));
  if (npx !== "npx" || bokisim !== "bokisim") throw new Error(`Expected "npx bokisim ...", found "${line}".`);
  const { status, stdout, stderr } = spawnSync(process.execPath, [program, ...args], {
    cwd: folder,
    encoding: "utf8",
    env: { ...process.env, NO_COLOR: "1", FORCE_COLOR: undefined, COLUMNS: undefined },
  });
  if (status !== expectedStatus)
    throw new Error(`"${line}" exited with ${status} instead of ${expectedStatus}:\n${stdout}${stderr}`);
  return stdout.replaceAll(/ +$/gm, "").replace(/^\n+/, "").trimEnd();
}
