/** Queues on a log that replies immediately, with randomly interleaved clients. */

import fc from "fast-check";
import { describe, expect, test } from "vitest";
import type {
  LogEntry,
  LogRequest,
  LogResult,
  RequestResult,
} from "../../../../models/boki/client/log-api.ts";
import { join, logspaceId, type Seqnum } from "../../../../models/boki/protocol/identifiers.ts";
import type { AuxData, LogRecord } from "../../../../models/boki/protocol/messages.ts";
import { pop, push, type QueueView, UNSEEN } from "../../../../models/libraries/queue/queue.ts";

type Steps<Result> = Generator<LogRequest, Result, RequestResult>;

const START = join(logspaceId(0, 1), 0);
const TAGS = { queue: 1, pushes: 2 };
/** Another queue in the same log. */
const OTHERS = { queue: 3, pushes: 4 };

/**
 * An in-memory log. `keepsAux` decides for each read whether it finds aux data, which may be lost at any
 * time.
 */
function createLog(keepsAux: () => boolean = () => true) {
  const records: LogRecord[] = [];
  const aux = new Map<Seqnum, AuxData>();
  const asked: LogRequest["op"][] = [];
  const decoded: number[] = [];
  function answer(request: LogRequest): LogResult {
    asked.push(request.op);
    const nothing = { seqnum: 0, record: undefined, aux: undefined };
    switch (request.op) {
      case "append": {
        const { tags, dataBytes, value } = request;
        records.push({ localid: records.length, logBook: 1, tags, dataBytes, data: 0, value });
        return { ...nothing, outcome: "ok", seqnum: START + records.length - 1 };
      }
      case "setAuxData":
        aux.set(request.seqnum, request.aux);
        return { ...nothing, outcome: "ok" };
      case "readNext":
      case "readPrev": {
        const { op, tag, seqnum } = request;
        const fits = ({ tags }: LogRecord, at: number) =>
          tags.includes(tag) && (op === "readNext" ? START + at >= seqnum : START + at <= seqnum);
        const at = op === "readNext" ? records.findIndex(fits) : records.findLastIndex(fits);
        if (at < 0) return { ...nothing, outcome: "empty" };
        const found = START + at;
        const its = keepsAux() ? aux.get(found) : undefined;
        return { outcome: "ok", seqnum: found, record: records[at]!, aux: its };
      }
      case "work":
        decoded.push(request.amount);
        return { ...nothing, outcome: "ok" };
      default:
        throw new Error(`a queue does not need ${request.op}`);
    }
  }
  function run<Result>(steps: Steps<Result>): Result {
    let step = steps.next();
    while (step.done !== true) step = steps.next(answer(step.value));
    return step.value;
  }
  return { answer, run, asked, decoded };
}

function countsOf(asked: readonly string[]): number[] {
  return ["append", "readPrev", "readNext", "setAuxData"].map(
    (op) => asked.filter((each) => each === op).length,
  );
}

describe("a single consumer", () => {
  test("pops messages in FIFO order, and nothing from an empty queue", () => {
    const { run } = createLog();
    for (const data of [1, 2, 3]) run(push(TAGS, 100, data));
    run(push(OTHERS, 100, 9));
    let view: QueueView = UNSEEN;
    const taken = [1, 2, 3, 4, 5].map(() => {
      const { view: next, popped } = run(pop(TAGS, view));
      view = next;
      return popped?.record.value;
    });
    expect(taken).toEqual([1, 2, 3, undefined, undefined]);
  });

  test("issues as many log operations as the released library", () => {
    const { run, asked } = createLog();
    let view: QueueView = UNSEEN;
    const popOnce = () => {
      asked.length = 0;
      view = run(pop(TAGS, view)).view;
      return countsOf(asked);
    };
    for (let data = 0; data < 3; data++) run(push(TAGS, 100, data));
    popOnce();
    popOnce();
    run(push(TAGS, 100, 3));
    popOnce();
    // One push since the last pop.
    run(push(TAGS, 100, 4));
    expect(popOnce()).toEqual([1, 3, 2, 2]);
    // No push since the last pop, so this one takes from the backlog.
    expect(popOnce()).toEqual([1, 2, 2, 1]);
    // Drained: one wasted pop, one sync that applies it, then syncs that find nothing new.
    expect(popOnce()).toEqual([1, 2, 1, 1]);
    expect(popOnce()).toEqual([0, 2, 0, 1]);
    expect(popOnce()).toEqual([0, 1, 0, 0]);
  });

  test("decodes a message when replaying it and when popping it, and decodes nothing while idle", () => {
    const { run, decoded } = createLog();
    run(push(TAGS, 1_000, 1));
    let { view } = run(pop(TAGS, UNSEEN));
    // The second time, the record also has the queue's state as aux data.
    expect(decoded).toEqual([1_000, 1_050]);
    for (let i = 0; i < 2; i++) ({ view } = run(pop(TAGS, view)));
    decoded.length = 0;
    run(pop(TAGS, view));
    expect(decoded).toEqual([]);
  });
});

test("each message goes to one pop, in log order, with any consumers and any loss of aux data", () => {
  fc.assert(
    fc.property(
      fc.integer({ min: 1, max: 4 }),
      fc.array(fc.nat(5), { minLength: 50, maxLength: 400 }),
      fc.infiniteStream(fc.boolean()),
      (consumers, turns, kept) => {
        const { answer, run } = createLog(() => kept.next().value as boolean);
        const taken: { readonly by: Seqnum; readonly entry: LogEntry }[] = [];
        let pushed = 0;
        let own = new Array<Seqnum>(consumers).fill(0);
        const views = new Array<QueueView>(consumers).fill(UNSEEN);
        const pops = views.map((view) => pop(TAGS, view));
        const results = new Array<LogResult | undefined>(consumers).fill(undefined);
        const go = (consumer: number): boolean => {
          const step =
            results[consumer] === undefined
              ? pops[consumer]!.next()
              : pops[consumer]!.next(results[consumer]!);
          if (step.done !== true) {
            results[consumer] = answer(step.value);
            if (step.value.op === "append") own = own.with(consumer, results[consumer]!.seqnum);
            return false;
          }
          const { view, popped } = step.value;
          if (popped !== undefined) taken.push({ by: own[consumer]!, entry: popped });
          views[consumer] = view;
          pops[consumer] = pop(TAGS, view);
          results[consumer] = undefined;
          return popped === undefined;
        };
        for (const turn of turns) {
          if (turn < consumers) go(turn);
          else run(push(TAGS, 100, ++pushed));
        }
        // Finish the pops in progress, then drain the queue. A pop that returns nothing has read to the end
        // of the log.
        for (let consumer = 0; consumer < consumers; consumer++)
          while (results[consumer] !== undefined) go(consumer);
        for (let empty = 0; empty < 2;) if (go(0)) empty++;
        const inOrder = taken.toSorted((a, b) => a.by - b.by).map(({ entry }) => entry.record.value);
        expect(inOrder).toEqual(Array.from({ length: pushed }, (_, i) => i + 1));
      },
    ),
  );
});
