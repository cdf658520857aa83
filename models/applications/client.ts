/**
 * The load generator of an application: sends HTTP requests and measures each from the time it was due
 * (docs/models/applications.md, "Clients"). A connection carries one request at a time, unless its entry
 * multiplexes several.
 *
 * Each kind of request has an entry, which is the list of servers that accept it. Connection i goes to server
 * i modulo the number of servers. If kinds have different entries, the connection stands for one connection
 * to each entry, and is unusable while any of them is broken.
 *
 * Every request is measured both as `request` and under its own name. Failed requests are not retried. If a
 * connection breaks, the outcome of its request is unknown.
 */

import type { Address, Effects, Machine, OperationId, Outcome } from "../../sim/machine.ts";
import type { Distribution } from "../../sim/random/distribution.ts";
import { FOREVER, MICROSECOND, MILLISECOND, type Nanos } from "../../sim/units.ts";
import {
  ARRIVAL,
  armNextArrival,
  continueLane,
  createSchedule,
  hasStopped,
  isOpenLoop,
  type Schedule,
  startLanes,
  wakeLane,
} from "../system/arrival-scheduler.ts";
import { type Application, RECORDED_DURATION, variableOf } from "./application.ts";
import { amountOf } from "./execution.ts";
import { emptyFifo, type Fifo, keepOnly, push, take } from "./fifo.ts";
import {
  bodyDelay,
  COLLECTION_PER_CLIENT,
  type DelayedAckState,
  newDelayedAckState,
  noteRequest,
  REQUESTS_PER_COLLECTION,
  STALL_INTERVAL,
} from "./go-generator.ts";
import { connectionCount, type Load } from "./load.ts";
import { type ApplicationMessage, type CallInput, type HttpStatus, RECONNECT_NANOS } from "./messages.ts";

/** The servers that accept a kind of request, and that kind's number there (`httpRequest.target`). */
export interface Entry {
  readonly targets: readonly Address[];
  readonly number: number;
  /** How many of the load's connections share one real connection. Default: 1. */
  readonly callsPerConnection?: number;
}

export interface ClientConfig {
  readonly application: Pick<Application, "requests" | "mix" | "variables">;
  readonly load: Load;
  /** The name under which all requests are measured. Default: `request`. */
  readonly operation?: string;
  /** Indexed by kind of request. Two entries have the same servers in the same order, or none in common. */
  readonly entries: readonly Entry[];
  /** Requests start from `startNanos` until `stopNanos`, if that is given. */
  readonly startNanos: Nanos;
  readonly stopNanos: Nanos | undefined;
  /** This client's index among all `clients`, which keeps request numbers unique. */
  readonly index: number;
  readonly clients: number;
  /** The delay before a broken connection is reopened. Default: `RECONNECT_NANOS`. */
  readonly reconnectWaitNanos?: Nanos;
}

/** A request that has been generated. */
interface GeneratedRequest {
  /** Its number in the application. */
  readonly kind: number;
  readonly input: CallInput;
  /** Its latency counts from this time. */
  readonly dueNanos: Nanos;
}

interface Connection {
  /** The request in flight, or `NOTHING`. */
  request: number;
  /** The request's two measured operations: among all requests, and under its own name. */
  operation: OperationId;
  named: OperationId;
  /** The server that it went to. */
  server: Address;
  /** Broken, and not opened again yet. */
  broken: boolean;
  /** Only for a Go generator, which receives responses in two parts. */
  readonly conversation?: DelayedAckState;
}
const NOTHING = -1;

export interface ClientState {
  readonly config: ClientConfig;
  /** The distinct servers of all entries. */
  readonly servers: readonly Address[];
  /** The servers whose connections are broken. */
  readonly lost: Set<Address>;
  readonly connections: Connection[];
  /** The idle connections of an open loop, longest idle first. */
  readonly free: Fifo<number>;
  /** Requests that wait for a connection. */
  readonly waiting: Fifo<GeneratedRequest>;
  /** When this incarnation booted. */
  readonly bornNanos: Nanos;
  nextRequest: number;
  /** Inputs that arrived during the generator's garbage collection; undefined outside a collection. */
  held: Held[] | undefined;
  /** When the last collection began, or else the load. */
  collectedNanos: Nanos;
  readonly schedule: Schedule;
  /** The operation name and the cumulative share of each kind of request. */
  readonly names: readonly string[];
  readonly shares: readonly number[];
}

/** A response, or a connection whose next request is due. */
type Held = { readonly from: Address; readonly response: HttpResponse } | number;
type HttpResponse = Extract<ApplicationMessage, { kind: "httpResponse" }>;

