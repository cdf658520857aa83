import { expect, test } from "vitest";
import { parseAddress } from "../../../../experiments/runner/queue/address.ts";
import { InputError } from "../../../../scenarios/format/input-error.ts";
import { bokisim } from "../../../cli/launch.ts";

const host = "queue.invalid";
const port = 6379;

test.each([
  ["redis://queue.invalid", { host, port }],
  [
    "redis://ada:secret@queue.invalid:7000/3",
    { host, port: 7000, username: "ada", password: "secret", db: 3 },
  ],
  ["redis://:a%40b%2Fc%23d%3Fe%25f@queue.invalid/", { host, port, password: "a@b/c#d?e%f" }],
  ["redis://:a@b:c@queue.invalid", { host, port, password: "a@b:c" }],
  ["redis://queue.invalid?family=6&password=secret", { host, port, family: 6, password: "secret" }],
  ["rediss://queue.invalid", { host, port, tls: { servername: host } }],
  ["REDISS://queue.invalid?tls=", { host, port, tls: { servername: host } }],
  [" rediss://127.0.0.1", { host: "127.0.0.1", port, tls: {} }],
  ["rediss://[::1]:7000", { host: "::1", port: 7000, tls: {} }],
])("parses %s", (url, options) => {
  expect(parseAddress(url).options).toEqual(options);
});

test.each([
  "redis://:abc@sesame/barley@queue.invalid",
  "redis://:abc@sesame#barley@queue.invalid",
  "redis://:abc@sesame?barley@queue.invalid",
  "redis://ada:4711/barley@queue.invalid",
  "redis://ada:4711#barley@queue.invalid",
  "redis://:sesame/barley@queue.invalid",
  "redis://:sesame%barley%@queue.invalid",
  "redis://queue.invalid/sesame",
  "http://:sesame@queue.invalid",
  ":sesame@queue.invalid",
])("rejects %s without quoting it, and explains percent-encoding", (url) => {
  expect(() => parseAddress(url)).toThrow(InputError);
  expect(() => parseAddress(url)).toThrow(/^(?!.*(sesame|barley|4711)).*%2F/s);
});

test.each([
  ["run", "quickstart", "--onn=REDISS://:sesame@127.0.0.1:1"],
  ["run", "redis://:sesame barley@127.0.0.1:1"],
  ["work", "--jobs", "redis://:sesame/bar@barley@127.0.0.1:1"],
  ["work", "--jobs", "redis://127.0.0.1:1?password=sesame"],
])("a mistyped command line is reported without its password: %s %s", async (...args) => {
  const { status, out, err } = await bokisim(args);
  expect(status).toBe(2);
  expect(out + err).toContain("127.0.0.1");
  expect(out + err).not.toMatch(/sesame|barley/);
});
