import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { checkTransactions, type MicroOperation, type Transaction } from "../../../api/histories.ts";
import { cpu, type FunctionSteps } from "../../../models/functions/requests.ts";
import type { Document } from "../../../models/stores/documents.ts";
import { type MongodbState, mongodb } from "../../../models/stores/mongodb.ts";
import {
  DuplicateKey,
  mongodbTransaction,
  openMongodb,
  WriteConflict,
} from "../../../models/stores/mongodb-client.ts";
import { executeCommand, type MongodbCommand, noData } from "../../../models/stores/mongodb-data.ts";
import { mongodbSecondary } from "../../../models/stores/mongodb-secondary.ts";
import { MILLISECOND, SECOND } from "../../../sim/units.ts";
import { addProbe, bareNetwork, ofKind } from "../applications/probe.ts";
import { createWorld } from "../libraries/driver.ts";

/** A database that replies to functions immediately. These tests have no writes that block on a lock. */
function createDatabase(choose?: (options: number) => number) {
  const data = noData();
  const answer = (command: string, question: unknown) =>
    executeCommand(data, command as MongodbCommand, question, data.time);
  return createWorld({ stores: { db: answer }, ...(choose === undefined ? {} : { choose }) });
}

const ids = (document: Document | undefined) => (document?.ids ?? []) as readonly number[];
const LISTS = ["a", "b", "c"];
const prepare = () =>
  openMongodb("db").insert(
    "lists",
    LISTS.map((_id) => ({ _id, ids: [] })),
  );

describe("MongoDB", () => {
  test("finds documents by a unique field, and finds the newest documents", () => {
    const world = createDatabase();
    const users = [1, 2, 3].map((n) => ({ _id: `u${n}`, name: `n${n}`, age: n }));
    const found = world.run(
      (function* (): FunctionSteps<unknown> {
        const database = openMongodb("db");
        yield* database.insert("users", users, ["name"]);
        const before = yield* database.update("users", { name: "n2" }, { change: "add", path: "age", by: 5 });
        const after = yield* database.find("users", { _id: "u2" });
        const newest = yield* database.newest("users", 2);
        return [
          before?.age,
          after?.age,
          newest.map(({ _id }) => _id),
          yield* database.find("users", { name: "x" }),
        ];
      })(),
    );
    expect(found).toEqual([2, 7, ["u3", "u2"], undefined]);
    expect(() => world.run(openMongodb("db").insert("users", [{ _id: "u4", name: "n1" }], ["name"]))).toThrow(
      DuplicateKey,
    );
  });

  test("retries a transaction for 120 s, however many attempts that takes", () => {
    for (const [attemptSeconds, expected] of [
      [1, 120],
      [50, 3],
    ] as const) {
      let attempts = 0;
      const steps = mongodbTransaction("db", "t", function* () {
        yield* cpu(1);
        attempts++;
        throw new WriteConflict("conflict");
      });
      expect(() => {
        for (let step = steps.next(); !step.done;)
          step = steps.next(
            (step.value.op === "now" ? (7 + attempts * attemptSeconds) * SECOND : undefined) as never,
          );
      }).toThrow(WriteConflict);
      expect(attempts).toBe(expected);
    }
  });

  test("retries a conflicting transaction, with snapshot isolation that allows write skew", () => {
    const anomalies = new Set<string>();
    const change = fc.record({ read: fc.constantFrom(...LISTS), write: fc.constantFrom(...LISTS) });
    fc.assert(
      fc.property(
        fc.array(fc.array(change, { minLength: 1, maxLength: 3 }), { minLength: 2, maxLength: 5 }),
        fc.infiniteStream(fc.nat()),
        (clients, draws) => {
          const world = createDatabase((options) => draws.next().value % options);
          world.run(prepare());
          const committed: Transaction[] = [];
          let next = 1;
          clients.forEach((changes, process) => {
            world.begin(
              (function* () {
                const run = function* (session: ReturnType<typeof openMongodb>) {
                  const done: MicroOperation[] = [];
                  for (const { read, write } of changes) {
                    done.push(["r", read, [...ids(yield* session.find("lists", { _id: read }))]]);
                    const value = next++;
                    yield* session.update("lists", { _id: write }, { change: "push", path: "ids", value });
                    done.push(["append", write, value]);
                  }
                  return done;
                };
                const operations = yield* mongodbTransaction("db", process, run);
                committed.push({ process, outcome: "ok", invoked: 0, returned: 1, operations });
              })(),
            );
          });
          world.finish();
          const { verdict } = checkTransactions(committed, { consistencyModels: ["snapshot-isolation"] });
          expect(verdict).not.toBe("invalid");
          const serial = checkTransactions(committed, { consistencyModels: ["serializable"] });
          for (const { name, harmless } of serial.anomalies) if (!harmless) anomalies.add(name);
        },
      ),
      { numRuns: 300 },
    );
    expect([...anomalies]).toEqual(["G2-item"]);
  });
});

