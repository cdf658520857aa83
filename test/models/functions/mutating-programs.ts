/**
 * Generated programs that change their values before and after every operation, and two ways to run them: as
 * function code, and on a reference that keeps every value as JSON text.
 */

import fc from "fast-check";
import * as api from "../../../api/functions.ts";

type Data = { n: number; list: number[]; child?: Data };

export const PLAIN_PLACES = [
  "log",
  "queue",
  "leased",
  "object",
  "transaction",
  "loaded",
  "dynamo",
  "mongo",
  "session",
] as const;
export const WORKFLOW_PLACES = ["write", "change", "deferred", "swap"] as const;
type Place = (typeof PLAIN_PLACES)[number] | (typeof WORKFLOW_PLACES)[number];

export type Instruction =
  /** Changes a variable in place, at some depth. */
  | { op: "change"; of: number; depth: number }
  /** Makes a new object that refers to another variable's list twice. */
  | { op: "alias"; of: number; from: number }
  /** `between` changes the value after the operation was created and before it runs. */
  | { op: "put"; of: number; place: Place; between: boolean }
  /** Reads one of the values that were put before. */
  | { op: "get"; of: number; which: number }
  /** The callee changes its input and returns it. */
  | { op: "call"; of: number; from: number; isConcurrent: boolean }
  /** Starts a new round with the variables as its state. A workflow ignores it. */
  | { op: "again" };

const variable = fc.nat(2);
const change = fc.record({ op: fc.constant("change"), of: variable, depth: fc.nat(2) });

export const programOn = (places: readonly Place[]) =>
  fc.array(
    fc.oneof(
      { weight: 4, arbitrary: change },
      fc.record({ op: fc.constant("alias"), of: variable, from: variable }),
      {
        weight: 3,
        arbitrary: fc.record({
          op: fc.constant("put"),
          of: variable,
          place: fc.constantFrom(...places),
          between: fc.boolean(),
        }),
      },
      { weight: 4, arbitrary: fc.record({ op: fc.constant("get"), of: variable, which: fc.nat(9) }) },
      fc.record({ op: fc.constant("call"), of: variable, from: variable, isConcurrent: fc.boolean() }),
      fc.record({ op: fc.constant("again") }),
    ),
    { minLength: 12, maxLength: 30, size: "max" },
  ) as fc.Arbitrary<Instruction[]>;

const initial = (): Data[] => [0, 1, 2].map((n) => ({ n, list: [], child: { n, list: [n] } }));

function changed(value: Data, depth: number): Data {
  let target = value;
  for (let i = 0; i < depth; i++) target = target.child ?? target;
  target.list.push(target.n++);
  return value;
}

function runLocally(instruction: Instruction, variables: Data[]): void {
  if (instruction.op === "change") changed(variables[instruction.of]!, instruction.depth);
  if (instruction.op !== "alias") return;
  const { list } = variables[instruction.from]!;
  variables[instruction.of] = { n: 0, list, child: { n: 0, list } };
}

/** Returns the variables as JSON after each instruction. */
export function referenceTrace(program: readonly Instruction[], isWorkflow: boolean): string[] {
  const sent = <Value>(value: Value): Value => JSON.parse(JSON.stringify(value));
  let variables = initial();
  const stored: string[] = [];
  return program.map((each) => {
    runLocally(each, variables);
    if (each.op === "put") stored.push(JSON.stringify(variables[each.of]));
    if (each.op === "put" && each.between) changed(variables[each.of]!, 0);
    if (each.op === "get" && stored.length > 0)
      variables[each.of] = JSON.parse(stored[each.which % stored.length]!);
    if (each.op === "call") variables[each.of] = sent(changed(sent(variables[each.from]!), 1));
    if (each.op === "again" && !isWorkflow) variables = sent(variables);
    return JSON.stringify(variables);
  });
}

type Steps<Value = unknown> = api.FunctionSteps<Value>;
/** `put` creates its operation immediately. `key` is a log tag, and unique to one value. */
type Medium = { put(key: number, value: Data): Steps; get(key: number): Steps };

