/**
 * The load generator of an application: sends HTTP requests and measures each from the time it was due
 * (docs/models/applications.md, "Clients"). A connection carries one request at a time, unless its entry
 * multiplexes several.
 *
 * Each kind of request has an entry, which is the list of servers that accept it. Connection i goes to server
 * i modulo the number of servers. If kinds have different entries, the connection stands for one connection
 * to each entry, and is unusable while any of them is broken.
 *
 * Every request is measured both as `request` and under its own name. Its latency includes all attempts, and
 * it keeps its connection between them. A retry goes to the next server, and no attempt goes to a server that
 * has failed its health checks. If the last attempt times out or its connection breaks, the outcome is unknown.
 */

import type { Address, Machine, Outcome } from "../../../sim/machine.ts";
import type { Distribution } from "../../../sim/random/distribution.ts";
import { emptyFifo, fifoLength, keepOnly, push, take } from "../../../sim/structures/fifo.ts";
import { FOREVER, MICROSECOND, MILLISECOND, type Nanos } from "../../../sim/units.ts";
import { RECONNECT_NANOS } from "../../stores/messages.ts";
import {
  ARRIVAL,
  armNextArrival,
  continueLane,
  createSchedule,
  hasStopped,
  isOpenLoop,
  startLanes,
  wakeLane,
} from "../../system/load/arrival-scheduler.ts";
import { callCounter } from "../../system/run/call-counters.ts";
import { generatorCounter } from "../../system/run/wait-counters.ts";
import { type Application, RECORDED_DURATION, variableOf } from "../application.ts";
import { beginAttempt, callInput, nextBackoff } from "../call-policy.ts";
import { amountOf } from "../execution.ts";
import {
  HEALTH_CHECK,
  isHealthy,
  probeReplicas,
  replicaFor,
  startHealthChecks,
  takeHealthReply,
} from "../health-checks.ts";
import type { ApplicationMessage, CallInput, HttpStatus } from "../messages.ts";
import {
  beginsCollection,
  bodyDelay,
  COLLECTION_NANOS,
  COLLECTION_RESPONSE_NANOS,
  newDelayedAckState,
  noteRequest,
  STALL_INTERVAL,
} from "./go-generator.ts";
import { connectionCount, initialConnections, type Load } from "./load.ts";
import { keepMemory, loseMemory } from "./memory.ts";
import {
  type ClientConfig,
  type ClientEffects,
  type ClientObservation,
  type ClientState,
  type ClientTimer,
  COLLECTS,
  type Entry,
  type GeneratedRequest,
  isWorkload,
  NOTHING,
  STOP,
} from "./state.ts";

/** The generator's event loop counts whole milliseconds, so it opens a timetable's connections this late. */
const CONNECT: Distribution = { kind: "uniform", low: 0, high: MILLISECOND };

export const client: Machine<ClientConfig, ClientState, ApplicationMessage, ClientTimer> = {
  start(config, out) {
    const { load, application, startNanos, stopNanos = FOREVER, entries } = config;
    const schedule = createSchedule(load, startNanos, stopNanos);
    const total = application.mix.reduce((sum, share) => sum + share, 0);
    let sum = 0;
    const state: ClientState = {
      config,
      servers: [...new Set(entries.flatMap(({ targets }) => targets))],
      lost: new Set(),
      health:
        config.healthCheck &&
        startHealthChecks(
          config.healthCheck,
          entries.map(({ targets }) => targets),
          out,
        ),
      connections: [],
      free: emptyFifo(),
      waiting: emptyFifo(),
      bornNanos: out.now,
      // Numbering from the boot time keeps responses to an earlier incarnation from matching.
      nextRequest: Math.max(0, Math.floor(out.now / MICROSECOND)),
      generated: 0,
      collection: undefined,
      schedule,
      names: namesOf(application),
      shares: application.mix.map((share) => (sum += share) / total),
    };
    if (out.now > startNanos) loseMemory(state);
    for (const server of state.servers) out.watch(server);
    const count = initialConnections(load);
    for (let i = 0; i < count; i++) {
      state.connections.push({
        request: NOTHING,
        server: NOTHING,
        operation: 0,
        named: 0,
        broken: false,
        ...(load.kind === "closedLoop" && load.generator === "go"
          ? { conversation: newDelayedAckState() }
          : {}),
      });
      if (isOpenLoop(schedule)) push(state.free, i);
    }
    if (isOpenLoop(schedule)) armNextArrival(schedule, startNanos, out);
    else
      startLanes<ClientTimer>(
        schedule,
        (lane) => lane,
        out,
        (lane) => openingDelay(load, lane, out),
      );
    return state;
  },

  receive(state, from, message, out) {
    switch (message.kind) {
      case "httpResponse":
        if (state.collection === undefined) takeResponse(state, from, message, out);
        else push(state.collection.unread, { from, response: message });
        return;
      case "healthReply":
        takeHealthReply(state.health!, from, message, out);
        return;
      case "closed":
        loseConnections(state, from, out);
        return;
      default:
        throw new Error(`a client cannot handle a ${message.kind} message`);
    }
  },

  timeout(state, timer, out) {
    if (timer === ARRIVAL) {
      takeArrival(state, out);
      return;
    }
    if (typeof timer === "object") {
      if (timer.kind === "timeout") timeOut(state, timer.index, out);
      else if (timer.kind === "backoff") retry(state, timer.index, out);
      else sendProbe(state, timer.index, out);
      return;
    }
    if (timer === STOP) {
      state.isStopped = true;
      return;
    }
    if (timer === HEALTH_CHECK) {
      probeReplicas(state.health!, out);
      return;
    }
    if (timer === COLLECTS) {
      continueCollection(state, out);
      return;
    }
    if (timer < 0) {
      reconnect(state, state.servers[-1 - timer]!, out);
      return;
    }
    sendDue(state, timer, out);
  },
};

