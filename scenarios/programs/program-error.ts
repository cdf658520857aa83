/** Why a program of a user cannot be loaded, in words for whoever wrote it. */

import { spawnSync } from "node:child_process";
import { existsSync, realpathSync } from "node:fs";
import { relative } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { SLIP } from "../../models/system/user-code-error.ts";
import { wordsOf } from "../cases/describe-error.ts";
import { InputError } from "../format/input-error.ts";
import { formatProblems } from "../format/problems.ts";

/** A program that describes a system is of no use; the message names it as it was given. */
export class ProgramError extends InputError {
  override readonly name = "ProgramError";
}

/** A file as it was given, and where it is. */
export interface Program {
  readonly path: string;
  readonly file: string;
}

/** What `import` threw, told of by its place. */
export function notLoaded(error: unknown, program: Program): ProgramError {
  if (!(error instanceof Error)) return new ProgramError(`${program.path} throws ${wordsOf(error)}`);
  const [message = ""] = error.message.split("\n");
  const { code, url } = error as Error & { readonly code?: string; readonly url?: string };
  if (code === "ERR_MODULE_NOT_FOUND" || code === "ERR_UNSUPPORTED_DIR_IMPORT") {
    const plain = message.replaceAll(`${process.cwd()}/`, "");
    return new ProgramError(`${program.path} cannot be loaded: ${plain}${otherEnding(url)}`);
  }
  if (error instanceof SyntaxError) {
    const stack = error.stack ?? "";
    const place = SYNTAX.exec(stack) ?? (FRAME.test(stack) ? undefined : SYNTAX.exec(parsedAgain(program)));
    if (place) return new ProgramError(syntaxProblem(message, place, program));
  }
  const [, file, line] = FRAME.exec(error.stack ?? "") ?? [];
  const at = file === undefined ? "" : ` (${shownFile(file, program)}:${line})`;
  const what = message.replace(SLIP, "") || error.name;
  return new ProgramError(`${program.path} throws when it is loaded: ${what}${at}`);
}

/** How Node begins what it says of syntax: the place, the line, maybe with some before it, and a mark below. */
const SYNTAX = /^((?!node:).+):(\d+)\n(?:.*\n){0,3}?(.*)\n( *)(\^+)/m;
/** The first line of a stack that is of a user's file. Columns are not those of the file where types were taken out. */
const FRAME = /(file:\/\/(?!.*\/node_modules\/)\S+?):(\d+):\d+/;

function syntaxProblem(
  message: string,
  [, file = "", line, source = "", before = "", mark = ""]: RegExpExecArray,
  program: Program,
): string {
  const where = shownFile(file, program);
  const place = { line: Number(line), column: before.length + 1, length: mark.length };
  return formatProblems([{ where, ...place, source, path: "", message }]);
}

/** Node tells the place of some slips only on its way out, so another process has to make them. Nothing runs in it: a slip is found before. */
function parsedAgain({ file }: Program): string {
  const text = `const [, modules, program] = process.argv;
    const { prepareModules } = await import(modules);
    prepareModules();
    await import(program);`;
  const modules = new URL("./modules.ts", import.meta.url).href;
  const args = ["--input-type=module", "--eval", text, modules, pathToFileURL(file).href];
  return spawnSync(process.execPath, args, { encoding: "utf8", timeout: 10_000 }).stderr;
}

/** TypeScript can be told to take `./other.js`, or `./other`, for other.ts. */
function otherEnding(url: string | undefined): string {
  if (url === undefined) return "";
  const typed = `${fileURLToPath(url).replace(/\.js$/, "")}.ts`;
  return existsSync(typed) ? "; an import names a file as it is, with .ts at its end" : "";
}

/** The program as it was given, others by their way from here. */
function shownFile(found: string, { path, file }: Program): string {
  const place = found.startsWith("file:") ? fileURLToPath(found) : found;
  return place === realpathSync(file) ? path : relative(process.cwd(), place);
}
