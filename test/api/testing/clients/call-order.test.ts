/** A function uses a fake synchronously while its own operation has not reached that fake yet. */

import { AsyncLocalStorage } from "node:async_hooks";
import { checkEveryFault, external, runOnce } from "bokisim/testing";
import fc from "fast-check";
import { afterEach, beforeEach, expect, test, vi } from "vitest";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());

const numRuns = Number(process.env.ORDER_RUNS ?? 60);
const warnings = () =>
  console.warn.mock.calls.map(([text]) => text).filter((text) => /reach the fake/.test(text));
const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
const tolerating = (call) => call.catch(() => "failed");
const replayIn = ({ message }) => message.match(/replay: "([^"]+)"/)[1];

/** Each method reads `mode` when it begins, as a client reads its credentials, and records its effect at once or later. */
function createClient() {
  const state = { mode: "none", begun: [], done: [] };
  function begin(id) {
    state.begun.push(id);
    client.latest = id;
    return `${id} ${state.mode} ${client.label}`;
  }
  const record = (text) => state.done.push(text) && text;
  const client = {
    state: () => structuredClone(state),
    label: "none",
    now: async (id) => record(begin(id)),
    async ticks(id) {
      const text = begin(id);
      await new Promise((resolve) => process.nextTick(resolve));
      await sleep(5);
      return record(text);
    },
    plain: (id) => Promise.resolve(begin(id)).then((text) => sleep(3).then(() => record(text))),
    group: { send: async (id) => record(begin(id)) },
    setMode: (mode) => void (state.mode = mode),
    count: () => state.begun.length,
    get size() {
      return state.begun.length;
    },
  };
  return client;
}

const OPERATIONS = {
  now: (client, id) => client.now(id),
  ticks: (client, id) => client.ticks(id),
  plain: (client, id) => client.plain(id),
  group: (client, id) => client.group.send(id),
};
const USES = {
  command: (client, id) => client.setMode(id),
  set: (client, id) => void (client.label = id),
  delete: (client) => void delete client.label,
  query: (client) => client.count(),
  getter: (client) => client.size,
  has: (client) => "latest" in client,
  keys: (client) => Object.keys(client).length,
};

/** A step acts on one of two clients. A function waits for all its operations after each batch. */
const step = fc.record({
  kind: fc.constantFrom(...Object.keys(OPERATIONS), ...Object.keys(USES)),
  target: fc.constantFrom(0, 0, 1),
  yields: fc.boolean(),
});
const program = fc.array(fc.array(step, { minLength: 1, maxLength: 5 }), { minLength: 1, maxLength: 2 });

async function execute(batches, clients, onResult = () => {}) {
  const results = [];
  for (const [i, batch] of batches.entries()) {
    const started = [];
    for (const [j, { kind, target, yields }] of batch.entries()) {
      const id = `${i}.${j}`;
      const result = (OPERATIONS[kind] ?? USES[kind])(clients[target], id);
      started.push(kind in USES ? result : tolerating(result).then((text) => onResult(id, text) ?? text));
      if (yields) await null;
    }
    results.push((await Promise.all(started)).map((each) => each ?? "nothing"));
  }
  return results;
}

const externalClients = () => ["a", "b"].map((name) => external(name, createClient));

test("a function gets the results that it gets without bokisim", { timeout: 0 }, async () => {
  let dependsOnOrder = 0;
  await fc.assert(
    fc.asyncProperty(program, async (batches) => {
      const expected = await execute(batches, [createClient(), createClient()]);
      const clients = externalClients();
      let runs = 0;
      await runOnce({ f: async () => await execute(batches, clients) }, async (cluster) => {
        runs++;
        expect(await cluster.call("f")).toEqual(expected);
      });
      if (runs > 3) dependsOnOrder++;
    }),
    { seed: 1, numRuns },
  );
  expect(dependsOnOrder).toBeGreaterThan(numRuns / 5);
});

