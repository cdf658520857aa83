/**
 * The page that lists where the released code of Boki, its libraries and Nightcore departs from the intended profile.
 */

import type { DefectId } from "../../models/boki/protocol/defects.ts";
import { WORKFLOW_SETTINGS, WORKFLOWS_RELEASED } from "../../models/functions/workflow-settings.ts";
import { NIGHTCORE_SETTINGS, RELEASED, RELEASED_WITH_BOKI } from "../../models/nightcore/protocol/config.ts";
import type { Settings } from "../../models/system/settings.ts";
import { SECOND } from "../../sim/units.ts";
import { code, type GeneratedFile, page, plain, table } from "./markdown.ts";
import { bugsOf } from "./mutations.ts";

export const DEFECTS_PAGE: GeneratedFile = { file: "docs/reference/defects.md", text: defectsPage };

/**
 * The recording in data/real that shows each defect on the real system. For a case, the conformance test checks
 * that the model agrees less with the recording if the defect is disabled.
 */
export const REPRODUCED_BY: Readonly<Partial<Record<DefectId, string>>> = {
  P1: "old-view-reads",
  P2: "remote-index-old-view",
  P4: "blocking-read",
  P7: "lost-flushes",
  P8: "kill-storage",
  P9: "kill-storage",
  P10: "kill-storage",
  P15: "child-progress",
  P21: "trim",
  P22: "pause-zookeeper-3s",
};

function reproduced(id: string): string {
  const recording = REPRODUCED_BY[id as DefectId];
  return recording === undefined ? "no recording" : `yes, in ${code(recording)}`;
}

function defectsPage(): string {
  const defects = bugsOf("boki").filter(({ isDefect }) => isDefect);
  return page(
    "Defects of the released code",
    "the defects and profiles in models/",
    `By default (\`profile: intended\`) bokisim simulates each system with our corrections, and with the mechanisms that its
released code lacks. \`profile: published\` simulates the code that the authors released. This page lists the
differences. Some are bugs. Others are features that a research prototype did not need, such as failure detection.`,
    `**${Object.keys(REPRODUCED_BY).length} of Boki's ${defects.length} defects are reproduced in our [recordings of the real systems](../results/real-systems.md).**
The others were inferred from reading the source, and the recordings neither confirm nor refute them. When the fuzzer
finds one of those, it shows what the defect does in the model. The source that was read is commit \`8e8c9ca\` of
Boki, commit \`f041db0\` of Nightcore, and the libraries in the authors' \`ut-osa/boki-benchmarks\` repository.`,
    "## Boki",
    `\`defects: [P3, P9]\` in a scenario enables single defects, and \`npx bokisim fuzz --defect P3 --bail\` searches for a run
that exposes one. \`profile: published\` enables all but P20, which belongs to the authors' later development branch.
The column *violates* names the [invariants](invariants.md#boki) that the defect can violate when it is enabled alone.
See also the [fuzzing results](mutations.md#defects-of-boki). Where a defect has several effects, its recording may show
only some of them.`,
    table(
      ["ID", "name", "defect", "violates", "reproduced"],
      defects.map(({ id, name, description, breaks }) => [
        id,
        code(name),
        plain(description),
        breaks.join(" ") || "none",
        reproduced(id),
      ]),
    ),
    "The fuzzer cannot find a defect that violates no invariant on its own. A unit test shows each of those instead:",
    table(
      ["ID", "why no invariant fails", "test"],
      defects.flatMap(({ id, shownBy }) => (shownBy ? [[id, plain(shownBy.why), code(shownBy.test)]] : [])),
    ),
    "## Nightcore",
    `Each difference is a field under \`nightcore:\`, so a scenario can change one at a time. Boki was released with its
own copy of the runtime, which \`system: nightcore-boki\` uses. That system also defaults to \`membership: zookeeper\`
in the intended profile. The [model](../models/nightcore.md#profiles) explains the consequences.`,
    `The recordings reproduce the released values of \`growthThrottle\`, \`limitAtLeastOne\`, \`failureHandling\`,
\`workerLost\`, \`sendChecked\` and \`callTimeout\`, Nightcore's \`callerChecked\` and \`nodesLeave\`, and \`gatewayLost\` in
Boki's copy. The other values were inferred from the source.`,
    profileTable(NIGHTCORE_SETTINGS, { "Nightcore's release": RELEASED, "Boki's copy": RELEASED_WITH_BOKI }),
    "## BokiFlow and Beldi",
    "Each difference is a field under `workflows:`. All were inferred from the source and none was reproduced, but the authors'\npublished logs support `emptyScans`.",
    profileTable(WORKFLOW_SETTINGS, { release: WORKFLOWS_RELEASED }),
    "## BokiStore",
    "[`ObjectsDefects`](api/functions.md#type-objectsdefects) lists the defects of the released library. None was reproduced.",
  );
}

/** Has a row for each setting that one of the profiles changes. */
function profileTable(settings: Settings, profiles: Readonly<Record<string, object>>): string {
  const overrides = Object.values(profiles) as Readonly<Record<string, unknown>>[];
  const rows = Object.entries(settings)
    .filter(([name]) => overrides.some((override) => name in override))
    .map(([name, { kind, byDefault, description }]) => {
      const shown = (value: unknown): string => {
        if (kind === "onOff") return value ? "on" : "off";
        return kind === "time" ? `${Number(value) / SECOND}s` : String(value);
      };
      const values = [byDefault, ...overrides.map((override) => override[name] ?? byDefault)];
      return [
        code(name.replace(/Nanos$/, "")),
        ...values.map((value) => code(shown(value))),
        plain(description),
      ];
    });
  return table(["field", "intended", ...Object.keys(profiles), "meaning"], rows);
}
