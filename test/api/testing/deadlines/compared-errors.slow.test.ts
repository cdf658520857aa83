/** The warning about code that compares an error with a real client's texts. The oracle is that code's reaction outside any simulation. */

import fs, { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createRequire, syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import axios from "axios";
import { checkEveryFault, external, workflow } from "bokisim/testing";
import fc from "fast-check";
import pRetry, { AbortError } from "p-retry";
import { afterAll, afterEach, beforeEach, expect, test, vi } from "vitest";

const root = mkdtempSync(join(tmpdir(), "compared errors é-"));
afterAll(() => rmSync(root, { recursive: true }));
beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());

const TIMEOUTS = { faults: ["timeout"], strict: true };
const tolerant = (cluster) =>
  cluster.call("f").then(
    () => {},
    () => cluster.settle(),
  );
const createApi = () => ({ async send() {} });
const compensate = async () => {};
const errorWith = (fields) => Object.assign(new Error("failed"), fields);
const throwing = (fields) => () => Promise.reject(errorWith(fields));

async function warningsOf(f, options = TIMEOUTS) {
  console.warn.mockClear();
  await checkEveryFault({ f }, tolerant, options);
  return console.warn.mock.calls.flat();
}

const OWN = { name: "RequestError", code: "ETIMEDOUT", message: "api.send failed: timeout" };
const LOST_REPLIES = [
  { code: "ECONNRESET", message: "socket hang up" },
  { code: "ECONNABORTED" },
  { code: "P1017" },
  { code: "ESOCKET" },
  { code: "ETIMEDOUT" },
  { name: "TimeoutError" },
  { type: "StripeConnectionError" },
  { message: "fetch failed", cause: { code: "UND_ERR_SOCKET" } },
  { message: "fetch failed", cause: { code: "ETIMEDOUT" } },
];
const WORDS = {
  code: ["ECONNRESET", "ECONNABORTED", "P1017", "ESOCKET", "ETIMEDOUT", "ECONNREFUSED", "23505"],
  "cause?.code": ["UND_ERR_SOCKET", "ETIMEDOUT", "ENOTFOUND"],
  name: ["TimeoutError", "ValidationError", "LockTimeoutError"],
  type: ["StripeConnectionError", "StripeCardError"],
  message: ["socket hang up", "fetch failed", "duplicate key", "lock timeout", "card network unknown"],
  status: ["ECONNRESET"],
};

/** Each returns a condition, and the declarations at the top of its module. */
const FORMS = {
  equality: (subject, words) => [words.map((each) => `${subject} === "${each}"`).join(" || ")],
  reversed: (subject, words) => [`!(${words.map((each) => `'${each}' != ${subject}`).join(" && ")})`],
  array: (subject, words) => [`${JSON.stringify(words)}.includes(${subject})`],
  set: (subject, words, name) => [
    `${name}.has(${subject})`,
    `const ${name} = new Set(${JSON.stringify(words)});`,
  ],
  table: (subject, words, name) => [
    `${name}[${subject}]`,
    `const ${name} = Object.freeze({ ${words.map((each) => `"${each}": true`)} });`,
  ],
  constant: (subject, words, name) => [
    words.map((_, index) => `${subject} === ${name}.word${index}`).join(" || "),
    `const ${name} = { ${words.map((each, index) => `word${index}: "${each}"`)} };`,
  ],
  pattern: (subject, words) => [`/^(${words.join("|")})$/i.test(${subject})`],
  part: (subject, words) => [words.map((each) => `${subject}?.includes("${each}")`).join(" || ")],
  switch: (subject, words) => [
    `(() => { switch (${subject}) { ${words.map((each) => `case "${each}":`).join(" ")} return true; } })()`,
  ],
  fallthrough: (subject, words) => [
    `(() => { switch (${subject}) { ${words.map((each) => `case "${each}":`).join(" ")} default: return false; } })()`,
  ],
  template: (subject, words) => [words.map((each) => `${subject} === \`${each}\``).join(" || ")],
  destructured(subject, words) {
    const [, object, field] = /^(.*?)\??\.(\w+)$/.exec(subject);
    const test = words.map((each) => `found === "${each}"`).join(" || ");
    return [`(() => { const { ${field}: found } = ${object} ?? {}; return ${test}; })()`];
  },
  variable: (subject, words) => [
    `(() => { const found = ${subject}; return ${words.map((each) => `found === "${each}"`).join(" || ")}; })()`,
  ],
};

