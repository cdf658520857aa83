/** Writes the case files of `bokisim explore`, which hold a schedule (docs/guides/debugger.md). */

import { Document } from "yaml";
import { programHashOf } from "../../models/system/design/designs.ts";
import type { Subject } from "../../models/system/explore/declaration.ts";
import type { CaseVerdict } from "../../models/system/fuzz/verdict.ts";
import { defaultsOf } from "../../models/system/settings.ts";
import type { System } from "../../models/system/system.ts";
import type { Schedule } from "../../sim/explore/schedule.ts";
import { stateEquals } from "../../sim/structures/compare.ts";
import { yamlComment } from "../format/files/yaml-text.ts";
import { expectedOf } from "./case-file.ts";
import { SCHEDULE_FORMAT } from "./case-text.ts";

export interface ExploredCase {
  readonly system: string;
  readonly subject: Subject;
  readonly schedule: Schedule;
}

/** Returns the text of a case file. `heading` has the paragraphs of the header comment. */
export function formatExploredCase(
  system: System,
  { system: name, subject, schedule }: ExploredCase,
  verdict: Pick<CaseVerdict, "digest" | "counts">,
  heading: readonly string[],
): string {
  const { design, mutation, workload, crashRoles } = subject;
  const { startChoices = {}, steps, ending, cycleFrom = 0 } = schedule;
  const defaults = defaultsOf(system.explored!.settings);
  const settings = Object.entries(subject.settings).filter(
    ([each, value]) => !stateEquals(value, defaults[each]),
  );
  const lists =
    ending === "cycle" ? { steps: steps.slice(0, cycleFrom), cycle: steps.slice(cycleFrom) } : { steps };
  const hasMix = workload.script === undefined && workload.mix.length > 0;
  const fields = {
    system: name,
    design,
    mutation,
    settings: settings.length === 0 ? undefined : Object.fromEntries(settings),
    workload: { ...workload, mix: hasMix ? workload.mix : undefined },
    crashRoles,
    startChoices: Object.keys(startChoices).length === 0 ? undefined : startChoices,
    ...lists,
    ending,
  };
  const document = new Document(
    { format: SCHEDULE_FORMAT, case: fields, expected: expectedOf(verdict, programHashOf(system, subject)) },
    { aliasDuplicateObjects: false },
  );
  const onOneLine = (node: unknown, comment?: string): void => {
    if (node !== undefined) Object.assign(node as object, { flow: true, comment });
  };
  for (const field of ["settings", "workload", "crashRoles", "startChoices"])
    onOneLine(document.getIn(["case", field], true));
  onOneLine(document.get("expected", true));
  let number = 0;
  for (const [list, items] of Object.entries(lists)) {
    for (const [i, step] of items.entries())
      onOneLine(document.getIn(["case", list, i], true), "ignored" in step ? undefined : ` ${++number}`);
  }
  return `${yamlComment(heading)}\n\n${document.toString({ lineWidth: 0, flowCollectionPadding: true })}`;
}
