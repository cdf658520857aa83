/**
 * The files that a scenario names, such as its application. Their text is kept with the scenario, so that a
 * result or a sweep stays reproducible if the files change.
 */

import { fileAccess } from "#file-access";
import { ScenarioError } from "../problems.ts";

/** The text of each file, by the name that the scenario uses for it. */
export type NamedTexts = Readonly<Record<string, string>>;

export type Named<Content> =
  { readonly ok: true; readonly content: Content } | { readonly ok: false; readonly reason: string };

export class NamedFiles {
  /** The files that have been read so far. */
  readonly texts: Record<string, string> = {};
  private readonly file: string;
  private readonly kept: NamedTexts;
  /** Variants usually name the same file, and parsing it takes longer than the rest of a variant. */
  private readonly parsed = new Map<string, unknown>();

  /** `kept` has the texts from an earlier load of the scenario. Other files are read from disk. */
  constructor(scenarioFile: string, kept: NamedTexts = {}) {
    this.file = scenarioFile;
    this.kept = kept;
  }

  /** Reads a file, and parses it once for each `use`. Errors that `parse` throws pass through. */
  read<Content>(name: string, parse: (text: string, path: string) => Content, use = ""): Named<Content> {
    const key = `${use}:${name}`;
    if (this.parsed.has(key)) return { ok: true, content: this.parsed.get(key) as Content };
    const path = fileAccess.pathOf(name, this.file);
    let text: string;
    try {
      text = Object.hasOwn(this.kept, name) ? this.kept[name]! : fileAccess.readText(path);
    } catch (error) {
      if (error instanceof ScenarioError) throw error;
      const { code = String(error) } = error as { code?: string };
      const reason = code === "ENOENT" ? "there is no such file" : `it cannot be read (${code})`;
      return { ok: false, reason: `found "${name}"; ${reason}: ${path}` };
    }
    this.texts[name] = text;
    const content = parse(text, path);
    this.parsed.set(key, content);
    return { ok: true, content };
  }
}
