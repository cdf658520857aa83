/**
 * Shards of FIFO workers behind an optional pool. Clients choose a shard at random, so a fault of some shards
 * hits a known fraction of the requests. Every request is noted in `globalThis.requestLog`, from which a test
 * computes the truth without the recorder.
 */

import {
  ask,
  choose,
  count,
  defineSystem,
  failed,
  now,
  ok,
  oneOf,
  onOff,
  replyTo,
  time,
  unknown,
} from "../../../api/system.ts";

// A step must cost something, or `slowCpu` would touch nothing.
const COSTS = { receiveNanos: () => 1, sendNanos: () => 0, timerNanos: () => 0 };
const DRAWS = 1_000_003;

/** Service times with a mean of 1, from a uniform number. */
const SHAPES = {
  fixed: () => 1,
  exponential: (u) => -Math.log(u),
  // The logistic approximation of the normal quantile, for a sigma of 0.8.
  lognormal: (u) => Math.exp(0.8 * 4.91 * (u ** 0.14 - (1 - u) ** 0.14) - 0.32),
  bimodal: (u) => (u < 0.1 ? 5.5 : 0.5),
};

function serveNext(state, out) {
  const { service, shape, reshuffles } = state.settings;
  for (let worker = 0; worker < state.serving.length && state.waiting.length > 0; worker++) {
    if (state.serving[worker] !== null) continue;
    const job = state.waiting.shift();
    state.serving[worker] = job;
    // With `reshuffles`, the slightest change of timing gives a request another service time than in the twin.
    const draw = reshuffles ? (job.draw + (out.now % DRAWS) * 618_034) % DRAWS : job.draw;
    const nanos = service * SHAPES[shape]((draw + 0.5) / DRAWS) * (out.slowdown ?? 1);
    out.setTimer(worker, Math.max(1, Math.round(nanos)));
  }
}

const shard = {
  start: (settings) => ({ settings, waiting: [], serving: new Array(settings.workers).fill(null) }),
  receive(state, from, message, out) {
    const reply = replyTo(message, { kind: "done", ticket: message.ticket ?? 0, arrivedNanos: out.now });
    if (message.kind === "ping") return out.send(from, reply);
    state.waiting.push({ from, reply, draw: message.draw });
    serveNext(state, out);
  },
  timeout(state, worker, out) {
    out.send(state.serving[worker].from, state.serving[worker].reply);
    state.serving[worker] = null;
    serveNext(state, out);
  },
};

const pool = {
  start: (slots) => ({ free: slots, tickets: 0, waiting: [], running: {} }),
  receive(state, from, message, out) {
    if (message.kind === "job") state.waiting.push({ from, message });
    else {
      const job = state.running[message.ticket];
      delete state.running[message.ticket];
      out.send(job.from, replyTo(job.message, { kind: "done", arrivedNanos: message.arrivedNanos }));
      state.free++;
    }
    for (; state.free > 0 && state.waiting.length > 0; state.free--) {
      const job = state.waiting.shift();
      state.running[++state.tickets] = job;
      out.send(job.message.shard, { kind: "job", draw: job.message.draw, ticket: state.tickets });
    }
  },
  timeout() {},
};

export default defineSystem({
  name: "sharded-server",
  summary: "Shards behind an optional pool, and a bystander that no request reaches",
  settings: {
    shards: count(1, "The number of shards.", { min: 1, max: 8 }),
    workers: count(1, "The workers of each shard.", { min: 1, max: 99 }),
    pool: count(0, "The requests that may be at the shards together, or 0 for any number.", {
      min: 0,
      max: 999,
    }),
    service: time(1_000_000, "The mean service time."),
    shape: oneOf(Object.keys(SHAPES), "The distribution of service times."),
    reshuffles: onOff(false, "Whether service times depend on the exact time."),
    client: oneOf(["waits", "pings", "retries"], "How a client treats a silent shard."),
    deadline: time(1_000_000_000, "The time after which a client times out."),
    rejected: count(0, "The percentage of requests that fail even without a fault.", { min: 0, max: 99 }),
  },
  build({ settings, add }) {
    add("bystander", { machine: shard, config: settings });
    const server = (name) => add(name, { machine: shard, config: settings, costs: COSTS });
    return {
      settings,
      shards: Array.from({ length: settings.shards }, () => server("shard")),
      spare: server("spare"),
      pool: add("pool", { machine: pool, config: settings.pool, costs: COSTS }),
    };
  },
  operations: {
    job: {
      description: "Is served by a random shard.",
      *run({ topology: { settings, shards, spare, pool } }) {
        const [index, draw] = [yield* choose(shards.length), yield* choose(DRAWS)];
        const isRejected = (yield* choose(100)) < settings.rejected;
        const entry = { shard: index, from: yield* now() };
        globalThis.requestLog?.push(entry);
        const job = { kind: "job", draw, shard: shards[index] };
        if (settings.client === "pings" && !(yield* ask(job.shard, { kind: "ping" }, settings.service)))
          return failed();
        let reply = yield* ask(settings.pool > 0 ? pool : job.shard, job, settings.deadline);
        if (reply === undefined && settings.client === "retries") reply = yield* ask(spare, job, 2 ** 50);
        if (reply === undefined) return unknown();
        if (isRejected) return failed();
        Object.assign(entry, { arrived: reply.arrivedNanos, until: yield* now() });
        return ok();
      },
    },
  },
});
