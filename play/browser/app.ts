/** The page: its header, the cluster with its charts, and the side panels. */

import { type ComponentChildren, Fragment, h } from "preact";
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { App as Debugger } from "../../reports/debugger/browser/app.ts";
import { indexLog } from "../../reports/debugger/browser/log-index.ts";
import { StatePicture } from "../../reports/debugger/browser/state-picture.ts";
import { formatProblems } from "../../scenarios/format/problems.ts";
import type { StepLog } from "../../scenarios/tracing/step-log.ts";
import type { Example, PageData } from "../page-data.ts";
import { TOUR } from "../tour.ts";
import { Chart } from "./charts.ts";
import { Cluster } from "./cluster.ts";
import { Editor } from "./editor.ts";
import { messagePanel } from "./message-panel.ts";
import { NodePanel } from "./node-panel.ts";
import { type Player, type Shown, SLOW_MOTION } from "./player.ts";
import { costsPanel, endingPanel, journeyPanel, problemLines } from "./result-panels.ts";
import { SettingsPanel } from "./settings-panel.ts";
import { download, linked, linkTo } from "./sharing.ts";
import { TourPanel, visit } from "./tour-panel.ts";
import { goBack, Transport, togglePlaying, valueIn } from "./transport.ts";

interface Props {
  readonly data: PageData;
  readonly player: Player;
}

export function App({ data: { examples, hasTour, programs }, player }: Props): ComponentChildren {
  const [, setVersion] = useState(0);
  player.onChange = () => setVersion((version) => version + 1);
  const [stop, setStop] = useState(hasTour && linked(examples) === undefined ? -1 : undefined);
  const [isEditing, setEditing] = useState(false);
  const [chosen, choose] = useState<string | undefined>(undefined);
  const [hasDownloaded, setDownloaded] = useState(false);
  const { shown, rejection, journey, stepLog } = player;

  function open(example: Example, text: string): void {
    player.enqueue(async () => {
      Object.assign(player, { previous: undefined, selected: undefined, speed: 1, isPlaying: true });
      if (await player.load(example, text, 0)) return;
      // Show the error beside the text that has it, and keep the page usable with the example.
      const { rejection } = player;
      if (text !== example.text && (await player.load(example, example.text, 0)))
        player.rejection = rejection;
      setEditing(true);
    });
  }
  function goTo(next: number | undefined): void {
    setStop(next);
    choose(next === undefined ? undefined : TOUR[next]!.follow);
    if (next !== undefined) player.enqueue(() => visit(player, examples, TOUR[next]!));
  }
  useLayoutEffect(() => {
    const openLinked = (): void => {
      const { example = examples[0]!, text = example.text } = linked(examples) ?? {};
      open(example, text);
    };
    openLinked();
    addEventListener("hashchange", openLinked);
    addEventListener("keydown", (event) => onKey(player, event));
  }, []);

  const error =
    rejection && h("div", { id: "error", class: "problem", role: "alert" }, problemLines(rejection.error));
  if (shown === undefined) return h("div", { class: "starting" }, error ?? "Starting the simulator…");

  const { example, text, info, frame } = shown;
  const operations = [...new Set([...info.operations, ...Object.keys(frame.series)])];
  const operation = operations.find((name) => name === chosen) ?? operations[0] ?? "";
  const command = [
    "bokisim run",
    example.file,
    ...programs.map((file) => `--load ${file}`),
    "--details",
  ].join(" ");
  const isBehind = player.isPlaying && frame.ending === undefined && player.pace < 0.7;
  const activity = player.activity ?? (isBehind ? "The simulator cannot keep up with this speed" : undefined);
  const header = h(
    "header",
    null,
    h("h1", null, "bokisim"),
    examples.length === 1
      ? h("strong", null, info.name)
      : h(
          "select",
          {
            "aria-label": "System",
            value: example.id,
            onChange: (event: Event) => {
              const next = examples.find(({ id }) => id === valueIn(event))!;
              setStop(undefined);
              open(next, next.text);
            },
          },
          examples.map(({ id, title }) => h("option", { value: id }, title)),
        ),
    // The notice takes the place of the summary, because a node can be anywhere in the picture.
    h(
      "span",
      { class: "quiet summary" },
      activity === undefined ? info.summary : h("span", { id: "activity" }, activity),
    ),
    hasTour && stop === undefined && h("button", { onClick: () => goTo(0) }, "Tour"),
    h("button", { "aria-pressed": isEditing, onClick: () => setEditing(!isEditing) }, "Edit YAML"),
    h("button", { onClick: () => copyLink(player, shown) }, "Copy link"),
    h(
      "button",
      {
        onClick: () => {
          download(example.file, text);
          setDownloaded(true);
        },
      },
      "Download scenario",
    ),
  );
  const chart = (kind: "throughput" | "latency"): ComponentChildren =>
    h(Chart, { kind, operation, shown, previous: player.previous?.[operation] });
  // The examples have spare nodes, which the loader calls unused until the first fault.
  const warnings =
    (isEditing || !hasTour) &&
    !rejection &&
    info.warnings.length > 0 &&
    h("div", { class: "quiet" }, problemLines(formatProblems(info.warnings, "warning: ")));
  const applications = Object.entries(hasDownloaded ? info.applications : {}).map(([name, content]) =>
    h(
      "section",
      { role: "status" },
      `The scenario needs its application at ${name}, relative to ${example.file}. `,
      h(
        "button",
        { class: "link", onClick: () => download(name.split("/").at(-1)!, content) },
        "Download the application",
      ),
    ),
  );
  return h(
    Fragment,
    null,
    header,
    h(
      "div",
      { class: frame.picture === undefined ? "stage" : "stage pictured" },
      h(
        "div",
        { class: "card picture" },
        h(Cluster, { player, shown }),
        h(Transport, { player, shown, operations, operation, choose }),
      ),
      frame.picture !== undefined &&
        h(StatePicture, {
          picture: frame.picture,
          selected: player.highlighted,
          // At a higher speed, the selected cell would leave the picture before its explanation could be read.
          select: (highlighted) =>
            player.set({
              highlighted,
              ...(highlighted !== undefined && player.speed > SLOW_MOTION && { isPlaying: false }),
            }),
        }),
      h("div", { class: "charts" }, chart("throughput"), chart("latency")),
    ),
    h(
      "aside",
      { class: isEditing ? "side wide" : "side" },
      player.notice !== undefined && h("section", { role: "status" }, player.notice),
      applications,
      isEditing &&
        h(Editor, {
          text: rejection?.text ?? text,
          file: example.file,
          problems: rejection?.problems ?? info.warnings,
          severity: rejection === undefined ? "warning" : "error",
          apply: (edited) => player.change(() => edited),
        }),
      error,
      !isEditing && stop !== undefined && h(TourPanel, { stop, goTo }),
      endingPanel(player, shown, command),
      messagePanel(player, shown),
      journey !== undefined && journeyPanel(journey, frame.nowNanos),
      h(NodePanel, { player, shown }),
      costsPanel(player, shown),
      h(SettingsPanel, { player, info }),
      warnings,
    ),
    stepLog !== undefined &&
      h(DebuggerDialog, { log: stepLog, close: () => player.set({ stepLog: undefined }) }),
  );
}