/** Returns how long after the start of the load the generator opens a connection. */
function openingDelay(load: Load, index: number, out: ClientEffects): Nanos {
  if (load.kind !== "closedLoop") return Math.floor(out.sample(CONNECT));
  return load.generator === "go" ? Math.floor((STALL_INTERVAL * index) / load.clients) : 0;
}

/** Whether the client generates no more requests. Those that wait for a connection may still be sent. */
function hasLoadEnded({ isStopped, generated, config }: ClientState): boolean {
  return isStopped === true || generated === config.requestsMax;
}

/** Sends the next request of a connection whose timer has fired. */
function sendDue(state: ClientState, index: number, out: ClientEffects): void {
  const { schedule, connections } = state;
  if (hasLoadEnded(state) || hasStopped(schedule, out.now) || connections[index]!.broken) return;
  send(state, index, generateRequest(state, index, wakeLane(schedule, index, out.now) ?? out.now, out), out);
}

function beginCollection(state: ClientState, out: ClientEffects): void {
  state.collection ??= { untilNanos: out.now + COLLECTION_NANOS, unread: emptyFifo() };
  out.setTimer(COLLECTS, COLLECTION_RESPONSE_NANOS);
}

/** Reads one response, or all of them if the collection has ended. */
function continueCollection(state: ClientState, out: ClientEffects): void {
  const { untilNanos, unread } = state.collection!;
  const waitingShare = fifoLength(unread) / state.connections.length;
  out.count(generatorCounter(state.config.index), Math.round(waitingShare * COLLECTION_RESPONSE_NANOS));
  const hasEnded = out.now >= untilNanos;
  if (hasEnded) state.collection = undefined;
  else out.setTimer(COLLECTS, COLLECTION_RESPONSE_NANOS);
  for (let next = take(unread); next !== undefined; next = hasEnded ? take(unread) : undefined)
    takeResponse(state, next.from, next.response, out);
}

/** Sends the next request of an open loop, or queues it if every connection is busy. */
function takeArrival(state: ClientState, out: ClientEffects): void {
  if (hasLoadEnded(state)) return;
  const drawn = generateRequest(state, state.nextRequest, out.now, out);
  const index = take(state.free) ?? openConnection(state);
  if (index !== undefined) send(state, index, drawn, out);
  else {
    out.count("client.connectionAwaited");
    push(state.waiting, drawn);
  }
  armNextArrival(state.schedule, out.now, out);
}

/** Sends one request of a given kind, unless every connection is busy. */
function sendProbe(state: ClientState, kind: number, out: ClientEffects): void {
  const idle = state.connections.findIndex(({ request, broken }) => request === NOTHING && !broken);
  const index = idle >= 0 ? idle : openConnection(state);
  if (index === undefined) return;
  keepOnly(state.free, (each) => each !== index);
  send(state, index, requestOf(state, kind, index, out.now, out), out);
}

/** Opens another connection, if the load opens them on demand. Returns its index. */
function openConnection({ config, connections, servers, lost }: ClientState): number | undefined {
  const { load, entries } = config;
  // Consecutive connections go to different servers, some of which may be down.
  for (let tries = 0; tries < servers.length && connections.length < connectionCount(load); tries++) {
    const index = connections.length;
    const broken = lost.size > 0 && entries.some(({ targets }) => lost.has(targets[index % targets.length]!));
    connections.push({ request: NOTHING, server: NOTHING, operation: 0, named: 0, broken });
    if (!broken) return index;
  }
  return undefined;
}

// ---- Requests ---------------------------------------------------------------------------------------------

