import { describe, expect, test } from "vitest";
import { LANGUAGES, STORE_KINDS } from "../../../models/applications/application.ts";
import {
  applicationNanos,
  CLIENT_WORK,
  COMMANDS,
  COSTS,
  CPU_TIME,
  consumerCosts,
  queueCosts,
  WORKS,
  webServerCosts,
} from "../../../models/applications/costs.ts";
import type { ApplicationMessage } from "../../../models/applications/messages.ts";
import { storeCosts } from "../../../models/applications/store-costs.ts";
import { MICROSECOND } from "../../../sim/units.ts";

function storeRequest(command: string, units = 1): ApplicationMessage {
  return {
    kind: "storeRequest",
    exchange: 0,
    connection: 0,
    command,
    units,
    requestBytes: 60,
    replyBytes: 100,
  };
}

const deliver: ApplicationMessage = {
  kind: "deliver",
  delivery: 0,
  input: { request: 0, variables: [] },
  bytes: 100,
};

describe("application work", () => {
  test("of every kind has a cost in every language, which never falls as the amount grows", () => {
    for (const language of LANGUAGES) {
      const nanos = applicationNanos(COSTS, language);
      for (const kind of [...Object.keys(WORKS), ...Object.values(CLIENT_WORK)]) {
        expect(nanos(kind, 1), `${kind} in ${language}`).toBeGreaterThan(0);
        expect(nanos(kind, 1_000), `${kind} in ${language}`).toBeGreaterThanOrEqual(nanos(kind, 500));
      }
    }
  });

  test("of an unknown kind throws", () => {
    expect(() => applicationNanos(COSTS, "go")("tea", 1)).toThrow("tea");
  });

  test("takes longer in slower languages", () => {
    const nanos = LANGUAGES.map((language) => applicationNanos(COSTS, language)("compute", 10));
    expect(nanos).toEqual([10_000, 17_000, 20_000, 110_000]);
  });

  test("on JSON costs most when decoding into messages, and least when writing known fields", () => {
    const go = applicationNanos(COSTS, "go");
    expect(go("jsonMessage", 212)).toBeGreaterThanOrEqual(16_000);
    expect(go("jsonMessage", 212)).toBeLessThanOrEqual(28_000);
    expect(go("json", 212)).toBeLessThan(go("jsonMessage", 212));
    expect(go("jsonWrite", 212)).toBeLessThan(go("json", 212));
  });

  test("on a pattern is dominated by compiling it, unless the text is long", () => {
    const cpp = applicationNanos(COSTS, "cpp");
    expect(cpp("regexCompile", 1)).toBe(38_000);
    expect(cpp("regexScan", 64)).toBeLessThan(cpp("regexCompile", 1));
    expect(cpp("regexScan", 3_000)).toBeGreaterThan(cpp("regexCompile", 1));
  });

  test("on a table costs less for a hash lookup than for a scanned entry", () => {
    for (const language of LANGUAGES) {
      const nanos = applicationNanos(COSTS, language);
      expect(nanos("lookup", 1)).toBeLessThan(nanos("search", 1));
    }
  });

  test("given as CPU time takes that time in every language", () => {
    for (const language of LANGUAGES) expect(applicationNanos(COSTS, language)(CPU_TIME, 2_500)).toBe(2_500);
  });

  test("uses an overridden cost", () => {
    expect(applicationNanos({ ...COSTS, regexScanCpp: 200 }, "cpp")("regexScan", 512)).toBe(102_400);
  });
});

describe("a store", () => {
  test("uses a realistic CPU time per command, including its sockets", () => {
    const total = (kind: (typeof STORE_KINDS)[number], command: string, units = 1) => {
      const model = storeCosts(COSTS, kind);
      const reply: ApplicationMessage = {
        kind: "storeReply",
        exchange: 0,
        connection: 0,
        replyBytes: 100,
        last: false,
      };
      return (model.receiveNanos(storeRequest(command, units)) + model.sendNanos(reply)) / MICROSECOND;
    };
    expect(total("redis", "get")).toBeCloseTo(19.6, 0);
    expect(total("redis", "pipeline", 7)).toBeCloseTo(28.6, 0);
    expect(total("memcached", "get")).toBeCloseTo(18.6, 0);
    expect(total("mongodb", "find")).toBeCloseTo(90.2, 0);
    expect(total("mongodb", "findAndModify", 200) - total("mongodb", "findAndModify", 0)).toBeCloseTo(60, 0);
  });

  test("of every kind has a cost for each of its commands", () => {
    // Managed services have service times instead of CPU costs, so their requests do not contend.
    for (const kind of STORE_KINDS.filter((each) => each !== "dynamodb" && each !== "sqs")) {
      const { receiveNanos } = storeCosts(COSTS, kind);
      for (const command of COMMANDS[kind]) {
        expect(receiveNanos(storeRequest(command, 2))).toBeGreaterThan(
          receiveNanos(storeRequest(command, 0)),
        );
      }
    }
  });
});

test("the receiver of a message pays for processing it", () => {
  const { sendNanos } = queueCosts(COSTS);
  const { receiveNanos } = consumerCosts(COSTS);
  const bytes = 140 * COSTS.perByte;
  expect(sendNanos(deliver)).toBe(COSTS.tcpSend + bytes + COSTS.rabbitmqDeliver);
  expect(receiveNanos(deliver)).toBe(COSTS.tcpReceive + bytes + COSTS.consumerDelivery);
  const web = webServerCosts(COSTS);
  expect(web.receiveNanos({ kind: "closed" })).toBe(COSTS.tcpReceive);
  expect(web.sizeBytes({ kind: "closed" })).toBe(0);
});
