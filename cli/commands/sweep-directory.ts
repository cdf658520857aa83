/**
 * Chooses the default directory of a sweep. Different names such as `C++` and `C#` map to the same directory.
 * The first one to be swept keeps that directory, because scripts rely on its name, and the others get a hash
 * suffix.
 */

import { existsSync } from "node:fs";
import { basename, join } from "node:path";
import { type JournalHead, readHead } from "../../experiments/sweep/journal-lines.ts";
import { completeLines } from "../../experiments/sweep/journal-text.ts";
import { type SubjectOptions, subjectOf } from "../../experiments/sweep/run-plan.ts";
import { isJournalOf } from "../../experiments/sweep/subject.ts";
import { defaultDirectory, distinctDirectory } from "../output.ts";
import { readInput } from "../text.ts";

export const journalIn = (directory: string): string => join(directory, "journal.jsonl");

/** Returns the directory for the sweep `name`. `text` is the content of the scenario `file`. */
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
  // The scenario text is the same, so the journal belongs to another variant or to other settings.
  if (head?.text === text) return own;
  // If the file name matches, the scenario was edited or the journal is damaged. Reusing the directory makes
  // the sweep report that, as it does for any other name.
  return (await reportedFile(shared)) === basename(file) ? shared : own;
}

/** Returns the journal's header, or undefined if it is unreadable. */
async function headOf(journal: string): Promise<JournalHead | undefined> {
  for await (const [line = ""] of completeLines(journal)) {
    const head = readHead(line);
    return head.ok ? head.content : undefined;
  }
  return undefined;
}

/** Returns the scenario's file name from sweep.json, if there is one. The journal does not record it. */
async function reportedFile(directory: string): Promise<string | undefined> {
  try {
    return basename(JSON.parse(await readInput(join(directory, "sweep.json"))).file);
  } catch {
    return undefined;
  }
}
