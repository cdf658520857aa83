/** TLS, credentials, and the servers that bokisim rejects. */

import { once } from "node:events";
import { readFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { withQueue } from "../../../../experiments/runner/queue/queue.ts";
import manifest from "../../../../package.json" with { type: "json" };
import { bokisim } from "../../../cli/launch.ts";
import { createCertificate, freePort, HAS_SERVER, startServer, startWorker } from "./server.ts";

const RUN = "run test/compatibility/0.1.0/scenarios/tiny.yaml --json --quiet".split(" ");
const connectTo = (address: string) => withQueue(address, {}, async () => "connected").catch(String);

test("REDISS:// starts with a TLS handshake that names the server, and not with the password", async () => {
  const received: Buffer[] = [];
  const server = createServer((socket) =>
    socket.once("data", (data: Buffer) => {
      received.push(data);
      socket.destroy();
    }),
  );
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  expect(await connectTo(`REDISS://:sesame@localhost:${port}`)).toMatch(/^InputError/);
  const TLS_HANDSHAKE = 22;
  expect(received[0]![0]).toBe(TLS_HANDSHAKE);
  expect(received[0]!.includes("localhost")).toBe(true);
  expect(Buffer.concat(received).includes("sesame")).toBe(false);
});

test("the ioredis peer range excludes versions without a working socketTimeout, and the guide states it", () => {
  const [major, minor, patch] = manifest.peerDependencies.ioredis.match(/\d+/g)!.map(Number);
  expect(major! * 10_000 + minor! * 100 + patch!).toBeGreaterThanOrEqual(5_04_02);
  const guide = readFileSync("docs/guides/distributed-runs.md", "utf8");
  const { "fast-check": _ofPropertyTests, ...ofQueues } = manifest.peerDependencies;
  for (const range of Object.values(ofQueues)) expect(guide).toContain(range);
});

describe.skipIf(!HAS_SERVER)("with a real server", () => {
  test("runs work over TLS, with an encoded password and a database number", async () => {
    const tls = createCertificate();
    const password = "a@b/c#d?e%f";
    const { port } = await startServer({ tls, config: { requirepass: `"${password}"` } });
    const address = `REDISS://:${encodeURIComponent(password)}@localhost:${port}/2`;
    const env = { NODE_EXTRA_CA_CERTS: tls.certificateFile };
    await startWorker(address, [], env);
    const remote = await bokisim([...RUN, "--on", address], { env });
    expect(remote).toMatchObject({ status: 0, err: "" });
    expect(remote.out).toBe((await bokisim(RUN)).out);
  });

  test("a TLS server is rejected if its certificate is untrusted or names another host", async () => {
    const tls = createCertificate();
    const { port, address } = await startServer({ tls });
    expect(await connectTo(`rediss://localhost:${port}`)).toMatch(/^InputError.*NODE_EXTRA_CA_CERTS/);
    const env = { NODE_EXTRA_CA_CERTS: tls.certificateFile };
    const otherName = await bokisim([...RUN, "--on", `rediss://127.0.0.1:${port}`], { env });
    expect(otherName).toMatchObject({ status: 2, err: expect.stringContaining("certificate") });
    expect(await connectTo(address)).toMatch(/^InputError.*rediss:/);
  });

  const cluster = async () => ({ "cluster-enabled": "yes", "cluster-port": await freePort() });
  const replica = async () => ({ replicaof: `127.0.0.1 ${(await startServer()).port}` });
  test.each([
    ["is in cluster mode", cluster, /cluster mode/],
    ["is a read-only replica", replica, /read-only replica/],
    ["requires a password", async () => ({ requirepass: "sesame" }), /requires a password/],
    ["forbids scripts", async () => ({ user: "default on nopass ~* +@all -@scripting" }), /NOPERM/],
  ])("a worker and a command reject a server that %s", async (_, configure, reason) => {
    const { address } = await startServer({ config: await configure() });
    expect(await connectTo(address)).toMatch(reason);
    const { status, err } = await bokisim(["work", address]);
    expect({ status, err }).toEqual({ status: 2, err: expect.stringMatching(reason) });
    expect(err).not.toContain("connected");
  });

  test("a worker reports that its server has become a replica", async () => {
    const [server, primary] = [await startServer(), await startServer()];
    const { lines } = await startWorker(server.address);
    await server.client().replicaof("127.0.0.1", primary.port);
    await vi.waitFor(() => expect(lines.join("\n")).toMatch(/read-only replica/), { timeout: 60_000 });
  });

  test("the ACL user of the guide is sufficient", async () => {
    const [, rules] = /^user bokisim (.*)$/m.exec(readFileSync("docs/guides/distributed-runs.md", "utf8"))!;
    const { port } = await startServer({ config: { user: `bokisim ${rules}`, requirepass: "other" } });
    const address = `redis://bokisim:PASSWORD@127.0.0.1:${port}`;
    await startWorker(address);
    expect(await bokisim([...RUN, "--on", address])).toMatchObject({ status: 0, err: "" });
    expect((await bokisim(["work", "--clear", address])).status).toBe(0);
  });
});
