/** The Raft log's client library. Appends, trims and tail requests go to the leader. Reads go to any node. */

import type { Address, Tagged } from "../../../sim/machine.ts";
import type { Bytes, Nanos } from "../../../sim/units.ts";
import type { ClientArgs } from "../../system/definition.ts";
import {
  type AnyMessage,
  ask,
  choose,
  failed,
  now,
  type OperationResult,
  ok,
  remember,
  type Step,
  sleep,
  unknown,
} from "../../system/requests.ts";
import { positionOf, type ReadProgress, type Suspects, unsuspected, withSuspect } from "../log-clients.ts";
import {
  type Attempts,
  createAttempts,
  endAttempts,
  enterWindow,
  leaveWindow,
  limitsOn,
  mayBeLimited,
  mayPoll,
  type Retries,
  updateRetries,
  type WithRetries,
} from "../overdue.ts";
import { payloadOf } from "../records.ts";
import type { Message, RaftMessage } from "./messages.ts";

export interface RaftTopology {
  readonly nodes: readonly Address[];
  readonly recordBytes: Bytes;
  /**
   * Timeout of the first attempt. It grows after each timeout, so that requests also succeed on a slow
   * network.
   */
  readonly requestTimeoutNanos: Nanos;
  readonly timeoutBackoff: number;
  /** How long a node stays suspected, in request timeouts. */
  readonly suspectTimeouts: number;
  readonly retryWaitNanos: Nanos;
  readonly operationTimeoutNanos: Nanos;
}

export interface RaftClientState extends ReadProgress, WithRetries {
  /** The presumed leader, which the client tries first. */
  readonly leader: Address;
  readonly suspects: Suspects;
  /** When the latest probe of a suspected leader times out. */
  readonly probingUntilNanos?: Nanos;
}

export function* append({ topology, id, input }: ClientArgs<RaftTopology>): Step<OperationResult> {
  const message = { kind: "propose", id, ...payloadOf(input), bytes: topology.recordBytes } as const;
  const accepted = yield* askLeader<Message<"accepted">>(topology, message, yield* deadlineOf(topology));
  if (accepted === undefined) return unknown();
  yield* learn(topology, { end: accepted.position + 1 });
  return ok({ position: accepted.position });
}

/** Trims the log up to a position that the client knows of. */
export function* trim({ topology, id, input }: ClientArgs<RaftTopology>): Step<OperationResult> {
  const { end } = yield* clientState(topology);
  const trimBelow = (input as number) % (end + 1);
  const message = { kind: "propose", id, trimBelow, bytes: 0 } as const;
  const accepted = yield* askLeader<Message<"accepted">>(topology, message, yield* deadlineOf(topology));
  return accepted === undefined ? unknown({ below: trimBelow }) : ok({ below: trimBelow });
}

export function* tail({ topology }: ClientArgs<RaftTopology>): Step<OperationResult> {
  const next = yield* findTail(topology, yield* deadlineOf(topology));
  return next === undefined ? failed() : ok({ next });
}

/**
 * Returns the content of a position: a record, `nothing` for a no-op or trim entry, or `trimmed`. The result
 * has no `content` if the position is beyond the tail.
 */
export function* read({ topology, input }: ClientArgs<RaftTopology>): Step<OperationResult> {
  const deadline = yield* deadlineOf(topology);
  const wanted = yield* positionOf(input, yield* clientState(topology), () => findTail(topology, deadline));
  if (wanted === undefined) return failed();
  const { position, exists } = wanted;
  if (!exists) return ok({ position });
  const { nodes, retryWaitNanos } = topology;
  let { requestTimeoutNanos } = topology;
  for (let attempt = 1; (yield* now()) < deadline; attempt++) {
    const others = yield* candidates(topology);
    const to = others[yield* choose(others.length)]!;
    const message = { kind: "read", position } satisfies RaftMessage;
    const reply = yield* askNode<Message<"content" | "trimmed" | "lagging">>(
      topology,
      to,
      message,
      requestTimeoutNanos,
    );
    if (reply?.kind === "content") {
      if (position === (yield* clientState(topology)).readBelow)
        yield* learn(topology, { readBelow: position + 1 });
      return ok({ position, content: reply.content });
    }
    if (reply?.kind === "trimmed") {
      yield* learn(topology, { readBelow: reply.below });
      return ok({ position, content: "trimmed" });
    }
    if (reply === undefined) requestTimeoutNanos *= topology.timeoutBackoff;
    // The entry is committed, so the nodes tried so far are down or lagging. Back off before the next round.
    if (attempt % nodes.length === 0) yield* sleep(retryWaitNanos);
  }
  return failed({ position });
}