/** A test that no program runs. */
const DECOY = 'error.code === "ECONNRESET" || error.code === "ETIMEDOUT"';

/** Each returns the expression that tests `error`, the top of the main module, and another module. */
const PLACES = {
  inline: (test, top) => [test, top],
  function: (test, top) => ["isLost(error)", `${top}\nfunction isLost(error) { return ${test}; }`],
  static: (test, top) => [
    "Errors.isLost(error)",
    `${top}\nclass Errors { static isLost = (error) => ${test}; }`,
  ],
  named: (test, top) => [
    "check(error)",
    'import { isLost as check } from "./other";',
    `${top}\nexport const isLost = (error) => ${test};`,
  ],
  default: (test, top) => [
    "isLost(error)",
    'import isLost from "./other";',
    `${top}\nexport default function (error) { return ${test}; }`,
  ],
  namespace: (test, top) => [
    "errors.isLost(error)",
    'import * as errors from "./barrel";',
    `${top}\nconst check = (error) => ${test};\nexport { check as isLost };`,
  ],
  injected: (test, top) => [
    "client.isLost(error)",
    'import { Client, Policy } from "./other";\nconst client = new Client({ policy: new Policy() });',
    `${top}\nclass Unused { test(error) { return ${DECOY}; } }
    export class Policy { test(error) { return ${test}; } }
    export class Client { #policy; constructor({ policy = new Unused() } = {}) { this.#policy = policy; } isLost(error) { return this.#policy.test(error); } }`,
  ],
  inherited: (test, top) => [
    "client.isLost(error)",
    `import { Base } from "./other";\n${top}\nclass Middle extends Base { constructor(name, test) { super(test); } }
    class Client extends Middle {}\nconst client = new Client("api", (error) => ${test});`,
    `export class Base { constructor(test) { this.isLost = test ?? ((error) => ${DECOY}); } }`,
  ],
  overridden: (test, top) => [
    "new Client().isLost(error)",
    `import Base from "./other";\n${top}\nclass Client extends Base { test(error) { return ${test}; } }`,
    `export default class Base { test(error) { return ${DECOY}; } isLost(error) { return this.test(error); } }`,
  ],
  copied: (test, top) => [
    "new Client({ test: check }).isLost(error)",
    `import { Client } from "./other";\n${top}\nconst check = (error) => ${test};`,
    `export class Client { constructor(parts) { Object.assign(this, parts); } static run = (client, error) => client.test(error);
    isLost(error) { return this.constructor.run(this, error); } }`,
  ],
  getter: (test, top) => [
    "new Client().isLost(error)",
    `${top}\nclass Client { get isLost() { return (error) => ${test}; } }`,
  ],
  setter: (test, top) => [
    "client.isLost(error)",
    `${top}\nclass Client { isLost = null; use(test) { this.isLost = test; } }
    const client = new Client();\nclient.use((error) => ${test});`,
  ],
  factory: (test, top) => [
    "isLost(error)",
    `import { create } from "./barrel";\n${top}\nconst { isLost } = create({ test: (error) => ${test} });`,
    `const DEFAULTS = { test: (error) => ${DECOY} };
    export function create(options) { const { test } = { ...DEFAULTS, ...options }; return { isLost: (error) => test(error) }; }`,
  ],
  defaulted: (test, top) => [
    "isLost(error)",
    `import { create } from "./barrel";\nconst isLost = create({ name: "api" });`,
    `${top}\nconst standard = (error) => ${test};\nexport const create = (options) => (error) => (options.test || standard)(error);`,
  ],
};

