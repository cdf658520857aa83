/**
 * Injects the faults that the run's `OperationMonitor` places at a program's requests, and reports the program's
 * start and end to its trace. This happens in the worker, where each request passes once, even if the program is
 * replayed.
 */

import type { Nanos } from "../../sim/units.ts";
import { type LogResult, OperationError, type Reply, type RequestResult } from "../boki/client/log-api.ts";
import type { RunArguments } from "../functions/functions.ts";
import type { FunctionRequest } from "../functions/requests.ts";
import {
  type ExternalRequest,
  type ExternalTarget,
  serviceOf,
  type TestRequest,
} from "../functions/test-requests.ts";
import { COLLECT_PROGRAM } from "../libraries/collection/round.ts";
import { invocationIn, type WorkflowReply } from "../libraries/workflows/invocation.ts";
import { isMadeUp } from "../libraries/workflows/items.ts";
import { type OperationFault, STALL_NANOS, TIMEOUT_NANOS } from "../system/operations/faults.ts";
import type { MonitoredCall, OperationMonitor } from "../system/operations/monitor.ts";
import { showValue } from "../system/operations/show-value.ts";
import { type Outcome, showOutcome, type TracedCall, whileTracing } from "../system/operations/trace.ts";
import { NO_TASK } from "./execution-host.ts";
import { issueRequest, type ProgramSite } from "./program-requests.ts";
import type { CodeEffects, PendingFault } from "./tasks.ts";

/** Log operations read `outcome`, and all other requests `failed`. */
const TIMED_OUT: LogResult & Reply = {
  outcome: "timedOut",
  seqnum: 0,
  record: undefined,
  aux: undefined,
  output: { failure: "timeout" },
  failed: true,
};

/** The requests that leave the process, and whether they can change anything that matters. */
const REMOTE: Partial<Record<FunctionRequest["op"] | "external", boolean>> = {
  external: true,
  append: true,
  trim: true,
  invoke: true,
  store: true,
  publish: true,
  readNext: false,
  readPrev: false,
  checkTail: false,
  readNextBlock: false,
  setAuxData: false,
};
const STORE_READS: ReadonlySet<string> = new Set(["get", "query", "scan", "find"]);

export const isRemote = (request: FunctionRequest): boolean => REMOTE[request?.op] !== undefined;

function describe(request: FunctionRequest | TestRequest): string {
  if (request.op === "external") return request.name;
  if (request.op === "invoke") return `call of ${request.input.program}`;
  return request.op === "store" ? `store ${request.command}` : request.op;
}

function isBookkeeping(request: FunctionRequest, { trace }: OperationMonitor): boolean {
  if (request.op === "store") return isMadeUp(String((request.question as { table?: unknown })?.table));
  return request.op === "append" && /^flow\.|\.begin$|^$/.test(trace?.owners.get(request)?.name ?? "");
}

const monitorOf = <Context>({ out }: ProgramSite<Context>): OperationMonitor =>
  out.interceptor as OperationMonitor;

const callOf = <Context>({ execution, task }: ProgramSite<Context>): MonitoredCall | undefined =>
  execution.tasks[task]!.program!.monitored;

const tracedOf = <Context>(place: ProgramSite<Context>): TracedCall | undefined =>
  monitorOf(place).trace?.callOf(callOf(place)!);

export function beginMonitored<Context>(
  place: ProgramSite<Context>,
  { given, value, request }: RunArguments,
): void {
  const { execution, task, step } = place;
  // A fault in the restarter or a collector would only postpone its work to its next round.
  if (step.program === "workflow.restart" || step.program === COLLECT_PROGRAM) return;
  const method = step.method || step.program;
  const call = monitorOf(place).nextCall(method);
  execution.tasks[task]!.program!.monitored = { method, call, operation: 0 };
  const traced = monitorOf(place).trace?.begin(method, call, request);
  if (traced === undefined) return;
  traced.process = place.out.self;
  traced.latest = callOf(place);
  traced.note(() => {
    const { input = undefined, part = undefined } = invocationIn(value) ?? { input: value };
    if (part !== undefined && part.task !== "run") return `starts, to ${part.task} its part of a transaction`;
    const shown = input === undefined && Object.keys(given).length > 0 ? given : input;
    return shown === undefined ? "starts" : `starts with ${showValue(shown)}`;
  });
}

/** Runs the program's code up to its next request. */
export const stepMonitored = <Context, Value>(place: ProgramSite<Context>, step: () => Value): Value =>
  whileTracing(tracedOf(place), step);

