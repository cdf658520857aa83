/**
 * What a program may ask of its surroundings while it runs, and the answer that it would get here and now. A question is a text, under which its answer is kept
 * with a run (program-reads.ts).
 */

import { createHash } from "node:crypto";
import fs, { type Dirent } from "node:fs";
import { dirname, join, relative, resolve, sep } from "node:path";
import { addBytes } from "./program-hash.ts";

let begin = "";

/** `program`: the first that was loaded. Paths count from it, because projects are moved, and lie elsewhere on other machines. */
export function countReadsFrom(program: string): void {
  begin ||= dirname(program);
}

export const nameOf = (path: string): string => relative(begin, path).replaceAll(sep, "/");

/** Each as little as a program learns that way: what else changes of a file costs no runs. */
const OF_FILES = {
  content: contentOf,
  presence: (path) => (fs.existsSync(path) ? "there" : ""),
  access: (path) => (["F_OK", "R_OK", "W_OK", "X_OK"] as const).filter((how) => isAllowed(path, how)).join(),
  status(path) {
    const found = fs.statSync(path);
    return `${found.mode} ${found.isFile() ? found.size : ""}`;
  },
  /** What no copy of a file has. */
  identity: (path) =>
    hashOf(
      [fs.statSync(path), fs.lstatSync(path)].flatMap((found) => IDENTITY.map((field) => `${found[field]}`)),
    ),
  link: (path) => (fs.lstatSync(path).isSymbolicLink() ? hashOf([fs.readlinkSync(path)]) : "none"),
  target: (path) => hashOf([relative(fs.realpathSync(begin), fs.realpathSync(path))]),
  entries: (path) => entriesHash(fs.readdirSync(path, { withFileTypes: true }), path),
  tree: (path) => hashOf(below(path).map((name) => `${name} ${kindOf(fs.lstatSync(join(path, name)))}`)),
  copy: (path) =>
    fs.statSync(path).isDirectory()
      ? hashOf(below(path).map((name) => `${name} ${contentOf(join(path, name))}`))
      : contentOf(path),
} satisfies Record<string, (path: string) => string>;

export const IDENTITY = [
  "mtimeMs",
  "ctimeMs",
  "birthtimeMs",
  "dev",
  "ino",
  "nlink",
  "uid",
  "gid",
  "blocks",
] as const;

const OF_OTHERS = {
  /** Of a directory and patterns, as a list in JSON. */
  matches(subject) {
    const [name, ...patterns] = JSON.parse(subject) as [string, ...string[]];
    const cwd = resolve(begin, name);
    return entriesHash(fs.globSync(patterns, { cwd, withFileTypes: true }), cwd);
  },
  variable: (name) => (process.env[name] === undefined ? "" : hashOf([process.env[name]])),
  environment: () =>
    hashOf(Object.entries(process.env).flatMap((each) => (PASSING.test(each[0]) ? [] : each.join("=")))),
  place: () => hashOf([nameOf(process.cwd())]),
  /** What a program does whose answers nobody can ask for again, in words. */
  unknown: () => "",
} satisfies Record<string, (subject: string) => string>;

/** What shells and Node set for each command, thread or login. */
const PASSING = /^(_|PWD|OLDPWD|SHLVL|NODE_COMPILE_CACHE|SSH_\w+|XDG_SESSION_\w+)$/;

export type FileAspect = keyof typeof OF_FILES;
export type Aspect = FileAspect | keyof typeof OF_OTHERS;

export const FILE_ASPECTS = Object.keys(OF_FILES) as readonly FileAspect[];

/** Of its content a file is asked by its name alone, as journals have it; no name begins with a slash. */
export const questionOf = (aspect: Aspect, subject = ""): string =>
  aspect === "content" ? subject : `/${aspect}:${subject}`;

export function partsOf(question: string): { readonly aspect: string; readonly subject: string } {
  const [, aspect = "content", subject = question] = /^\/(\w+):(.*)$/s.exec(question) ?? [];
  return { aspect, subject };
}

/** Never throws: a refusal is an answer as well, and a question from a journal may be anything. Empty: nothing is there. */
export function answerTo(question: string): string {
  const { aspect, subject } = partsOf(question);
  try {
    return Object.hasOwn(OF_FILES, aspect)
      ? OF_FILES[aspect as FileAspect](resolve(begin, subject))
      : OF_OTHERS[aspect as keyof typeof OF_OTHERS](subject);
  } catch (error) {
    const { code = "refused" } = error as NodeJS.ErrnoException;
    return code === "ENOENT" ? "" : code;
  }
}

/** What a question is about, for people. `shown`: makes of a file's name what they are told. */
export function topicOf(question: string, shown = (name: string): string => name): string {
  const { aspect, subject } = partsOf(question);
  if (aspect === "variable") return `$${subject}`;
  if (aspect === "environment") return "the environment";
  if (aspect === "place") return "the working directory";
  return aspect === "matches" ? `what matches ${subject}` : shown(subject);
}

export const pathOf = (name: string): string => resolve(begin, name);

/** What files say now, with what tells whether they were written again. */
const looked = new Map<string, { readonly stamp: string; readonly hash: string }>();

function contentOf(path: string): string {
  const found = fs.statSync(path, { throwIfNoEntry: false });
  if (found === undefined) return "";
  const stamp = `${found.mtimeMs} ${found.ctimeMs} ${found.size} ${found.ino}`;
  const before = looked.get(path);
  if (before?.stamp === stamp) return before.hash;
  const content = createHash("sha256");
  if (found.isDirectory()) content.update(fs.readdirSync(path).sort().join("\0"));
  else if (found.isFile()) addBytes(content, path);
  const hash = content.digest("hex").slice(0, HASH_LENGTH);
  looked.set(path, { stamp, hash });
  return hash;
}

const HASH_LENGTH = 16;

/** Whatever their order. */
const hashOf = (texts: readonly string[]): string =>
  createHash("sha256").update(texts.toSorted().join("\0")).digest("hex").slice(0, HASH_LENGTH);

const below = (path: string): string[] => fs.readdirSync(path, { recursive: true, encoding: "utf8" });

const kindOf = (entry: Pick<Dirent, "isDirectory" | "isSymbolicLink">): string =>
  entry.isDirectory() ? "directory" : entry.isSymbolicLink() ? "link" : "file";

const entriesHash = (entries: readonly Dirent[], from: string): string =>
  hashOf(
    entries.map(
      (each) => `${relative(from, resolve(from, each.parentPath ?? "", each.name))} ${kindOf(each)}`,
    ),
  );

function isAllowed(path: string, how: `${"F" | "R" | "W" | "X"}_OK`): boolean {
  try {
    fs.accessSync(path, fs.constants[how]);
    return true;
  } catch {
    return false;
  }
}