/** Generates a request. `number` identifies the user, for variables that differ by client. */
function generateRequest(
  state: ClientState,
  number: number,
  due: Nanos,
  out: ClientEffects,
): GeneratedRequest {
  const { shares } = state;
  const { cursor } = state.schedule;
  state.generated++;
  let kind = cursor?.operation ?? 0;
  if (cursor === undefined && shares.length > 1) {
    const drawn = out.sample();
    while (kind < shares.length - 1 && drawn >= shares[kind]!) kind++;
  }
  return requestOf(state, kind, number, due, out);
}

function requestOf(
  state: ClientState,
  kind: number,
  number: number,
  due: Nanos,
  out: ClientEffects,
): GeneratedRequest {
  const { application } = state.config;
  const { cursor } = state.schedule;
  const variables = application.variables.map((name) =>
    name === RECORDED_DURATION ? (cursor?.durationNanos ?? 0) : 0,
  );
  for (const { variable, value } of application.requests[kind]!.draws) {
    variables[variable] = value.kind === "client" ? number % value.count : variableOf(out.sample(value));
  }
  const input = { request: nextNumber(state), variables };
  const value = state.memory ?? state.config.initialMemory;
  return { kind, input: value === undefined ? input : { ...input, value }, dueNanos: due };
}

const nextNumber = (state: ClientState): number =>
  state.nextRequest++ * state.config.clients + state.config.index;

/** Returns the operation name of each kind of request; none if there is only one kind. */
function namesOf({ requests }: Pick<Application, "requests">): string[] {
  return requests.length === 1 ? [] : requests.map(({ name }) => `request ${name}`);
}

function send(state: ClientState, index: number, drawn: GeneratedRequest, out: ClientEffects): void {
  const { policy, operation = "request" } = state.config;
  const { kind, input } = drawn;
  const connection = state.connections[index]!;
  if (connection.conversation !== undefined) {
    noteRequest(connection.conversation, out.now);
    if (beginsCollection(state.generated)) beginCollection(state, out);
  }
  // A Go generator reads its clock after it has woken up, so it does not measure the wake-up.
  const due = connection.conversation === undefined ? drawn.dueNanos : undefined;
  connection.operation = out.begin(operation, input.request, due);
  const name = state.names[kind];
  if (name !== undefined) connection.named = out.begin(name, input.request, due);
  if (policy !== undefined) connection.attempt = { generated: drawn, failures: 0 };
  sendAttempt(state, index, kind, input, out.now - (due ?? out.now), out);
}

function sendAttempt(
  state: ClientState,
  index: number,
  kind: number,
  input: CallInput,
  queuedNanos: Nanos,
  out: ClientEffects,
): void {
  const { application, entries, policy } = state.config;
  const connection = state.connections[index]!;
  const failures = connection.attempt?.failures ?? 0;
  const { targets, number, callsPerConnection = 1 } = entries[kind]!;
  const onLink = Math.floor(index / targets.length / callsPerConnection);
  connection.request = input.request;
  connection.server =
    targets[replicaFor(state.health, index + failures, targets.length, (i) => targets[i]!)]!;
  let message: ApplicationMessage = {
    kind: "httpRequest",
    exchange: input.request,
    connection: onLink,
    target: number,
    input,
    inputBytes: Math.round(amountOf(application.requests[kind]!.inputBytes, input.variables)),
    bornNanos: state.bornNanos,
  };
  if (policy !== undefined) beginAttempt(state, policy, failures, out);
  if (policy?.timeoutNanos !== undefined) {
    const timed = callInput(input, undefined, false, policy.timeoutNanos, out);
    message = { ...message, input: timed, expiresNanos: timed.deadlineNanos };
    out.setTimer({ kind: "timeout", index }, policy.timeoutNanos);
  }
  // The client may not be watching this server. If it is still down, the watch fails the attempt.
  if (state.lost.has(connection.server) || !isHealthy(state.health, connection.server))
    out.watch(connection.server);
  out.send(connection.server, message, onLink);
  if (isWorkload(state.config))
    out.observe?.({
      kind: "attemptSent",
      connection: index,
      requestKind: kind,
      input,
      failures,
      queuedNanos,
    } satisfies ClientObservation);
}

/** Each attempt has its own number, so that a late response to an earlier attempt is ignored. */
function retry(state: ClientState, index: number, out: ClientEffects): void {
  const { kind, input } = state.connections[index]!.attempt!.generated;
  sendAttempt(state, index, kind, { ...input, request: nextNumber(state) }, 0, out);
}

function timeOut(state: ClientState, index: number, out: ClientEffects): void {
  out.count(callCounter("timeouts", state.config.policy!.target));
  endAttempt(state, index, "unknown", undefined, out);
}

