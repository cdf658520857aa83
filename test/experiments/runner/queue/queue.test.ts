/** Runs on other machines: what comes out is what comes out on one, whatever happens to the workers, the server and the network. */

import { execFile } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, readlinkSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeAll, describe, expect, test } from "vitest";
import { runScenario } from "../../../../experiments/run/run.ts";
import { openQueue, type RemoteWorkers } from "../../../../experiments/runner/queue/queue.ts";
import { loadAny } from "../../../../scenarios/systems/load.ts";
import { HAS_SERVER, type Server, startServer, startWorker, type TestWorker } from "./server.ts";

const TEXT = `
name: shared
duration: 60ms
warmup: 10ms
replications: 6
cluster: { engines: 2, workersPerEngine: 4 }
workload: [{ name: callers, arrival: { poisson: { rate: 2k/s } } }]
variants: [{ name: slow, set: { boki.globalCut: 1ms } }, { name: fast, set: { boki.globalCut: 200us } }]
`;
const RUNS = 12;
const SCENARIO = loadAny(TEXT, "shared.yaml");

const opened: { close(): unknown }[] = [];
const started: TestWorker[] = [];
afterEach(async () => {
  for (const each of opened.splice(0).reverse()) await each.close();
  for (const { process } of started.splice(0)) process.kill("SIGKILL");
});

async function server(options?: Parameters<typeof startServer>[0]): Promise<Server> {
  const one = await startServer(options);
  opened.push(one);
  return one;
}

async function worker(address: string, load?: readonly string[]): Promise<TestWorker> {
  const one = await startWorker(address, load);
  started.push(one);
  return one;
}

async function queueAt(address: string, news: string[] = []): Promise<RemoteWorkers> {
  const queue = await openQueue(address, (each) => news.push(each));
  opened.push(queue);
  return queue;
}

/** `onRun`: told how many are over. */
const run = (workers?: RemoteWorkers, onRun?: (runsDone: number) => void, signal?: AbortSignal) =>
  runScenario(SCENARIO, {
    jobs: workers === undefined ? 2 : RUNS,
    workers,
    checked: false,
    onProgress: ({ runsDone }) => onRun?.(runsDone),
    ...(signal && { signal }),
  });

/** Of all that were told to leave: how many pieces of work they finished. */
async function finishedBy(workers: readonly TestWorker[]): Promise<number> {
  for (const { process } of workers) process.kill("SIGTERM");
  await Promise.all(workers.map(({ ended }) => ended));
  return workers.reduce((sum, { said }) => sum + Number(said.at(-1)?.replace("finished ", "")), 0);
}