export function* findTail(topology: RaftTopology, deadline: Nanos): Step<number | undefined> {
  const tail = yield* askLeader<Message<"tail">>(topology, { kind: "checkTail" }, deadline);
  if (tail === undefined) return undefined;
  yield* learn(topology, { end: tail.next });
  return tail.next;
}

/**
 * Sends a request to the leader, following redirects and trying other nodes as needed. Returns undefined if
 * the deadline passes first. If many operations are overdue, they take turns (../overdue.ts).
 */
export function* askLeader<Reply extends Tagged>(
  topology: RaftTopology,
  message: AnyMessage,
  deadline: Nanos,
): Step<Reply | undefined> {
  let { requestTimeoutNanos, retryWaitNanos } = topology;
  let nowNanos = yield* now();
  const attempts = createAttempts(topology, clientState, nowNanos);
  let answer: Reply | undefined;
  for (let isNew = true; nowNanos < deadline; isNew = false, nowNanos = yield* now()) {
    // Taking turns does not wait and changes only `retries`, so the leader and the suspects stay current.
    const memory = yield* clientState(topology);
    const limits = mayBeLimited(attempts, memory, nowNanos) ? yield* limitsOn(attempts, nowNanos) : undefined;
    if (limits !== undefined && !(yield* takeTurn(attempts, limits, isNew))) {
      yield* sleep(retryWaitNanos);
      retryWaitNanos = Math.min(2 * retryWaitNanos, topology.requestTimeoutNanos);
      continue;
    }
    const { leader } = memory;
    const reply = yield* askNode<Reply | Message<"notLeader">>(
      topology,
      leader,
      message,
      requestTimeoutNanos,
      memory,
    );
    if (attempts.isInWindow) yield* leaveWindow(attempts);
    if (reply !== undefined && reply.kind !== "notLeader") {
      answer = reply as Reply;
      break;
    }
    // A request that does not reach the leader starts the shared search.
    if ((yield* limitsOn(attempts, yield* now())) !== undefined)
      yield* updateRetries(attempts, ({ nextPollNanos = nowNanos }) => ({ nextPollNanos }));
    if (reply === undefined) requestTimeoutNanos *= topology.timeoutBackoff;
    // A concurrent operation of this client may have found the leader in the meantime.
    if ((yield* clientState(topology)).leader !== leader) continue;
    const others = yield* candidates(topology);
    const named = (reply as Message<"notLeader"> | undefined)?.leader;
    if (named !== undefined && named !== leader && others.includes(named)) {
      yield* learn(topology, { leader: named });
    } else {
      yield* learn(topology, { leader: others[(others.indexOf(leader) + 1) % others.length]! });
      if (reply === undefined) continue;
      if (named === undefined || named === leader) yield* sleep(retryWaitNanos);
      else {
        const probed = yield* probeLeader<Reply | Message<"notLeader">>(
          topology,
          named,
          message,
          retryWaitNanos,
        );
        if (probed !== undefined && probed.kind !== "notLeader") {
          answer = probed as Reply;
          break;
        }
      }
      retryWaitNanos = Math.min(2 * retryWaitNanos, topology.requestTimeoutNanos);
    }
  }
  yield* endAttempts(attempts);
  if (answer !== undefined && (yield* clientState(topology)).retries?.nextPollNanos !== undefined)
    yield* updateRetries(attempts, () => ({ nextPollNanos: undefined }));
  return answer;
}

/**
 * Returns whether an operation may send its request while retries are limited. Until a leader answers, every
 * request is a poll of the shared search. After that, only new operations bypass the window.
 */
