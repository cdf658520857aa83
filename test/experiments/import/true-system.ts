/**
 * A queueing simulator that shares no code with bokisim, and records Zipkin traces of a system with known limits.
 * `front` calls `auth` and then `work`, which queries a database. Times are in milliseconds.
 */

/** Mulberry32, with values in (0, 1). */
export function randomOf(seed) {
  let state = seed;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let bits = Math.imul(state ^ (state >>> 15), 1 | state);
    bits = (bits + Math.imul(bits ^ (bits >>> 7), 61 | bits)) ^ bits;
    return (((bits ^ (bits >>> 14)) >>> 0) + 0.5) / 2 ** 32;
  };
}

export const percentile = (values, at) => values.toSorted((a, b) => a - b)[Math.floor(at * values.length)];

const MEAN = { front: 6, auth: 8, work: 20, db: 12 };
const HOP = 0.3;
const PERIOD = 100;

/** Returns the requests per second at which the limit saturates. */
export function capacityOf({ limit, servers, replicas = 1, cpuShare = 1 }) {
  const demand = {
    cores: MEAN.work * cpuShare,
    workers: MEAN.work + MEAN.db,
    concurrency: MEAN.db,
    node: (MEAN.front + MEAN.auth + MEAN.work) * cpuShare,
    none: MEAN.work,
  }[limit];
  return (1_000 * servers * replicas) / demand;
}

/**
 * With `hidesQueue`, a server span starts only when its call has left the queue. A `slice` makes cores preemptive,
 * round-robin. With `throttles`, they are a quota: calls compute freely until they have used a period's CPU time.
 */
export function record(system, perSecond, count, seed) {
  const {
    limit,
    servers,
    replicas = 1,
    cpuShare = 1,
    sigma = 0.3,
    hidesQueue = false,
    throttles = false,
    slice = throttles ? 1 : Infinity,
    language,
  } = system;
  const random = randomOf(seed);
  const normal = () => Math.sqrt(-2 * Math.log(random())) * Math.cos(2 * Math.PI * random());
  const timeOf = (name) => MEAN[name] * Math.exp(sigma * normal() - sigma ** 2 / 2);
  const pools = Array.from({ length: replicas }, () => ({ free: servers, waiting: [] }));
  const events = [];
  const traces = [];
  let now = 0;
  let turn = 0;
  const wake = (task, at) =>
    events.splice(events.findLastIndex((each) => each.at <= at) + 1, 0, { task, at });

  // A task yields a time to sleep, or a pool to wait for.
  function* holding(pool, body) {
    if (pool !== undefined && pool.free-- <= 0) yield pool;
    const start = now;
    yield* body;
    if (pool !== undefined && pool.free++ < 0) wake(pool.waiting.shift(), now);
    return start;
  }

  function* throttled(pool, time) {
    for (;;) {
      const period = Math.floor(now / PERIOD);
      if (pool.period !== period) Object.assign(pool, { period, used: 0 });
      if (pool.used < servers * PERIOD) break;
      yield (period + 1) * PERIOD - now + HOP * random();
    }
    pool.used += time;
    yield time;
  }

  function* request(index) {
    const spans = [];
    let ids = 0;
    function* traced(service, kind, parentId, body, tags = {}) {
      const [id, arrival] = [String(++ids), now];
      const served = yield* body(id);
      const start = hidesQueue && kind === "SERVER" && parentId ? served : arrival;
      spans.push({
        traceId: (index + 1).toString(16),
        id,
        parentId,
        kind,
        tags: language === undefined ? tags : { ...tags, "telemetry.sdk.language": language },
        name: "Get",
        localEndpoint: { serviceName: service },
        timestamp: 1.8e15 + Math.round(1e3 * start),
        duration: Math.round(1e3 * (now - start)),
      });
    }
    function* compute(name, own) {
      const time = timeOf(name);
      let start = null;
      for (let left = cpuShare * time; left > 0; left -= slice) {
        const turnTime = Math.min(left, slice);
        const began = yield* throttles && own
          ? holding(undefined, throttled(own, turnTime))
          : holding(limit === "node" ? pools[0] : own, [turnTime]);
        start ??= began;
      }
      yield (1 - cpuShare) * time;
      return start;
    }
    const call = (parent, service, body, tags) =>
      traced("front", "CLIENT", parent, function* (id) {
        yield HOP;
        yield* traced(service, "SERVER", id, body, tags);
        yield HOP;
      });
    yield* traced("front", "SERVER", undefined, function* (root) {
      yield* compute("front");
      yield* call(root, "auth", () => compute("auth"));
      const replica = turn++ % replicas;
      const poolOf = (kind) => (limit === kind ? pools[replica] : undefined);
      function* work(id) {
        const start = yield* compute("work", poolOf("cores"));
        yield* traced(
          "work",
          "CLIENT",
          id,
          function* () {
            yield* holding(poolOf("concurrency"), [timeOf("db")]);
            // As in an event loop, the reply waits for the CPU too.
            if (system.requeues) yield* holding(poolOf("cores"), []);
          },
          {
            "db.system": "db",
          },
        );
        return start;
      }
      const body = limit === "workers" ? (id) => holding(pools[replica], work(id)) : work;
      yield* call(root, "work", body, { "service.instance.id": `work-${replica}` });
    });
    traces[index] = spans;
  }

  function* arrivals() {
    for (let i = 0; i < count; i++) {
      yield (-1e3 * Math.log(random())) / perSecond;
      wake(request(i), now);
    }
  }
  wake(arrivals(), 0);
  while (events.length > 0) {
    const { task, at } = events.shift();
    now = at;
    const { done, value } = task.next();
    if (typeof value === "number") wake(task, now + value);
    else if (!done) value.waiting.push(task);
  }
  return traces;
}

export const latenciesOf = (traces) => traces.map((spans) => spans.at(-1).duration * 1e3);
