/** Distributed runs give the same results as local runs, whatever happens to the workers and the server. */

import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, readlinkSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Queue } from "bullmq";
import { beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { serveQueue } from "../../../../experiments/queue-worker.ts";
import { runScenario } from "../../../../experiments/run/run.ts";
import { openQueue, type RemoteWorkers } from "../../../../experiments/runner/queue/queue.ts";
import { clearServer } from "../../../../experiments/runner/queue/retention.ts";
import { ownCode, queueName } from "../../../../experiments/runner/queue/serialize.ts";
import { loadAny } from "../../../../scenarios/systems/load.ts";
import { bokisimFromSource } from "../../../cli/launch.ts";
import { HAS_SERVER, startServer, startWorker, type TestWorker, temporaryDirectory } from "./server.ts";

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

async function queueAt(address: string, messages: string[] = []): Promise<RemoteWorkers> {
  const queue = await openQueue(address, (each) => messages.push(each));
  onTestFinished(() => queue.close());
  return queue;
}

/** Calls `onRun` with the number of finished runs. */
const run = (workers?: RemoteWorkers, onRun?: (runsDone: number) => void, signal?: AbortSignal) =>
  runScenario(SCENARIO, {
    jobs: workers === undefined ? 2 : RUNS,
    workers,
    checked: false,
    onProgress: ({ runsDone }) => onRun?.(runsDone),
    ...(signal && { signal }),
  });

/** Stops the workers, and returns the number of jobs that they finished. */
async function finishedBy(workers: readonly TestWorker[]): Promise<number> {
  for (const { process } of workers) process.kill("SIGTERM");
  await Promise.all(workers.map(({ ended }) => ended));
  return workers.reduce((sum, { lines }) => sum + Number(lines.at(-1)?.replace("finished ", "")), 0);
}

describe.skipIf(!HAS_SERVER)("with remote workers", () => {
  let local: string;
  beforeAll(async () => {
    local = JSON.stringify(await run());
  });

  test("results equal local ones, even if workers crash, hang or stop", async () => {
    const { address } = await startServer();
    const [dies, hangs, leaves, stays] = await Promise.all([1, 2, 3, 4].map(() => startWorker(address)));
    const shared = await run(await queueAt(address), (runsDone) => {
      if (runsDone === 1) dies!.process.kill("SIGKILL");
      if (runsDone === 2) hangs!.process.kill("SIGSTOP");
      if (runsDone === 3) leaves!.process.kill("SIGTERM");
    });
    expect(JSON.stringify(shared)).toBe(local);
    expect(await leaves!.ended).toBe(0);
    expect(stays!.process.exitCode).toBe(null);
  });

  test.each(["starting", "running"])(
    "SIGTERM to the process group is not a crash of a %s job",
    async (stage) => {
      const server = await startServer();
      const worker = await startWorker(server.address);
      const workers = await queueAt(server.address);
      const jobs = new Queue(queueName(ownCode()), { connection: server.client(), prefix: "bokisim" });
      const endless = loadAny(TEXT.replace("60ms", "1000s"), "endless.yaml");
      const stop = new AbortController();
      const running = runScenario(endless, {
        jobs: 1,
        workers,
        checked: false,
        onProgress() {},
        signal: stop.signal,
      });
      const { id } = await vi.waitUntil(
        async () => (await jobs.getActive()).find(({ progress }) => stage === "starting" || progress !== 0),
        { timeout: 60_000, interval: 10 },
      );
      process.kill(-worker.process.pid!, "SIGTERM");
      expect(await worker.ended).toBe(0);
      expect(await jobs.getJobState(id!)).toBe("waiting");
      expect(await jobs.getJob(id!)).toMatchObject({ attemptsMade: 0 });
      stop.abort();
      await running.catch(() => {});
    },
  );

  test("a worker replays a recording without its file, and the server holds one copy", async () => {
    const server = await startServer();
    await startWorker(server.address);
    const file = join(temporaryDirectory(), "calls.csv");
    writeFileSync(file, "time (s),count\n0,20\n1,5\n2,30\n");
    const workload = [{ name: "callers", arrival: { file } }];
    const scenario = loadAny(JSON.stringify({ name: "replay", replications: 3, workload }), "replay.yaml");
    rmSync(file);
    const workers = await queueAt(server.address);
    const remote = await runScenario(scenario, { jobs: 3, workers, checked: false });
    expect(JSON.stringify(remote)).toBe(
      JSON.stringify(await runScenario(scenario, { jobs: 1, checked: false })),
    );
    expect(await server.client().keys("bokisim:*:recording:*")).toHaveLength(1);
  });

  test("a command finishes although the server is cleared while it runs", async () => {
    const { address } = await startServer();
    await startWorker(address);
    let cleared: Promise<number> | undefined;
    const result = await run(await queueAt(address), (runsDone) => {
      if (runsDone === 2) cleared ??= clearServer(address);
    });
    expect(await cleared).toBeGreaterThan(RUNS);
    expect(JSON.stringify(result)).toBe(local);
  });

  test.each([
    ["with its data", "yes"],
    ["without its data", "no"],
  ])("the server may crash and restart %s", async (_, appendonly) => {
    const one = await startServer({ config: { appendonly, appendfsync: "always" } });
    await startWorker(one.address);
    const messages: string[] = [];
    const shared = await run(await queueAt(one.address, messages), (runsDone) => {
      if (runsDone === 2) void one.restart();
      if (runsDone !== 6) return;
      one.signal("SIGSTOP");
      setTimeout(() => one.signal("SIGCONT"), 500);
    });
    expect(JSON.stringify(shared)).toBe(local);
    expect(messages.join("\n")).toMatch(/lost the connection.*\nreconnected/);
  });

  test("a worker and a command can be stopped while the server is down", async () => {
    const one = await startServer();
    const { process, ended } = await startWorker(one.address);
    const queue = await openQueue(one.address, () => {});
    const stop = new AbortController();
    // Kills the server after the first run.
    const stopped = run(queue, () => one.signal("SIGKILL"), stop.signal).catch(() => {});
    await new Promise((resolve) => setTimeout(resolve, 2_000));
    process.kill("SIGTERM");
    stop.abort();
    await stopped;
    await queue.close();
    expect(await ended).toBe(0);
  });

  test("repeated and concurrent commands share runs, and a command with programs repeats one as a check", async () => {
    const { address } = await startServer();
    const workers = [await startWorker(address)];
    const lost = await openQueue(address, () => {});
    // Like a killed command, this one leaves its jobs in the queue.
    await new Promise<void>((resolve) => void run(lost, (runsDone) => runsDone === 3 && resolve()));
    await lost.close();
    const results = await Promise.all([run(await queueAt(address)), run(await queueAt(address))]);
    const careful = await openQueue(address, () => {}, true);
    onTestFinished(() => careful.close());
    results.push(await run(careful));
    expect(results.map((each) => JSON.stringify(each))).toEqual([local, local, local]);
    expect(await finishedBy(workers)).toBe(RUNS + 1);
  });

  test("no message contains the password, and a worker listens on no port", async () => {
    const { port } = await startServer({ config: { requirepass: "open-sesame" } });
    const address = `redis://:open-sesame@127.0.0.1:${port}`;
    const messages: string[] = [];
    const one = await startWorker(address);
    await run(await queueAt(address, messages));
    const wrong = await openQueue(address.replace("sesame", "barley"), () => {}).catch(String);
    expect(wrong).toMatch(/^InputError: 127\.0\.0\.1:\d+: WRONGPASS/);
    expect([...messages, ...one.lines, wrong].join("\n")).not.toMatch(/sesame|barley/);
    if (process.platform === "linux") expect(portsOf(one.process.pid!)).toEqual([]);
  });

  test("a worker is visible to commands when it says that it is connected", async () => {
    const { address, port } = await startServer();
    const stop = new AbortController();
    let keys = "";
    await serveQueue(address, {
      jobs: 1,
      signal: stop.signal,
      log() {
        // The query blocks this process, so a heartbeat that is still unsent cannot overtake it.
        keys ||= String(execFileSync("redis-cli", ["-p", String(port), "keys", "bokisim:worker:*"]));
        stop.abort();
      },
    });
    expect(keys).toContain("bokisim:worker:");
  });

  test("a run that always crashes is reported, and a command with other programs is rejected", async () => {
    const { address } = await startServer();
    const directory = temporaryDirectory();
    writeFileSync(join(directory, "crash.ts"), CRASHING);
    writeFileSync(join(directory, "crash.yaml"), ON_CRASHING);
    await startWorker(address, [join(directory, "crash.ts")]);
    expect(await openQueue(address, () => {}).catch(String)).toContain("was started with another --load");
    const command = ["run", "crash.yaml", "--load", "crash.ts", "--json", "--quiet", "--on"];
    const ended = await bokisimFromSource(command, { cwd: directory, env: { BOKISIM_QUEUE: address } });
    const again = "bokisim run crash.yaml --set replications=1 --seed 7 --load crash.ts";
    expect(ended).toEqual({
      status: 2,
      out: "",
      err: expect.stringMatching(new RegExp(`3 times.*SIGKILL.*${again}`, "s")),
    });
  });
});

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

/** Returns the inodes of the process's listening sockets. */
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
