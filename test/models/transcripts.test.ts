/**
 * Compares five small cases with their stored transcripts. After an intended change of behaviour, run this file with
 * `--update`, and check that each case's opening comment still describes its transcript.
 */

import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { expect, test } from "vitest";
import { caseSteps } from "../../scenarios/cases/steps.ts";
import { openCase } from "../../scenarios/systems/open-case.ts";
import { MICROSECOND } from "../../sim/units.ts";
import { transcriptOf } from "./transcript.ts";

const ROUTINE = "caller|operator|cache|zkPing|zkPong|ping|session|repairArmed|timeoutArmed";

/** Each transcript's window in microseconds, what it hides, and a mutation that must change it. */
const TRANSCRIPTS = [
  { name: "append", from: 0, until: 500, hides: "gateway", mutation: "cutUsesMax" },
  { name: "waiting-read", from: 200, until: 500, hides: "gateway", mutation: "appendProgressOffByOne" },
  {
    name: "view-change",
    from: 250,
    until: 60_000,
    hides: "gateway|zookeeper|zkNotified|zkListed|flush|view.(?!viewId).*",
    mutation: "sealQuorumTooSmall",
  },
  { name: "internal-call", from: 0, until: 1_000, hides: "client", mutation: "neverCountedDown" },
  { name: "re-execution", from: 400, until: 10_370, hides: "open|next|asked|tagged", mutation: "unsafe" },
];

function record({ name, from, until, hides }, changes = {}) {
  const file = `docs/transcripts/${name}.yaml`;
  const source = readFileSync(file, "utf8");
  const { system, case: subject } = openCase(source, file);
  const log = caseSteps(
    system,
    { ...subject, ...changes },
    { fromNanos: from * MICROSECOND, untilNanos: until * MICROSECOND },
  );
  const comment = source.split("\n\n")[0];
  return { log, text: `${comment}\n${transcriptOf(log, new RegExp(`^(${ROUTINE}|${hides})\\b`))}` };
}

test.each(TRANSCRIPTS)("$name has its stored transcript, which $mutation changes", async (transcript) => {
  const { log, text } = record(transcript);
  expect(log.violations).toEqual([]);
  expect(log.truncated).toBeUndefined();
  await expect(text).toMatchFileSnapshot(resolve(`docs/transcripts/${transcript.name}.txt`));
  expect(record(transcript, { mutation: transcript.mutation }).text).not.toBe(text);
});
