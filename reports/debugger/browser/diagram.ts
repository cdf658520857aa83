/**
 * The space-time diagram: a column per process and a row per step. Labels have a column of their own, so they
 * cannot overlap each other or the arrows. Only the rows in view are in the document.
 */

import { type ComponentChildren, h } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { showable } from "../../../scenarios/format/characters.ts";
import { type LoggedStep, scheduleStepAt } from "../../../scenarios/tracing/step-log.ts";
import { cellText, effectFacts, factText, inputFact, nameOf, timeText } from "./describe.ts";
import { Lanes, ROW_PIXELS } from "./lanes.ts";
import { type LogIndex, unsyncedWrites } from "./log-index.ts";
import type { Layout, Row } from "./rows.ts";

/** The width of a digit of a step's number or time. */
const DIGIT_PIXELS = 7;
/** A schedule has no times, so its gutter only needs room for the heading "Step". */
const SCHEDULE_GUTTER_DIGITS = 7;
const LABEL_PIXELS_MIN = 380;
const LANE_PIXELS_MIN = 16;
const LANE_PIXELS_MAX = 56;
const OVERSCAN_ROWS = 4;
const ROW_EFFECTS_MAX = 6;

interface DiagramProps {
  readonly index: LogIndex;
  readonly layout: Layout;
  readonly selected: LoggedStep | undefined;
  readonly select: (number: number) => void;
}

export function Diagram({ index, layout, selected, select }: DiagramProps): ComponentChildren {
  const { rows, columns, rowOf } = layout;
  const scroller = useRef<HTMLDivElement>(null);
  const [view, setView] = useState({ top: 0, width: 0, height: 0 });
  const measure = (): void => {
    const { scrollTop, clientWidth, clientHeight } = scroller.current!;
    setView({ top: scrollTop, width: clientWidth, height: clientHeight });
  };
  useLayoutEffect(() => {
    const observer = new ResizeObserver(measure);
    observer.observe(scroller.current!);
    return () => observer.disconnect();
  }, []);

  const gutterPixels = gutterWidth(index);
  const free = view.width - gutterPixels;
  const share = Math.min(free - LABEL_PIXELS_MIN, Math.max(free * 0.3, columns.length * 22));
  const lanePixels = clamp(Math.floor(share / Math.max(columns.length, 1)), LANE_PIXELS_MIN, LANE_PIXELS_MAX);
  const lanesPixels = lanePixels * columns.length;
  const labelPixels = Math.max(free - lanesPixels, Math.min(LABEL_PIXELS_MIN, free * 0.6));

  // Scrolls the selected step into view. The step is centred if it was far away.
  useLayoutEffect(() => {
    const element = scroller.current!;
    if (selected !== undefined) {
      const top = rowOf.get(selected.number)! * ROW_PIXELS;
      const height = element.clientHeight - element.firstElementChild!.clientHeight;
      const margin = Math.min(2 * ROW_PIXELS, height / 4);
      const nearest = clamp(element.scrollTop, top + ROW_PIXELS + margin - height, top - margin);
      const isFar = Math.abs(nearest - element.scrollTop) > 3 * ROW_PIXELS;
      element.scrollTop = isFar ? top - height * 0.6 : nearest;
      const left = columns.indexOf(selected.process) * lanePixels;
      element.scrollLeft = clamp(
        element.scrollLeft,
        left + 2 * lanePixels - (free - labelPixels),
        left - lanePixels,
      );
    }
    measure();
  }, [selected, layout, view.width]);

  const first = clamp(Math.floor(view.top / ROW_PIXELS) - OVERSCAN_ROWS, 0, rows.length);
  const last = Math.min(rows.length, first + Math.ceil(view.height / ROW_PIXELS) + 2 * OVERSCAN_ROWS);
  const style = {
    "--row": `${ROW_PIXELS}px`,
    "--gutter": `${gutterPixels}px`,
    "--lane": `${lanePixels}px`,
    "--lanes": `${lanesPixels}px`,
    "--label": `${labelPixels}px`,
  };
  return h(
    "div",
    { id: "diagram", ref: scroller, onScroll: measure, style },
    h(
      "div",
      { class: "heads" },
      h(
        "div",
        { class: "gutter" },
        h("span", null, "Step"),
        index.log.schedule === undefined && h("span", null, "Time"),
      ),
      columns.map((process) => {
        const name = nameOf(index, process);
        return h(
          "div",
          { class: process === selected?.process ? "head selected" : "head", title: name },
          name,
        );
      }),
      h("div", { class: "label" }, "Input and effects"),
    ),
    h(
      "div",
      {
        class: "sheet",
        style: { height: `${rows.length * ROW_PIXELS}px`, paddingTop: `${first * ROW_PIXELS}px` },
      },
      h(Lanes, { layout, lanePixels, first, last, selected, select }),
      rows
        .slice(first, last)
        .map((row, at) => h(DiagramRow, { key: first + at, index, row, selected, select })),
    ),
  );
}