function* takeTurn(attempts: Attempts, limits: Retries, isNew: boolean): Step<boolean> {
  if (limits.nextPollNanos !== undefined) return yield* mayPoll(attempts);
  return isNew || (yield* enterWindow(attempts, limits));
}

/**
 * Follows a hint to a leader that the client suspects. The leader may only have been slow, or it may have
 * failed without its followers knowing yet. The client therefore waits for the reply only as long as it would
 * otherwise back off, and finds a new leader no later than if it had ignored the hint.
 *
 * Concurrent operations share probes, so that their retries do not swamp an overloaded leader: an operation
 * just backs off if another probe covers at least half of its wait.
 */
function* probeLeader<Reply extends Tagged>(
  topology: RaftTopology,
  leader: Address,
  message: AnyMessage,
  waitNanos: Nanos,
): Step<Reply | undefined> {
  const nowNanos = yield* now();
  const { probingUntilNanos = 0 } = yield* clientState(topology);
  if (probingUntilNanos >= nowNanos + waitNanos / 2) {
    yield* sleep(waitNanos);
    return undefined;
  }
  yield* learn(topology, { probingUntilNanos: nowNanos + waitNanos });
  const reply = yield* ask<Reply>(leader, message, waitNanos);
  if (reply === undefined) return undefined;
  const { suspects } = yield* clientState(topology);
  yield* learn(topology, {
    suspects: suspects.filter(({ node }) => node !== leader),
    probingUntilNanos: 0,
    ...(reply.kind !== "notLeader" && { leader }),
  });
  return reply;
}

/**
 * Sends a request to one node and updates the list of suspects. While one request is retrying a suspected
 * node, the client's other operations keep avoiding that node. A caller that has just read the client's state can
 * pass it as `memory`.
 */
export function* askNode<Reply extends Tagged>(
  topology: RaftTopology,
  to: Address,
  message: AnyMessage,
  requestTimeoutNanos: Nanos,
  memory?: RaftClientState,
): Step<Reply | undefined> {
  const { suspects } = memory ?? (yield* clientState(topology));
  const suspectNanos = topology.suspectTimeouts * requestTimeoutNanos;
  const wasSuspected = suspects.some(({ node }) => node === to);
  if (wasSuspected)
    yield* learn(topology, { suspects: withSuspect(suspects, to, (yield* now()) + suspectNanos) });
  const reply = yield* ask<Reply>(to, message, requestTimeoutNanos);
  if (reply !== undefined && !wasSuspected) return reply;
  const nowNanos = yield* now();
  const { suspects: others } = yield* clientState(topology);
  yield* learn(topology, {
    suspects:
      reply === undefined
        ? withSuspect(others, to, nowNanos + suspectNanos)
        : others.filter(({ node }) => node !== to),
  });
  return reply;
}

/** Returns the nodes that the client does not currently suspect, or all of them if it suspects every one. */
export function* candidates(topology: RaftTopology, nodes = topology.nodes): Step<readonly Address[]> {
  const { suspects } = yield* clientState(topology);
  return unsuspected(nodes, suspects, yield* now());
}

export function* deadlineOf({ operationTimeoutNanos }: RaftTopology): Step<Nanos> {
  return (yield* now()) + operationTimeoutNanos;
}

export function* clientState({ nodes }: RaftTopology): Step<RaftClientState> {
  // Bypasses `recall`, because every operation calls this several times and generators are slow to create.
  const memory = (yield { kind: "recall" }) as RaftClientState | undefined;
  return memory ?? { leader: nodes[0]!, suspects: [], readBelow: 0, end: 0 };
}

export function* learn<More extends RaftClientState>(
  topology: RaftTopology,
  news: Partial<More>,
): Step<void> {
  const before = yield* clientState(topology);
  // A literal with two spreads takes more than twice as long.
  const after: RaftClientState & { readBelow: number; end: number } = Object.assign({}, before, news);
  after.readBelow = Math.max(before.readBelow, news.readBelow ?? 0);
  after.end = Math.max(before.end, news.end ?? 0);
  yield* remember(after);
}
