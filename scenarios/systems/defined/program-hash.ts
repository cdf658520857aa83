/**
 * What programs of users depend on, as a hash: all that they say, with the files, packages and variables of the environment that they name. Names are found in
 * the text, because nobody knows what a program will read; one that is put together while it runs is noted then (program-reads.ts).
 */

import { createHash, type Hash } from "node:crypto";
import { closeSync, existsSync, openSync, readFileSync, readSync, realpathSync, statSync } from "node:fs";
import { basename, dirname, join, resolve, sep } from "node:path";

/** `code`: of the programs and the code that they name, and nothing else. `onData`: told of each other file. */
export function hashOf(
  programs: readonly string[],
  counted: "code" | "all",
  onData: (file: string) => void = () => {},
): string {
  const all = createHash("sha256");
  const files = namedBy(programs);
  const writes = [...files.values()].some((code) => code !== undefined && WRITES.test(code));
  for (const [file, code] of files) {
    if (code !== undefined) all.update(code).update("\0");
    if (counted === "code") continue;
    if (code !== undefined) all.update(environmentOf(code));
    // What it writes is another after every run, and its text does not tell which files these are. Those that it reads are noted when it does.
    else if (isManifest(file) || !(writes || file.endsWith(".log"))) {
      onData(file);
      addBytes(all, file);
    }
  }
  return all.digest("hex").slice(0, 16);
}

/** The programs and all files that they name, each with its text if it is code. */
function namedBy(programs: readonly string[]): ReadonlyMap<string, string | undefined> {
  // Code finds what it names from where it is, and not from a link to it.
  const files = new Map<string, string | undefined>(programs.map((each) => [realpathSync(each), undefined]));
  // What is added while a map is gone through is gone through as well.
  for (const file of files.keys()) {
    const isCode = CODE.test(file);
    // Data names nothing, but for what says where the code of a package is. Of those that are installed the version stands for it.
    if (!isCode && (!isManifest(file) || file.includes(INSTALLED))) continue;
    const text = readFileSync(file, "utf8");
    if (isCode) files.set(file, text);
    for (const named of namesIn(text).flatMap((name) => filesOf(name, dirname(file))))
      if (!files.has(named)) files.set(named, undefined);
  }
  return files;
}

export const CODE = /\.[cm]?[jt]s$/;
export const INSTALLED = `${sep}node_modules${sep}`;
const isManifest = (file: string): boolean => basename(file) === "package.json";
const WRITES = /\b(?:appendFile|writeFile|createWriteStream|writeSync)/;
const PACKAGE = /^(?:@[\w.-]+\/)?[\w-][\w.-]*(?=\/|$)/;

/** Also what stands between two texts: it names no file. */
const QUOTED = /(?<=["'`])[^"'`\n]{1,250}(?=["'`])/g;
const IMPORTED = /(?<=\b(?:from|import|require) ?\(?["'`])[^"'`\n]{1,250}(?=["'`])/g;
/** Code with more is a table of data, and each name costs some calls of the system. */
const NAMES_MAX = 10_000;

function namesIn(text: string): readonly string[] {
  const names = new Set(text.match(QUOTED));
  return [...(names.size <= NAMES_MAX ? names : new Set(text.match(IMPORTED)))];
}

/** The files that a text names: from where it stands, from the working directory, or as a module. */
function filesOf(name: string, directory: string): readonly string[] {
  // `${import.meta.dirname}/fares.json`, and what stands behind a plus.
  const [, behind] = /^(?:\$\{[^}]*\})?(\/.*)$/.exec(name) ?? [];
  const paths = [resolve(directory, name), resolve(name)];
  if (behind !== undefined) paths.push(join(directory, behind), join(resolve(), behind));
  const near = paths.find(isFile);
  if (near !== undefined) return [near];
  if (/^\.{0,2}\/./.test(name)) return moduleAt(resolve(directory, name));
  if (name.startsWith("#")) {
    const own = above(directory, "package.json");
    return own === undefined ? [] : mapped(contentOf(own).imports, name, dirname(own));
  }
  const [other] = PACKAGE.exec(name) ?? [];
  // What bokisim does is told by its version.
  if (other === undefined || other === "bokisim") return [];
  const found = above(directory, join("node_modules", other, "package.json"));
  if (found === undefined) return [];
  // Those of one's own are links to where they are worked on.
  const manifest = realpathSync(found);
  if (manifest.includes(INSTALLED)) return [manifest];
  const { main = "index.js", exports = { ".": `./${main}`, "./*": "./*" } } = contentOf(manifest);
  return [manifest, ...mapped(exports, `.${name.slice(other.length)}`, dirname(manifest))];
}

/** With what `require` adds to names. */
function moduleAt(path: string): readonly string[] {
  const found = [path, `${path}.js`, `${path}.json`, join(path, "index.js")].find(isFile);
  return found === undefined ? [] : [found];
}

/** In the nearest directory that has it. */
function above(directory: string, path: string): string | undefined {
  const file = join(directory, path);
  if (existsSync(file)) return file;
  return directory === dirname(directory) ? undefined : above(dirname(directory), path);
}

interface Manifest {
  readonly main?: string;
  readonly exports?: unknown;
  readonly imports?: unknown;
}

/** Nothing where somebody has yet to finish it. */
function contentOf(manifest: string): Manifest {
  try {
    return (JSON.parse(readFileSync(manifest, "utf8")) as Manifest | null) ?? {};
  } catch {
    return {};
  }
}

/** What the `exports` or `imports` of a package have for a name, whoever asks. */
function mapped(map: unknown, name: string, directory: string, star = ""): readonly string[] {
  if (typeof map === "string") {
    const target = map.replaceAll("*", star);
    if (target.startsWith(".")) return moduleAt(join(directory, target));
    // Only `imports` may name other packages.
    return name.startsWith("#") && !target.startsWith("#") ? filesOf(target, directory) : [];
  }
  return Object.entries(map ?? {}).flatMap(([key, value]) => {
    // A condition, such as `import`.
    if (!/^[.#]/.test(key) || key === name) return mapped(value, name, directory, star);
    const [begin = "", end] = key.split("*");
    if (end === undefined || !name.startsWith(begin) || !name.endsWith(end)) return [];
    return mapped(value, name, directory, name.slice(begin.length, name.length - end.length));
  });
}

const isFile = (path: string): boolean => existsSync(path) && statSync(path).isFile();

const BLOCK_BYTES = 2 ** 20;

/** Data may be longer than a string can be. */
export function addBytes(hash: Hash, file: string): void {
  const block = Buffer.alloc(BLOCK_BYTES);
  const opened = openSync(file, "r");
  try {
    for (let read = -1; read !== 0; ) {
      read = readSync(opened, block);
      hash.update(block.subarray(0, read));
    }
  } finally {
    closeSync(opened);
  }
  hash.update("\0");
}

/** `process.env`, `{ env } = process`, `import { env } from "node:process"`. */
const ENVIRONMENT = /\bprocess\b.{0,99}\benv\b|\benv\b.{0,99}\bprocess\b/;

/** The variables that are set and that the code has a word for, if it asks for any, or how they begin: `RATE_${name}`. */
function environmentOf(code: string): string {
  if (!ENVIRONMENT.test(code)) return "";
  const words = new Set(code.match(/\b[A-Za-z]\w+\b/g));
  const begins = [...words].filter((each) => each.endsWith("_"));
  const named = Object.entries(process.env).filter(
    ([name]) => words.has(name) || begins.some((each) => name.startsWith(each)),
  );
  return named
    .map(([name, value]) => `${name}=${value}\0`)
    .sort()
    .join("");
}