function takeResponse(
  state: ClientState,
  from: Address,
  {
    exchange,
    connection: onLink,
    status,
    output,
    value,
  }: Extract<ApplicationMessage, { kind: "httpResponse" }>,
  out: ClientEffects,
): void {
  const index = findAwaiting(state, from, exchange, onLink);
  if (index < 0) {
    out.count("client.lateResponse");
    return;
  }
  if (status === 200 && output !== exchange) out.count("client.strangeOutput");
  if (status === 200 && isWorkload(state.config))
    out.observe?.({ kind: "attemptSucceeded", request: exchange, value } satisfies ClientObservation);
  if (status === 200 && state.config.initialMemory !== undefined) keepMemory(state, value, out.now);
  endAttempt(state, index, outcomeOf(status), status, out);
}

/** Returns the connection of the load that waits for this response, or -1. */
function findAwaiting(state: ClientState, from: Address, exchange: number, onLink: number): number {
  const { targets, callsPerConnection = 1 } = entryWith(state, from);
  // A retry or a health check can send a connection's request to any of the servers.
  const sharing = callsPerConnection * targets.length;
  for (let index = onLink * sharing; index < (onLink + 1) * sharing; index++) {
    const connection = state.connections[index];
    if (connection?.request === exchange && connection.server === from) return index;
  }
  return -1;
}

function outcomeOf(status: HttpStatus): Outcome {
  if (status === 200) return "ok";
  return status === 504 ? "unknown" : "failed";
}

/** Schedules the next attempt, or else ends the request and continues its connection. */
function endAttempt(
  state: ClientState,
  index: number,
  outcome: Outcome,
  status: HttpStatus | undefined,
  out: ClientEffects,
): void {
  const { policy } = state.config;
  const connection = state.connections[index]!;
  if (policy?.timeoutNanos !== undefined) out.cancelTimer({ kind: "timeout", index });
  if (outcome !== "ok" && isWorkload(state.config))
    out.observe?.({ kind: "attemptAbandoned", request: connection.request } satisfies ClientObservation);
  if (policy !== undefined && outcome !== "ok") {
    const backoffNanos = nextBackoff(state, policy, ++connection.attempt!.failures, out);
    if (backoffNanos !== undefined) {
      connection.server = NOTHING;
      out.setTimer({ kind: "backoff", index }, backoffNanos);
      return;
    }
  }
  connection.request = NOTHING;
  if (outcome !== "ok") loseMemory(state);
  out.complete(connection.operation, outcome, status);
  if (outcome === "failed" && status !== undefined) out.count(`client.http${status}`);
  if (connection.named !== 0) out.complete(connection.named, outcome, status);
  continueConnection(state, index, out);
}

/** Continues a connection that has become free. */
function continueConnection(state: ClientState, index: number, out: ClientEffects): void {
  const { broken, conversation } = state.connections[index]!;
  // A broken connection continues when it has been reopened.
  if (broken || state.isStopped) return;
  if (isOpenLoop(state.schedule)) {
    const next = take(state.waiting);
    if (next !== undefined) send(state, index, next, out);
    else push(state.free, index);
    return;
  }
  const bodyNanos = conversation === undefined ? 0 : bodyDelay(conversation, out.now);
  const due = continueLane<ClientTimer>(state.schedule, index, index, out, bodyNanos);
  if (due !== undefined && !hasLoadEnded(state))
    send(state, index, generateRequest(state, index, due, out), out);
}

// ---- Connections that break -------------------------------------------------------------------------------

function loseConnections(state: ClientState, from: Address, out: ClientEffects): void {
  const { servers, lost, connections, health } = state;
  const { targets } = entryWith(state, from);
  const { length } = targets;
  const target = targets.indexOf(from);
  // The connections of a server that has failed its health checks are in use for the other servers.
  if (isHealthy(health, from) || !targets.some((each) => isHealthy(health, each))) {
    lost.add(from);
    keepOnly(state.free, (index) => index % length !== target);
    for (let i = target; i < connections.length; i += length) connections[i]!.broken = true;
  }
  for (const [index, { request, server }] of connections.entries())
    if (request !== NOTHING && server === from) endAttempt(state, index, "unknown", undefined, out);
  out.count("client.connectionsLost");
  out.setTimer(-1 - servers.indexOf(from), state.config.reconnectWaitNanos ?? RECONNECT_NANOS);
}

function reconnect(state: ClientState, server: Address, out: ClientEffects): void {
  const { connections, lost } = state;
  const { targets } = entryWith(state, server);
  out.watch(server);
  if (!lost.delete(server)) return;
  for (let i = targets.indexOf(server); i < connections.length; i += targets.length) {
    const connection = connections[i]!;
    connection.broken = state.config.entries.some(({ targets: each }) => lost.has(each[i % each.length]!));
    if (!connection.broken && connection.request === NOTHING) continueConnection(state, i, out);
  }
}

/** Returns an entry that contains the server. All such entries have the same servers. */
function entryWith({ config }: ClientState, server: Address): Entry {
  return config.entries.find(({ targets }) => targets.includes(server))!;
}