const COLLECTS = "collects";
const COLLECTED = "collected";
/** Timer n >= 0 starts the next request of connection n. Timer n < 0 reconnects to server -1 - n. */
type ClientTimer = typeof ARRIVAL | typeof COLLECTS | typeof COLLECTED | number;
type ClientEffects = Effects<ApplicationMessage, ClientTimer>;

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
      connections: [],
      free: emptyFifo(),
      waiting: emptyFifo(),
      bornNanos: out.now,
      // Numbering from the boot time keeps responses to an earlier incarnation from matching.
      nextRequest: Math.max(0, Math.floor(out.now / MICROSECOND)),
      held: undefined,
      collectedNanos: Math.max(out.now, startNanos),
      schedule,
      names: namesOf(application),
      shares: application.mix.map((share) => (sum += share) / total),
    };
    for (const server of state.servers) out.watch(server);
    const count = load.kind === "replay" ? 0 : connectionCount(load);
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
        if (state.held === undefined) takeResponse(state, from, message, out);
        else state.held.push({ from, response: message });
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
    if (timer === COLLECTS) {
      pauseForCollection(state, out);
      return;
    }
    if (timer === COLLECTED) {
      const held = state.held!;
      state.held = undefined;
      for (const each of held) {
        if (typeof each === "number") sendDue(state, each, out);
        else takeResponse(state, each.from, each.response, out);
      }
      return;
    }
    if (timer < 0) {
      reconnect(state, state.servers[-1 - timer]!, out);
      return;
    }
    if (state.held === undefined) sendDue(state, timer, out);
    else state.held.push(timer);
  },
};

/** Returns how long after the start of the load the generator opens a connection. */
function openingDelay(load: Load, index: number, out: ClientEffects): Nanos {
  if (load.kind !== "closedLoop") return Math.floor(out.sample(CONNECT));
  return load.generator === "go" ? Math.floor((STALL_INTERVAL * index) / load.clients) : 0;
}

/** Sends the next request of a connection whose timer has fired. */
function sendDue(state: ClientState, index: number, out: ClientEffects): void {
  const { schedule, connections } = state;
  if (hasStopped(schedule, out.now) || connections[index]!.broken) return;
  send(state, index, generateRequest(state, index, wakeLane(schedule, index, out.now) ?? out.now, out), out);
}

/** Schedules a Go generator's stop-the-world pause after every `REQUESTS_PER_COLLECTION` requests. */
function scheduleCollection(state: ClientState, out: ClientEffects): void {
  if (state.nextRequest % REQUESTS_PER_COLLECTION !== 0) return;
  out.setTimer(COLLECTS, Math.round(out.sample() * Math.max(0, out.now - state.collectedNanos)));
  state.collectedNanos = out.now;
}

function pauseForCollection(state: ClientState, out: ClientEffects): void {
  if (state.held !== undefined) return;
  state.held = [];
  out.setTimer(COLLECTED, Math.round(state.connections.length * out.sample(COLLECTION_PER_CLIENT)));
}

/** Sends the next request of an open loop, or queues it if every connection is busy. */
function takeArrival(state: ClientState, out: ClientEffects): void {
  const drawn = generateRequest(state, state.nextRequest, out.now, out);
  const index = take(state.free) ?? openConnection(state);
  if (index !== undefined) send(state, index, drawn, out);
  else {
    out.count("client.connectionAwaited");
    push(state.waiting, drawn);
  }
  armNextArrival(state.schedule, out.now, out);
}

/** Opens another connection for a replay, whose calls must not wait for earlier ones. Returns its index. */
function openConnection({ config, connections, servers, lost }: ClientState): number | undefined {
  const { load, entries } = config;
  if (load.kind !== "replay") return undefined;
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
  const { application, index, clients } = state.config;
  const { shares } = state;
  const { cursor } = state.schedule;
  let kind = cursor?.operation ?? 0;
  if (cursor === undefined && shares.length > 1) {
    const drawn = out.sample();
    while (kind < shares.length - 1 && drawn >= shares[kind]!) kind++;
  }
  const variables = application.variables.map((name) =>
    name === RECORDED_DURATION ? (cursor?.durationNanos ?? 0) : 0,
  );
  for (const { variable, value } of application.requests[kind]!.draws) {
    variables[variable] = value.kind === "client" ? number % value.count : variableOf(out.sample(value));
  }
  return { kind, input: { request: state.nextRequest++ * clients + index, variables }, dueNanos: due };
}

