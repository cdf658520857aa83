/**
 * What programs of users learn of their surroundings while they run. Their text tells it only where names stand there whole (program-hash.ts); many put them
 * together, or read all that is in a directory. So threads and processes that run programs note what is asked (program-watch.ts), whoever asked for the work
 * learns of it, and what is kept of the work is taken again only while the answers are the same (questions.ts).
 */

import { basename, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { CODE, INSTALLED } from "./program-hash.ts";
import {
  type Aspect,
  answerTo,
  FILE_ASPECTS,
  type FileAspect,
  nameOf,
  partsOf,
  pathOf,
  questionOf,
  topicOf,
} from "./questions.ts";

/** Questions, with the answers that programs got. */
export type Reads = Readonly<Record<string, string>>;

const known = new Map<string, string>();
/** Of files that programs wrote after they had looked for them: some work out a table once, and read it from then on. */
const written = new Set<string>();
/** That had one answer on one thread, and another on another. */
const mixed = new Set<string>();
/** Notes what was asked where nothing could be noted at once. */
let catchUp = (): void => {};

export function beforeReadsAreTold(note: () => void): void {
  catchUp = note;
}

export function readsSoFar(): Reads {
  catchUp();
  for (const question of written) known.set(question, answerNow(question));
  written.clear();
  return Object.fromEntries(known);
}

/** Of threads and processes that have worked for this one. */
export function learnReads(reads: Reads): void {
  for (const [question, answer] of Object.entries(reads)) {
    if ((known.get(question) ?? answer) !== answer) mixed.add(question);
    else known.set(question, answer);
  }
}

/** Files, and the like, of which some runs have read another state than others. */
export const mixedReads = (): readonly string[] => [...mixed].map((question) => topicOf(question, pathOf));

/** Answers of this moment, for whoever has the same questions of many runs. */
export type Answers = Map<string, string>;

/** One of the files, or the like, that says something else here and now. */
export function changedOf(reads: Reads, answers: Answers = new Map()): string | undefined {
  const changed = Object.keys(reads).find((question) => {
    if (!answers.has(question)) answers.set(question, answerNow(question));
    return answers.get(question) !== reads[question];
  });
  return changed === undefined ? undefined : topicOf(changed);
}

/** What a program did whose answers nobody can ask for again, such as `starts other programs`. */
const unknownOf = (reads: Reads): string | undefined =>
  Object.keys(reads)
    .map(partsOf)
    .find(({ aspect }) => aspect === "unknown")?.subject;

export const isAsRead = (reads: Reads = {}): boolean =>
  unknownOf(reads) === undefined && changedOf(reads) === undefined;

let tellOfDoubt: ((news: string) => void) | undefined;

/** `tell`: once, why runs that were kept are not taken though nothing is known to have changed. */
export function onDoubt(tell: (news: string) => void): void {
  tellOfDoubt = tell;
}

/** Whether a run that was kept may stand for one that is made now. */
export function mayBeTaken(reads: Reads = {}, answers?: Answers): boolean {
  // First: a program that was changed may no longer do what it did.
  if (changedOf(reads, answers) !== undefined) return false;
  const unknown = unknownOf(reads);
  if (unknown === undefined) return true;
  tellOfDoubt?.(`Finished runs are made again: a program ${unknown}, so what they depend on is not known.`);
  tellOfDoubt = undefined;
  return false;
}

/** Returns whether something has changed since; from then on that counts. */
export function forgetOldReads(): boolean {
  if (mixed.size === 0 && isAsRead(readsSoFar())) return false;
  known.clear();
  mixed.clear();
  return true;
}

let isOwn = false;

/** What bokisim itself asks meanwhile is not taken for a program's question. */
export function unwatched<T>(work: () => T): T {
  const was = isOwn;
  isOwn = true;
  try {
    return work();
  } finally {
    isOwn = was;
  }
}

export const isUnwatched = (): boolean => isOwn;

const answerNow = (question: string): string => unwatched(() => answerTo(question));

export const isNoted = (aspect: Aspect, subject?: string): boolean => known.has(questionOf(aspect, subject));

export function note(aspect: Aspect, subject?: string): void {
  const question = questionOf(aspect, subject);
  known.set(question, answerNow(question));
}

export function noteFile(aspect: FileAspect, path: string): void {
  const telling = tellingOf(path);
  if (telling === undefined) return;
  note(telling === path ? aspect : "content", nameOf(telling));
  if (!telling.includes(INSTALLED) || basename(telling) !== "package.json") return;
  // Packages of one's own are packed anew under the same version, and those of others patched. One answer for all its files keeps journals short.
  const whole = nameOf(dirname(telling));
  if (!isNoted("copy", whole)) note("copy", whole);
}

export function noteWritten(path: string): void {
  const name = nameOf(path);
  for (const aspect of FILE_ASPECTS) if (isNoted(aspect, name)) written.add(questionOf(aspect, name));
}

export const BOKISIM = fileURLToPath(new URL("../../..", import.meta.url));

const PACKAGE = /^.*[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?([^\\/.][^\\/]*)/;

/** Of what is installed its manifest. Undefined: code of bokisim, whose own version is known. */
function tellingOf(path: string): string | undefined {
  if (path.startsWith(BOKISIM) && (CODE.test(path) || path.includes(INSTALLED))) return undefined;
  const [place, name] = PACKAGE.exec(path) ?? [];
  if (place === undefined) return path;
  return name === "bokisim" ? undefined : join(place, "package.json");
}
