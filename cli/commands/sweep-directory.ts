/**
 * Where a sweep is kept if `--out` does not say. Names such as `C++` and `C#` make the same folder, which scripts know by its name: the first to be
 * swept has it, and the others one with a hash.
 */

import { existsSync } from "node:fs";
import { basename, join } from "node:path";
import { type JournalHead, readHead } from "../../experiments/sweep/journal-lines.ts";
import { wholeLines } from "../../experiments/sweep/journal-text.ts";
import { isJournalOf } from "../../experiments/sweep/subject.ts";
import { type SubjectOptions, subjectOf } from "../../experiments/sweep/sweep.ts";
import { defaultDirectory, distinctDirectory } from "../output.ts";
import { readInput } from "../text.ts";

export const journalIn = (directory: string): string => join(directory, "journal.jsonl");

/** `text`: what the scenario's `file` says. */
export async function sweepDirectory(
  name: string,
  text: string,
  file: string,
  options: SubjectOptions,
): Promise<string> {
  const own = distinctDirectory(name);
  const shared = defaultDirectory(name);
  if (own === shared || existsSync(journalIn(own))) return own;
  if (!existsSync(journalIn(shared))) return shared;
  const head = await headOf(journalIn(shared));
  if (head !== undefined && isJournalOf(head, subjectOf(text, file, options))) return shared;
  // Of the same text it is that of another variant, or of other settings.
  if (head?.text === text) return own;
  // Who has changed the scenario, or damaged the journal, is told so, as under any other name.
  return (await reportedFile(shared)) === basename(file) ? shared : own;
}

/** Undefined where it cannot be read. */
async function headOf(journal: string): Promise<JournalHead | undefined> {
  for await (const [line = ""] of wholeLines(journal)) {
    const head = readHead(line);
    return head.ok ? head.content : undefined;
  }
  return undefined;
}

/** The name of the scenario's file, which a journal does not have; undefined where there is no report to tell it. */
async function reportedFile(directory: string): Promise<string | undefined> {
  try {
    return basename(JSON.parse(await readInput(join(directory, "sweep.json"))).file);
  } catch {
    return undefined;
  }
}
