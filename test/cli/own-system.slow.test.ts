/** End-to-end tests of the command line with a custom system. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { bokisimIn } from "./launch.ts";

const SYSTEM = new URL("../models/system/kit.ts", import.meta.url);
const directory = mkdtempSync(join(tmpdir(), "bokisim-own-"));
afterAll(() => rmSync(directory, { recursive: true }));
writeFileSync(join(directory, "register.ts"), `export { register as default } from "${SYSTEM}";\n`);
writeFileSync(
  join(directory, "users.yaml"),
  "name: users\nsystem: register\nduration: 200ms\nwarmup: 50ms\nsettings: { servers: 3 }\nworkload:\n  - { name: users, arrival: { poisson: { rate: 2k/s } }, mix: { read: 3, write: 1 } }\n",
);

const bokisim = bokisimIn(directory);
const LOAD = ["--load", "register.ts"];

describe("a custom system", () => {
  test("can be fuzzed, and its failures are shrunk and replayed", async () => {
    const campaign = ["fuzz", "users.yaml", "--system", "register", "--runs", "50", "--quiet"];
    const found = await bokisim(...campaign, "--mutation", "forgets", ...LOAD);
    expect({ status: found.status, err: found.err }).toEqual({ status: 1, err: "" });
    const [, file] = /replay: bokisim run (\S+) --load register\.ts$/m.exec(found.out)!;
    const replayed = await bokisim("run", file!, ...LOAD);
    expect(replayed.status).toBe(1);
    expect(replayed.out).toContain("latest: a read returns what was written last");
    expect(replayed.out).toContain("Reproduced: same digest and same failures as in the file.");
    expect((await bokisim("validate", file!, ...LOAD)).out).toBe(`${file}: valid\n`);

    writeFileSync(
      join(directory, "changed.ts"),
      `// More.\nexport { register as default } from "${SYSTEM}";\n`,
    );
    const changed = await bokisim("run", file!, "--load", "changed.ts");
    expect([replayed.err, changed.err]).toEqual([
      "",
      `The module that defines register has changed since ${file} was written.\n`,
    ]);
    expect(changed.out).toBe(replayed.out.replace("--load register.ts", "--load changed.ts"));
  });

  test("is not mistaken for the target of a campaign that does not name it", async () => {
    const { status, err } = await bokisim("fuzz", "--runs", "1", "--quiet", ...LOAD);
    expect(status).toBe(0);
    expect(err).toContain("warning: this campaign tests the built-in system boki.");
  });

  test("can be compared and explained with --load", async () => {
    const run = await bokisim("run", "users.yaml", "--quiet", ...LOAD);
    expect({ status: run.status, err: run.err }).toEqual({ status: 0, err: "" });
    const explained = await bokisim("explain", "out/users", "--op", "read", "--quiet", ...LOAD);
    expect(explained.out).toContain("read vs. median");
    const without = await bokisim("run", "users.yaml");
    expect(without.status).toBe(2);
    expect(without.err).toContain('found "register", which is not a known system');
    expect(without.err).toContain("--load");
  });

  test("is swept again if data that its module reads has changed", async () => {
    writeFileSync(
      join(directory, "reads.ts"),
      `import { register } from "${SYSTEM}";
import { homedir } from "node:os";
const copies = Number(homedir().at(-1));
export default { ...register, build: (deployment) => register.build({ ...deployment, settings: { ...deployment.settings, servers: copies } }) };
`,
    );
    const over = ["--over", "settings.patience=5ms,9ms", "--seeds", "1", "--metric", "read.p50", "--quiet"];
    const swept = (servers: number, ...more: string[]) => {
      vi.stubEnv("HOME", join(directory, `home-${servers}`));
      return bokisim("sweep", "users.yaml", ...over, "--load", "reads.ts", ...more);
    };
    onTestFinished(() => void vi.unstubAllEnvs());
    expect((await swept(1)).status).toBe(0);
    expect(JSON.parse((await swept(1, "--json")).out).resumed).toBe(2);
    const { status, out } = await swept(2, "--json");
    expect({ status, resumed: JSON.parse(out).resumed }).toEqual({ status: 0, resumed: 0 });
  });

  test("rejects features that it does not have", async () => {
    const wrong = async (...args: string[]) => (await bokisim("fuzz", ...args, ...LOAD)).err;
    expect(await wrong("--system", "registre")).toMatch(/^--system registre: .*did you mean "register"\?/);
    expect(await wrong("--system", "register", "--mutation", "forget")).toMatch(
      /has no such bug; did you mean "forgets"\?/,
    );
    expect(await wrong("quickstart", "--system", "register")).toMatch(/boki.*register/);
  });

  test("records the history of its clients", async () => {
    const run = await bokisim("run", "users.yaml", "--history", "history.jsonl", ...LOAD);
    expect(run).toMatchObject({ status: 0 });
    const checked = await bokisim("check", "history.jsonl", "--initial", "0");
    expect(checked, checked.err).toMatchObject({ status: 0 });
  });
});
