/** A Redis server and workers of a test's own, as real processes: what goes wrong between machines does so here. */

import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";

/** Where continuous integration runs, its absence is a failure; elsewhere the tests are skipped. */
const isRequired = process.env.CI_REQUIRE_REDIS === "1";
export const HAS_SERVER = isRequired || isInstalled();
if (!HAS_SERVER) console.log("Tests with other machines skipped: there is no redis-server (see .ci/run).");

function isInstalled(): boolean {
  try {
    execFileSync("redis-server", ["--version"]);
    return true;
  } catch {
    return false;
  }
}

export interface Server {
  readonly address: string;
  signal(name: NodeJS.Signals): void;
  /** Ends at once, and starts again with what is on its disk. */
  restart(): Promise<void>;
  close(): void;
}

export async function startServer({ remembers = false, password = "" } = {}): Promise<Server> {
  const port = await freePort();
  const directory = mkdtempSync(join(tmpdir(), "bokisim-redis-"));
  const settings = [
    "--port",
    String(port),
    "--bind",
    "127.0.0.1",
    "--dir",
    directory,
    "--save",
    "",
    "--appendonly",
    remembers ? "yes" : "no",
    "--appendfsync",
    "always",
    ...(password === "" ? [] : ["--requirepass", password]),
  ];
  const start = async (): Promise<ChildProcess> => {
    const started = spawn("redis-server", settings, { stdio: "ignore" });
    while (!(await answers(port))) await delay(20);
    return started;
  };
  let running = await start();
  return {
    address: `redis://${password && `:${password}@`}127.0.0.1:${port}`,
    signal: (name) => void running.kill(name),
    async restart() {
      running.kill("SIGKILL");
      await new Promise((resolve) => running.once("exit", resolve));
      running = await start();
    },
    close() {
      running.kill("SIGKILL");
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

const answers = (port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = connect(port, "127.0.0.1", () => {
      socket.destroy();
      resolve(true);
    });
    socket.on("error", () => resolve(false));
  });

const freePort = (): Promise<number> =>
  new Promise((resolve) => {
    const server = createServer().listen(0, "127.0.0.1", () => {
      const { port } = server.address() as { port: number };
      server.close(() => resolve(port));
    });
  });

const delay = (millis: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, millis));

export interface TestWorker {
  readonly process: ChildProcess;
  /** What it has said, by lines. */
  readonly said: readonly string[];
  /** Its status, or the signal that ended it. */
  readonly ended: Promise<number | NodeJS.Signals>;
}

/** Returns when it works. Work of one that is lost is given to another after a second. */
export async function startWorker(address: string, load: readonly string[] = []): Promise<TestWorker> {
  const file = new URL("./worker-process.ts", import.meta.url).pathname;
  const started = spawn(process.execPath, [file, ...load], {
    env: { ...process.env, BOKISIM_QUEUE: address },
    stdio: ["ignore", "pipe", "inherit"],
  });
  const said: string[] = [];
  const lines = createInterface(started.stdout);
  const isReady = new Promise<void>((resolve) => lines.once("line", () => resolve()));
  lines.on("line", (line) => said.push(line));
  const ended = new Promise<number | NodeJS.Signals>((resolve) =>
    started.once("exit", (status, signal) => resolve(signal ?? status!)),
  );
  await Promise.race([isReady, ended]);
  return { process: started, said, ended };
}
