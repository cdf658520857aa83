/**
 * What a sweep has finished, durably: a line of JSON for each run, written before the next begins. A sweep that is stopped, or whose machine
 * loses power, goes on where it was; a line that was not written to its end is no line.
 *
 * Several versions of bokisim may have written to one journal. Each but the first began by making a run again that was there, and wrote it
 * down only if the digest was the same: so all runs belong together, and the journal itself says why.
 */

import { existsSync } from "node:fs";
import { copyFile, open, rename, stat } from "node:fs/promises";
import { dirname, join, parse } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { makeDirectory, withPath, writeWhole } from "../../scenarios/format/files/whole-file.ts";
import { InputError } from "../../scenarios/format/input-error.ts";
import {
  type FinishedRun,
  headLine,
  type JournalHead,
  keyOf,
  type RunLine,
  type RunOf,
  readHead,
  readLine,
  runLine,
} from "./journal-lines.ts";
import { wholeLines } from "./journal-text.ts";

/** A run that a version made again before it went on with what others had begun. */
export interface RepeatedRun extends Omit<RunOf, "applications"> {
  /** The version that had made it. */
  readonly bokisimVersion: string;
  /** The version that made it again. */
  readonly repeatedBy: string;
  /** Whether the digests are the same, so that the two versions did not differ in anything that happened in this run. */
  readonly same: boolean;
}

/** What a journal held when it was read; whoever adds to it adds here as well. */
export interface Finished {
  readonly head: JournalHead;
  /** By their keys. Of a run that was made again, the first. */
  readonly runs: Map<string, FinishedRun>;
  /** One at most for each version. */
  readonly repeated: RepeatedRun[];
  /** What each version wrote, in the order in which they came. */
  readonly byVersion: ReadonlyMap<string, ReadonlyMap<string, FinishedRun>>;
  /** Lines that cannot be read, or are not as they were written, by their numbers. Their runs count as not made. */
  readonly damaged: readonly number[];
}

export const nothingFinished = (head: JournalHead): Finished => ({
  head,
  runs: new Map(),
  repeated: [],
  byVersion: new Map(),
  damaged: [],
});

/** The journal in the file belongs to something else. */
export class JournalError extends InputError {
  override readonly name = "JournalError";
}

/** Nobody can tell what its runs are of. */
export class UnreadableJournal extends JournalError {}

/** A run that is finished; also one that may have been of other applications, as nobody can tell any more. */
export const findRun = (runs: ReadonlyMap<string, FinishedRun>, one: RunOf): FinishedRun | undefined =>
  runs.get(keyOf(one)) ?? runs.get(keyOf({ ...one, applications: undefined }));

const HEAD_BEGIN = '{"format":"bokisim-sweep-journal-1"';

/** Changes nothing in the file; undefined: there is none, or nothing in it. */
export async function readJournal(file: string): Promise<Finished | undefined> {
  if (!existsSync(file)) return undefined;
  let head: JournalHead | undefined;
  /** What the lines are read by: where people join journals of one sweep, each has a head. */
  let latest: JournalHead | undefined;
  let heads = 0;
  const found: FoundLine[] = [];
  /** Writers that have checksums. */
  const checking = new Set<string>();
  const damaged: number[] = [];
  let number = 0;
  for await (const lines of wholeLines(file)) {
    for (const line of lines) {
      number++;
      if (head === undefined || latest === undefined) {
        head = latest = headOf(line, file);
        continue;
      }
      const read = readLine(line, latest);
      if (read === undefined) {
        // The journal before it may end within a line.
        const begin = Math.max(0, line.indexOf(HEAD_BEGIN));
        const joined = readHead(line.slice(begin));
        if (joined.ok) {
          latest = checkJoined(joined.content, head, `${file}:${number}`);
          heads++;
        }
        if (!joined.ok || begin > 0) damaged.push(number);
        continue;
      }
      const { key, finished, checksum } = read;
      const writer = `${heads} ${finished.run.bokisimVersion}`;
      if (checksum === "right") checking.add(writer);
      found.push({ number, writer, key, checksum, finished });
    }
  }
  const byVersion = new Map<string, Map<string, FinishedRun>>();
  for (const { number, writer, key, checksum, finished } of found) {
    if (checksum === "none" && checking.has(writer)) damaged.push(number);
    else {
      const { bokisimVersion } = finished.run;
      byVersion.set(bokisimVersion, (byVersion.get(bokisimVersion) ?? new Map()).set(key, finished));
    }
  }
  return head && { head, byVersion, damaged: damaged.sort((a, b) => a - b), ...together(byVersion) };
}

/** A line with a run, while it is not known whether it should have a checksum. */
interface FoundLine extends RunLine {
  readonly number: number;
  /** A version, in one of the journals that were joined: it gave a checksum to all of its lines, or to none. */
  readonly writer: string;
}

function headOf(line: string, file: string): JournalHead {
  const stored = readHead(line);
  if (stored.ok) return stored.content;
  throw new UnreadableJournal(
    `${file} is not as bokisim wrote it (in its first line ${stored.mistake}): mend that line, name another directory with --out, or put it aside with --renew`,
  );
}

/** Runs of another scenario would pass for those of this one: their lines do not say whose they are. */
function checkJoined(joined: JournalHead, { text, set }: JournalHead, place: string): JournalHead {
  if (joined.text === text && isDeepStrictEqual(joined.set, set)) return joined;
  throw new UnreadableJournal(
    `${place}: here begin runs of another scenario, or with other settings: take this line and what follows out, name another directory with --out, or put the file aside with --renew`,
  );
}

