/**
 * The applications that a scenario names. What their files said is kept with the scenario, so that a result or a sweep is of what was read for it,
 * whatever becomes of the files.
 */

import { dirname, isAbsolute, join } from "node:path";
import { readTextFileSync } from "../../../format/files/text-file.ts";
import { ScenarioError } from "../../../format/problems.ts";
import { type ReadApplication, readApplication } from "./load.ts";

/** The text of each application by the name that the scenario has for it. */
export type ApplicationTexts = Readonly<Record<string, string>>;

export type Named =
  | { readonly ok: true; readonly application: ReadApplication }
  | { readonly ok: false; readonly reason: string };

/** Where the application is that a scenario names. */
export const fileNamed = (name: string, scenarioFile: string): string =>
  isAbsolute(name) ? name : join(dirname(scenarioFile), name);

export class NamedApplications {
  /** Of those that were asked for. */
  readonly texts: Record<string, string> = {};
  private readonly file: string;
  private readonly kept: ApplicationTexts;
  /** Variants mostly name the same application, which takes longer to read than all that they change. */
  private readonly read = new Map<string, ReadApplication>();

  /** `kept`: what files said when the scenario was read before; others are read now. */
  constructor(scenarioFile: string, kept: ApplicationTexts = {}) {
    this.file = scenarioFile;
    this.kept = kept;
  }

  /** Throws a `ScenarioError` for what is wrong in the application's file, with its place there. */
  find(name: string): Named {
    const before = this.read.get(name);
    if (before !== undefined) return { ok: true, application: before };
    const path = fileNamed(name, this.file);
    let text: string;
    try {
      text = Object.hasOwn(this.kept, name) ? this.kept[name]! : readTextFileSync(path);
    } catch (error) {
      if (error instanceof ScenarioError) throw error;
      const { code = String(error) } = error as { code?: string };
      const reason = code === "ENOENT" ? "there is no such file" : `it cannot be read (${code})`;
      return { ok: false, reason: `found "${name}"; ${reason}: ${path}` };
    }
    this.texts[name] = text;
    const application = readApplication(text, path);
    this.read.set(name, application);
    return { ok: true, application };
  }
}
