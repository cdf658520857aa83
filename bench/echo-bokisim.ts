/**
 * bokisim's program of the `echo` suite (bench/echo.ts), written against the public API as a user would write
 * it. It runs one replication, as `bokisim run` does in each of its threads.
 *
 *     node bench/echo-bokisim.ts SIMULATED_SECONDS
 *
 * Prints the messages sent, the CPU seconds of all threads, and the messages per successful request.
 */

import type { Machine } from "../api/kernel.ts";
import { ask, defineSystem, ok, replyTo, unknown } from "../api/system.ts";
import { load } from "../experiments/library.ts";
import { runReplication } from "../experiments/replication/replication.ts";
import { userSystem, withSystem } from "../models/registry.ts";
import type { AnyDefinition } from "../models/system/definition.ts";
import { SECOND } from "../sim/units.ts";

const PAYLOAD_BYTES = 1_024;
const CLIENTS = 8;

interface Message {
  readonly kind: "request" | "reply";
  readonly bytes: number;
}

const server: Machine<undefined, object, Message> = {
  start: () => ({}),
  receive(_state, from, message, out) {
    out.send(from, replyTo(message, { kind: "reply", bytes: PAYLOAD_BYTES }));
  },
  timeout() {},
};

const echo = defineSystem({
  name: "echo",
  summary: "A server that answers every request",
  settings: {},
  build: ({ add }) => add("server", { machine: server, config: undefined, threads: CLIENTS }),
  operations: {
    call: {
      description: "Sends a request and waits for the reply.",
      *run({ topology }) {
        const reply = yield* ask(topology, { kind: "request", bytes: PAYLOAD_BYTES }, SECOND);
        return reply === undefined ? unknown() : ok();
      },
    },
  },
});

withSystem(userSystem(echo as unknown as AnyDefinition), () => {
  const text = JSON.stringify({
    name: "echo",
    system: "echo",
    warmup: "0s",
    duration: `${process.argv[2]}s`,
    workload: [{ name: "clients", arrival: { closedLoop: { clients: CLIENTS } } }],
  });
  const scenario = load({ text, file: "echo.yaml" });
  const before = process.cpuUsage();
  const { messages, operations } = runReplication({ scenario, seed: 1, replication: 0, mode: "fast" });
  const { user, system } = process.cpuUsage(before);
  const sent = messages.reduce((sum, { count }) => sum + count, 0);
  console.log(sent, (user + system) / 1e6, sent / operations[0]!.count);
});