/** What belongs together, for each state that the applications had: runs of other applications say nothing of these. */
function together(byVersion: Finished["byVersion"]): Pick<Finished, "runs" | "repeated"> {
  const all = [...byVersion.values()].map((own) => [...own.values()]);
  const named = new Set(all.flat().flatMap(({ applications }) => applications ?? []));
  const groups = (named.size === 0 ? [undefined] : [...named]).map((each) =>
    joined(all.map((own) => own.filter(({ applications = each }) => applications === each))),
  );
  const repeated = groups.flatMap((group) => group.repeated);
  return {
    runs: new Map(groups.flatMap((group) => [...group.runs])),
    repeated: repeated.filter(
      ({ repeatedBy }, i) => repeated.findIndex((each) => each.repeatedBy === repeatedBy) === i,
    ),
  };
}

/** The runs of the first version, and of every other that has made one of those again with the same digest and none with another. */
function joined(versions: readonly (readonly FinishedRun[])[]): Pick<Finished, "runs" | "repeated"> {
  const runs = new Map<string, FinishedRun>();
  const repeated: RepeatedRun[] = [];
  for (const own of versions) {
    const again = own.flatMap((each) => {
      const before = findRun(runs, each);
      return before === undefined ? [] : [repetition(before, each)];
    });
    const telling = again.find(({ same }) => !same) ?? again[0];
    if (telling !== undefined) repeated.push(telling);
    if (runs.size > 0 && telling?.same !== true) continue;
    for (const each of own) if (findRun(runs, each) === undefined) runs.set(keyOf(each), each);
  }
  return { runs, repeated };
}

export function repetition({ variant, settings, seed, run }: FinishedRun, again: FinishedRun): RepeatedRun {
  return {
    ...(variant !== undefined && { variant }),
    settings,
    seed,
    bokisimVersion: run.bokisimVersion,
    repeatedBy: again.run.bokisimVersion,
    same: run.digest === again.run.digest,
  };
}

export interface Journal {
  append(finished: FinishedRun): Promise<void>;
  close(): Promise<void>;
}

/**
 * To write to; begins with the head where there is no journal yet, and ends where its last whole line does. Damaged lines are left out. Where somebody removes
 * it meanwhile, it is there again with the next run, whole.
 */
export async function openJournal(file: string, before: Finished): Promise<Journal> {
  const { damaged, head } = before;
  let bytes = 0;
  if (existsSync(file)) for await (const text of plainText(file, damaged)) bytes += Buffer.byteLength(text);
  if (bytes === 0) await writeWhole(file, headLine(head));
  // Also if somebody has saved it in another encoding: what is added is in UTF-8.
  else if (bytes !== (await stat(file)).size) await writeWhole(file, plainText(file, damaged));
  let handle = await open(file, "a");
  const added: FinishedRun[] = [];
  const add = async (finished: FinishedRun): Promise<void> => {
    added.push(finished);
    if ((await handle.stat()).nlink > 0) {
      await handle.appendFile(runLine(finished));
      await handle.datasync();
      return;
    }
    await makeDirectory(dirname(file));
    await writeWhole(file, linesOf(before, added));
    await handle.close();
    handle = await open(file, "a");
  };
  // One line at a time, each on the disk before anybody relies on it.
  let last: Promise<void> = Promise.resolve();
  return {
    append(finished) {
      last = last.then(() =>
        add(finished).catch((error: unknown) => {
          throw withPath(error, file);
        }),
      );
      return last;
    },
    async close() {
      try {
        await last;
      } finally {
        await handle.close();
      }
    },
  };
}

function* linesOf({ head, byVersion }: Finished, added: readonly FinishedRun[]): Generator<string> {
  yield headLine(head);
  for (const runs of byVersion.values()) for (const each of runs.values()) yield runLine(each);
  for (const each of added) yield runLine(each);
}

/** What the journal has without what is damaged, in parts. */
async function* plainText(file: string, damaged: readonly number[]): AsyncGenerator<string> {
  const left = new Set(damaged);
  let number = 0;
  for await (const lines of wholeLines(file)) {
    yield lines.map((line) => (left.has(++number) ? "" : `${line}\n`)).join("");
  }
}

/**
 * Puts aside, as `journal-0.1.0.jsonl`, a journal that has more than the runs of this version, and begins another with those. One that has
 * nothing else stays: a renewed sweep that was stopped goes on when it is asked for in the same words.
 */
export async function renewJournal(
  file: string,
  before: Finished,
  head: JournalHead,
  isOther: boolean,
): Promise<Finished> {
  const version = head.bokisimVersion;
  const isOwn =
    before.head.bokisimVersion === version && [...before.byVersion.keys()].every((each) => each === version);
  if (isOwn && !isOther) return before;
  const kept = new Map(isOther ? [] : before.byVersion.get(version));
  // It stays until the other is there: who is killed in between begins again with all runs of this version.
  await copyFile(file, nameAside(file, before.head.bokisimVersion));
  await writeWhole(file, [headLine(head), ...[...kept.values()].map(runLine)]);
  return { ...nothingFinished(head), runs: kept, byVersion: new Map([[version, kept]]) };
}

/** As `journal-unreadable.jsonl`: what is in it may still be worth something to somebody. */
export const putAside = (file: string): Promise<void> => rename(file, nameAside(file, "unreadable"));

/** Nothing that was put aside before is written over. */
function nameAside(file: string, version: string): string {
  const { dir, name, ext } = parse(file);
  const told = `${name}-${version.replaceAll(/[^\w.+-]/g, "-")}`;
  for (let count = 1; ; count++) {
    const aside = join(dir, `${told}${count === 1 ? "" : `-${count}`}${ext}`);
    if (!existsSync(aside)) return aside;
  }
}
