/**
 * Turns the user's programs into source text for the page's worker. The package has no bundler and the page
 * forbids eval, so each module becomes a function, which worker/programs.ts calls.
 */

import { realpathSync } from "node:fs";
import { isBuiltin } from "node:module";
import { relative } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { Script } from "node:vm";
import { transform } from "sucrase";
import { readTextFileSync } from "../scenarios/format/files/text-file.ts";
import { InputError } from "../scenarios/format/input-error.ts";
import { MODULE_SYNTAX } from "../scenarios/programs/modules.ts";
import { LIBRARIES, type Library, PROGRAMS_VARIABLE } from "./embedded-programs.ts";

const PATH = /^\.{0,2}\//;
const REQUIRE = /\brequire\((["'])(.+?)\1\)/g;

/**
 * Returns a statement that defines the programs and all that they import. Node must have loaded them already,
 * because it reports their mistakes better. Throws an `InputError` if a module cannot run in a page.
 */
export function embedPrograms(programs: readonly string[]): string {
  if (programs.length === 0) return "";
  // Node resolves imports from a module's real location, not from a symbolic link to it.
  const files = [...new Set(programs.map((program) => realpathSync(program)))];
  const programCount = files.length;
  const indexOf = (file: string): number =>
    files.includes(file) ? files.indexOf(file) : files.push(file) - 1;
  const modules: string[] = [];
  // The loop also visits the files that `indexOf` adds.
  for (const file of files) {
    const { code, specifiers } = compile(file);
    const imports = specifiers.map((each) => [
      each,
      isLibrary(each) ? each : indexOf(resolveImport(each, file)),
    ]);
    modules.push(
      `{ imports: ${JSON.stringify(Object.fromEntries(imports))}, evaluate: ${functionOf(code, file)} }`,
    );
  }
  return `globalThis.${PROGRAMS_VARIABLE} = { programCount: ${programCount}, modules: [\n${modules.join(",\n")}\n] };\n`;
}

interface Compiled {
  /** The module as CommonJS. */
  readonly code: string;
  readonly specifiers: readonly string[];
}

function compile(file: string): Compiled {
  const text = readTextFileSync(file).replace(/^#!.*/, "");
  if (file.endsWith(".json")) {
    const code = `exports.__esModule = true; exports.default = JSON.parse(${JSON.stringify(text)});`;
    return { code, specifiers: [] };
  }
  if (!/\.(m?ts|mjs)$/.test(file) && !(file.endsWith(".js") && MODULE_SYNTAX.test(text)))
    throw cannotEmbed(file, "it is not an ES module");
  // Once the user's own mentions of `require` are gone, such as in comments, only the imports remain.
  const imports = toCommonJs(text.replaceAll(/\brequire\(/g, "mention("), file).matchAll(REQUIRE);
  return { code: toCommonJs(text, file), specifiers: [...imports].map(([, , specifier]) => specifier!) };
}

function toCommonJs(text: string, file: string): string {
  try {
    // Match Node's type stripping: keep imports that are not marked `type`, and leave newer syntax alone.
    return transform(text, {
      transforms: file.endsWith("ts") ? ["typescript", "imports"] : ["imports"],
      disableESTransforms: true,
      keepUnusedImports: true,
    }).code;
  } catch (error) {
    throw cannotEmbed(file, `its syntax is not supported: ${(error as Error).message}`);
  }
}

function functionOf(code: string, file: string): string {
  const source = `function (exports, require) {${code}\n}`;
  try {
    // This only parses the function. In the page, a syntax error would stop the whole worker.
    new Script(`(${source})`);
  } catch {
    throw cannotEmbed(
      file,
      "it uses `import.meta` or a top-level `await`, or declares `exports` or `require`",
    );
  }
  return source;
}

const isLibrary = (specifier: string): specifier is Library => LIBRARIES.some((each) => each === specifier);

function resolveImport(specifier: string, importer: string): string {
  if (PATH.test(specifier)) return realpathSync(fileURLToPath(new URL(specifier, pathToFileURL(importer))));
  const what = isBuiltin(specifier) ? "which only Node has" : "which the page does not contain";
  const allowed = `A program in a page can import only its own files and ${LIBRARIES.join(", ")}`;
  throw cannotEmbed(importer, `it imports "${specifier}", ${what}. ${allowed}`);
}

const cannotEmbed = (file: string, reason: string): InputError =>
  new InputError(
    `${relative(process.cwd(), file)} cannot run in a page: ${reason}. \`bokisim run\` has no such limit.`,
  );
