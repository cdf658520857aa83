/** The reported availability lies between the bounds that the history gives. */

import { endingIn, gapsIn, inFlightIn, lostIn, MS, mayHaveDied, succeeded, sum } from "./history.ts";

export function* ofAvailability(
  { availability = 1 },
  { own, twin, start, end, slowest, crashes, clientsDown, isPoisson, onlyClientsCrash },
) {
  if (onlyClientsCrash && availability < 0.98)
    yield `availability too low: ${availability.toFixed(3)}, but only clients crashed`;
  const expected = succeeded(twin);
  const demand = endingIn(expected, start, end).length;
  if (demand < 200) return;
  // Availability averages over time, so each slice with demand has the same weight.
  const slices = [];
  let awaited = 0;
  const timely = succeeded(own).filter(({ kind, latency }) => latency <= slowest[kind]);
  const late = succeeded(own).filter(({ kind, latency }) => latency > 2 * slowest[kind]);
  const [lost, usuallyLost] = [own, twin].map((list) => lostIn(list, end, slowest));
  // A request that died with its own client says nothing about the service.
  const unserved = lost.filter((each) => each.state === "failed" || !mayHaveDied(each, clientsDown, slowest));
  for (let from = start; from < end; from += 250 * MS) {
    const begun = (list) => list.filter((each) => from <= each.start && each.start < from + 250 * MS).length;
    const wanted = endingIn(expected, from, from + 250 * MS).length;
    if (wanted === 0) {
      // A request that still waits is demand, even if the twin has finished its load.
      if (
        inFlightIn(
          [...lost.filter((each) => !mayHaveDied(each, crashes, slowest)), ...late],
          from,
          from + 250 * MS,
        ).length > 0
      )
        awaited++;
      continue;
    }
    // Blocked clients may catch up within the slice.
    const blocked = gapsIn(own, from, from + 250 * MS).filter(
      (gap) =>
        late.some((each) => each.start < gap.to && each.end >= gap.to) ||
        endingIn(expected, gap.from, gap.to).length >= 3,
    );
    slices.push({
      harmed: Math.max(
        sum(blocked.map(({ length }) => length)) / (250 * MS),
        1 - endingIn(timely, from, from + 250 * MS).length / wanted,
        begun(lost) / (begun(own) || 1),
      ),
      lost: Math.max(0, begun(unserved) - begun(usuallyLost)) / Math.max(begun(twin), begun(own), 1),
    });
  }
  const harmed = (awaited + sum(slices.map((each) => each.harmed))) / (awaited + slices.length);
  // Random arrivals may crowd into a fault, so each lost request stands at most for the time until the next one.
  const lostTime = sum(lost.map((each) => (own[own.indexOf(each) + 1]?.start ?? end) - each.start));
  const missing =
    Math.min(sum(slices.map((each) => each.lost)), isPoisson ? lostTime / (250 * MS) : Infinity) /
    slices.length;
  if (1 - availability > harmed + 0.06)
    yield `availability too low: ${availability.toFixed(3)}, but at most ${harmed.toFixed(3)} were late, lost or not sent`;
  if (1 - availability < missing - 0.06 && lostIn(twin, end, slowest).length === 0)
    yield `availability too high: ${availability.toFixed(3)}, but ${missing.toFixed(3)} were lost`;
}