/** Each returns the body of `pay(send, react)`. `react` stands for a further request. */
const SINGLE_ATTEMPTS = {
  try: (test) => `try { await send(); } catch (error) { if (${test}) await react(); }`,
  catch: (test) => `await send().then(() => {}).catch((error) => (${test}) && react());`,
  secondCallback: (test) =>
    `const handle = (error) => (${test}) && react();\nawait send().then(undefined, handle);`,
  caller: (test) =>
    `async function inner() { await null; try { await send(); } catch (cause) { throw cause; } }
    try { await inner(); } catch (error) { if (${test}) await react(); }`,
  callback: (test) =>
    `try { await Promise.all([1].map(async () => { await null; await send(); })); } catch (error) { if (${test}) await react(); }`,
  settled: (test) =>
    `const [{ reason: error }] = await Promise.allSettled([send()]);\nif (error && (${test})) await react();`,
  translated: (test) =>
    `class Lost extends Error {}
    const attempt = () => send().catch((error) => { if (${test}) throw new Lost(); throw error; });
    for (let left = 2; left--; ) try { return await attempt(); } catch (error) { if (!(error instanceof Lost)) break; react(); }`,
  stored: (test) =>
    `const reply = send();\ntry { await reply; } catch (error) { if (${test}) await react(); }`,
  replaced: (test) =>
    `try { await send().catch(() => { throw new Error("other"); }); } catch (error) { if (${test}) await react(); }`,
  logging: (test) => `try { await send(); } catch (error) { if (${test}) error.isLost = true; }`,
  noReply: (test) =>
    `try { await send(); } catch (error) { if (!error.response || ${test}) return react(); }`,
  noReplyAnd: (test) =>
    `try { await send(); } catch (error) { if (error.status === undefined && (${test})) return react(); }`,
  allButOne: (test) =>
    `try { await send(); } catch (error) { if (${test} || error.code !== "EAUTH") return react(); }`,
  allButTimeouts: (test) =>
    `try { await send(); } catch (error) { if (error.code !== "ETIMEDOUT" && (${test})) return react(); }`,
  timeoutsFirst: (test) =>
    `try { await send(); } catch (error) { if (error.code === "ETIMEDOUT") throw error; if (${test}) await react(); }`,
  denyList: (test) =>
    `try { await send(); } catch (error) { if (!(${test}) && ["EAUTH"].includes(error.code)) throw error; await react(); }`,
  fatalHelper: (test) =>
    `const isFatal = (error) => error.code === "EAUTH";
    try { await send(); } catch (error) { if (${test} || !isFatal(error)) return react(); }`,
  mapped: (test) =>
    `const statusOf = (error) => ({ status: (${test}) ? 502 : 500 });
    try { await send(); } catch (error) { return statusOf(error); }`,
  uncertain: (test) =>
    `function phaseOf(error) { if (${test}) return "uncertain"; return error.code === "ENOTFOUND" ? "unsent" : "other"; }
    try { await send(); } catch (error) { if (phaseOf(error) === "unsent") return react(); throw error; }`,
  classified: (test) =>
    `const kindOf = (error) => (${test}) ? "lost" : "other";
    try { await send(); } catch (error) { if (kindOf(error) !== "lost") throw error; await react(); }`,
  loggedRequest: (test) =>
    `const log = () => {};\ntry { await send(); } catch (error) { if (${test}) log(await react()); }`,
  awaitedReport: (test) =>
    `async function reportLoss(error) { if (${test}) await react(); }
    try { await send(); } catch (error) { await reportLoss(error); }`,
  returnedVariable: (test) =>
    `function undo() { const reply = react(); return reply; }\nawait send().catch((error) => (${test}) && undo());`,
  startedInHelper: (test) =>
    `function undo() { void react(); }\nawait send().catch((error) => (${test}) && undo());`,
  saga: (test) =>
    `for (const step of [{ undoes: (error) => ${test} }]) try { await send(); } catch (error) { if (step.undoes(error)) await react(); }`,
  asyncHelper: (test) =>
    `const recover = async (error) => (${test}) && react();\ntry { await send(); } catch (failure) { await recover(failure); }`,
  middleware: (test) =>
    `async function guard(step, next) { try { await step(); } catch (error) { return next(error); } }
    await guard(send, (error) => (${test}) && react());`,
  unrelated: (test) =>
    `await send().catch(() => {});\ntry { await null; } catch (error) { if (${test}) await react(); }`,
};
const RETRIES = {
  loop: (test) =>
    `for (let left = 2; left-- > 0; ) { try { return await send(); } catch (error) { if (!(${test})) throw error; react(); } }`,
  inline: (test) =>
    `await send().catch((error) => { if (!(${test})) throw error; react(); return send(); });`,
  recursive: (test) =>
    `const attempt = async (left) => { try { await send(); } catch (error) { if (left && (${test})) return react(), attempt(0); } };
    await attempt(1);`,
  delays: (test) =>
    `for (const delay of [1, 2]) try { return await send(); } catch (error) { if (!(${test})) throw error; react(delay); }`,
  wrapped: (test) =>
    `const attempt = () => send().catch((cause) => { throw Object.assign(new Error(cause.message), cause); });
    let left = 2;
    while (left--) try { return await attempt(); } catch (error) { if (!(${test})) break; react(); }`,
  helper: (test) =>
    `async function withRetry(attempt, { when }) { try { await attempt(); } catch (error) { if (!when(error)) throw error; react(); await attempt(); } }
    await withRetry(async () => { await null; await send(); }, { when: (error) => ${test} });`,
  veto: (test) =>
    `for (let left = 2; left--; ) try { return await send(); } catch (error) { if (${test}) throw error; if (error.status !== 429) break; react(); }`,
  reported: (test) =>
    `const logger = { warn() {} };
    for (let left = 2; left--; ) try { return await send(); } catch (error) { if (${test}) logger.warn(); logger.warn(${test}); if (error.status !== 429) break; react(); }`,
  unawaited: (test) =>
    `for (;;) try { return await send(); } catch (error) { if (${test}) void react(); throw error; }`,
  predicate: (test) =>
    `async function insist(attempt, when) { for (let left = 2; left--; ) try { return await attempt(); } catch (error) { if (!when(error)) throw error; react(); } }
    await insist(async () => {}, (error) => ${DECOY});\nawait insist(() => send(), (error) => ${test});`,
};

