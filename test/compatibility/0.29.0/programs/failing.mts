/**
 * Failing tests. `node failing.mts` searches for each failure, and prints the replay strings as JSON.
 * `node failing.mts FILE` makes only the runs in such a file, and prints the outcome of each.
 */

import { readFileSync } from "node:fs";
import { type CheckOptions, type Cluster, type Context, checkEveryFault, external, workflow } from "bokisim/testing";

/** Tells the test's own failure from any other error. */
class Violation extends Error {}

function ensure(holds: boolean) {
  if (!holds) throw new Violation("violated");
}

const NOTES = 7;
const HOUR = 3_600_000;

const provider = external("provider", () => ({
  times: [] as number[],
  price: 0,
  async charge() {
    this.times.push(Date.now());
  },
  async count() {
    return this.times.length;
  },
  async setPrice(price: number) {
    this.price = price;
  },
}));

/** Has a bug: the charge has no idempotency key. */
const pay = workflow(async (flow) => {
  await flow.step(() => provider.charge());
  await flow.write("orders", 1, "paid");
});

/** Has a bug: a request that has timed out may take effect after the check. */
async function checkThenRetry() {
  try {
    await provider.charge();
  } catch {
    if ((await provider.count()) === 0) await provider.charge();
  }
}

/** Has a bug: a request that has timed out may overwrite a later price. */
async function setPrice(_: Context, price: number) {
  await provider.setPrice(price);
}

async function note({ append }: Context) {
  await append([NOTES], 50, "note");
}

/** Has a bug: concurrent calls, or a call on a node whose index lags, can miss the first note. */
async function noteOnce({ append, readNext }: Context) {
  if ((await readNext(NOTES, 0)) !== undefined) return false;
  await append([NOTES], 50, "note");
  return true;
}

/** Has a bug: it assumes that its steps are less than an hour apart. */
const payInTime = workflow(async (flow) => {
  await flow.write("offers", 1, "open");
  await flow.step(() => provider.charge());
});

async function annotate({ append, readNext, setAuxData }: Context) {
  const record = await readNext(NOTES, 0);
  if (record !== undefined) return record.aux !== undefined;
  await setAuxData(await append([NOTES], 50, "note"), { data: 1, sizeBytes: 10 });
  return false;
}

const functions = { pay, checkThenRetry, setPrice, note, noteOnce, payInTime, annotate };
type Body = (cluster: Cluster<typeof functions>) => Promise<void>;

const chargesAtMost =
  (name: "pay" | "checkThenRetry", chargesMax: number): Body =>
  async (cluster) => {
    await cluster.call(name).catch(() => {});
    await cluster.settle();
    ensure(provider.times.length <= chargesMax);
  };

const notesOnce =
  (isConcurrent: boolean): Body =>
  async (cluster) => {
    const first = cluster.call("noteOnce").catch(() => false);
    await (isConcurrent ? cluster.sleep("10ms") : first);
    const noted = await Promise.all([first, cluster.call("noteOnce").catch(() => false)]);
    ensure(noted.filter(Boolean).length <= 1);
  };

/** Fails if a call succeeds, but slowly. */
const notesQuickly: Body = async (cluster) => {
  await cluster.withoutFaults(() => cluster.call("note"));
  const start = Date.now();
  await cluster.call("note").then(
    () => ensure(Date.now() - start < 50),
    () => {},
  );
};

const keepsLastPrice: Body = async (cluster) => {
  await cluster.call("setPrice", 1).catch(() => {});
  await cluster.sleep("5s");
  const isSet = await cluster.call("setPrice", 2).then(
    () => true,
    () => false,
  );
  await cluster.sleep("1min");
  ensure(!isSet || provider.price === 2);
};

const paysInTime =
  (chargesIgnored: number): Body =>
  async (cluster) => {
    const start = Date.now();
    await cluster.call("payInTime").catch(() => {});
    await cluster.sleep("2h");
    ensure(provider.times.slice(chargesIgnored).every((time) => time < start + HOUR));
  };

/** Fails if two consecutive calls reach the same node, whose cache then has the auxiliary data. */
const changesNode: Body = async (cluster) => {
  await cluster.call("annotate");
  ensure(!(await cluster.call("annotate")));
};

/** 0.29.0 writes `v2` only if the run differs from that of earlier versions. An idle period causes such a difference. */
const afterIdling =
  (body: Body): Body =>
  async (cluster) => {
    await cluster.sleep("10s");
    await body(cluster);
  };

const tests: Record<string, [Body, CheckOptions]> = {
  crash: [chargesAtMost("pay", 1), { faults: ["crash"] }],
  timeout: [chargesAtMost("pay", 1), { faults: ["timeout"] }],
  stall: [notesQuickly, { faults: ["stall"] }],
  overlap: [chargesAtMost("pay", 1), { faults: ["overlap"] }],
  duplicate: [chargesAtMost("pay", 1), { faults: ["duplicate"] }],
  late: [chargesAtMost("checkThenRetry", 1), { faults: ["late"] }],
  lag: [notesOnce(false), { faults: ["lag"] }],
  engine: [chargesAtMost("pay", 1), { faults: ["node"] }],
  storage: [notesQuickly, { faults: ["node"], seed: 2 }],
  primary: [notesQuickly, { faults: ["node"], seed: 1 }],
  longStall: [paysInTime(0), { faults: ["long"] }],
  longCrash: [paysInTime(1), { faults: ["long"] }],
  longLate: [keepsLastPrice, { faults: ["late", "long"] }],
  pair: [chargesAtMost("pay", 2), { faults: ["crash"] }],
  race: [notesOnce(true), { faults: ["crash"] }],
  spread: [changesNode, { faults: [] }],
};

const file = process.argv[2];
const replays: Record<string, string> | undefined =
  file === undefined ? undefined : JSON.parse(readFileSync(file, "utf8"));
const outcomes: Record<string, string | undefined> = {};
for (const [name, [body, options]] of Object.entries(tests)) {
  const given = replays ? { replay: replays[name]! } : {};
  outcomes[name] = await checkEveryFault(functions, afterIdling(body), { ...options, ...given }).then(
    () => "passed",
    (error) => {
      if (!(error instanceof Violation)) return String(error);
      return replays ? "violated" : /replay: "(.*)"/.exec(error.message)?.[1];
    },
  );
}
console.log(JSON.stringify(outcomes, null, 2));