/** Returns the operation name of each kind of request; none if there is only one kind. */
function namesOf({ requests }: Pick<Application, "requests">): string[] {
  return requests.length === 1 ? [] : requests.map(({ name }) => `request ${name}`);
}

function send(state: ClientState, index: number, drawn: GeneratedRequest, out: ClientEffects): void {
  const { application, entries, operation = "request" } = state.config;
  const { kind, input } = drawn;
  const connection = state.connections[index]!;
  connection.request = input.request;
  if (connection.conversation !== undefined) {
    noteRequest(connection.conversation, out.now);
    scheduleCollection(state, out);
  }
  // A Go generator reads its clock after it has woken up, so it does not measure the wake-up.
  const due = connection.conversation === undefined ? drawn.dueNanos : undefined;
  connection.operation = out.begin(operation, input.request, due);
  const name = state.names[kind];
  if (name !== undefined) connection.named = out.begin(name, input.request, due);
  const { targets, number, callsPerConnection = 1 } = entries[kind]!;
  const onLink = Math.floor(index / targets.length / callsPerConnection);
  connection.server = targets[index % targets.length]!;
  out.send(
    connection.server,
    {
      kind: "httpRequest",
      exchange: input.request,
      connection: onLink,
      target: number,
      input,
      inputBytes: Math.round(amountOf(application.requests[kind]!.inputBytes, input.variables)),
      bornNanos: state.bornNanos,
    },
    onLink,
  );
}

function takeResponse(
  state: ClientState,
  from: Address,
  { exchange, connection: onLink, status, output }: Extract<ApplicationMessage, { kind: "httpResponse" }>,
  out: ClientEffects,
): void {
  const index = findAwaiting(state, from, exchange, onLink);
  if (index < 0) {
    out.count("client.lateResponse");
    return;
  }
  const connection = state.connections[index]!;
  if (status === 200 && output !== exchange) out.count("client.strangeOutput");
  end(connection, outcomeOf(status), status, out);
  continueConnection(state, index, out);
}

/** Returns the connection of the load that waits for this response, or -1. */
function findAwaiting(state: ClientState, from: Address, exchange: number, onLink: number): number {
  const { targets, callsPerConnection = 1 } = entryWith(state, from);
  const target = targets.indexOf(from);
  for (let call = 0; call < callsPerConnection; call++) {
    const index = (onLink * callsPerConnection + call) * targets.length + target;
    const connection = state.connections[index];
    if (connection?.request === exchange && connection.server === from) return index;
  }
  return -1;
}

function outcomeOf(status: HttpStatus): Outcome {
  if (status === 200) return "ok";
  return status === 504 ? "unknown" : "failed";
}

function end(
  connection: Connection,
  outcome: Outcome,
  status: HttpStatus | undefined,
  out: ClientEffects,
): void {
  connection.request = NOTHING;
  out.complete(connection.operation, outcome, status);
  if (outcome === "failed" && status !== undefined) out.count(`client.http${status}`);
  if (connection.named !== 0) out.complete(connection.named, outcome, status);
}

/** Continues a connection that has become free. */
function continueConnection(state: ClientState, index: number, out: ClientEffects): void {
  const { broken, conversation } = state.connections[index]!;
  // A broken connection continues when it has been reopened.
  if (broken) return;
  if (isOpenLoop(state.schedule)) {
    const next = take(state.waiting);
    if (next !== undefined) send(state, index, next, out);
    else push(state.free, index);
    return;
  }
  const bodyNanos = conversation === undefined ? 0 : bodyDelay(conversation, out.now);
  const due = continueLane<ClientTimer>(state.schedule, index, index, out, bodyNanos);
  if (due !== undefined) send(state, index, generateRequest(state, index, due, out), out);
}

// ---- Connections that break -------------------------------------------------------------------------------

function loseConnections(state: ClientState, from: Address, out: ClientEffects): void {
  const { servers, lost, connections } = state;
  const { targets } = entryWith(state, from);
  const { length } = targets;
  const target = targets.indexOf(from);
  lost.add(from);
  keepOnly(state.free, (index) => index % length !== target);
  for (let i = target; i < connections.length; i += length) {
    const connection = connections[i]!;
    connection.broken = true;
    if (connection.request !== NOTHING && connection.server === from) {
      end(connection, "unknown", undefined, out);
    }
  }
  out.count("client.connectionsLost");
  out.setTimer(-1 - servers.indexOf(from), state.config.reconnectWaitNanos ?? RECONNECT_NANOS);
}

function reconnect(state: ClientState, server: Address, out: ClientEffects): void {
  const { connections, lost } = state;
  const { targets } = entryWith(state, server);
  lost.delete(server);
  out.watch(server);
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
