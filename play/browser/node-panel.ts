/** The selected node: the buttons that break and heal it, and its state. */

import { type ComponentChildren, h } from "preact";
import { Tree } from "../../reports/debugger/browser/tree.ts";
import type { FaultKind } from "../../sim/faults/fault.ts";
import type { FaultStatus } from "../protocol.ts";
import { conditionsOf } from "./cluster.ts";
import { activeFaults, heal, inject } from "./faults.ts";
import type { Player, Shown } from "./player.ts";
import { valueIn } from "./transport.ts";

interface Toggle {
  readonly kind: FaultKind;
  readonly begin: string;
  readonly end: string;
  readonly entry: (name: string) => object;
}

const TOGGLES: readonly Toggle[] = [
  { kind: "crash", begin: "Crash", end: "Restart", entry: (name) => ({ crash: name }) },
  { kind: "pause", begin: "Pause", end: "Resume", entry: (name) => ({ pause: name }) },
  { kind: "slowCpu", begin: "Slow", end: "Speed up", entry: (of) => ({ slowCpu: { of, factor: "50x" } }) },
  { kind: "partition", begin: "Cut off", end: "Reconnect", entry: (of) => ({ partition: { of } }) },
];

export function NodePanel({
  player,
  shown,
}: {
  readonly player: Player;
  readonly shown: Shown;
}): ComponentChildren {
  const { info, frame } = shown;
  const node = info.nodes.findIndex(({ name }) => name === player.selected);
  if (node < 0) return h("section", { class: "quiet" }, "Select a node to break it or to see its state.");
  const { name, role, isPool, processes } = info.nodes[node]!;
  const active = activeFaults(frame);
  const button = (label: string, matches: (fault: FaultStatus) => boolean): ComponentChildren =>
    h(
      "button",
      {
        class: "heal",
        disabled: !active.some((fault) => matches(fault) && fault.entry !== undefined),
        onClick: () => heal(player, matches),
      },
      label,
    );
  const toggles = TOGGLES.map(({ kind, begin, end, entry }) => {
    const matches = (fault: FaultStatus): boolean =>
      fault.kind === kind && fault.peers === undefined && fault.nodes.includes(node);
    return active.some(matches)
      ? button(end, matches)
      : h("button", { onClick: () => inject(player, entry(name)) }, begin);
  });
  const isCutLink = ({ kind, nodes, peers }: FaultStatus): boolean =>
    kind === "partition" && peers !== undefined && [...nodes, ...peers].includes(node);
  const cutLink = h(
    "select",
    {
      "aria-label": "Cut the link to",
      value: "",
      onChange: (event: Event) => inject(player, { partition: { of: name, from: valueIn(event) } }),
    },
    h("option", { value: "", disabled: true }, "Cut the link to…"),
    info.nodes.map(
      (peer) => !peer.isPool && peer.name !== name && h("option", { value: peer.name }, peer.name),
    ),
  );
  return h(
    "section",
    { id: "node", "aria-label": "Selected node" },
    h(
      "h2",
      null,
      name,
      h(
        "span",
        { class: "quiet" },
        [role, ...frame.nodes[node]!.holds, ...conditionsOf(shown, node)].join(" · "),
      ),
    ),
    isPool
      ? h(
          "p",
          { class: "quiet" },
          `A pool of ${processes}. To break one of its processes, name it under faults in the editor.`,
        )
      : h(
          "div",
          { class: "buttons" },
          toggles,
          cutLink,
          active.some(isCutLink) && button("Heal links", isCutLink),
        ),
    h(
      "details",
      {
        open: player.showsState,
        onToggle: (event: Event) => player.set({ showsState: (event.target as HTMLDetailsElement).open }),
      },
      h("summary", null, isPool ? "State of its first process" : "State"),
      frame.state !== undefined && h(Tree, { key: name, value: frame.state }),
    ),
  );
}
