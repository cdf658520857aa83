/** Cryptography and compression in simulated code. The oracle is the same code on Node's own event loop. */

import { execFileSync } from "node:child_process";
import nodeCrypto, { hkdf, pbkdf2, scrypt } from "node:crypto";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { promisify } from "node:util";
import zlib from "node:zlib";
import { checkEveryFault, external, runOnce, workflow } from "bokisim/testing";
import fc from "fast-check";
import { afterEach, beforeEach, expect, test, vi } from "vitest";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());

const { subtle } = crypto;
const KEY = new Uint8Array(32).fill(7);
const GCM = { name: "AES-GCM", iv: new Uint8Array(12) };
const HMAC = { name: "HMAC", hash: "SHA-256" };
const PBKDF2 = { name: "PBKDF2", hash: "SHA-1", salt: KEY, iterations: 2 };
const imported = (algorithm, ...uses) => subtle.importKey("raw", KEY, algorithm, true, uses);
const password = (data) => subtle.importKey("raw", data, "PBKDF2", false, ["deriveBits", "deriveKey"]);
const hex = (bytes) => Buffer.from(bytes).toString("hex");

const [savedScrypt, savedPbkdf2] = [promisify(scrypt), promisify(pbkdf2)];

const saved = Object.fromEntries(
  "sign verify encapsulate decapsulate diffieHellman generateKey generateKeyPair generatePrime checkPrime randomBytes randomFill randomInt"
    .split(" ")
    .map((name) => [name, promisify(nodeCrypto[name])]),
);
const EDWARDS = nodeCrypto.generateKeyPairSync("ed25519");
const ELLIPTIC = nodeCrypto.generateKeyPairSync("ec", { namedCurve: "P-256" });
const DER = {
  publicKeyEncoding: { type: "spki", format: "der" },
  privateKeyEncoding: { type: "pkcs8", format: "pem" },
};
/** Describes a random value by its class and its length. */
const shapeOf = (value) => `${value.constructor.name} ${value.byteLength ?? value.length ?? value.type}`;

const SAVED = [
  "gzip",
  "gunzip",
  "deflateRaw",
  "inflate",
  "unzip",
  "brotliDecompress",
  "zstdCompress",
  "zstdDecompress",
].map((name) => [name, promisify(zlib[name])]);
const chunksOf = (data) => [data.subarray(0, 3), data.subarray(3)];
const piped = (data, ...streams) => pipeline(Readable.from(chunksOf(data)), ...streams, buffer);
const through = (data, stream) => new Response(new Blob([data]).stream().pipeThrough(stream)).bytes();

class Algorithm {
  describe = () => this.name;
  get name() {
    return "SHA-1";
  }
}

