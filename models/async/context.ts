/** The operations that an async function receives: those of `bokisim/functions`, with promises for generators. */

import * as log from "../boki/client/log-api.ts";
import { byValue } from "../functions/by-value.ts";
import type { FunctionSteps } from "../functions/requests.ts";
import * as requests from "../functions/requests.ts";
import { type Objects, openObjects, type Snapshot, type Transaction } from "../libraries/objects/objects.ts";
import { confirm, takeLeased, vacuumLeased } from "../libraries/queue/leases.ts";
import { pop, popWaiting, push } from "../libraries/queue/queue.ts";
import { openQueue, popFrom, pushTo } from "../libraries/queue/shards.ts";
import { trimBook, vacuum } from "../libraries/queue/vacuum.ts";
import { type MongodbSession, mongodbTransaction, openMongodb } from "../stores/mongodb-client.ts";
import { withYieldCheck } from "../system/user-code/missing-yield.ts";
import type { Activation } from "./activation.ts";
import { promised } from "./promised.ts";
import { type Duration, nanosIn } from "./timers.ts";

/** Stored data has no static type. `any` lets code use it as it would use the result of `JSON.parse`. */
// biome-ignore lint/suspicious/noExplicitAny: see above.
export type Data = any;

type LogOperations = Pick<
  typeof log,
  "append" | "setAuxData" | "trim" | "now" | "sample" | "work" | "measured"
>;
type Reads = Pick<typeof log, "readNext" | "readPrev" | "readNextBlock" | "checkTail">;
type Requests = Pick<typeof requests, "callAsync" | "cpu" | "publish" | "store">;

interface QueueOperations {
  push: typeof push;
  pop: typeof pop;
  popWaiting: typeof popWaiting;
  takeLeased: typeof takeLeased;
  confirm: typeof confirm;
  openQueue: typeof openQueue;
  pushTo: typeof pushTo;
  popFrom: typeof popFrom;
  vacuum: typeof vacuum;
  vacuumLeased: typeof vacuumLeased;
  trimBook: typeof trimBook;
}

/** Gives the `value` of every log record in a result the type `Data`. */
type WithData<Value> = Value extends log.LogEntry
  ? log.LogEntry & { readonly record: { readonly value: Data } }
  : Value extends number
    ? Value
    : Value extends object
      ? { [Name in keyof Value]: WithData<Value[Name]> }
      : Value;

/** An API whose generators return promises instead. */
export type Promised<Api> = {
  readonly [Name in keyof Api]: Api[Name] extends (...given: infer Given) => FunctionSteps<infer Value>
    ? (...given: Given) => Promise<WithData<Value>>
    : Api[Name];
};

/** A BokiStore snapshot in an async function. */
export interface AsyncSnapshot {
  /** Returns an object's document, or the value at `path` in it. An object that was never written is `{}`. */
  get<Value = Data>(object: string, path?: string): Promise<Value>;
}

/** A BokiStore transaction in an async function. */
export interface AsyncTransaction extends AsyncSnapshot, Promised<Omit<Transaction, keyof Snapshot>> {}

/** BokiStore in an async function. */
export interface AsyncObjects extends AsyncSnapshot, Promised<Pick<Objects, "load">> {
  refresh<Value = Data>(object: string): Promise<Value>;
  write(...given: Parameters<Objects["write"]>): Promise<Data[]>;
  snapshot(): Promise<AsyncSnapshot>;
  begin(): Promise<AsyncTransaction>;
}

/**
 * The first parameter of an async function. Its methods return promises and can be destructured. Except for
 * `sleep`, they take the same arguments as the generators of `bokisim/functions`.
 */
export interface Context extends Promised<LogOperations & Reads & Requests & QueueOperations> {
  /** BokiStore. It reads each object once in a call, unless you `refresh` it. */
  readonly objects: AsyncObjects;
  /** Calls another function and returns its result. */
  call<Value = Data>(name: string, input?: unknown, inputBytes?: number): Promise<Value>;
  /** Sends a command to a store whose data is simulated, and returns the reply. */
  ask<Value = Data>(...given: Parameters<typeof requests.ask>): Promise<Value>;
  sleep(duration: Duration): Promise<void>;
  openObjects(...given: Parameters<typeof openObjects>): AsyncObjects;
  openMongodb(store: string): Promised<MongodbSession>;
  mongodbTransaction<Value>(
    store: string,
    name: string | number,
    body: (transaction: Promised<MongodbSession>) => Promise<Value>,
  ): Promise<Value>;
}

const {
  append,
  readNext,
  readPrev,
  readNextBlock,
  checkTail,
  setAuxData,
  trim,
  now,
  sample,
  work,
  measured,
} = log;
const { call, callAsync, ask, cpu, publish, store } = requests;

const OPERATIONS = withYieldCheck({
  ...byValue({ append, readNext, readPrev, readNextBlock, checkTail, setAuxData, call, callAsync, ask }),
  ...byValue({ push, pop, popWaiting, takeLeased, confirm, openQueue, pushTo, popFrom, vacuumLeased }),
  ...byValue({ openObjects, openMongodb }),
  mongodbTransaction: (...[name, id, body]: Parameters<typeof mongodbTransaction>) =>
    mongodbTransaction(name, id, (session) => body(withYieldCheck(byValue(session), "mongodbTransaction."))),
  trim,
  now,
  sample,
  work,
  measured,
  cpu,
  publish,
  store,
  vacuum,
  trimBook,
  sleep: (duration: Duration) => log.sleep(nanosIn(duration, "sleep(...)")),
});

export function contextOf(activation: Activation): Context {
  const context = promised<Omit<Context, "objects">>(activation, OPERATIONS);
  let objects: AsyncObjects | undefined;
  return {
    ...context,
    get objects() {
      return (objects ??= context.openObjects());
    },
  };
}
