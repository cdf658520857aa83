import { once } from "node:events";
import { mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { PROGRAM, SCENARIO } from "../models/system/program.ts";
import { command } from "./command.ts";
import { bokisim } from "./launch.ts";

const root = mkdtempSync(join(tmpdir(), "bokisim-watch-"));
afterAll(() => rmSync(root, { recursive: true }));

const WAITING = "Press Ctrl-C to stop.";

function watching(files, line) {
  const cwd = mkdtempSync(join(root, "project-"));
  const write = (name, text) => writeFileSync(join(cwd, name), text);
  for (const [name, text] of Object.entries(files)) write(name, text);
  const { child } = bokisim(line.split(" "), { cwd });
  onTestFinished(() => void child.kill("SIGKILL"));
  let unread = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (text) => (unread += text));
  /** Returns the output up to a text. */
  async function until(text = WAITING) {
    await expect.poll(() => unread, { timeout: 100_000 }).toContain(text);
    const read = unread.slice(0, unread.indexOf(text) + text.length);
    unread = unread.slice(read.length);
    return read;
  }
  const result = (name) => JSON.parse(readFileSync(join(cwd, "out", name, "result.json"), "utf8"));
  return { cwd, write, until, result, child };
}

const SHOP = `name: shop
functions: { Shop: { language: go, methods: { Buy: { steps: [{ cpu: 100us }] } } } }
requests: { buy: { call: Shop.Buy } }
`;
const STUDY = `name: study
system: nightcore
application: shop.yaml
duration: 50ms
warmup: 5ms
replications: 2
workload: [{ name: w, arrival: { poisson: { rate: 2k/s } } }]
expect: [request.p50 < 9ms]
`;

test("it runs again after each edit, and survives invalid and missing files", async () => {
  const { cwd, write, until, result, child } = watching({ "study.yaml": STUDY }, "run study.yaml --watch");
  expect(await until()).toContain("Waiting for changes to study.yaml or shop.yaml.");
  write("shop.yaml", SHOP);
  expect(await until()).toContain("shop.yaml changed. Running again.");
  const first = result("study");
  expect(first.held).toBe(true);

  // Many editors save by renaming.
  write("new.yaml", STUDY.replace("9ms", "1us"));
  renameSync(join(cwd, "new.yaml"), join(cwd, "study.yaml"));
  expect(await until()).toContain("Reused 2 of 2 runs");
  expect(result("study").held).toBe(false);

  write("study.yaml", STUDY.replace("duration", "duraton"));
  expect(await until()).toContain("study.yaml:4");
  rmSync(join(cwd, "study.yaml"));
  expect(await until()).toContain("no such file");
  write("study.yaml", STUDY);
  await until();
  expect(result("study")).toEqual(first);

  write("shop.yaml", SHOP.replace("100us", "300us"));
  expect(await until()).not.toContain("Reused");
  expect(result("study").variants[0].digests).not.toEqual(first.variants[0].digests);

  write("study.yaml", STUDY.replace("{ poisson: { rate: 2k/s } }", "{ file: calls.csv }"));
  await until();
  write("calls.csv", "time\n0.01\n0.02\n0.03\n");
  expect(await until()).toContain("Report:");

  child.kill("SIGTERM");
  expect((await once(child, "close"))[0]).toBe(130);
});

test("an edit cancels a run in progress", async () => {
  const endless = STUDY.replace("50ms", "1000s");
  const { write, until, result } = watching(
    { "study.yaml": endless, "shop.yaml": SHOP },
    "run study.yaml --watch",
  );
  await until("simulated");
  write("study.yaml", STUDY);
  expect(await until()).toContain("study.yaml changed. Restarting the run.");
  expect(result("study").durationNanos).toBe(50e6);
});

test("it reloads programs and their imports, even after one hangs or fails", async () => {
  const files = { "my.yaml": SCENARIO, "my.ts": `import "./part.ts";\n${PROGRAM}` };
  const { write, until } = watching(files, "run my.yaml --load my.ts --watch");
  expect(await until()).toContain("Cannot find module");
  write("part.ts", 'import { writeSync } from "node:fs";\nwriteSync(1, "looping");\nfor (;;);\n');
  await until("looping");
  write("part.ts", "await new Promise(() => {});\nexport {};\n");
  expect(await until()).toContain("can never settle");
  write("part.ts", "export {};\n");
  expect(await until()).toContain("Report:");
  write("my.yaml", `${SCENARIO}# Edited.\n`);
  expect(await until()).not.toContain("Reused");
});

test("no run outlives a killed command", async () => {
  const endless = STUDY.replace("50ms", "1000s");
  const { until, child } = watching({ "study.yaml": endless, "shop.yaml": SHOP }, "run study.yaml --watch");
  await until("simulated");
  child.kill("SIGKILL");
  // The streams close only when the run's process has ended too.
  expect((await once(child, "close"))[1]).toBe("SIGKILL");
});

test.each([
  ["-", "--watch needs a scenario file"],
  ["/dev/null", "--watch needs a scenario file"],
  ["none.yaml", "none.yaml: no such file"],
])("it rejects %s", async (file, message) => {
  const { status, err } = await command(root, ["run", file, "--watch"]);
  expect({ status, err }).toEqual({ status: 2, err: expect.stringContaining(message) });
});
