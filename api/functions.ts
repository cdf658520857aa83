/**
 * `bokisim/functions`: the API for function code, which an application calls by name
 * (docs/guides/functions.md).
 */

import * as log from "../models/boki/client/log-api.ts";
import { byValue } from "../models/functions/by-value.ts";
import * as requests from "../models/functions/requests.ts";
import * as objects from "../models/libraries/objects/objects.ts";
import * as leases from "../models/libraries/queue/leases.ts";
import * as queue from "../models/libraries/queue/queue.ts";
import * as shards from "../models/libraries/queue/shards.ts";
import * as vacuuming from "../models/libraries/queue/vacuum.ts";
import * as mongodb from "../models/stores/mongodb-client.ts";
import { withYieldCheck } from "../models/system/user-code/missing-yield.ts";

export type { AsyncObjects, AsyncSnapshot, AsyncTransaction, Context } from "../models/async/context.ts";
export type { Flow, FlowWithStep } from "../models/async/flow.ts";
export type { AsyncWorkflow, Handler, WorkflowHandler } from "../models/async/handlers.ts";
export type { Duration } from "../models/async/timers.ts";
export { LogError, RequestError } from "../models/boki/client/log-api.ts";
export type { CallOf } from "../models/functions/call.ts";
export {
  type Arguments,
  again,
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
export type { WorkflowProgram } from "../models/libraries/workflows/workflow.ts";
export { defineFunctions, workflow } from "../models/public/define-functions.ts";
export type { Change, Document, Value } from "../models/stores/documents.ts";
export { DuplicateKey, type MongodbSession, WriteConflict } from "../models/stores/mongodb-client.ts";

/** Wraps operations that carry users' data. */
const withData = <Api extends object>(api: Api): Api => withYieldCheck(byValue(api));

/** The requests of function code. Call each with `yield*`. */
export const { append, checkTail, readNext, readNextBlock, readPrev, setAuxData } = withData(log);
export const { choose, measured, now, sample, sleep, trim, work } = withYieldCheck(log);
export const { ask, call, callAsync } = withData(requests);
export const { all, cpu, publish, store } = withYieldCheck(requests);
export const { openObjects } = withData(objects);
export const { pop, popWaiting, push } = withData(queue);
export const { confirm, takeLeased, vacuumLeased } = withData(leases);
export const { openQueue, popFrom, pushTo } = withData(shards);
export const { trimBook, vacuum } = withYieldCheck(vacuuming);
export const { mongodbTransaction, openMongodb } = withData(mongodb);
