/**
 * `bokisim/functions`: the API for function code, which an application calls by name
 * (docs/guides/functions.md).
 */

import * as log from "../models/boki/client/log-api.ts";
import * as requests from "../models/functions/requests.ts";
import * as objects from "../models/libraries/objects/objects.ts";
import * as leases from "../models/libraries/queue/leases.ts";
import * as queue from "../models/libraries/queue/queue.ts";
import * as shards from "../models/libraries/queue/shards.ts";
import * as vacuuming from "../models/libraries/queue/vacuum.ts";
import * as mongodb from "../models/stores/mongodb-client.ts";
import { withYieldCheck } from "../models/system/user-code/missing-yield.ts";

export { LogError, RequestError } from "../models/boki/client/log-api.ts";
export type { CallOf } from "../models/functions/call.ts";
export {
  type Arguments,
  again,
  defineFunctions,
  type FunctionProgram,
} from "../models/functions/functions.ts";
export type { FunctionSteps, StoreRequest } from "../models/functions/requests.ts";
export type { Objects, Snapshot, Transaction } from "../models/libraries/objects/objects.ts";
export { type LeasedView, NOTHING_LEASED, type Taken } from "../models/libraries/queue/leases.ts";
export { type Popped, type QueueView, UNSEEN } from "../models/libraries/queue/queue.ts";
export type { QueueTags } from "../models/libraries/queue/replay.ts";
export { type PoppedFrom, type ShardedQueue, shardTags } from "../models/libraries/queue/shards.ts";
export type { VacuumOptions } from "../models/libraries/queue/vacuum.ts";
export type { ItemChange, Key, OnlyIf, Workflow } from "../models/libraries/workflows/api.ts";
export { TransactionAborted } from "../models/libraries/workflows/invocation.ts";
export { type WorkflowProgram, workflow } from "../models/libraries/workflows/workflow.ts";
export type { Change, Document, Value } from "../models/stores/documents.ts";
export { DuplicateKey, type MongodbSession, WriteConflict } from "../models/stores/mongodb-client.ts";

/** The requests of function code. Call each with `yield*`. */
export const {
  append,
  checkTail,
  choose,
  measured,
  now,
  readNext,
  readNextBlock,
  readPrev,
  sample,
  setAuxData,
  sleep,
  trim,
  work,
} = withYieldCheck(log);
export const { all, ask, call, callAsync, cpu, publish, store } = withYieldCheck(requests);
export const { openObjects } = withYieldCheck(objects);
export const { pop, popWaiting, push } = withYieldCheck(queue);
export const { confirm, takeLeased, vacuumLeased } = withYieldCheck(leases);
export const { openQueue, popFrom, pushTo } = withYieldCheck(shards);
export const { trimBook, vacuum } = withYieldCheck(vacuuming);
export const { mongodbTransaction, openMongodb } = withYieldCheck(mongodb);