function* afterwards(steps: Steps, then: (result: never) => Steps): Steps {
  return yield* then((yield* steps) as never);
}

function* picked<Value>(steps: Steps<Value>, pick: (result: Value) => unknown): Steps {
  return pick(yield* steps);
}

const fieldIn = (item: unknown) => (item as { value: Data }).value;

function plainMedia(using: typeof api): Record<(typeof PLAIN_PLACES)[number], Medium> {
  const objects = using.openObjects();
  const mongo = using.openMongodb("documents");
  const set = (value: Data) => ({ change: "set", path: "value", value }) as const;
  const fromObject = (key: number) => objects.get(`${key}`, "value");
  const tagsOf = (key: number) => using.shardTags(key, 0);
  const fromQueue = (key: number) =>
    picked(using.readNext(tagsOf(key).pushes, 0), (found) => found!.record.value);
  // The first read takes the message, and later ones find it in the log.
  const taking = (take: (key: number) => Steps): Medium => ({
    put: (key, value) => using.push(tagsOf(key), 10, value),
    *get(key) {
      return (yield* take(key)) ?? (yield* fromQueue(key));
    },
  });
  return {
    log: {
      put: (key, value) =>
        afterwards(using.append([key], 10, value), function* (seqnum: number) {
          const { record } = (yield* using.readPrev(key, seqnum))!;
          const written = using.setAuxData(seqnum, { data: 1, sizeBytes: 10, value: record.value });
          changed(record.value as Data, 1);
          yield* written;
        }),
      get: (key) => picked(using.checkTail(key), (found) => found!.aux?.value ?? found!.record.value),
    },
    queue: taking((key) =>
      picked(using.pop(tagsOf(key), using.UNSEEN), ({ popped }) => popped?.record.value),
    ),
    leased: taking((key) =>
      picked(using.takeLeased(tagsOf(key), using.NOTHING_LEASED), ({ taken }) => taken?.entry.record.value),
    ),
    object: { put: (key, value) => objects.write(`${key}`, set(value)), get: fromObject },
    loaded: { put: (key, value) => objects.load({ [key]: { value } }), get: fromObject },
    transaction: {
      put(key, value) {
        const own = structuredClone(value);
        return afterwards(objects.begin(), (transaction: api.Transaction) => {
          transaction.write(`${key}`, set(own));
          changed(own, 1);
          return transaction.commit();
        });
      },
      get: (key) =>
        afterwards(objects.snapshot(), (snapshot: api.Snapshot) => snapshot.get(`${key}`, "value")),
    },
    dynamo: {
      put: (key, value) => using.ask("tables", "update", { table: "t", key: `${key}`, set: { value } }),
      get: (key) => picked(using.ask("tables", "get", { table: "t", key: `${key}` }), fieldIn),
    },
    mongo: {
      put: (key, value) => mongo.insert("c", [{ _id: key, value }]),
      get: (key) => picked(mongo.find("c", { _id: key }), (found) => found!.value),
    },
    session: {
      put(key, value) {
        const own = structuredClone(value);
        return using.mongodbTransaction("documents", key, function* (session) {
          yield* session.insert("c", [{ _id: key, value: own }]);
          changed(own, 1);
          changed((yield* session.find("c", { _id: key }))!.value as Data, 1);
        });
      },
      get: (key) => picked(mongo.find("c", { _id: key }), (found) => found!.value),
    },
  };
}

function workflowMedia(flow: api.Workflow): Record<(typeof WORKFLOW_PLACES)[number], Medium> {
  const keyOf = (key: number) => `${flow.id}.${key}`;
  const get = (key: number) => flow.read("t", keyOf(key));
  return {
    write: { put: (key, value) => flow.write("t", keyOf(key), value), get },
    change: {
      put: (key, value) => flow.change("t", keyOf(key), { set: { value } }),
      get: (key) => picked(get(key), fieldIn),
    },
    deferred: {
      put(key, value) {
        const own = structuredClone(value);
        return flow.transaction(function* () {
          yield* flow.write("t", keyOf(key), own);
          changed(own, 1);
        });
      },
      get,
    },
    swap: {
      put(key, value) {
        const swap = flow.write("t", keyOf(key), value, { is: "equal", value: { old: [key] } });
        return afterwards(flow.write("t", keyOf(key), { old: [key] }), () => swap);
      },
      get,
    },
  };
}