/** Sends these commands sequentially to a primary with secondaries. */
function ask(
  questions: readonly (readonly [MongodbCommand, unknown])[],
  secondaries: number,
  everyNanos: number,
) {
  const simulation = bareNetwork();
  const script = questions.map(([command, question], exchange) => ({
    atNanos: exchange * everyNanos,
    to: 1,
    message: {
      kind: "storeRequest" as const,
      exchange,
      connection: 0,
      command,
      units: 1,
      requestBytes: 64,
      replyBytes: 64,
      question,
    } as const,
  }));
  const asking = addProbe(simulation, "asking", { script });
  const copies = Array.from({ length: secondaries }, (_, i) => 2 + i);
  simulation.addProcess({ name: "db", role: "store", machine: mongodb, config: { secondaries: copies } });
  for (const each of copies)
    simulation.addProcess({
      name: `copy-${each}`,
      role: "store",
      machine: mongodbSecondary,
      config: undefined,
    });
  simulation.start();
  simulation.run(2 * SECOND);
  return { replies: ofKind(simulation, asking, "storeReply"), state: simulation.stateOf(1) as MongodbState };
}

const insert = ["insert", { collection: "a", documents: [{ _id: "1", n: 0 }] }] as const;
const add = (transaction?: string) =>
  [
    "findAndModify",
    {
      collection: "a",
      where: { _id: "1" },
      changes: [{ change: "add", path: "n", by: 1 }],
      ...(transaction === undefined ? {} : { transaction }),
    },
  ] as const;

describe("a replica set", () => {
  test("acknowledges a write and makes it visible only once a secondary has it", () => {
    const find = ["find", { collection: "a", where: { _id: "1" } }] as const;
    const alone = ask([insert, find], 0, 0);
    expect(alone.replies.map(({ value }) => value)).toEqual([
      { value: undefined },
      { value: { _id: "1", n: 0 } },
    ]);
    const copied = ask([insert, find, find], 2, MILLISECOND / 10);
    // The finds arrive before the insert has been replicated, and complete first.
    expect(copied.replies.map(({ exchange }) => exchange)).toEqual([1, 2, 0]);
    expect(copied.replies[0]!.value).toEqual({ value: undefined });
    expect([...copied.state.copied.values()]).toEqual([1, 1]);
  });

  test("blocks a write until the transaction that locked its document ends", () => {
    const commit = ["commit", { transaction: "t" }] as const;
    const { replies, state } = ask([insert, add("t"), add(), commit], 2, 10 * MILLISECOND);
    expect(replies.map(({ exchange }) => exchange)).toEqual([0, 1, 3, 2]);
    expect(replies.at(-1)!.value).toEqual({ value: { _id: "1", n: 1 } });
    expect([state.blocked, state.answered, state.data.locks.size]).toEqual([[], [], 0]);
  });
});
