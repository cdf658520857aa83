/**
 * A sweep's journal: a header line, then one JSON line per finished run. While a sweep is running, it saves
 * runs in a result store next to the journal. It merges the store into the journal when it ends, or, after a
 * crash, when it next starts. The journal is replaced atomically, so readers need no lock. Writers take
 * one, because otherwise two sweeps that end together would each drop the other's runs.
 *
 * Several versions of bokisim may have added runs to one journal. Each version but the first began by
 * repeating an existing run and recorded it only if the digest matched (version-check.ts).
 */

import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { copyFile, rename } from "node:fs/promises";
import { dirname, join, parse } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { makeDirectory, writeAtomically } from "../../scenarios/format/files/atomic-write.ts";
import { withLock } from "../../scenarios/format/files/lock.ts";
import { InputError } from "../../scenarios/format/input-error.ts";
import { type ResultStore, resultStore } from "../runner/result-store.ts";
import {
  type FinishedRun,
  headLine,
  type JournalHead,
  keyOf,
  type RunKey,
  type RunLine,
  readHead,
  readLine,
  runLine,
} from "./journal-lines.ts";
import { completeLines } from "./journal-text.ts";

/** A run that a version repeated before it added to the runs of other versions. */
export interface RepeatedRun extends Omit<RunKey, "applications" | "isCompared"> {
  /** The version of the original run. */
  readonly bokisimVersion: string;
  /** The version that repeated it. */
  readonly repeatedBy: string;
  /** Whether both runs have the same digest. */
  readonly same: boolean;
}

/** The contents of a journal. A running sweep adds its runs to `runs`. */
export interface JournalContents {
  readonly head: JournalHead;
  /** The runs that belong together, by key. For a repeated run, this is the original. */
  readonly runs: Map<string, FinishedRun>;
  /** At most one per version. */
  readonly repeated: RepeatedRun[];
  /** The runs of each version, in the order in which the versions first wrote. */
  readonly byVersion: ReadonlyMap<string, ReadonlyMap<string, FinishedRun>>;
  /** The numbers of lines that are unreadable or fail their checksum. Their runs count as missing. */
  readonly damaged: readonly number[];
}

export const emptyJournal = (head: JournalHead): JournalContents => ({
  head,
  runs: new Map(),
  repeated: [],
  byVersion: new Map(),
  damaged: [],
});

/** The journal belongs to another sweep. */
export class JournalError extends InputError {
  override readonly name = "JournalError";
}

/** The journal does not say which scenario its runs belong to. */
export class UnreadableJournal extends JournalError {}

/** Finds a finished run. A run without an applications hash, as 0.1.0 wrote it, matches any applications. */
export const findRun = (runs: ReadonlyMap<string, FinishedRun>, one: RunKey): FinishedRun | undefined =>
  runs.get(keyOf(one)) ?? runs.get(keyOf({ ...one, applications: undefined }));

const HEAD_BEGIN = '{"format":"bokisim-sweep-journal-1"';