/** The state that a program passes to `again` for its next round. */
interface Progress {
  next: number;
  firstKey: number;
  variables: Data[];
  places: Place[];
}

interface Surroundings {
  media: Partial<Record<Place, Medium>>;
  call(value: Data, isConcurrent: boolean): Steps;
  isWorkflow: boolean;
}

/** Throws at the first difference from the reference. Returns early at `again`. */
function* interpret(
  program: readonly Instruction[],
  progress: Progress,
  { media, call, isWorkflow }: Surroundings,
): Steps<void> {
  const expected = referenceTrace(program, isWorkflow);
  const { variables, places, firstKey } = progress;
  // A queue needs three tags.
  const keyOf = (index: number) => firstKey + 3 * index;
  while (progress.next < program.length) {
    const index = progress.next++;
    const each = program[index]!;
    runLocally(each, variables);
    if (each.op === "put") {
      const steps = media[each.place]!.put(keyOf(places.push(each.place) - 1), variables[each.of]!);
      if (each.between) changed(variables[each.of]!, 0);
      yield* steps;
    }
    if (each.op === "get" && places.length > 0) {
      const which = each.which % places.length;
      variables[each.of] = (yield* media[places[which]!]!.get(keyOf(which))) as Data;
    }
    if (each.op === "call")
      variables[each.of] = (yield* call(variables[each.from]!, each.isConcurrent)) as Data;
    if (JSON.stringify(variables) !== expected[index])
      throw new Error(`instruction ${index} gives ${JSON.stringify(variables)}, not ${expected[index]}`);
    if (each.op === "again" && !isWorkflow) return;
  }
}

/** `using` replaces the API, so that a test can plant a bug. */
export const functionsFor = (
  plain: readonly Instruction[],
  inWorkflow: readonly Instruction[],
  using = api,
) =>
  api.defineFunctions({
    plain: {
      description: "Runs the generated program.",
      *run(_, { value }) {
        const progress = (value as Progress | undefined) ?? {
          next: 0,
          firstKey: 100 * (1 + (yield* api.choose(2 ** 30))),
          variables: initial(),
          places: [],
        };
        yield* interpret(plain, progress, {
          media: plainMedia(using),
          call: (input, isConcurrent) =>
            isConcurrent
              ? picked(
                  api.all([using.call("Callee.Plain", input), using.call("Callee.Plain", input)]),
                  ([, last]) => last,
                )
              : using.call("Callee.Plain", input),
          isWorkflow: false,
        });
        return progress.next < plain.length ? api.again(progress) : undefined;
      },
    },
    plainCallee: {
      description: "Changes its input and returns it.",
      *run(_, { value }) {
        changed(value as Data, 1);
        yield* api.sleep(1_000);
        return value;
      },
    },
    inWorkflow: api.workflow({
      description: "Runs the generated program as a workflow.",
      run: (flow) =>
        interpret(
          inWorkflow,
          { next: 0, firstKey: 0, variables: initial(), places: [] },
          {
            media: workflowMedia(flow),
            call: (input, isConcurrent) =>
              isConcurrent
                ? picked(
                    flow.callAll([
                      ["Callee.Flow", input],
                      ["Callee.Flow", input],
                    ]),
                    ([, last]) => last,
                  )
                : flow.call("Callee.Flow", input),
            isWorkflow: true,
          },
        ),
    }),
    workflowCallee: api.workflow({
      description: "Changes its input and returns it.",
      *run(flow, _, input) {
        changed(input as Data, 1);
        yield* flow.read("t", "nothing");
        return input;
      },
    }),
  }).functions;