const names = (object) => fc.constantFrom(...Object.keys(object));
const conditions = names(WORDS).chain((field) =>
  fc.record({
    field: fc.constant(field),
    words: fc.subarray(WORDS[field], { minLength: 1, maxLength: Math.min(2, WORDS[field].length) }),
    form: names(FORMS),
  }),
);
const programs = fc.record({
  tests: fc.array(conditions, { minLength: 1, maxLength: 2 }),
  place: names(PLACES),
  shape: fc.oneof(names(SINGLE_ATTEMPTS), names(RETRIES)),
  isTyped: fc.boolean(),
  option: fc.oneof(fc.constant(undefined), fc.constantFrom(undefined, "confirmed", ...LOST_REPLIES)),
});

async function load({ tests, place, shape, isTyped }) {
  const parts = tests.map(({ field, words, form }, index) =>
    FORMS[form](`${isTyped ? "(error as any)" : "error"}.${field}`, words, `KNOWN${index}`),
  );
  const [test, top, other = ""] = PLACES[place](
    parts.map(([each]) => `(${each})`).join(" || "),
    parts.map(([, each]) => each).join("\n"),
  );
  const [folder, ending] = [mkdtempSync(join(root, "case")), isTyped ? "ts" : "js"];
  const body = { ...SINGLE_ATTEMPTS, ...RETRIES }[shape](test);
  const files = {
    pay: `${top}\n// error.code === "ECONNRESET"\nexport async function pay(send, react) {\n${body}\n}`,
    other,
    barrel: 'export * from "./other";',
  };
  for (const [name, text] of Object.entries(files))
    writeFileSync(join(folder, `${name}.${ending}`), text.replaceAll(/(from "\.\/\w+)"/g, `$1.${ending}"`));
  return (await import(join(folder, `pay.${ending}`))).pay;
}

async function reactsTo(pay, fields) {
  let hasReacted = false;
  await pay(throwing(fields), () => (hasReacted = true)).catch(() => {});
  return hasReacted;
}

test("a search warns exactly if only a real client's error reaches the code", { timeout: 0 }, () =>
  fc.assert(
    fc.asyncProperty(programs, async (program) => {
      const { option, shape } = program;
      const pay = await load(program);
      const onTimeout = option === "confirmed" ? (error) => Promise.reject(error) : throwing(option);
      const api = external("api", createApi, option === undefined ? {} : { onTimeout });
      const real = await Promise.all(LOST_REPLIES.map((each) => reactsTo(pay, each)));
      const isJudged = option === undefined || (option !== "confirmed" && shape in RETRIES);
      const isUnchecked = isJudged && real.includes(true) && !(await reactsTo(pay, option ?? OWN));
      expect(await warningsOf(() => pay(api.send, compensate))).toEqual(
        isUnchecked
          ? [expect.stringMatching(/^The code in (pay|other)\.[jt]s:\d+ compares an error of api.send/)]
          : [],
      );
    }),
    { seed: 1, numRuns: Number(process.env.COMPARED_RUNS ?? 150) },
  ),
);

test("the warning's remedy finds the double charge, and the search makes no further run", async () => {
  let [charges, bodies] = [0, 0];
  function search(options) {
    const api = external("api", () => ({ send: async () => void charges++ }), options);
    const f = () => pRetry(api.send, { shouldRetry: ({ error }) => error.type === "StripeConnectionError" });
    async function body(cluster) {
      [charges, bodies] = [0, bodies + 1];
      await tolerant(cluster);
      expect(charges).toBeLessThan(2);
    }
    return checkEveryFault({ f }, body, TIMEOUTS);
  }
  // A library that calls the fake directly still gets a warning, because the handler is that of a retry.
  expect((await search()).runs).toBe(bodies);
  expect(console.warn.mock.calls).toEqual([[expect.stringContaining('with "StripeConnectionError".')]]);
  await expect(search({ onTimeout: throwing({ type: "StripeConnectionError" }) })).rejects.toThrow(
    "less than 2",
  );
});

test("the text of the code's own deadline causes no warning", async () => {
  const api = external("api", createApi, { obeysSignals: true });
  const deadline = () => new Promise((_, reject) => setTimeout(reject, 100, new Error("timed out")));
  const raced = () =>
    Promise.race([api.send(), deadline()]).catch((error) => error.message === "timed out" && compensate());
  const signalled = () =>
    api.send(AbortSignal.timeout(100)).catch((error) => error.name === "TimeoutError" && compensate());
  const reset = () =>
    api.send(AbortSignal.timeout(100)).catch((error) => error.code === "ECONNRESET" && compensate());
  async function poll() {
    await api.send();
    if (Date.now() < 0) throw new Error("Polling timed out");
  }
  const polling = async () =>
    await poll().catch((error) => error.message.includes("polling timed out") && compensate());
  for (const f of [raced, signalled, polling]) expect(await warningsOf(f)).toEqual([]);
  expect(await warningsOf(reset)).toHaveLength(1);
});

test("a retry for another reason causes no warning, and the next item of a loop is no retry", async () => {
  const api = external("api", createApi);
  async function retrying() {
    await api.send().catch((error) => (error.code === "ECONNRESET" || error.stack) && api.send());
  }
  async function continuing() {
    for (const item of [1, 2])
      await api.send(item).catch((error) => error.code === "ECONNRESET" && compensate());
  }
  expect(await warningsOf(retrying)).toEqual([]);
  expect(await warningsOf(continuing)).toHaveLength(1);
});

test("services that share a handler get their own warnings about codes, but not about classes", async () => {
  const db = external("db", createApi);
  const api = external("api", createApi, {
    onTimeout: throwing({ code: "ECONNRESET", type: "StripeConnectionError" }),
  });
  const both = async () => [await api.send(), await db.send()];
  expect(
    await warningsOf(
      async () => await both().catch((error) => error.type === "StripeConnectionError" && compensate()),
    ),
  ).toEqual([]);
  expect(
    await warningsOf(async () => await both().catch((error) => error.code === "ECONNRESET" && compensate())),
  ).toEqual([expect.stringContaining("an error of db.send")]);
});

test("a fallback and a workflow's step get the warning", async () => {
  const [api, db] = ["api", "db"].map((name) => external(name, createApi));
  const fallback = () =>
    db.send().catch(() => api.send().catch((error) => error.code === "EPIPE" && compensate()));
  const stepping = workflow(async (flow) => {
    await flow.step(() => api.send().catch((error) => error.code === "EPIPE" && compensate()));
  });
  for (const f of [fallback, stepping])
    expect(await warningsOf(f)).toEqual([expect.stringContaining("an error of api.send")]);
});

test("an SDK over a fake fetch gets a warning only about a retry that never ran", async () => {
  async function search(attempts, options) {
    const fetch = external("fetch", () => async () => Response.json({}), options);
    const post = () => axios.post("http://payments.invalid", 1, { adapter: "fetch", env: { fetch } });
    async function retrying() {
      for (let left = attempts; left > 0; left--)
        try {
          return void (await post());
        } catch (error) {
          if (error.code !== axios.AxiosError.ECONNABORTED) throw error;
        }
    }
    const once = () => post().then(Boolean, (error) => error.code === "ECONNABORTED" && compensate());
    return warningsOf(attempts > 1 ? retrying : once);
  }
  expect(await search(1)).toEqual([]);
  expect(await search(2)).toEqual([expect.stringContaining('"ECONNABORTED"')]);
  expect(await search(2, { onTimeout: throwing({ code: "ECONNABORTED" }) })).toEqual([]);
});

class APIError extends Error {}
class APIConnectionError extends APIError {}
const OpenAI = { APIError };

test("a base class gets a warning unless its handler requires a status", async () => {
  async function search(pick, options) {
    const api = external("api", createApi, options);
    const programs = {
      any: () => pRetry(api.send, { shouldRetry: ({ error }) => error instanceof OpenAI.APIError }),
      noStatus: () =>
        pRetry(api.send, {
          shouldRetry: ({ error }) => error instanceof APIError && (!error.status || error.status >= 500),
        }),
      subclass: () =>
        api
          .send()
          .catch((error) => error instanceof APIError && error instanceof APIConnectionError && compensate()),
      limited: () =>
        pRetry(api.send, {
          shouldRetry: ({ error }) => error instanceof OpenAI.APIError && error.status === 429,
        }),
    };
    return (await warningsOf(programs[pick])).length;
  }
  expect([await search("any"), await search("noStatus"), await search("subclass")]).toEqual([1, 1, 1]);
  expect(await search("limited")).toBe(0);
  expect(await search("subclass", { onTimeout: () => Promise.reject(new APIConnectionError()) })).toBe(0);
});

test("an error that the code builds from the timeout causes no warning", async () => {
  const api = external("api", createApi);
  const named = (cause) => Promise.reject(errorWith({ name: "NetworkError", cause }));
  const byName = () =>
    api
      .send()
      .catch(named)
      .catch((error) => error.name === "NetworkError" && compensate());
  const fail = () => Promise.reject(new APIConnectionError());
  async function byClass() {
    try {
      await api.send().catch((error) => (error.code ? fail() : Promise.reject(error)));
    } catch (error) {
      return error instanceof APIConnectionError && compensate();
    }
  }
  expect([await warningsOf(byName), await warningsOf(byClass)]).toEqual([[], []]);
});

test("code that two checks notice gets one warning", async () => {
  const fetch = external("fetch", () => async () => Response.json({}));
  const byClass = () => fetch().then(Boolean, (error) => error instanceof APIConnectionError && compensate());
  const byMessage = () =>
    fetch().then(Boolean, (error) => error.message === "fetch failed" && fetch().then(Boolean));
  expect(await warningsOf(byClass)).toEqual([expect.stringContaining("is an instance of")]);
  expect(await warningsOf(byMessage, { faults: ["timeout", "outage"] })).toEqual([
    expect.stringContaining("makes a further request"),
  ]);
});

test("a wider test, or a test that only ends the retries, causes no warning", async () => {
  const api = external("api", createApi);
  const wider = () =>
    api
      .send()
      .catch((error) => (error.message === "socket hang up" || error.code.startsWith("E")) && compensate());
  async function vetoing() {
    for (;;)
      try {
        return await api.send();
      } catch (error) {
        if (error.code === "ECONNRESET") throw new Error("the outcome is unknown");
        if (error.status !== 429) throw error;
      }
  }
  expect([await warningsOf(wider), await warningsOf(vetoing)]).toEqual([[], []]);
});

test("a test that throws for all other errors gets the warning", async () => {
  const api = external("api", createApi);
  const f = () =>
    api.send().catch((error) => {
      if (String(error).indexOf("ECONNRESET") < 0) throw error;
      return compensate();
    });
  expect(await warningsOf(f)).toHaveLength(1);
});

test("one warning names the services of a retry, and ends when one of them has caused it", async () => {
  async function search(dbCode) {
    const db = external("db", createApi, { onTimeout: throwing({ code: dbCode }) });
    const api = external("api", createApi, { onTimeout: throwing({ code: "ETIMEDOUT" }) });
    const attempt = async () => [await db.send(), await api.send()];
    const shouldRetry = ({ error }) => ["57P01", "EPIPE"].includes(error.code);
    return warningsOf(async () => await pRetry(attempt, { shouldRetry, minTimeout: 1 }));
  }
  expect(await search("wrong")).toEqual([expect.stringContaining("of db.send(...) or api.send(...) with")]);
  expect(await search("57P01")).toEqual([]);
});

test("a spy on the file system neither sees the search nor hides its warning", async () => {
  const api = external("api", createApi);
  const read = vi.spyOn(fs, "readFileSync").mockReturnValue("{}");
  syncBuiltinESMExports();
  try {
    const warnings = await warningsOf(() =>
      api.send().catch((error) => error.code === "EPIPE" && compensate()),
    );
    expect([warnings.length, read.mock.calls]).toEqual([1, []]);
  } finally {
    read.mockRestore();
    syncBuiltinESMExports();
  }
});

test("the code of a destructured cause is not the timeout's own", async () => {
  const api = external("api", createApi);
  function handle(error) {
    const { code } = error.cause ?? {};
    return code === "ETIMEDOUT" && compensate();
  }
  expect(await warningsOf(() => api.send().catch(handle))).toHaveLength(1);
});

class Insistent {
  constructor(isLost) {
    this.isLost = isLost;
  }
  pay = (api) => api.send().catch((error) => this.isLost(error) && compensate());
}

test("of the objects that several tests build, the running test's own counts", async () => {
  const api = external("api", createApi);
  function search(client) {
    console.warn.mockClear();
    return checkEveryFault({ f: client.pay.bind(client, api) }, tolerant, TIMEOUTS);
  }
  async function resets() {
    await search(new Insistent((error) => error.code === "ECONNRESET"));
    expect(console.warn).toHaveBeenCalledOnce();
  }
  async function limits() {
    await search(new Insistent((error) => error.status === 429));
    expect(console.warn).not.toHaveBeenCalled();
  }
  await resets();
  await limits();
});

test("a helper that two services share is judged with each caller's test", async () => {
  const [api, db] = ["api", "db"].map((name) => external(name, createApi));
  async function guarded(step, isLost) {
    try {
      await step();
    } catch (error) {
      if (isLost(error)) await compensate();
    }
  }
  async function f() {
    await guarded(db.send, (error) => error.status === 429);
    await guarded(api.send, (error) => error.code === "EPIPE");
  }
  expect(await warningsOf(f)).toEqual([expect.stringContaining("an error of api.send(...) with")]);
});

test("source that is too deep to follow causes a warning, and the search still passes", async () => {
  const file = join(mkdtempSync(join(root, "case")), "pay.cjs");
  const condition = `error.code${" + error.code".repeat(4000)}`;
  writeFileSync(file, `exports.pay = (api) => api.send().catch(async (error) => await (${condition}));`);
  const { pay } = createRequire(file)(file);
  const api = external("api", createApi);
  expect(await warningsOf(() => pay(api))).toEqual([
    expect.stringContaining("could not read the error handlers"),
  ]);
});

test("inside a retry helper without options, a throw asks for the retry", async () => {
  const api = external("api", createApi);
  const f = () =>
    pRetry(async () => {
      try {
        await api.send();
      } catch (error) {
        if (error.code !== "ECONNRESET") throw new AbortError(error);
        throw error;
      }
    });
  expect(await warningsOf(f)).toHaveLength(1);
});