export function endMonitored<Context>(place: ProgramSite<Context>, outcome: Outcome): void {
  if ("error" in outcome) monitorOf(place).failures++;
  const traced = tracedOf(place);
  if (traced === undefined) return;
  traced.end("error" in outcome && outcome.error instanceof OperationError ? "died" : "completed");
  traced.hasReturned = "value" in outcome;
  if (traced.status === "died") monitorOf(place).test?.onDeath();
  traced.note(() => {
    if ("error" in outcome) return showOutcome(outcome);
    const isReply = invocationIn(place.execution.value)?.caller !== undefined;
    const { value, error, aborted } = (isReply ? outcome.value : outcome) as Partial<WorkflowReply>;
    if (error !== undefined || aborted)
      return aborted ? "aborts the transaction" : `throws RequestError: ${error}`;
    return value === undefined ? "returns" : `returns ${showValue(value)}`;
  });
}

/** See `IssuedRequest.isContinuation`. It must see every request of the call. */
function continues<Context>(place: ProgramSite<Context>, request: FunctionRequest): boolean {
  const traced = isRemote(request) || request?.op === "now" ? tracedOf(place) : undefined;
  if (traced === undefined) return false;
  const before = traced.lastOwner;
  const owner = request.op === "now" ? undefined : monitorOf(place).trace!.owners.get(request);
  traced.lastOwner = owner;
  // The calls of `callAll` are concurrent, and the user's code runs between the requests of a MongoDB transaction.
  return (
    owner !== undefined && owner === before && request.op !== "invoke" && owner.name !== "mongodbTransaction"
  );
}

/** Like `issueRequest`, with the fault or the delay that the monitor gives this request. */
export function issueMonitored<Context>(
  place: ProgramSite<Context>,
  task: number,
  request: FunctionRequest,
): RequestResult | undefined {
  const call = callOf(place);
  if (call === undefined) return issueRequest(place, task, request);
  const isContinuation = continues(place, request);
  if (!isRemote(request)) return issueRequest(place, task, request);
  if (call.hasCrashed) return void ifExternal(request)?.drop();
  const service = serviceOf(request);
  const downNanos = service === undefined ? undefined : monitorOf(place).test?.timeoutOf(service);
  if (downNanos !== undefined) {
    ifExternal(request)?.drop();
    return hold(place, task, downNanos, { next: "deliver", result: TIMED_OUT });
  }
  const { isIndirect, isOrdered } = request as Partial<ExternalTarget>;
  const fault = monitorOf(place).faultAt({
    service,
    isIndirect,
    isOrdered,
    method: call.method,
    call: call.call,
    operation: ++call.operation,
    description: describe(request),
    hasEffect: request.op === "store" ? !STORE_READS.has(request.command) : REMOTE[request.op]!,
    isBookkeeping: isBookkeeping(request, monitorOf(place)),
    isContinuation,
    isCall: request.op === "invoke",
    within: monitorOf(place).trace?.owners.get(request)?.name,
    atNanos: monitorOf(place).nowNanos,
  });
  const lag = monitorOf(place).lagAt(call);
  if (lag !== undefined) monitorOf(place).inject(lag, describe(request), request, place.out.self);
  const issue: PendingFault = { next: "issue", request };
  if (fault === undefined) {
    const nanos = monitorOf(place).delay(call);
    return nanos === 0 ? issueRequest(place, task, request) : hold(place, task, nanos, issue);
  }
  if (fault.when === "before" && fault.kind !== "duplicate")
    return inject(place, task, fault, request, issue);
  place.execution.tasks[task]!.pendingFault = { next: "inject", request, fault };
  return issueRequest(place, task, request);
}

/** Predicts which requests `issueMonitored` will not drop, if a call issues them together now. */
export function survivingRequests(
  monitor: OperationMonitor,
  { latest }: TracedCall,
  requests: readonly FunctionRequest[],
): ReadonlySet<object> {
  const surviving = new Set<object>();
  const down = new Set<string | undefined>();
  let { operation } = latest!;
  for (const request of requests.filter(isRemote)) {
    const service = serviceOf(request);
    if (service !== undefined && (down.has(service) || monitor.test?.isDown(service))) continue;
    const fault = monitor.plannedAt({ ...latest!, operation: ++operation });
    const kind = fault?.when === "before" ? fault.kind : undefined;
    if (kind === "crash" || kind === "engine") break;
    if (kind === "outage") down.add(service);
    else if (kind !== "timeout") surviving.add(request);
  }
  return surviving;
}

