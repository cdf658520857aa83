/** Describes the input and the effects of a step, for the diagram's rows and the details panel. */

import { showable } from "../../../scenarios/format/characters.ts";
import type { Plain } from "../../../scenarios/tracing/plain-state.ts";
import type { DiskWrite, LoggedStep, SentMessage } from "../../../scenarios/tracing/step-log.ts";
import { formatNanos } from "../../render/format.ts";
import type { LogIndex, TrackedWrite } from "./log-index.ts";

export interface Fact {
  readonly tone: "plain" | "message" | "disk" | "lost" | "quiet";
  readonly text: string;
  /** A payload or a written value. */
  readonly value?: Plain | undefined;
  /** The text that follows the value in a row. */
  readonly suffix?: string;
  /** Related steps. */
  readonly links?: readonly { readonly text: string; readonly number: number }[];
  readonly note?: string | undefined;
}

const PREVIEW_LENGTH = 80;

/** Formats a value on one line, cut to about `length` characters. */
export function preview(value: Plain, length: number = PREVIEW_LENGTH): string {
  if (typeof value === "string") {
    return showable(
      JSON.stringify(value.length > length ? `${value.slice(0, Math.max(length, 8))}…` : value),
    );
  }
  if (typeof value !== "object" || value === null) return String(value);
  const isList = Array.isArray(value);
  let text = "";
  for (const [key, each] of isList ? value.entries() : Object.entries(value)) {
    if (text !== "") text += ", ";
    if (text.length >= length) {
      text += "…";
      break;
    }
    text += `${isList ? "" : `${showable(String(key))}: `}${preview(each, length - text.length - 2)}`;
  }
  return isList ? `[${text}]` : `{${text}}`;
}

/** All times use one unit and a fixed number of decimals, so that a column of them lines up. */
export const timeText = (nanos: number): string => `${(nanos / 1e6).toFixed(3)} ms`;

export const nameOf = (index: LogIndex, process: number): string =>
  showable(index.log.processes[process]?.name ?? "an external sender");

export const cellText = ({ table, key }: DiskWrite): string => `${showable(table)}[${preview(key)}]`;

/** Formats a fact on one line. */
export function factText({ text, value, suffix, note }: Fact): string {
  const shown = value === undefined ? "" : preview(value);
  return showable([text, shown === "{}" ? "" : shown, suffix, note && `(${note})`].filter(Boolean).join(" "));
}

const link = (text: string, number: number | null): NonNullable<Fact["links"]> =>
  number === null ? [] : [{ text, number }];

export function inputFact(index: LogIndex, step: LoggedStep): Fact {
  const { input } = step;
  switch (input.kind) {
    case "start": {
      const isFirst = index.stepsOfProcess[step.process]![0] === step;
      return { tone: "plain", text: isFirst ? "started" : "restarted" };
    }
    case "crash":
      return { tone: "lost", text: "crashed" };
    case "message":
      return {
        tone: "plain",
        text: `received ${input.name}`,
        value: input.payload,
        suffix: `from ${nameOf(index, input.from)}`,
        links: link("sent in", input.cause),
        note: index.receivers.get(input.id)![0] === step ? undefined : "duplicate",
      };
    case "timer":
      return {
        tone: "plain",
        // The name of a timer includes its data.
        text: `timer ${input.name} fired`,

        links: link("set in", input.cause),
      };
    case "sync":
      return {
        tone: "plain",
        text: `sync ${input.name} completed`,
        links: link("requested in", input.cause),
      };
  }
}

/** Lists a step's effects. The most important come first, because a row shows only as many as fit. */
export function effectFacts(index: LogIndex, step: LoggedStep): Fact[] {
  return [
    ...lossFacts(step),
    ...index.writesOfStep.get(step.number)!.map(writeFact),
    ...step.syncs.map((name): Fact => ({ tone: "disk", text: `requested sync ${name}` })),
    ...multicasts(step.sent).map((copies) => sentFact(index, copies)),
    ...step.operations.map(
      ({ name, op, value, outcome }): Fact => ({
        tone: "plain",
        text: op === "begin" ? `began ${name}` : `completed ${name}${outcome ? `: ${outcome}` : ""}`,
        value: value ?? undefined,
      }),
    ),
    ...step.observations.map((value): Fact => ({ tone: "plain", text: "observed", value })),
    ...step.timers.map(
      ({ name, op, afterNanos }): Fact => ({
        tone: "quiet",
        text: `${op === "set" ? "set" : "cancelled"} timer ${name}`,
        note: afterNanos === undefined ? undefined : formatNanos(afterNanos),
      }),
    ),
  ];
}

function lossFacts({ input }: LoggedStep): Fact[] {
  if (input.kind !== "crash") return [];
  return [
    ...input.lostWrites.map(
      (write): Fact => ({
        tone: "lost",
        text: `lost write ${cellText(write)} =`,
        value: write.value,
        links: link("written in", write.cause),
      }),
    ),
    ...input.lostSyncs.map((name): Fact => ({ tone: "lost", text: `lost pending sync ${name}` })),
    ...input.lostTimers.map((name): Fact => ({ tone: "quiet", text: `lost timer ${name}` })),
  ];
}

function writeFact(write: TrackedWrite): Fact {
  const { settledBy, lostBy, value } = write;
  if (write.rejected) return { tone: "lost", text: `disk rejected write ${cellText(write)} =`, value };
  const text = `wrote ${cellText(write)} =`;
  if (lostBy !== undefined) {
    return { tone: "lost", text, value, note: "later lost", links: link("lost in", lostBy.number) };
  }
  if (settledBy === undefined) return { tone: "disk", text, value, note: "no later sync shown" };
  const outcome = settledBy.input.kind === "sync" ? "synced in" : "survived the crash in";
  return { tone: "disk", text, value, links: link(outcome, settledBy.number) };
}

/** Groups consecutive messages that differ only in their destination. */
function multicasts(sent: readonly SentMessage[]): SentMessage[][] {
  const groups: SentMessage[][] = [];
  let previous: string | undefined;
  for (const message of sent) {
    const content = JSON.stringify([message.name, message.payload]);
    if (content !== previous) groups.push([]);
    groups.at(-1)!.push(message);
    previous = content;
  }
  return groups;
}

function sentFact(index: LogIndex, copies: readonly SentMessage[]): Fact {
  const { name, payload } = copies[0]!;
  const destinations = copies.map(({ id, to }) => {
    if (index.receivers.has(id)) return nameOf(index, to);
    return `${nameOf(index, to)} (${index.log.schedule?.ignored.includes(id) ? "ignored" : "not received"})`;
  });
  return {
    tone: "message",
    text: `sent ${name}`,
    value: payload,
    suffix: `to ${destinations.join(", ")}`,
    links: copies.flatMap(({ id, to }) =>
      (index.receivers.get(id) ?? []).map(({ number }) => ({
        text: copies.length === 1 ? "received in" : `${nameOf(index, to)} in`,
        number,
      })),
    ),
  };
}
