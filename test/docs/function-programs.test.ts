/** Runs the theatre example of docs/guides/functions.md. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { runReplication } from "../../experiments/run/replication.ts";
import { loadAny } from "../../scenarios/systems/load.ts";
import { loadSystems } from "../../scenarios/systems/load-systems.ts";

const page = readFileSync("docs/guides/functions.md", "utf8");
const [, program = "", application = "", scenario = ""] = page
  .split(/^```(?:ts|yaml)\n/m)
  .map((each) => each.split("```")[0]!);

const folder = mkdtempSync(join(tmpdir(), "bokisim-functions-"));
afterAll(() => rmSync(folder, { recursive: true }));
mkdirSync(join(folder, "node_modules"));
symlinkSync(resolve("."), join(folder, "node_modules", "bokisim"));
writeFileSync(join(folder, "seats.mts"), program);
writeFileSync(join(folder, "theatre.app.yaml"), application);

describe("the theatre example", () => {
  test("charges for no more seats than exist, and has the same digest in checked mode", async () => {
    await loadSystems([join(folder, "seats.mts")]);
    const run = (text: string, mode: "fast" | "checked") =>
      runReplication({
        scenario: loadAny(text, join(folder, "theatre.yaml")),
        seed: 1,
        replication: 0,
        mode,
      });
    const { messages, operations, violations } = run(`${scenario}warmup: 0s\ncheck: on\n`, "fast");
    const booked = operations.find(({ operation }) => operation === "append")!.count;
    const calls = messages.find(({ kind }) => kind === "invoke")!.count;
    expect(booked).toBeGreaterThan(900);
    expect(calls - booked).toBeGreaterThan(300);
    expect(calls - booked).toBeLessThanOrEqual(400);
    expect(violations).toEqual([]);
    const short = scenario.replace("2s", "50ms");
    expect(run(short, "checked").digest).toBe(run(short, "fast").digest);
  });
});
