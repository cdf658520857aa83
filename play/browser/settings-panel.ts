/** The sliders and switches. Each edits one field of the scenario. */

import { type ComponentChildren, h } from "preact";
import { useRef, useState } from "preact/hooks";
import { withFields } from "../edits.ts";
import type { RunInfo, Slider } from "../protocol.ts";
import type { Player } from "./player.ts";
import { valueIn } from "./transport.ts";

interface SliderProps {
  readonly player: Player;
  readonly slider: Slider;
}

function SliderRow({ player, slider }: SliderProps): ComponentChildren {
  const { label, description, path, value } = slider;
  // The worker centres the scale on the current value. Keeping the first scale keeps the thumb where it was put.
  const scale = useRef(slider.values);
  if (!scale.current.includes(value)) scale.current = slider.values;
  const values = scale.current;
  const [dragged, setDragged] = useState<number | undefined>(undefined);
  const index = dragged ?? values.indexOf(value);
  return h(
    "label",
    { class: "field", title: description },
    h("span", null, label),
    h("input", {
      type: "range",
      min: 0,
      max: values.length - 1,
      value: index,
      "aria-label": label,
      "aria-valuetext": values[index],
      onInput: (event: Event) => setDragged(Number(valueIn(event))),
      onChange: (event: Event) => {
        const chosen = Number(valueIn(event));
        player.change((text) => withFields(text, [[path, values[chosen]]]));
        player.enqueue(async () => setDragged((now) => (now === chosen ? undefined : now)));
      },
    }),
    h("output", null, values[index]),
  );
}

export function SettingsPanel({
  player,
  info,
}: {
  readonly player: Player;
  readonly info: RunInfo;
}): ComponentChildren {
  const set = (fields: Readonly<Record<string, string | undefined>>): void =>
    player.change((text) =>
      withFields(
        text,
        Object.entries(fields).map(([name, value]) => [[name], value]),
      ),
    );
  const checkbox = (
    label: string,
    checked: boolean | undefined,
    field: string,
    on: string,
  ): ComponentChildren =>
    checked !== undefined &&
    h(
      "label",
      null,
      h("input", { type: "checkbox", checked, onChange: () => set({ [field]: checked ? undefined : on }) }),
      label,
    );
  const bug = info.mutations.find(({ id }) => id === info.mutation);
  return h(
    "section",
    { "aria-label": "Settings" },
    h("h2", null, "Settings"),
    info.sliders.map((slider) => h(SliderRow, { key: `${info.name} ${slider.path}`, player, slider })),
    info.mutations.length > 0 &&
      h(
        "label",
        { class: "field" },
        h("span", null, "injected bug"),
        h(
          "select",
          {
            value: info.mutation ?? "",
            onChange: (event: Event) => {
              const mutation = valueIn(event) || undefined;
              set({ mutation, ...(mutation && info.isChecked === false && { check: "on" }) });
            },
          },
          h("option", { value: "" }, "none"),
          info.mutations.map(({ id, description }) => h("option", { value: id, title: description }, id)),
        ),
      ),
    bug !== undefined && h("p", { class: "quiet" }, `The bug: ${bug.description}.`),
    h(
      "div",
      { class: "buttons" },
      checkbox("check invariants", info.isChecked, "check", "on"),
      checkbox("released code", info.isReleased, "profile", "published"),
    ),
  );
}