test("in program order, an operation has an effect exactly if no fault drops its request", {
  timeout: 0,
}, async () => {
  const first = ["now", "command"].map((kind) => ({ kind, target: 0, yields: false }));
  await fc.assert(
    fc.asyncProperty(program, fc.nat(), fc.nat(), async ([head, ...rest], place, choice) => {
      const batches = [[...first, ...head], ...rest];
      const operations = batches.flatMap((batch, i) =>
        batch.flatMap(({ kind, target }, j) => (kind in USES ? [] : { id: `${i}.${j}`, batch: i, target })),
      );
      const at = place % operations.length;
      const faults = ["timeout before", "timeout after", "crash before", "outage before", "stall before"];
      const fault = faults[choice % faults.length];
      const isDropped = ({ target }, i) =>
        ({
          "timeout before": i === at,
          "crash before": i >= at,
          "outage before": i >= at && target === operations[at].target,
        })[fault];
      const clients = externalClients();
      const replay = `seed 1, v3, ordered, ${fault} f#1.${at + 1}${fault.startsWith("outage") ? " for 70 min" : ""}`;
      const done = await runOnce(
        { f: async () => await execute(batches, clients) },
        async (cluster) => {
          await tolerating(cluster.call("f"));
          await cluster.sleep("2s");
          return clients.flatMap((each) => each.state().done);
        },
        { replay },
      );
      const survivors = operations.filter((each, i) => !isDropped(each, i));
      expect(done.map((text) => text.split(" ")[0]).sort()).toEqual(survivors.map(({ id }) => id));
      if (fault.startsWith("crash")) return;
      const reference = [createClient(), createClient()];
      await execute(batches, reference);
      expect(reference.flatMap((each) => each.state().done)).toEqual(expect.arrayContaining(done));
    }),
    // The example has an outage that begins at the first of two early operations.
    { seed: 2, numRuns: 2 * numRuns, examples: [[[first], 0, 3]] },
  );
});

test("a run that passes is not repeated, and warns about each command that has overtaken its object's operation", {
  timeout: 0,
}, async () => {
  await fc.assert(
    fc.asyncProperty(program, async (drawn) => {
      // A method that is not async repeats the first run anyway.
      const batches = drawn.map((batch) => batch.filter(({ kind }) => kind !== "plain"));
      const expected = batches.flatMap((batch) =>
        batch.flatMap(({ kind, target }, i) => {
          const use = { command: "setMode(...)", set: "label", delete: "label" }[kind];
          const follows = batch
            .slice(0, i)
            .some((each) => each.target === target && /now|ticks/.test(each.kind));
          return use !== undefined && follows ? `${"ab"[target]}.${use}` : [];
        }),
      );
      console.warn.mockClear();
      const clients = externalClients();
      let runs = 0;
      await runOnce({ f: async () => await execute(batches, clients) }, (cluster) => {
        runs++;
        return cluster.call("f");
      });
      expect(runs).toBe(1);
      expect(new Set(warnings().map((text) => text.match(/(\S+) overtakes it/)[1]))).toEqual(
        new Set(expected),
      );
    }),
    { seed: 3, numRuns },
  );
});

function createPool() {
  const charges = [];
  return {
    charges,
    async connect() {
      let isOpen = true;
      return {
        async query(key) {
          if (!isOpen) throw new Error("the client has been released");
          if (!charges.includes(key)) charges.push(key);
        },
        close: () => void (isOpen = false),
      };
    },
    release: (client) => client.close(),
  };
}

function searchPool(keyOf, release, options) {
  const pool = external("pool", createPool);
  async function charge(key) {
    const client = await pool.connect();
    try {
      return client.query(key);
    } finally {
      release(pool, client);
    }
  }
  const pay = async () => await charge(keyOf(1)).catch(() => charge(keyOf(2)));
  return checkEveryFault(
    { pay },
    async (cluster) => {
      await tolerating(cluster.call("pay"));
      await cluster.settle();
      expect(pool.charges.length, "charges").toBeLessThanOrEqual(1);
    },
    options,
  );
}

test.each([
  ["the connection", (_, client) => client.close()],
  ["its pool", (pool, client) => pool.release(client)],
])(
  "a search finds a double charge behind a release through %s, although the body tolerates errors",
  async (_, release) => {
    const options = { strict: true, faults: "all" };
    await searchPool(() => "order", release, options);
    expect(warnings()).toEqual([
      expect.stringMatching(/^pool.connect\(\).query\(...\) is made to reach the fake before/),
    ]);
    const error = await searchPool(String, release, options).catch((thrown) => thrown);
    expect(error.message).toMatch(/^charges/);
    expect(replayIn(error)).toBe("seed 1, v3, ordered, timeout after pay#1.2");
    await expect(searchPool(String, release, { replay: replayIn(error) })).rejects.toThrow(/^charges/);
  },
);