describe.skipIf(!HAS_SERVER)("with workers on other machines", () => {
  let onOne: string;
  beforeAll(async () => {
    onOne = JSON.stringify(await run());
  });

  test("results are the same as on one, also if workers die, hang and leave", async () => {
    const { address } = await server();
    const [dies, hangs, leaves, stays] = await Promise.all([1, 2, 3, 4].map(() => worker(address)));
    const shared = await run(await queueAt(address), (runsDone) => {
      if (runsDone === 1) dies!.process.kill("SIGKILL");
      if (runsDone === 2) hangs!.process.kill("SIGSTOP");
      if (runsDone === 3) leaves!.process.kill("SIGTERM");
    });
    expect(JSON.stringify(shared)).toBe(onOne);
    expect(await leaves!.ended).toBe(0);
    expect(stays!.process.exitCode).toBe(null);
  });

  test.each([
    ["with its memory", true],
    ["without its memory", false],
  ])("a server may stop, and start again %s", async (_, remembers) => {
    const one = await server({ remembers });
    await worker(one.address);
    const news: string[] = [];
    const shared = await run(await queueAt(one.address, news), (runsDone) => {
      if (runsDone === 2) void one.restart();
      if (runsDone !== 6) return;
      one.signal("SIGSTOP");
      setTimeout(() => one.signal("SIGCONT"), 500);
    });
    expect(JSON.stringify(shared)).toBe(onOne);
    expect(news.join("\n")).toMatch(/does not answer; .*\n.* answers again/);
  });

  test("who waits for a server that is gone ends when it is told to", async () => {
    const one = await server();
    const { process, ended } = await worker(one.address);
    const queue = await openQueue(one.address, () => {});
    const stop = new AbortController();
    // Its first run is over when the server ends.
    const stopped = run(queue, () => one.signal("SIGKILL"), stop.signal).catch(() => {});
    await new Promise((resolve) => setTimeout(resolve, 2_000));
    process.kill("SIGTERM");
    stop.abort();
    await stopped;
    await queue.close();
    expect(await ended).toBe(0);
  });

  test("a command that is given again, and two at once, have nothing done twice; with programs one run", async () => {
    const { address } = await server();
    const workers = [await worker(address)];
    const lost = await openQueue(address, () => {});
    // As if it were killed: it withdraws nothing.
    await new Promise<void>((resolve) => void run(lost, (runsDone) => runsDone === 3 && resolve()));
    await lost.close();
    const results = await Promise.all([run(await queueAt(address)), run(await queueAt(address))]);
    const careful = await openQueue(address, () => {}, true);
    opened.push(careful);
    results.push(await run(careful));
    expect(results.map((each) => JSON.stringify(each))).toEqual([onOne, onOne, onOne]);
    expect(await finishedBy(workers)).toBe(RUNS + 1);
  });

  test("passwords are shown to nobody, and a worker listens on no port", async () => {
    const { address } = await server({ password: "open-sesame" });
    const news: string[] = [];
    const one = await worker(address);
    await run(await queueAt(address, news));
    const wrong = await openQueue(address.replace("sesame", "barley"), () => {}).catch(String);
    expect(wrong).toMatch(/^InputError: 127\.0\.0\.1:\d+: WRONGPASS/);
    expect([...news, ...one.said, wrong].join("\n")).not.toMatch(/sesame|barley/);
    if (process.platform === "linux") expect(portsOf(one.process.pid!)).toEqual([]);
  });

  test("a run that ends every process is told as such, and whoever loads something else is refused", async () => {
    const { address } = await server();
    const directory = mkdtempSync(join(tmpdir(), "bokisim-crash-"));
    opened.push({ close: () => rmSync(directory, { recursive: true }) });
    writeFileSync(join(directory, "crash.ts"), CRASHING);
    writeFileSync(join(directory, "crash.yaml"), ON_CRASHING);
    await worker(address, [join(directory, "crash.ts")]);
    expect(await openQueue(address, () => {}).catch(String)).toContain("was started with another --load");
    const command = ["run", "crash.yaml", "--load", "crash.ts", "--json", "--quiet", "--on"];
    const ended = await new Promise((resolve) => {
      const env = { ...process.env, BOKISIM_QUEUE: address };
      execFile(process.execPath, [PROGRAM, ...command], { cwd: directory, env }, (error, out, err) =>
        resolve({ status: error?.code, out, err }),
      );
    });
    const why = "it was given to workers 3 times, and at last its process ended with SIGKILL";
    const again = "bokisim run crash.yaml --set replications=1 --seed 7 --load crash.ts";
    expect(ended).toEqual({
      status: 2,
      out: "",
      err: `a run ended every process that made it: ${why}. It may need more memory than the workers have. To see it: ${again}\n`,
    });
  });
});

const PROGRAM = new URL("../../../../cli/bokisim.ts", import.meta.url).pathname;
const CRASHING = `import { register } from "${new URL("../../../models/system/kit.ts", import.meta.url)}";
const read = { ...register.operations.read, run: () => process.kill(process.pid, "SIGKILL") };
export default { ...register, operations: { ...register.operations, read } };
`;
const ON_CRASHING = `
system: register
name: crash
seed: 7
duration: 50ms
workload: [{ name: all, arrival: { poisson: { rate: 1k/s } }, mix: { read: 1 } }]
`;

/** On which it listens. */
function portsOf(pid: number): string[] {
  const sockets = readdirSync(`/proc/${pid}/fd`).flatMap((fd) => {
    try {
      return /^socket:\[(\d+)\]$/.exec(readlinkSync(`/proc/${pid}/fd/${fd}`))?.[1] ?? [];
    } catch {
      return [];
    }
  });
  const listening = ["tcp", "tcp6"].flatMap((kind) =>
    readFileSync(`/proc/${pid}/net/${kind}`, "utf8")
      .split("\n")
      .map((line) => line.trim().split(/\s+/))
      .filter(([, , , state]) => state === "0A")
      .map((fields) => fields[9]!),
  );
  return listening.filter((inode) => sockets.includes(inode));
}
