/** Each retry setting reaches the component that uses it: changing it changes a run with a matching fault. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { simulate } from "../../api/index.ts";

const folder = mkdtempSync(join(tmpdir(), "retry-settings-"));
afterAll(() => rmSync(folder, { recursive: true }));
writeFileSync(
  join(folder, "app.yaml"),
  `name: app
stores: { cache: { kind: redis, machine: cache } }
functions:
  Get: { language: go, methods: { One: { steps: [{ store: { to: cache, command: get } }] } } }
requests: { get: { call: Get.One } }
mixes: { all: { get: 100% } }
`,
);

const OPEN = { poisson: { rate: "200/s" } };
const app = (system: string) => ({ system, application: "app.yaml" });
const BOKI = {
  system: "boki",
  cluster: { engines: 3, workersPerEngine: 4 },
  boki: { operationTimeout: "20ms" },
};
const LOOPS = { ...BOKI, workload: [{ name: "w", arrival: { closedLoop: { clients: 2, think: "5ms" } } }] };
const crash = (name: string) => ({ crash: name });

test.each([
  ["cluster.reconnectWait", "10ms", app("nightcore"), crash("store-cache")],
  ["cluster.reconnectWait", "10ms", app("rpc"), crash("store-cache")],
  ["cluster.reconnectWait", "10ms", app("openfaas"), crash("watchdog-1.Get")],
  ["nightcore.gatewayRetryWait", "10ms", app("nightcore"), crash("gateway")],
  ["nightcore.gatewayRetryWaitMax", "10ms", app("nightcore"), crash("gateway")],
  ["boki.callTimeoutFactor", 20, BOKI, { pause: "gateway" }],
  ["boki.failurePause", "1ms", LOOPS, { pause: "primary" }],
  ["settings.suspectTimeouts", 0, { system: "replicated-kv" }, crash("server-1")],
  ["settings.timeoutBackoff", 1, { system: "scalog" }, { pause: "storage-1" }],
  ["settings.detectionAttempts", 30, { system: "corfu" }, crash("storage-1")],
  ["settings.attempts", 1, { system: "boki-flow", settings: { retryAfter: "50ms" } }, crash("worker-1")],
])("%s: %s changes a run (%#)", async (path, value, base, fault) => {
  const [before, after] = await digestsOf(path, value, base, fault);
  expect(after).not.toEqual(before);
});

test("a setting that the fault does not involve leaves the run unchanged", async () => {
  const [before, after] = await digestsOf(
    "nightcore.gatewayRetryWait",
    "10ms",
    app("nightcore"),
    crash("store-cache"),
  );
  expect(after).toEqual(before);
});

/** Returns the digests of a run with the default and with the given value of a setting. */
async function digestsOf(path: string, value: unknown, base: object, fault: object) {
  const file = join(folder, "scenario.yaml");
  const scenario = {
    name: "retries",
    duration: "700ms",
    warmup: "10ms",
    replications: 1,
    workload: [{ name: "w", arrival: OPEN }],
    faults: [{ at: "50ms", for: "350ms", ...fault }],
    variants: [{ name: "default" }, { name: "changed", set: { [path]: value } }],
    ...base,
  };
  writeFileSync(file, JSON.stringify(scenario));
  const { variants } = await simulate(file, { jobs: 1 });
  return variants.map(({ digests }) => digests);
}
