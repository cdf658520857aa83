/** The panels that report on the run: how it ended, what its faults cost, and a followed operation. */

import { type ComponentChildren, h } from "preact";
import { formatNanos } from "../../reports/render/format.ts";
import type { Nanos } from "../../sim/units.ts";
import type { Journey } from "../protocol.ts";
import { undo } from "./faults.ts";
import type { Player, Shown } from "./player.ts";

export function endingPanel(
  player: Player,
  { frame: { ending } }: Shown,
  command: string,
): ComponentChildren {
  if (ending === undefined) return undefined;
  if (ending.kind === "finished") {
    return h(
      "section",
      { id: "ending", role: "status" },
      h("h2", null, "The run has ended"),
      h(
        "p",
        null,
        "Its digest is ",
        h("code", { id: "digest" }, ending.digest),
        ". Download the scenario, and ",
        h("code", null, command),
        " repeats it as its first replication.",
      ),
    );
  }
  const title = ending.kind === "violation" ? `Violated ${ending.invariant}` : "The run stopped";
  return h(
    "section",
    { id: "ending", class: "problem", role: "alert" },
    h("h2", null, title),
    h("p", null, ending.message),
    ending.kind !== "tooLarge" &&
      h("button", { onClick: () => player.enqueue(() => player.debug()) }, "Open the debugger"),
  );
}

export function costsPanel(player: Player, { frame: { faults, costs } }: Shown): ComponentChildren {
  const { sentences, atNanos } = costs;
  if (faults.length + sentences.length === 0) return undefined;
  return h(
    "section",
    { id: "costs", "aria-label": "Cost of the faults" },
    h("h2", null, "What the faults cost", h("span", { class: "quiet" }, `as of ${formatNanos(atNanos)}`)),
    // A number and its unit stay on one line.
    sentences.map((sentence) => h("p", null, sentence.replaceAll(/(?<=\d) (?=[num]?s\b)/g, "\u00a0"))),
    h(
      "div",
      { class: "buttons" },
      faults.map(
        ({ label, entry }) =>
          entry !== undefined &&
          h("button", { class: "link", onClick: () => undo(player, entry) }, `Undo ${label}`),
      ),
    ),
  );
}

export function journeyPanel(journey: Journey, nowNanos: Nanos): ComponentChildren {
  const totalNanos = journey.endNanos - journey.startNanos;
  const phases: { phase: string; fromNanos: Nanos; untilNanos: Nanos }[] = [];
  for (const { phase, fromNanos, untilNanos } of journey.legs) {
    const last = phases.at(-1);
    if (last?.phase === phase) last.untilNanos = untilNanos;
    else phases.push({ phase, fromNanos, untilNanos });
  }
  return h(
    "section",
    { id: "journey" },
    h("h2", null, `This ${journey.operation} takes ${formatNanos(totalNanos)}`),
    h(
      "ol",
      null,
      phases.map(({ phase, fromNanos, untilNanos }) =>
        h(
          "li",
          {
            class: nowNanos < fromNanos ? "quiet" : "",
            "aria-current": fromNanos <= nowNanos && nowNanos < untilNanos,
            style: { "--share": `${(100 * (untilNanos - fromNanos)) / totalNanos}%` },
          },
          h("span", null, phase),
          h("span", null, formatNanos(untilNanos - fromNanos)),
        ),
      ),
    ),
  );
}

/** Shows the loader's message. Its quotes of the file must not wrap, or the carets would point elsewhere. */
export function problemLines(message: string): ComponentChildren {
  const parts = message.split(/\n( +\d+ \| .*\n +\| .*)\n?/);
  return parts.map((part, i) => part !== "" && h("pre", { class: i % 2 === 1 ? "quote" : "" }, part));
}
