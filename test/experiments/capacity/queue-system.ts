/** An M/M/c queue: one FIFO queue in front of servers with exponential service times. */

import { type Address, type Machine, MILLISECOND, SECOND } from "../../../api/kernel.ts";
import { ask, count, defineSystem, ok, replyTo, time, unknown } from "../../../api/system.ts";

interface Config {
  readonly servers: number;
  readonly service: number;
  readonly slowStart: number;
  readonly coldStart: number;
}

type Message = { readonly kind: "job" | "done" };
type Job = { readonly from: Address; readonly reply: Message };

/** Service takes this many times as long at time 0, and speeds up linearly until `coldStart`. */
const COLD_FACTOR = 3;

/** Starts waiting jobs on idle servers. During a slow start, servers come online one after another. */
function serveNext(state, out) {
  const { servers, service, slowStart, coldStart } = state.config;
  const mean = service * (out.now < coldStart ? COLD_FACTOR - ((COLD_FACTOR - 1) * out.now) / coldStart : 1);
  const online = out.now < slowStart ? 1 + Math.floor(((servers - 1) * out.now) / slowStart) : servers;
  for (let server = 0; server < online && state.waiting.length > 0; server++) {
    if (state.serving[server] !== null) continue;
    state.serving[server] = state.waiting.shift();
    out.setTimer(server, Math.round(out.sample({ kind: "exponential", mean })));
  }
}

const queue: Machine<Config, { config: Config; waiting: Job[]; serving: (Job | null)[] }, Message, number> = {
  start: (config) => ({ config, waiting: [], serving: new Array(config.servers).fill(null) }),
  receive(state, from, message, out) {
    state.waiting.push({ from, reply: replyTo(message, { kind: "done" }) });
    serveNext(state, out);
  },
  timeout(state, server, out) {
    const { from, reply } = state.serving[server]!;
    out.send(from, reply);
    state.serving[server] = null;
    serveNext(state, out);
  },
};

export default defineSystem({
  name: "mmc-queue",
  summary: "An M/M/c queue",
  settings: {
    servers: count(1, "The number of servers.", { min: 1, max: 99 }),
    service: time(100 * MILLISECOND, "The mean service time."),
    slowStart: time(0, "The time until all servers are online."),
    coldStart: time(0, "The time until the servers reach their full speed."),
  },
  build: ({ settings, add }) => add("queue", { machine: queue, config: settings }),
  operations: {
    job: {
      description: "Waits for a server and is served.",
      *run({ topology }) {
        return (yield* ask(topology, { kind: "job" }, 5 * SECOND)) === undefined ? unknown() : ok();
      },
    },
  },
});