function onKey(player: Player, event: KeyboardEvent): void {
  const { key, target, ctrlKey, metaKey, altKey, defaultPrevented } = event;
  const own = key === " " ? "button, summary, input, select, .cm-editor" : "input, select, .cm-editor";
  const isTaken = defaultPrevented || (target instanceof Element && target.closest(own) !== null);
  if (isTaken || ctrlKey || metaKey || altKey || player.stepLog !== undefined) return;
  if (key === " ") togglePlaying(player);
  else if (key === "ArrowRight") player.step();
  else if (key === "ArrowLeft") goBack(player);
  else return;
  event.preventDefault();
}

async function copyLink(player: Player, { example, text }: Shown): Promise<void> {
  const link = linkTo(example, text);
  history.replaceState(null, "", link);
  try {
    await navigator.clipboard.writeText(link);
    player.set({ notice: "The link is on the clipboard and in the address bar." });
  } catch {
    player.set({ notice: "The link is in the address bar." });
  }
}

function DebuggerDialog({
  log,
  close,
}: {
  readonly log: StepLog;
  readonly close: () => void;
}): ComponentChildren {
  const ref = useRef<HTMLDialogElement>(null);
  const content = useMemo(() => h("div", { id: "debugger" }, h(Debugger, { index: indexLog(log) })), [log]);
  // The debugger measures its diagram when it mounts, so the dialog must be open by then.
  const [isOpen, setOpen] = useState(false);
  useLayoutEffect(() => {
    ref.current!.showModal();
    setOpen(true);
  }, []);
  return h(
    "dialog",
    { ref, "aria-label": "Debugger", onClose: close },
    h("button", { class: "close", onClick: close }, "Close the debugger"),
    isOpen && content,
  );
}