/** Reads the journal file without changing it. Returns undefined if the file is missing or empty. */
export async function readJournal(file: string): Promise<JournalContents | undefined> {
  if (!existsSync(file)) return undefined;
  let head: JournalHead | undefined;
  /** The most recent header. Journals that a user has concatenated have one each. */
  let latest: JournalHead | undefined;
  let heads = 0;
  const found: FoundLine[] = [];
  /** The writers that use checksums. */
  const checking = new Set<string>();
  const damaged: number[] = [];
  let number = 0;
  for await (const lines of completeLines(file)) {
    for (const line of lines) {
      number++;
      if (head === undefined || latest === undefined) {
        head = latest = headOf(line, file);
        continue;
      }
      const read = readLine(line, latest);
      if (read === undefined) {
        // The line may be the header of a concatenated journal, possibly joined to a truncated line.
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
  return head && { head, byVersion, damaged: damaged.sort((a, b) => a - b), ...compatibleRuns(byVersion) };
}

/** A run's line, before it is known whether the line should have a checksum. */
interface FoundLine extends RunLine {
  readonly number: number;
  /** One version within one concatenated journal. A writer checksums either all of its lines or none. */
  readonly writer: string;
}

function headOf(line: string, file: string): JournalHead {
  const stored = readHead(line);
  if (stored.ok) return stored.content;
  throw new UnreadableJournal(
    `${file} has an invalid header on line 1 (${stored.problem}). Fix that line, choose another directory with --out, or pass --renew to archive this journal and start a new one`,
  );
}

/**
 * Rejects a concatenated journal of another scenario. Run lines do not name their scenario, so they would be
 * mixed up.
 */
function checkJoined(joined: JournalHead, { text, set }: JournalHead, place: string): JournalHead {
  if (joined.text === text && isDeepStrictEqual(joined.set, set)) return joined;
  throw new UnreadableJournal(
    `${place}: the runs from this line on belong to another scenario or other settings. Delete this line and all that follow, choose another directory with --out, or pass --renew to archive this journal and start a new one`,
  );
}

/** Selects the runs that belong together, separately for each applications hash. */
function compatibleRuns(byVersion: JournalContents["byVersion"]): Pick<JournalContents, "runs" | "repeated"> {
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

/** Returns the first version's runs, plus those of each later version whose repeated runs all matched. */
function joined(versions: readonly (readonly FinishedRun[])[]): Pick<JournalContents, "runs" | "repeated"> {
  const runs = new Map<string, FinishedRun>();
  const repeated: RepeatedRun[] = [];
  for (const own of versions) {
    const again = own.flatMap((each) => {
      const before = findRun(runs, each);
      return before === undefined ? [] : [repetition(before, each)];
    });
    const decisive = again.find(({ same }) => !same) ?? again[0];
    if (decisive !== undefined) repeated.push(decisive);
    if (runs.size > 0 && decisive?.same !== true) continue;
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

/** A finished run in the result store. */
interface PendingRun {
  /** The hash of the header of the journal that the run belongs to. */
  readonly journal: string;
  readonly finished: FinishedRun;
}

const storeOf = (file: string): ResultStore => resultStore(`${file}.pending`);

const hashOf = (text: string): string => createHash("sha256").update(text).digest("hex").slice(0, 32);

const idOf = ({ bokisimVersion, text, set, renewedFor }: JournalHead): string =>
  hashOf(JSON.stringify([bokisimVersion, text, set, renewedFor]));

/** Reads the journal after merging the runs that an interrupted or concurrent sweep has left in the store. */
export async function recoverJournal(file: string): Promise<JournalContents | undefined> {
  const store = storeOf(file);
  // The store is read first: a concurrent sweep deletes entries only after it has written them to the
  // journal.
  const keys = await store.keys();
  const pending: (PendingRun | undefined)[] = [];
  for (const key of keys) pending.push((await store.get(key)) as PendingRun | undefined);
  // Without pending runs nothing is written, so a finished sweep can be read from a read-only directory.
  if (keys.length === 0) return readJournal(file);
  const journal = await withLock(file, () => mergePending(file, pending));
  await store.delete(keys);
  return journal;
}

async function mergePending(
  file: string,
  pending: readonly (PendingRun | undefined)[],
): Promise<JournalContents | undefined> {
  const journal = await readJournal(file);
  const id = journal && idOf(journal.head);
  const own = pending.flatMap((each) => (each !== undefined && each.journal === id ? each.finished : []));
  if (journal === undefined || own.length === 0) return journal;
  await writeJournal(file, journal.head, [...runsOf(journal), ...own]);
  return { ...(await readJournal(file))!, damaged: journal.damaged };
}

export interface Journal {
  /** Resolves once the run is on disk. */
  append(finished: FinishedRun): Promise<void>;
  /** Writes the appended runs to the journal file and drops damaged lines. */
  close(): Promise<void>;
}

/** Opens a journal for adding runs, creating it if necessary. `before` is what the sweep has read from it. */
export async function openJournal(file: string, before: JournalContents): Promise<Journal> {
  const { head } = before;
  const store = storeOf(file);
  const id = idOf(head);
  /** Returns the runs that are in the file now. A concurrent sweep may have added some. */
  const reread = async (): Promise<FinishedRun[] | undefined> => {
    const current = await readJournal(file);
    if (current === undefined || idOf(current.head) === id) return current && runsOf(current);
    throw new JournalError(`another command has replaced ${file} while this sweep was running`);
  };
  await makeDirectory(store.directory);
  await withLock(file, async () => {
    if ((await reread()) === undefined) await writeJournal(file, head, runsOf(before));
  });
  const added = new Map<string, FinishedRun>();
  return {
    async append(finished) {
      const key = hashOf(`${id} ${finished.run.bokisimVersion} ${keyOf(finished)}`);
      added.set(key, finished);
      await store.put(key, { journal: id, finished } satisfies PendingRun);
    },
    async close() {
      await makeDirectory(dirname(file));
      await withLock(file, async () =>
        writeJournal(file, head, [...runsOf(before), ...((await reread()) ?? []), ...added.values()]),
      );
      await store.delete(added.keys());
      await store.prune();
    },
  };
}

const runsOf = ({ byVersion }: JournalContents): FinishedRun[] =>
  [...byVersion.values()].flatMap((runs) => [...runs.values()]);

/** Replaces the journal atomically. Of equal runs by one version, the last is kept. */
async function writeJournal(file: string, head: JournalHead, runs: readonly FinishedRun[]): Promise<void> {
  const distinct = new Map(runs.map((each) => [`${each.run.bokisimVersion} ${keyOf(each)}`, each]));
  await makeDirectory(dirname(file));
  await writeAtomically(file, [headLine(head), ...[...distinct.values()].map(runLine)]);
}

/**
 * Archives the journal, for example as `journal-0.1.0.jsonl`, and starts a new one with this version's runs,
 * or with none if `isOther`. A journal with only this version's runs stays, so that an interrupted `--renew`
 * resumes.
 */
export async function renewJournal(
  file: string,
  before: JournalContents,
  head: JournalHead,
  isOther: boolean,
): Promise<JournalContents> {
  const version = head.bokisimVersion;
  const isOwn =
    before.head.bokisimVersion === version && [...before.byVersion.keys()].every((each) => each === version);
  if (isOwn && !isOther) return before;
  const kept = new Map(isOther ? [] : before.byVersion.get(version));
  // Copied, not renamed: a crash before the new journal is written must not lose this version's runs.
  await copyFile(file, archiveName(file, before.head.bokisimVersion));
  await writeJournal(file, head, [...kept.values()]);
  return { ...emptyJournal(head), runs: kept, byVersion: new Map([[version, kept]]) };
}

/** Renames an unreadable journal to `journal-unreadable.jsonl`, so that the user can still salvage it. */
export const archiveUnreadable = (file: string): Promise<void> =>
  rename(file, archiveName(file, "unreadable"));

/** Returns an archive name that is not taken. */
function archiveName(file: string, version: string): string {
  const { dir, name, ext } = parse(file);
  const stem = `${name}-${version.replaceAll(/[^\w.+-]/g, "-")}`;
  for (let count = 1; ; count++) {
    const aside = join(dir, `${stem}${count === 1 ? "" : `-${count}`}${ext}`);
    if (!existsSync(aside)) return aside;
  }
}