/** Each turns bytes into bytes. Many combinations fail, such as the decryption of a digest. */
const STEPS = {
  ...Object.fromEntries(SAVED),
  digest: (data) => subtle.digest("SHA-512", data),
  "an unknown digest": (data) => subtle.digest("MD5", data),
  "a digest of text": (data) => subtle.digest("SHA-1", hex(data)),
  "a digest of a function": () => subtle.digest("SHA-1", hex),
  "a digest of a part": (data) => subtle.digest({ name: "SHA-1" }, data.subarray(1)),
  "an algorithm with a getter and a method": (data) => subtle.digest(new Algorithm(), data),
  async "a write of an archive"(data) {
    const events = [];
    const stream = zlib.createGunzip().resume();
    stream
      .on("error", () => events.push("error"))
      .end(data, (error) => events.push(`written ${error?.code}`));
    events.push(`destroyed ${stream.destroyed}`);
    await new Promise((resolve) => stream.on("close", resolve));
    return events.join();
  },
  sign: async (data) => subtle.sign("HMAC", await imported(HMAC, "sign"), data),
  "sign with the wrong key": async (data) => subtle.sign("HMAC", await imported(HMAC, "verify"), data),
  verify: async (data) => [Number(await subtle.verify("HMAC", await imported(HMAC, "verify"), data, data))],
  encrypt: async (data) => subtle.encrypt(GCM, await imported(GCM, "encrypt"), data),
  decrypt: async (data) => subtle.decrypt(GCM, await imported(GCM, "decrypt"), data),
  deriveBits: async (data) => subtle.deriveBits(PBKDF2, await password(data), 128),
  async wrapKey(data) {
    const key = await subtle.deriveKey(PBKDF2, await password(data), HMAC, true, ["sign"]);
    return subtle.wrapKey("raw", key, await imported("AES-KW", "wrapKey"), "AES-KW");
  },
  async unwrapKey(data) {
    const outer = await imported("AES-KW", "unwrapKey");
    return subtle.exportKey(
      "raw",
      await subtle.unwrapKey("raw", data, outer, "AES-KW", HMAC, true, ["sign"]),
    );
  },
  async "a new key pair"(data) {
    const curve = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };
    const { privateKey, publicKey } = await subtle.generateKey(curve, false, ["sign", "verify"]);
    return [Number(await subtle.verify(curve, publicKey, await subtle.sign(curve, privateKey, data), data))];
  },
  pbkdf2: (data) => promisify(pbkdf2)(data, "salt", 2, 16, "sha1"),
  scrypt: (data) => promisify(scrypt)(data, "salt", 16, { N: 2 }),
  "scrypt with a bad cost": (data) => promisify(scrypt)(data, "salt", 16, { N: 3 }),
  "saved scrypt": (data) => savedScrypt(data, "salt", 16, { N: 2 }),
  "saved scrypt with a bad cost": (data) => savedScrypt(data, "salt", 16, { N: 3 }),
  "saved pbkdf2": (data) => savedPbkdf2(data, "salt", 2, 16, "sha256"),
  hkdf: (data) => promisify(hkdf)("sha256", data, "salt", "info", 16),
  argon2: (message) =>
    promisify(nodeCrypto.argon2)("argon2id", {
      message,
      nonce: KEY,
      parallelism: 2,
      tagLength: 16,
      memory: 64,
      passes: 2,
    }),
  "sign with a callback": async (data) =>
    (await saved.sign(null, data, EDWARDS.privateKey)).toString("base64"),
  "sign with a public key": (data) => promisify(nodeCrypto.sign)(null, data, EDWARDS.publicKey),
  "sign without a callback": (data) => nodeCrypto.sign(null, data, EDWARDS.privateKey),
  async "verify with a callback"(data) {
    const options = (key) => ({ key, dsaEncoding: "ieee-p1363" });
    const signature = await saved.sign("sha256", data, options(ELLIPTIC.privateKey));
    const verify = (signed) => saved.verify("sha256", signed, options(ELLIPTIC.publicKey), signature);
    return [shapeOf(signature), await verify(data), await verify(KEY)].join();
  },
  "an encoded key pair": async () =>
    Object.entries(await saved.generateKeyPair("ed25519", DER))
      .map(([name, key]) => name + shapeOf(key))
      .join(),
  "a key pair for a callback": () =>
    new Promise((resolve) =>
      nodeCrypto.generateKeyPair("x25519", (error, ...keys) => resolve([error, ...keys.map(shapeOf)].join())),
    ),
  "a key pair of an unknown type": () => saved.generateKeyPair("none"),
  "a secret key": async () => shapeOf((await saved.generateKey("aes", { length: 128 })).export()),
  "a prime": async () =>
    [
      await saved.checkPrime(await saved.generatePrime(16, { bigint: true })),
      await saved.checkPrime(4n),
    ].join(),
  diffieHellman: () => saved.diffieHellman(ELLIPTIC),
  async "an encapsulated key"() {
    const { publicKey, privateKey } = await saved.generateKeyPair("ml-kem-512");
    const { sharedKey, ciphertext } = await saved.encapsulate(publicKey);
    return String(sharedKey.equals(await saved.decapsulate(privateKey, ciphertext)));
  },
  "saved random values": async () =>
    [shapeOf(await saved.randomBytes(9)), await saved.randomInt(3, 4)].join(),
  async "a partly filled array"(data) {
    const array = new Uint32Array(new ArrayBuffer(32), 4, 6);
    await saved.randomFill(array, data.length % 8, ...(data.length % 3 ? [2] : []));
    return new Uint32Array(array.buffer).map(Boolean).join();
  },
  "a stream of gzip": (data) => piped(data, zlib.createGzip({ chunkSize: 64 })),
  "a stream of gunzip": (data) => piped(data, zlib.createGunzip({ chunkSize: 1024 })),
  "a round trip of Brotli": (data) => piped(data, zlib.createBrotliCompress(), zlib.createBrotliDecompress()),
  "a truncated archive": (data) => promisify(zlib.gunzip)(zlib.gzipSync(data).subarray(0, -9)),
  "a limited output": (data) => promisify(zlib.gunzip)(zlib.gzipSync(data), { maxOutputLength: 100 }),
  CompressionStream: (data) => through(data, new CompressionStream("deflate")),
  DecompressionStream: (data) => through(data, new DecompressionStream("gzip")),
};