/** Returns the result that the program gets in place of the one that has arrived, or undefined for none yet. */
export function resultMonitored<Context>(
  place: ProgramSite<Context>,
  task: number,
  arrived: RequestResult,
): RequestResult | undefined {
  if (callOf(place)!.hasCrashed) return undefined;
  const waiting = place.execution.tasks[task]!;
  const reply = waiting.pendingReply?.();
  if (typeof reply === "number") {
    place.host.sleep(place.context, place.execution, task, reply, place.out);
    return undefined;
  }
  if (reply !== undefined) waiting.pendingReply = undefined;
  const result = reply ?? arrived;
  const pending = waiting.pendingFault;
  if (pending === undefined) return result;
  waiting.pendingFault = undefined;
  if (pending.next !== "inject") return proceed(place, task, pending);
  return inject(place, task, pending.fault, pending.request, { next: "deliver", result });
}

type Continuation = Exclude<PendingFault, { next: "inject" }>;

/** `normally` is the next step of the request if the fault does not prevent it. */
function inject<Context>(
  place: ProgramSite<Context>,
  task: number,
  planned: OperationFault,
  request: FunctionRequest,
  normally: Continuation,
): RequestResult | undefined {
  const { untilHealNanos } = monitorOf(place);
  if (untilHealNanos <= 0) return proceed(place, task, normally);
  const isCutShort = planned.kind === "stall" && (planned.forNanos ?? STALL_NANOS) > untilHealNanos;
  const fault = isCutShort ? { ...planned, forNanos: untilHealNanos } : planned;
  monitorOf(place).inject(fault, describe(request), request, place.out.self);
  switch (fault.kind) {
    case "engine":
    case "crash":
      callOf(place)!.hasCrashed = true;
      if (fault.when === "before") ifExternal(request)?.drop();
      if (fault.kind === "crash") place.out.crash(0);
      return undefined;
    case "late":
    case "outage":
    case "timeout":
      if (fault.kind === "late") sendLate(place, task, request, fault.forNanos!);
      else if (fault.when === "before") ifExternal(request)?.drop();
      return hold(place, task, TIMEOUT_NANOS, { next: "deliver", result: TIMED_OUT });
    case "pause":
    case "overlap":
    case "stall":
      return hold(place, task, fault.forNanos ?? STALL_NANOS, normally);
    case "duplicate":
      return issueRequest(place, task, request);
    case "lag":
    case "storage":
    case "primary":
      return proceed(place, task, normally);
  }
}

const ifExternal = (request: FunctionRequest | TestRequest): ExternalRequest | undefined =>
  request.op === "external" ? request : undefined;

/** Sends the late request that the monitor has under `index`. */
export interface LateTimer {
  readonly kind: "late";
  readonly index: number;
}

export const takeLateTimer = ({ index }: LateTimer, out: CodeEffects): void =>
  (out.interceptor as OperationMonitor).lateRequests[index]!(out);

/** Makes a request take effect after `nanos`, even if its call has ended by then. No task gets its reply. */
function sendLate<Context>(
  place: ProgramSite<Context>,
  task: number,
  request: FunctionRequest | TestRequest,
  nanos: Nanos,
): void {
  if (request.op === "external") request.send(nanos);
  else if (request.op === "store" || request.op === "publish") {
    const send = (out: object): unknown =>
      issueRequest({ ...place, out: out as CodeEffects }, NO_TASK, request);
    const timer: LateTimer = { kind: "late", index: monitorOf(place).lateRequests.push(send) - 1 };
    place.out.setTimer(timer, nanos);
  } else {
    // The channel to the engine keeps its order, so `onFault` delays the record's replication or the callee instead.
    issueRequest(place, task, request);
    place.host.abandon(place.context, task, place.out);
  }
}

const proceed = <Context>(
  place: ProgramSite<Context>,
  task: number,
  step: Continuation,
): RequestResult | undefined =>
  step.next === "deliver" ? step.result : issueRequest(place, task, step.request);

function hold<Context>(
  place: ProgramSite<Context>,
  task: number,
  nanos: Nanos,
  next: Continuation,
): undefined {
  const { execution, host, context, out } = place;
  execution.tasks[task]!.pendingFault = next;
  if (next.next === "issue") ifExternal(next.request)?.hold(nanos);
  host.sleep(context, execution, task, nanos, out);
  return undefined;
}
