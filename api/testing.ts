/**
 * `bokisim/testing`: tests your own functions on a simulated Nightcore and Boki cluster, with a fault at each of
 * their operations (docs/guides/testing.md).
 */

export type { AsyncObjects, AsyncSnapshot, AsyncTransaction, Context } from "../models/async/context.ts";
export type { Flow, FlowWithStep } from "../models/async/flow.ts";
export type { AsyncWorkflow, Handler, WorkflowHandler } from "../models/async/handlers.ts";
export type { Duration } from "../models/async/timers.ts";
export { LogError, RequestError } from "../models/boki/client/log-api.ts";
export { NOTHING_LEASED } from "../models/libraries/queue/leases.ts";
export { UNSEEN } from "../models/libraries/queue/queue.ts";
export { shardTags } from "../models/libraries/queue/shards.ts";
export { TransactionAborted } from "../models/libraries/workflows/invocation.ts";
export { workflow } from "../models/public/define-functions.ts";
export { checkEveryFault, runOnce } from "./testing/check.ts";
export { external } from "./testing/fakes/external.ts";
export type {
  CallRecord,
  CheckOptions,
  Cluster,
  Coverage,
  ExternalOptions,
  InjectedFault,
  SearchOptions,
  StoredRecord,
  TestFunctions,
  TestOptions,
} from "./testing/types.ts";
