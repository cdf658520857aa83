/** The controls of time. */

import { type ComponentChildren, h } from "preact";
import { useState } from "preact/hooks";
import { formatCount } from "../../reports/render/format.ts";
import { SECOND } from "../../sim/units.ts";
import { type Player, type Shown, SLOW_MOTION, SPEEDS } from "./player.ts";

/** "Back" undoes this much real time at the current speed. */
const BACK_NANOS = 2 * SECOND;

export const valueIn = (event: Event): string => (event.target as HTMLInputElement).value;

export function togglePlaying(player: Player): void {
  const hasEnded = player.shown?.frame.ending !== undefined;
  if (hasEnded) player.enqueue(() => player.seek(0));
  player.set({ isPlaying: hasEnded || !player.isPlaying });
}

export const goBack = (player: Player): void =>
  player.enqueue(() => player.seek((player.shown?.frame.nowNanos ?? 0) - BACK_NANOS * player.speed));

interface Props {
  readonly player: Player;
  readonly shown: Shown;
  readonly operations: readonly string[];
  readonly operation: string;
  readonly choose: (operation: string) => void;
}

export function Transport({
  player,
  shown: { info, frame },
  operations,
  operation,
  choose,
}: Props): ComponentChildren {
  const [dragged, setDragged] = useState<number | undefined>(undefined);
  const nowNanos = dragged ?? frame.nowNanos;
  const isPrecise = player.speed <= SLOW_MOTION || !player.isPlaying;
  const clock = `${(nowNanos / SECOND).toFixed(isPrecise && frame.ending === undefined ? 6 : 2)} s`;
  return h(
    "div",
    { class: "transport" },
    h(
      "button",
      { id: "toggle", class: "primary", title: "Space", onClick: () => togglePlaying(player) },
      frame.ending !== undefined ? "Replay" : player.isPlaying ? "Pause" : "Play",
    ),
    h(
      "button",
      { title: "Go back two seconds of playback (left arrow)", onClick: () => goBack(player) },
      "Back",
    ),
    h(
      "button",
      { title: "Advance until the next message arrives (right arrow)", onClick: () => player.step() },
      "Step",
    ),
    h(
      "select",
      {
        "aria-label": "Speed",
        value: player.speed,
        onChange: (event: Event) => player.set({ speed: Number(valueIn(event)) }),
      },
      SPEEDS.map((speed) =>
        h(
          "option",
          { value: speed },
          speed === 1
            ? "real time"
            : speed > 1
              ? `${speed}× faster`
              : `${formatCount(Math.round(1 / speed))}× slower`,
        ),
      ),
    ),
    h("input", {
      type: "range",
      "aria-label": "Time",
      "aria-valuetext": clock,
      min: 0,
      max: info.endNanos,
      step: info.endNanos / 200,
      value: nowNanos,
      onInput: (event: Event) => setDragged(Number(valueIn(event))),
      onChange: (event: Event) => {
        const toNanos = Number(valueIn(event));
        player.enqueue(() => player.seek(toNanos).finally(() => setDragged(undefined)));
      },
    }),
    h("span", { id: "clock" }, clock),
    h(
      "select",
      { "aria-label": "Operation", value: operation, onChange: (event: Event) => choose(valueIn(event)) },
      operations.map((name) => h("option", { value: name }, name)),
    ),
    h(
      "button",
      {
        title: `Follow the next ${operation} in slow motion`,
        onClick: () => player.enqueue(() => player.follow(operation)),
      },
      "Follow one",
    ),
  );
}
