/**
 * Programs and command lines written for version 0.8.0 still work. Most programs in 0.8.0/programs/ are the
 * examples of that version's manual. The type checker must cover that folder, because only it notices a
 * missing or changed type. The programs that define systems and functions run in stored-0.8.0.slow.test.ts.
 */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { bokisim, node } from "../cli/launch.ts";
import { projectWithFilesOf } from "./project.ts";

const cwd = projectWithFilesOf("0.8.0");

/** The patterns leave out numbers that depend on the random streams. */
test.each([
  ["exports", /^$/],
  [
    "experiments",
    /^true \[ 'read', 'write' \]\ntrue\ntrue\n(bokisim-(result|comparison|capacity|sweep)-1 true\n){4}$/,
  ],
  ["register", /careless: [1-9]\d* of 20 runs are wrong\n.*\n.*\ncareful: 0 of 20 runs are wrong\n$/],
  ["shopping", /paid: 27/],
  ["faults", /2\.000 s to 3\.000 s: crash of storage-1\n/],
  ["path", /^the same course: true\nthe slowest took [\d.]+ us: propagation .* cpu 20, cpu 5, propagation/],
  ["counter-model", /^linearizable\nviolated\noperation 3 returned 2, not 5\n.*field: 'input'/s],
  ["tickets", /^invalid fell 6 came after 7/],
  ["skew", /^invalid G2-item /],
])("programs/%s.mts prints what it printed", async (name, expected) => {
  const { status, out, err } = await node([`programs/${name}.mts`], { cwd });
  expect({ status, err }).toEqual({ status: 0, err: "" });
  expect(out).toMatch(expected);
});

test("programs/parts.mts calls the parts of a system with hand-built arguments", async () => {
  const out = "quiet\ntrue true 7\ntrue 0\n";
  expect(await node(["programs/parts.mts"], { cwd })).toEqual({ status: 0, out, err: "" });
});

test("an unknown name in `breaks` causes one warning, however many threads load the system", async () => {
  const program = `import system from "./programs/copies.mts";
    export default { ...system, mutations: { old: { says: "Old.", breaks: ["retired"] } } };`;
  writeFileSync(join(cwd, "retired.mjs"), program);
  const line = "run scenarios/register.yaml --load retired.mjs --set replications=2 --jobs 2 --json --quiet";
  const { status, err } = await bokisim(line.split(" "), { cwd });
  expect({ status, warnings: err.match(/"retired"/g) }).toEqual({ status: 0, warnings: ['"retired"'] });
});

const LOAD = "--load programs/copies.mts";
const ON = "--on redis://127.0.0.1:1";

/** The options added after 0.1.0. A command parses its options before it notices that the file is missing. */
test.each([
  `run nowhere.yaml ${LOAD} ${ON}`,
  `validate nowhere.yaml ${LOAD}`,
  `fuzz nowhere.yaml --set duration=10ms --variant slow ${LOAD} ${ON}`,
  `compare nowhere.yaml ${LOAD} ${ON}`,
  `sweep nowhere.yaml --sensitivity 20% --renew ${LOAD} ${ON}`,
  `capacity nowhere.yaml --slo p99<20ms --variant slow ${LOAD} ${ON}`,
  `explain nowhere.yaml --op append --details ${LOAD}`,
  `spacetime nowhere.yaml --op append ${LOAD}`,
  `replay nowhere.yaml --at 1s --node copy-1 ${LOAD}`,
  "check nowhere.json --model register --independent --nil-reads unknown --failed-cas nothing --out a --png",
  "check nowhere.json --model bank --accounts a,b --total-amount 100 --negative-balances --no-independent",
  "check nowhere.json --consistency-models serializable --version-orders wfr-keys --ww-deps --linearizable",
])("the options are accepted: bokisim %s", async (line) => {
  const { status, out, err } = await bokisim(line.split(" "), { cwd });
  expect(status).toBe(2);
  expect(out + err).toMatch(/nowhere\.(yaml|json): no such file/);
});

test("a custom system and a custom state machine can be fuzzed", async () => {
  const fuzz = (line: string) => bokisim(`fuzz ${line} --jobs 1 --shrink 1 --json`.split(" "), { cwd });
  // The register does not write back what it reads, so it is not linearizable.
  expect((await fuzz(`--system register ${LOAD} --runs 400`)).status).toBe(1);
  expect((await fuzz("--system flights --load programs/flights.mts --runs 5")).status).toBe(0);
});