test("a function can wait for a message that it then publishes synchronously", async () => {
  const bus = external("bus", () => {
    const waiting = [];
    return {
      async next() {
        const message = await new Promise((resolve) => waiting.push(resolve));
        await sleep(20);
        return message;
      },
      publish: (message) => void waiting.shift()?.(message),
    };
  });
  async function echo() {
    const reply = bus.next();
    bus.publish("hello");
    return await reply;
  }
  await runOnce({ echo }, async (cluster) => expect(await cluster.call("echo")).toBe("hello"));
  expect(warnings()).toEqual([
    expect.stringContaining("bus.next(...) is made to reach the fake before bus.publish(...)"),
  ]);
});

test.each(["stall before f#1.1", "crash before f#1.2"])(
  "an early method runs on the fakes' loop despite a %s",
  async (fault) => {
    const tenant = new AsyncLocalStorage();
    const jobs = external("jobs", () => ({
      seen: [],
      async run(start) {
        this.seen.push(tenant.getStore(), Date.now() - start);
        await new Promise((resolve) => process.nextTick(resolve));
        await sleep(5);
        this.seen.push(Date.now() - start);
      },
      async other() {},
      touch() {},
    }));
    async function f() {
      await sleep(50);
      await tenant.run("mine", () => Promise.all([jobs.run(Date.now()), jobs.touch(), jobs.other()]));
    }
    const body = (cluster) => Promise.allSettled([cluster.call("f"), cluster.sleep("2s")]);
    await runOnce({ f }, body, { replay: `seed 1, v3, ordered, ${fault}` });
    expect(jobs.seen).toEqual([undefined, 0, 5]);
  },
);

test("the timer of an early method fires on time while its request is stalled", async () => {
  const jobs = external("jobs", () => ({
    isDone: false,
    async run() {
      await null;
      await sleep(5);
      this.isDone = true;
    },
    touch() {},
  }));
  const f = async () => await Promise.all([jobs.run(), jobs.touch()]);
  async function body(cluster) {
    await Promise.all([cluster.call("f"), cluster.sleep("100ms").then(() => expect(jobs.isDone).toBe(true))]);
  }
  await runOnce({ f }, body, { replay: "seed 1, v3, ordered, stall before f#1.1" });
});

test("a search that passes keeps its runs and its order, although its calls fail", async () => {
  const [client] = externalClients();
  async function runsOf(use) {
    async function f() {
      const [text] = await Promise.all([client.now("x"), use()]);
      throw new Error(text);
    }
    const body = vi.fn((cluster) => tolerating(cluster.call("f")));
    await checkEveryFault({ f }, body, { faults: [], runs: 2 });
    return body.mock.calls.length;
  }
  expect(await runsOf(() => client.count())).toBe(2);
  await runsOf(() => client.setMode("late"));
  expect(warnings()).toEqual([expect.stringContaining("overtakes it")]);
});

test("adding a listener after an operation causes no warning", async () => {
  const socket = external("socket", () => ({ async connect() {}, on() {} }));
  const f = async () =>
    await Promise.all([socket.connect(), socket.on("data", () => {}), (socket.onclose = () => {}).name]);
  await runOnce({ f }, (cluster) => cluster.call("f"));
  expect(warnings()).toEqual([]);
});

test("concurrent branches that each configure a client pass every fault", { timeout: 0 }, () =>
  fc.assert(
    fc.asyncProperty(
      fc.integer({ min: 2, max: 3 }),
      fc.constantFrom("now", "ticks"),
      fc.boolean(),
      async (count, kind, readsFirst) => {
        const [client, other] = externalClients();
        async function branch(id) {
          if (readsFirst) await tolerating(other.now(id));
          function send() {
            client.setMode(id);
            return client[kind](id);
          }
          await tolerating(send().catch(send));
        }
        const f = async () => await Promise.all(["x", "y", "z"].slice(0, count).map(branch));
        await checkEveryFault(
          { f },
          async (cluster) => {
            await tolerating(cluster.call("f"));
            await cluster.settle();
            for (const text of client.state().done) expect(text).toMatch(/^(.) \1 /);
          },
          // A duplicate call would share the fake's mode with the original.
          { faults: ["crash", "timeout", "stall", "late", "long", "outage", "pause", "node"] },
        );
      },
    ),
    { seed: 4, numRuns: Math.ceil(numRuns / 15) },
  ),
);

