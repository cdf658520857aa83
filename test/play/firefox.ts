/**
 * Drives Firefox through WebDriver BiDi. Playwright needs commands that Firefox ESR lacks.
 */

import { spawn } from "node:child_process";
import { on, once } from "node:events";
import { createInterface } from "node:readline";
import { onTestFinished } from "vitest";
import { folderWith } from "../package/folder.ts";

/** Returns a function that sends a command and returns its result. Firefox stops when the test ends. */
export async function startFirefox(path) {
  const args = ["--headless", "--no-remote", "--profile", folderWith({}), "--remote-debugging-port=0"];
  const firefox = spawn(path, args, { stdio: ["ignore", "ignore", "pipe"], detached: true });
  const exited = once(firefox, "exit");
  onTestFinished(async () => {
    process.kill(-firefox.pid, "SIGKILL");
    await exited;
  });
  const socket = new WebSocket(`${await addressOf(firefox)}/session`);
  await once(socket, "open");
  // Firefox would block on a full pipe.
  firefox.stderr.resume();
  let lastId = 0;
  async function send(method, params) {
    const id = ++lastId;
    socket.send(JSON.stringify({ id, method, params }));
    for await (const [{ data }] of on(socket, "message")) {
      const reply = JSON.parse(data);
      if (reply.type === "error") throw new Error(`${method}: ${reply.message}`);
      if (reply.id === id) return reply.result;
    }
  }
  await send("session.new", { capabilities: {} });
  return send;
}

async function addressOf(firefox) {
  for await (const line of createInterface(firefox.stderr)) {
    const found = /WebDriver BiDi listening on (\S+)/.exec(line);
    if (found !== null) return found[1];
  }
  throw new Error("Firefox exited before it accepted connections");
}