/** Returns the outcome of each step. A step that fails passes its input on. */
async function outcomesOf({ steps, text, copies }) {
  let data = Buffer.from(text.repeat(copies));
  const outcomes = [];
  for (const step of steps)
    try {
      data = Buffer.from(await STEPS[step](data));
      outcomes.push(nodeCrypto.hash("sha1", data));
    } catch (error) {
      outcomes.push([error.constructor.name, error.name, error.code, error.message, error.cause].join());
    }
  return outcomes;
}

const worker = external("worker", () => ({ run: async (program) => outcomesOf(program) }));
const PLACES = {
  "a function": (program) => runOnce({ f: () => outcomesOf(program) }, (cluster) => cluster.call("f")),
  "a fake": (program) => runOnce({ f: () => worker.run(program) }, (cluster) => cluster.call("f")),
  "the body": (program) =>
    runOnce({ f: async () => {} }, (cluster) => cluster.call("f").then(() => outcomesOf(program))),
};

const INVERSES = [
  ["gzip", "gunzip"],
  ["gzip", "DecompressionStream"],
  ["a stream of gzip", "a stream of gunzip"],
  ["CompressionStream", "inflate"],
  ["zstdCompress", "zstdDecompress"],
  ["encrypt", "decrypt"],
  ["wrapKey", "unwrapKey"],
];
const programs = fc.record({
  steps: fc
    .array(fc.constantFrom(...INVERSES, ...Object.keys(STEPS)), { minLength: 1, maxLength: 4 })
    .map((steps) => steps.flat()),
  text: fc.string(),
  copies: fc.constantFrom(1, 30, 20_000),
});

test("simulated code gets the results and errors that it gets on Node's event loop", { timeout: 0 }, () =>
  fc.assert(
    fc.asyncProperty(programs, fc.constantFrom(...Object.keys(PLACES)), async (program, place) => {
      expect(await PLACES[place](program)).toEqual(await outcomesOf(program));
    }),
    { seed: 1, numRuns: Number(process.env.THREAD_POOL_RUNS ?? 150) },
  ),
);

const CURVE = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };
const RSA = { modulusLength: 1024, publicExponent: new Uint8Array([1, 0, 1]), hash: "SHA-1", saltLength: 16 };
const signer = async (algorithm) => {
  const { privateKey } = await subtle.generateKey(algorithm, false, ["sign"]);
  return () => subtle.sign(algorithm, privateKey, KEY);
};