test("program order does not excuse a cancellation that overtakes a stalled request", async () => {
  const jobs = external("jobs", () => ({
    isRunning: false,
    async start() {
      this.isRunning = true;
    },
    async ping() {},
    note() {},
    cancel() {
      this.isRunning = false;
    },
  }));
  async function f() {
    await Promise.all([jobs.ping(), jobs.note()]);
    const started = jobs.start();
    await sleep(100);
    jobs.cancel();
    await started;
  }
  const body = (cluster) => cluster.call("f").then(() => expect(jobs.isRunning).toBe(false));
  await expect(checkEveryFault({ f }, body, { faults: ["stall"] })).rejects.toThrow(
    '"seed 1, stall before f#1.2"',
  );
});

test("a replay text without `ordered` repeats its failure", async () => {
  const [client] = externalClients();
  const f = async () => await Promise.all([client.now("x"), client.count()]);
  const body = async (cluster) => expect((await cluster.call("f"))[1], "count").toBe(1);
  await expect(runOnce({ f }, body, { replay: "seed 1, v3" })).rejects.toThrow(/^count/);
  await runOnce({ f }, body, { replay: "seed 1, v3, ordered" });
});

test("an early operation has no effect during the body's outage", async () => {
  const [client] = externalClients();
  const batches = [["now", "command"].map((kind) => ({ kind, target: 0 }))];
  await runOnce({ f: async () => await execute(batches, [client]) }, async (cluster) => {
    expect(await cluster.call("f")).toEqual([["0.0 none none", "nothing"]]);
    cluster.inject({ outage: "a" });
    expect(await cluster.call("f")).toEqual([["failed", "nothing"]]);
    expect(client.state().begun).toEqual(["0.0"]);
  });
});

test("program order does not excuse a bug that needs a delayed request", async () => {
  const store = external("store", () => {
    const data = { value: 0, notes: [] };
    return {
      data,
      set: async (value) => void (data.value = value),
      note: (text) => void data.notes.push(text),
    };
  });
  async function update() {
    const first = store.set(1);
    store.note("updating");
    await sleep(100);
    await Promise.all([first, store.set(2)]);
  }
  const search = checkEveryFault(
    { update },
    async (cluster) => {
      await cluster.call("update");
      expect(store.data.value).toBe(2);
    },
    { faults: ["stall"] },
  );
  await expect(search).rejects.toThrow('replay: "seed 1, stall before update#1.1"');
});

test("program order does not excuse a forgotten await, or a failure that a repetition lacks", async () => {
  const [client] = externalClients();
  async function forgets() {
    client.now("x");
    if (client.count() === 0) throw new Error("nothing has begun");
  }
  await expect(runOnce({ forgets }, (cluster) => cluster.call("forgets"))).rejects.toThrow(
    "never awaits a.now(...)",
  );
  let runs = 0;
  const f = async () => await Promise.all([client.now("x"), client.count()]);
  const once = runOnce({ f }, async (cluster) => {
    await cluster.call("f");
    if (++runs === 1) throw new Error("the first run fails");
  });
  await expect(once).rejects.toThrow("the first run fails");
});

test("a test can still rely on a read that overtakes an operation, and shows the fakes of its failed run", async () => {
  const [client] = externalClients();
  const f = async () => await Promise.all([client.now("x"), client.count(), client.setMode("late")]);
  await runOnce({ f }, async (cluster) => expect((await cluster.call("f"))[1]).toBe(0));
  const failing = runOnce({ f }, (cluster) => cluster.call("f").then(() => expect.fail("unrelated")));
  await expect(failing).rejects.toThrow("unrelated");
  expect(client.state().done).toEqual(["x late none"]);
});