function gutterWidth({ log }: LogIndex): number {
  if (log.schedule !== undefined) return SCHEDULE_GUTTER_DIGITS * DIGIT_PIXELS;
  const last = log.steps.at(-1);
  const times = [log.steps[0], last, ...log.violations].map((each) => timeText(each?.atNanos ?? 0).length);
  return (Math.max(...times) + String(last?.number).length + 4) * DIGIT_PIXELS;
}

const clamp = (value: number, min: number, max: number): number => Math.min(Math.max(value, min), max);

function DiagramRow({
  index,
  row,
  selected,
  select,
}: Omit<DiagramProps, "layout"> & { readonly row: Row }): ComponentChildren {
  const step = row.kind === "step" ? row.step : undefined;
  const isSelected = step !== undefined && step === selected;
  return h(
    "div",
    {
      class: `row ${row.kind}${isSelected ? " selected" : ""}`,
      "data-step": step?.number,
      onClick: () => step && select(step.number),
    },
    h(
      "div",
      { class: "gutter" },
      gutterTexts(index, row).map((text) => h("span", null, text)),
    ),
    h(
      "div",
      { class: "label" },
      labelLines(index, row).map((line) => h("div", null, line)),
    ),
  );
}

function gutterTexts({ log: { schedule } }: LogIndex, row: Row): ComponentChildren[] {
  if (schedule === undefined)
    return [row.kind === "step" ? row.step.number : undefined, timeText(row.atNanos)];
  return row.kind === "step" || row.kind === "fault" ? [scheduleStepAt(schedule, row.atNanos)] : [];
}

function labelLines(index: LogIndex, row: Row): ComponentChildren[] {
  if (row.kind === "cycle") return [h("strong", null, "Cycle"), "The steps from here on can repeat forever."];
  if (row.kind === "violation") {
    const { invariant, description, message } = row.violation;
    return [
      [h("strong", null, showable(`Violated ${invariant}: `)), showable(description)],
      showable(message),
    ];
  }
  if (row.kind !== "step") {
    return [
      [h("strong", null, row.kind === "fault" ? "Fault: " : "Fault ends: "), showable(row.fault.label)],
      row.fault.processes.map((process) => nameOf(index, process)).join(", "),
    ];
  }
  const { step } = row;
  const input = inputFact(index, step);
  const earlier = unsyncedWrites(index, step.process, step.number).filter((write) => write.step !== step);
  // Output that is sent before an earlier write is durable is the usual cause of a durability bug.
  const atRisk = earlier.find(({ lostBy }) => lostBy) ?? earlier.find(({ settledBy }) => settledBy);
  const exposed = step.sent.length > 0 ? atRisk : undefined;
  return [
    [
      h("strong", null, nameOf(index, step.process)),
      h("span", { class: input.tone }, ` ${factText(input)} `),
      exposed &&
        h(
          "span",
          { class: `tag ${exposed.lostBy ? "lost" : "disk"}` },
          `${cellText(exposed)} not yet synced`,
        ),
    ],
    effectFacts(index, step)
      .slice(0, ROW_EFFECTS_MAX)
      .map((fact, at) => [at > 0 && " · ", h("span", { class: fact.tone }, factText(fact))]),
  ];
}
