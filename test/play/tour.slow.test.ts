/** Checks what each stop of the tour says against its run. */

import { expect, test } from "vitest";
import { TOUR } from "../../play/tour.ts";
import { pictureAfter } from "../../scenarios/tracing/picture-log.ts";
import { FOREVER, SECOND } from "../../sim/units.ts";
import { started, textOf } from "./sessions.ts";

const [CUTS, INTERVAL, READ, SEAL, RELEASED, INTERNAL, BUG] = TOUR;

/** Opens a stop as the page does. */
function visit({ example, fields, fromNanos, follow }) {
  const run = started(textOf(example, fields));
  run.seek(fromNanos);
  return { ...run, journey: follow && run.session.follow(follow) };
}

const rowOf = ({ rows }, label) => rows.find((row) => row.label === label);
const labelsOf = (picture, label) => rowOf(picture, label).cells.map((cell) => cell.label);
const cellsOf = ({ rows }) => rows.flatMap(({ cells }) => cells.filter((cell) => cell !== null));
const lastOf = ({ series }) => series.append.at(-1);

test("the followed append is B2, which travels to the primary and back and gets seqnum 7 from cut 2", () => {
  const { seek, info, journey } = visit(CUTS);
  const { legs, startNanos, endNanos } = journey;
  expect([...legs.map(({ fromNanos }) => fromNanos), endNanos]).toEqual([
    startNanos,
    ...legs.map(({ untilNanos }) => untilNanos),
  ]);
  const hops = legs.filter(({ from, to }) => from !== to);
  expect(hops.map(({ to }) => info.nodes[to].role).join(" ")).toBe(
    "engine storage sequencer sequencer sequencer engine worker",
  );
  const isIssued = (nanos) => cellsOf(seek(nanos).picture).some(({ id }) => id === CUTS.highlight);
  expect([startNanos, hops[1].fromNanos].map(isIssued)).toEqual([false, true]);
  const { picture } = seek(endNanos);
  expect(labelsOf(picture, "sequencer-1")).toEqual(["1, 1, 0", "2, 2, 2", "3, 3, 2"]);
  expect(labelsOf(picture, "seqnum").slice(-2)).toEqual(["6", "7"]);
  expect(rowOf(picture, "record").cells.slice(-2)).toMatchObject([
    { label: "A2" },
    { label: "B2", id: CUTS.highlight },
  ]);
});

test("a longer cut interval raises the latency", () => {
  const [slow, fast] = [INTERVAL.fields, INTERVAL.against].map((fields) =>
    lastOf(started(textOf("boki", fields)).seek(3 * SECOND)),
  );
  expect(slow.p50Millis).toBeGreaterThan(1.5 * fast.p50Millis);
});

test("the followed read waits for cut 2 where the tour pauses, and the index then catches up", () => {
  const { seek, info, journey } = visit(READ);
  const [{ atNanos }] = READ.cues;
  const leg = journey.legs.find(({ untilNanos }) => untilNanos > atNanos);
  expect([leg.phase, info.nodes[leg.to].name]).toEqual(["wait for the index", "engine-1"]);
  const { picture, messages } = seek(atNanos);
  const { note, cells } = rowOf(picture, "engine-1");
  expect(note).toMatch(/waits for cut 2$/);
  expect(cells.find(({ id }) => id === READ.highlight)).toMatchObject({ label: "A2", style: "dashed" });
  expect(messages.some(({ kind, to }) => kind === "indexData" && to === leg.to)).toBe(true);
  const later = rowOf(seek(journey.endNanos).picture, "engine-1");
  expect([later.note, ...new Set(later.cells.map(({ style }) => style))]).toEqual(["", "filled"]);
});

test("the tour slows down before the seal and pauses at the final position, and the log recovers", () => {
  const { seek } = visit(SEAL);
  const [before, paused] = SEAL.cues.map(({ atNanos }) => seek(atNanos).picture);
  const notesOf = (picture) => [1, 2, 3].map((id) => rowOf(picture, `sequencer-${id}`).note);
  expect(notesOf(before)).toEqual(["primary, down", "", ""]);
  expect(notesOf(paused)).toEqual(["primary, down", "sealed", "sealed"]);
  expect(rowOf(paused, "cut").markers).toMatchObject([{ label: "final position" }]);
  expect(cellsOf(paused).some(({ style }) => style === "crossed")).toBe(true);
  const end = seek(FOREVER);
  expect(end.viewChangesNanos).toHaveLength(1);
  expect(lastOf(end).perSecond).toBeGreaterThan(0);
  // Each of the 3 x 8 workers was waiting for one append.
  expect(rowOf(end.picture, "view 0").note).toContain("24 records");
});

test("the log does not recover on the released code", () => {
  const end = visit(RELEASED).seek(FOREVER);
  expect(end.viewChangesNanos).toEqual([]);
  expect(lastOf(end).perSecond).toBe(0);
});

test("the followed request makes an internal call on its own node where the tour pauses", () => {
  const { seek, info, journey } = visit(INTERNAL);
  const [{ atNanos }] = INTERNAL.cues;
  const visited = journey.legs
    .filter(({ fromNanos }) => fromNanos <= atNanos)
    .map(({ to }) => info.nodes[to].name);
  expect([...new Set(visited.slice(visited.lastIndexOf("node-1/Notes")))]).toEqual([
    "node-1/Notes",
    "engine-1",
    "node-1/Feed",
  ]);
  const { picture } = seek(atNanos);
  expect(rowOf(picture, "Notes").cells[0].id).toBe(INTERNAL.highlight);
  expect(rowOf(picture, "Feed").cells[0].related).toEqual([INTERNAL.highlight]);
});

test("the debugger shows the record that a replica lacks, from the step in which a cut passes it", () => {
  const { session, seek } = visit(BUG);
  expect(seek(10 * SECOND).ending).toMatchObject({ kind: "violation", invariant: "A3" });
  const { violations, pictures } = session.stepLog();
  const [{ step, message }] = violations;
  const [, storage, counter] = /storage node (\d+) does not hold record (\d+)/.exec(message);
  const alertsAfter = (number) =>
    pictureAfter(pictures, number).rows.flatMap(({ label, cells }) =>
      cells.filter((cell) => cell?.style === "alert").map((cell) => `${label} ${cell.label.slice(1)}`),
    );
  expect([step - 1, step].map(alertsAfter)).toEqual([[], [`storage-${storage} ${counter}`]]);
});