/** Each returns a function whose results are random. */
const RANDOM = {
  "a new key": async () => async () =>
    subtle.exportKey("raw", await subtle.generateKey(HMAC, true, ["sign"])),
  ECDSA: () => signer(CURVE),
  "sign with a callback": async () => () => saved.sign("sha256", KEY, { key: ELLIPTIC.privateKey }),
  async "sign with a key for RSA-PSS"() {
    const { privateKey } = nodeCrypto.generateKeyPairSync("rsa-pss", { modulusLength: 1024 });
    return () => saved.sign("sha256", KEY, privateKey);
  },
  generateKeyPair: async () => async () => (await saved.generateKeyPair("ed25519", DER)).publicKey,
  generatePrime: async () => () => saved.generatePrime(64),
  randomBytes: async () => () => saved.randomBytes(16),
  randomFill: async () => () => saved.randomFill(new ArrayBuffer(16)),
  "RSA-PSS": () => signer({ ...RSA, name: "RSA-PSS" }),
  async "RSA-OAEP"() {
    const { publicKey } = await subtle.generateKey({ ...RSA, name: "RSA-OAEP" }, false, [
      "encrypt",
      "decrypt",
    ]);
    return () => subtle.encrypt("RSA-OAEP", publicKey, KEY);
  },
};

test.each(Object.keys(RANDOM))(
  "the results of %s differ within a run, and repeat with its seed",
  async (kind) => {
    const draw = await RANDOM[kind]();
    const f = async () => [hex(await draw()), hex(await draw())];
    const body = async (cluster) => [...(await cluster.call("f")), ...(await cluster.call("f"))];
    const first = await runOnce({ f }, body);
    expect(await runOnce({ f }, body)).toEqual(first);
    expect(new Set([...first, ...(await runOnce({ f }, body, { seed: 2 }))]).size).toBe(8);
  },
);

test("runs with the same seed get valid signatures for other keys and other messages", async () => {
  for (const { privateKey, publicKey } of await Promise.all(
    [1, 2].map(() => subtle.generateKey(CURVE, false, ["sign", "verify"])),
  ))
    for (const last of [1, 2]) {
      const message = new Uint8Array(20_000).with(-1, last);
      const f = async () => hex(await subtle.sign(CURVE, privateKey, message));
      const signature = Buffer.from(await runOnce({ f }, (cluster) => cluster.call("f")), "hex");
      expect(await subtle.verify(CURVE, publicKey, signature, message)).toBe(true);
    }
});

test("runs with the same seed get valid signatures from sign for other keys", async () => {
  for (const wrap of [(key) => key, (key) => ({ key })])
    for (const _ of [1, 2]) {
      const { privateKey, publicKey } = nodeCrypto.generateKeyPairSync("ec", { namedCurve: "P-256" });
      const f = async () => hex(await saved.sign("sha256", KEY, wrap(privateKey)));
      const signature = Buffer.from(await runOnce({ f }, (cluster) => cluster.call("f")), "hex");
      expect(nodeCrypto.verify("sha256", KEY, publicKey, signature)).toBe(true);
    }
});

test("a key that a test has kept from an earlier run differs from a key that another line generates", async () => {
  const draw = await RANDOM["a new key"]();
  let kept = "";
  async function body(cluster) {
    kept ||= hex(await draw());
    await cluster.call("f");
    expect(hex(await draw())).not.toBe(kept);
  }
  await checkEveryFault({ f: async () => {} }, body, { faults: [], runs: 3 });
});

test("runs that upload a stream of zlib do not differ in its uninitialised buffer", async () => {
  const files = external("files", () => ({ upload: async ({ body }) => (await buffer(body)).length }));
  let count = 0;
  function f() {
    const body = zlib.createGzip();
    body._outBuffer.fill(count++);
    return files.upload({ body: body.end("text") });
  }
  await checkEveryFault({ f }, (cluster) => cluster.call("f"), { faults: [], runs: 3 });
});

test("a spy that the body installs outlives the run, and later runs still get results", async () => {
  const f = async () => hex(await promisify(nodeCrypto.pbkdf2)("a", "b", 1, 4, "sha1"));
  const expected = await f();
  const call = (cluster) => cluster.call("f");
  expect(await runOnce({ f }, (cluster) => vi.spyOn(nodeCrypto, "pbkdf2") && call(cluster))).toBe(expected);
  expect(nodeCrypto.pbkdf2).toHaveBeenCalledOnce();
  vi.restoreAllMocks();
  expect([await runOnce({ f }, call), await f()]).toEqual([expected, expected]);
  nodeCrypto.pbkdf2 = pbkdf2;
});

