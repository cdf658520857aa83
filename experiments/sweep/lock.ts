/**
 * One process at a time adds to a journal: two that were started for the same would do all the work twice. Whoever has the lock touches it again and
 * again, because numbers of processes and names of hosts tell nothing of containers and machines that share a folder: there, a lock that nobody
 * touches was left behind.
 */

import { randomBytes } from "node:crypto";
import { readFileSync, readlinkSync } from "node:fs";
import { open, readFile, rename, rm, utimes } from "node:fs/promises";
import { hostname } from "node:os";
import { resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { withPath } from "../../scenarios/format/files/whole-file.ts";
import { JournalError } from "./journal.ts";

interface Owner {
  readonly process: number;
  readonly host: string;
  /** Where process numbers are the same as here. Absent in locks of earlier versions, which nobody touches. */
  readonly space?: string;
  /** Tells one lock from the next. */
  readonly id?: string;
}

/** The locks that this process has. */
const held = new Set<string>();
const TOUCH_MILLIS = 1_000;
/** So long nobody who has a lock is too busy to touch it. */
const PATIENCE_MILLIS = 20_000;
const LOOK_MILLIS = 200;
/** Its number may have gone to a process that has nothing to do with this. */
const FORGOTTEN_MILLIS = 600_000;

/**
 * Does the work with a lock. Throws a `JournalError` where somebody else has it; the lock of a process that is gone is taken over. The signal says that
 * another has taken it, as from a process that was stopped for a while.
 */
export async function withLock<T>(
  file: string,
  work: (lost: AbortSignal) => Promise<T>,
  patienceMillis = PATIENCE_MILLIS,
): Promise<T> {
  const path = resolve(file);
  const text = await take(path, patienceMillis);
  const lost = new AbortController();
  // Empty: somebody has removed it, and nobody has taken it.
  const inLock = () => readFile(path, "utf8").catch(() => "");
  const touching = setInterval(async () => {
    const found = await inLock();
    const now = new Date();
    if (found === text) await utimes(path, now, now).catch(() => {});
    else if (found !== "") lost.abort();
  }, TOUCH_MILLIS);
  touching.unref();
  held.add(path);
  try {
    const result = await work(lost.signal);
    if (lost.signal.aborted)
      throw new JournalError(
        `another process has taken over this sweep: ${path} is not of this one any more`,
      );
    return result;
  } finally {
    clearInterval(touching);
    held.delete(path);
    // Where it cannot be removed the work is done all the same, and whoever comes next finds that this process is gone.
    if ((await inLock()) === text) await rm(path, { force: true }).catch(() => {});
  }
}

/** Returns what is in the lock. */
async function take(file: string, patienceMillis: number): Promise<string> {
  const own = { process: process.pid, host: hostname(), space: SPACE, id: randomBytes(6).toString("hex") };
  const ownText = JSON.stringify(own);
  for (;;) {
    try {
      const handle = await open(file, "wx");
      try {
        await handle.writeFile(ownText);
      } catch (error) {
        // On a full disk the file is there, and nothing in it.
        await rm(file, { force: true });
        throw withPath(error, file);
      } finally {
        await handle.close();
      }
      return ownText;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
    }
    const found = await look(file);
    if (found === undefined) continue;
    const owner = ownerOf(found.text);
    if (held.has(file) || !(await isLeft(file, found, owner, patienceMillis))) {
      const who = owner === undefined ? "another process" : `process ${owner.process} on ${owner.host}`;
      throw new JournalError(
        `${who} is at work on the same sweep: wait for it, or remove ${file} if there is no such process`,
      );
    }
    // Two that find it at the same time both rename it, and only one of them finds what was left: the other has the new lock in its hands.
    const aside = `${file}.${own.id}`;
    await rename(file, aside).catch(() => {});
    const isSame = (await readFile(aside, "utf8").catch(() => found.text)) === found.text;
    await (isSame ? rm(aside, { force: true }) : rename(aside, file));
  }
}

interface Found {
  readonly text: string;
  readonly touchedMillis: number;
}

/** Undefined: it is gone. By opening it, which file systems of several machines answer with what is so now. */
async function look(file: string): Promise<Found | undefined> {
  try {
    const handle = await open(file);
    try {
      return { touchedMillis: (await handle.stat()).mtimeMs, text: await handle.readFile("utf8") };
    } finally {
      await handle.close();
    }
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw withPath(error, file);
  }
}

/** Whether nobody has the lock any more. Clocks of machines differ: what counts is whether it changes while somebody looks. */
async function isLeft(
  file: string,
  found: Found,
  owner: Owner | undefined,
  patienceMillis: number,
): Promise<boolean> {
  const isNear = owner !== undefined && (owner.space ?? owner.host) === (owner.space ? SPACE : hostname());
  if (isNear && isGone(owner.process)) return true;
  if (owner !== undefined && owner.space === undefined) return false;
  for (let waited = 0; waited < patienceMillis; waited += LOOK_MILLIS) {
    await sleep(LOOK_MILLIS);
    const next = await look(file);
    // One that was killed a moment ago takes a while to end.
    if (next === undefined || (isNear && isGone(owner.process))) return true;
    if (next.text !== found.text || next.touchedMillis !== found.touchedMillis) return false;
  }
  return !isNear || Date.now() - found.touchedMillis > FORGOTTEN_MILLIS;
}

/** Undefined: it was just made, or a power cut left it empty. */
function ownerOf(text: string): Owner | undefined {
  try {
    const owner = JSON.parse(text) as Owner;
    return typeof owner.process === "number" && typeof owner.host === "string" ? owner : undefined;
  } catch {
    return undefined;
  }
}

function isGone(other: number): boolean {
  if (other === process.pid) return true;
  try {
    process.kill(other, 0);
    return isZombie(other);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "ESRCH";
  }
}

/** Many containers have nobody who takes leave of processes that have ended. */
function isZombie(other: number): boolean {
  try {
    return /\) Z [^)]*$/.test(readFileSync(`/proc/${other}/stat`, "utf8"));
  } catch {
    return false;
  }
}

/** Containers may have the same name, each with a process 1; machines as well. */
const SPACE = ((): string => {
  try {
    const boot = readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim();
    return `${hostname()} ${boot} ${readlinkSync("/proc/self/ns/pid")}`;
  } catch {
    return hostname();
  }
})();
