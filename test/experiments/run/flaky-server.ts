/** A server with unlimited workers that fails, ignores or delays a given fraction of its requests. */

import { type Address, type Machine, MILLISECOND, SECOND } from "../../../api/kernel.ts";
import { ask, defineSystem, failed, fraction, ok, replyTo, time, unknown } from "../../../api/system.ts";

interface Config {
  readonly service: number;
  readonly failing: number;
  readonly hanging: number;
  readonly delayed: number;
}

type Message = { readonly kind: "job" | "done" | "error" };
type Job = { readonly from: Address; readonly reply: Message };
type State = { readonly config: Config; readonly jobs: Map<number, Job>; next: number };

const DELAY_FACTOR = 30;

const server: Machine<Config, State, Message, number> = {
  start: (config) => ({ config, jobs: new Map(), next: 0 }),
  receive(state, from, message, out) {
    const { service, failing, hanging, delayed } = state.config;
    const happens = (probability: number): boolean =>
      Math.exp(-out.sample({ kind: "exponential", mean: SECOND }) / SECOND) < probability;
    if (happens(hanging)) return;
    const mean = happens(delayed) ? DELAY_FACTOR * service : service;
    state.jobs.set(state.next, {
      from,
      reply: replyTo(message, { kind: happens(failing) ? "error" : "done" }),
    });
    out.setTimer(state.next++, Math.round(out.sample({ kind: "exponential", mean })));
  },
  timeout(state, job, out) {
    const { from, reply } = state.jobs.get(job)!;
    state.jobs.delete(job);
    out.send(from, reply);
  },
};

const operation = {
  description: "Sends a request and waits for the reply.",
  *run({ topology }) {
    const reply = yield* ask(topology.server, { kind: "job" }, topology.timeout);
    if (reply === undefined) return unknown();
    return reply.kind === "done" ? ok() : failed();
  },
};

export default defineSystem({
  name: "flaky-server",
  summary: "A server that fails, ignores or delays requests",
  settings: {
    service: time(10 * MILLISECOND, "The mean service time."),
    failing: fraction(0, "The fraction of the replies that are errors."),
    hanging: fraction(0, "The fraction of the requests that get no reply."),
    delayed: fraction(0, "The fraction of the requests that take much longer."),
    timeout: time(1000 * SECOND, "The time after which a client gives up."),
  },
  build: ({ settings, add }) => ({
    server: add("server", { machine: server, config: settings }),
    timeout: settings.timeout,
  }),
  operations: { get: operation, put: { ...operation } },
});
