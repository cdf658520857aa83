/** Tests that the determinism check finds the first step in which two executions of a case differ. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { ask, defineSystem, ok, replyTo, unknown } from "../../../api/system.ts";
import { runBatch } from "../../../experiments/fuzz/batch.ts";
import { fuzzTargetOf, useSystem } from "../../../models/registry.ts";
import { formatCase } from "../../../scenarios/cases/case-file.ts";
import { runCheckingDeterminism } from "../../../scenarios/cases/determinism.ts";
import { drawCase } from "../../../scenarios/cases/generate-case.ts";
import { runCase } from "../../../scenarios/cases/run-case.ts";
import { caseSteps } from "../../../scenarios/cases/steps.ts";
import { command } from "../../cli/command.ts";

const campaign = { system: "leaky", seed: 1, mutation: "none", calm: true, given: {} };

/**
 * Registers a system whose code calls `leak` at each place where a value can enter a run. `leak` returns 1,
 * except at `leakyPlace`, where it returns `valueIn(execution)`. Executions count from 1.
 */
function leakingAt(leakyPlace: string, valueIn = (execution: number) => 7_000 + execution) {
  let execution = 0;
  const leak = (place: string) => (place === leakyPlace ? valueIn(execution) : 1);
  const server = {
    start: () => ({ secret: leak("state") }),
    receive(state, from, message, out) {
      out.put("table", 1, leak("write"), 8);
      out.work("hashing", leak("work amount"));
      out.setTimer("idle", leak("timer"));
      out.send(from, replyTo(message, { kind: "got", token: leak("payload"), secret: state.secret }));
    },
    timeout() {},
  };
  useSystem(
    defineSystem({
      name: "leaky",
      summary: "Depends on a variable outside its state",
      settings: {},
      build({ add }) {
        execution++;
        return add("server", { machine: server, config: {}, hasDisk: true });
      },
      operations: {
        get: {
          description: "Asks the server.",
          *run({ topology }) {
            return (yield* ask(topology, { kind: "get" }, 1e9)) === undefined
              ? unknown()
              : ok(leak("output"));
          },
        },
      },
    }),
  );
  const system = fuzzTargetOf(campaign);
  const subject = drawCase(system, campaign, 0);
  execution = 0;
  return { system, subject };
}

const stepIn = (message: string) => Number(/step (\d+)/.exec(message)![1]);

describe("the determinism check", () => {
  test("returns the plain verdict of a deterministic case", () => {
    const { system, subject } = leakingAt("nowhere");
    expect(runCheckingDeterminism(system, subject)).toEqual(runCase(system, subject));
  });

  test.each([
    ["payload", "sent[0].payload.token", (step) => step.sent[0]?.name === "got"],
    ["write", "writes[0].value", (step) => step.writes.length > 0],
    ["work amount", "work.hashing", (step) => step.work?.hashing !== undefined],
    ["timer", "afterNanos", (step) => step.timers[0]?.name === "idle"],
    ["output", "operations[0].value", (step) => step.operations[0]?.op === "complete"],
  ])("names the step, process, field and values if a %s differs", (place, field, isLeaky) => {
    const { system, subject } = leakingAt(place);
    const { failures, counts } = runCheckingDeterminism(system, subject);
    const log = caseSteps(system, subject);
    const step = log.steps.find(isLeaky)!;
    expect(counts).toEqual({ determinism: 1 });
    expect(failures[0]!.atNanos).toBe(step.atNanos);
    expect(stepIn(failures[0]!.message)).toBe(step.number);
    for (const part of [log.processes[step.process]!.name, field, "7001", "7002"])
      expect(failures[0]!.message).toContain(part);
  });

  test("names the step that stored a value, not the later one that sent it", () => {
    const { system, subject } = leakingAt("state");
    const [failure] = runCheckingDeterminism(system, subject).failures;
    const log = caseSteps(system, subject);
    const start = log.steps.find(({ process }) => log.processes[process]!.role === "server")!;
    expect(stepIn(failure!.message)).toBe(start.number);
    expect(failure!.message).toContain("state.secret");
  });

  test("finds a difference in a later repeat", () => {
    const rarely = (execution: number) => (execution === 4 ? 2 : 1);
    const countsAfter = (repeats: number) => {
      const { system, subject } = leakingAt("payload", rarely);
      return runCheckingDeterminism(system, subject, { repeats }).counts;
    };
    expect([countsAfter(2), countsAfter(3)]).toEqual([{}, { determinism: 1 }]);
  });

  test("fails a campaign of one run, although the digests agree", () => {
    const { system, subject } = leakingAt("payload");
    expect(runCase(system, subject).digest).toBe(runCase(system, subject).digest);
    expect(runBatch(campaign, 0, 1).failed).toMatchObject([{ run: 0, names: ["determinism"] }]);
  });

  test("names the step in a run of which a campaign compares only the digests", () => {
    leakingAt("timer");
    const { failed } = runBatch(campaign, 10, 2);
    expect(failed).toMatchObject([{ run: 10, names: ["determinism"] }]);
    expect(failed[0]!.first.message).toContain("afterNanos");
  });

  test("makes the replay of a saved case exit with 1, until the cause is fixed", async () => {
    const directory = mkdtempSync(join(tmpdir(), "bokisim-determinism-"));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const { system, subject } = leakingAt("timer");
    const text = formatCase(system, subject, runCheckingDeterminism(system, subject), []);
    writeFileSync(join(directory, "case.yaml"), text);
    const replay = async () => {
      const { status, out } = await command(directory, ["run", "case.yaml", "--json"]);
      return { status, reproduced: JSON.parse(out).reproduced };
    };
    expect(await replay()).toEqual({ status: 1, reproduced: true });
    leakingAt("nowhere");
    expect(await replay()).toEqual({ status: 0, reproduced: false });
  });
});