test("a search finds a workflow that generates a key outside a step", async () => {
  const draw = await RANDOM["a new key"]();
  const f = workflow(async (flow) => flow.write("keys", hex(await draw()), 1));
  await expect(
    checkEveryFault({ f }, (cluster) => cluster.call("f").catch(() => cluster.settle())),
  ).rejects.toThrow("not deterministic");
});

test.each(["sign", "gzip", "scrypt"])(
  "background work that begins with %s causes only a warning",
  async (step) => {
    const f = async () => void STEPS[step](KEY).then(() => worker.run({ steps: [], text: "" }));
    const body = (cluster) => cluster.call("f");
    await runOnce({ f }, body, { strict: true, allowsBackgroundWork: true });
    expect(console.warn).not.toHaveBeenCalled();
    await runOnce({ f }, body, { strict: true });
    expect(console.warn).toHaveBeenCalledExactlyOnceWith(
      expect.stringMatching(/^f returned without awaiting worker.run\(...\) in thread-pool.test.ts:\d+/),
    );
  },
);

test.each(["digest", "gzip", "scrypt"])(
  "a forgotten await is an error while %s has no result yet",
  async (step) => {
    const f = async ({ append }) => void (STEPS[step](KEY) && append([1], 8));
    await expect(runOnce({ f }, (cluster) => cluster.call("f"))).rejects.toThrow("never awaits append");
  },
);

test("a forgotten await before such work, or in the body, is an error", async () => {
  const f = async ({ append }) => void (append([1], 8) && (await STEPS.digest(KEY)));
  await expect(runOnce({ f }, (cluster) => cluster.call("f"))).rejects.toThrow("never awaits append");
  const body = async (cluster) => void ((await STEPS.digest(KEY)) && cluster.call("f"));
  await expect(runOnce({ f: async () => {} }, body)).rejects.toThrow("never awaits cluster.call");
});

test.each([
  ["crypto.subtle", subtle],
  ["the prototype", SubtleCrypto.prototype],
])("a test's mock on %s stays in place", async (_, owner) => {
  vi.spyOn(owner, "verify").mockResolvedValue("mocked");
  expect(await runOnce({ f: () => subtle.verify() }, (cluster) => cluster.call("f"))).toBe("mocked");
});

test("a test's mock of scrypt stays in place", async () => {
  vi.spyOn(nodeCrypto, "scrypt").mockImplementation((done) => done(null, "mocked"));
  const f = () => promisify(nodeCrypto.scrypt)();
  expect(await runOnce({ f }, (cluster) => cluster.call("f"))).toBe("mocked");
});

test("a saved promisify(scrypt) ignores a later mock, as it does without bokisim", async () => {
  const mock = vi.spyOn(nodeCrypto, "scrypt").mockImplementation(() => {});
  expect(await savedScrypt("a", "b", 8, { N: 2 })).toEqual(nodeCrypto.scryptSync("a", "b", 8, { N: 2 }));
  expect(mock).not.toHaveBeenCalled();
});

test("promisify still calls a wrapper that has the members of scrypt", async () => {
  const wrapper = new Proxy(scrypt, { apply: (_target, _this, [done]) => done(null, "wrapped") });
  expect(await promisify(wrapper)()).toBe("wrapped");
});

test("a script that has signed in a run ends by itself, and prints no warning", { timeout: 60_000 }, () => {
  const script = `
    import { runOnce } from ${JSON.stringify(new URL("../../../api/testing.ts", import.meta.url))};
    const curve = ${JSON.stringify(CURVE)};
    async function f() {
      const { privateKey } = await crypto.subtle.generateKey(curve, false, ["sign"]);
      return (await crypto.subtle.sign(curve, privateKey, new Uint8Array(1))).byteLength;
    }
    process.stderr.write = (text) => process.stdout.write(text);
    process.stdout.write(String(await runOnce({ f }, (cluster) => cluster.call("f"))));
    setTimeout(() => {}, 100);`;
  const options = { input: script, encoding: "utf8", timeout: 50_000 };
  expect(execFileSync(process.execPath, ["--input-type=module"], options)).toBe("64");
});
