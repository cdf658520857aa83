/**
 * A Scalog storage server: appends clients' records to its own segment, replicates them to the other servers
 * of its shard, and keeps backups of their segments.
 *
 * The server reports its record counts to the ordering leader, and acknowledges an append once a cut has
 * assigned its position. After a restart it first fetches its own segment from its peers, because a power
 * loss may have destroyed the end of it.
 */

import type { Machine } from "../../../sim/machine.ts";
import { add, createInFlight, find, remove, removeAll } from "../../../sim/structures/in-flight.ts";
import { append, at, type List, last, list } from "../../../sim/structures/list.ts";
import { firstNumber } from "../../system/first-number.ts";
import { takeSynced } from "../group-commit.ts";
import { type Asker, reply as answerTo, askerOf } from "../requester.ts";
import { idOf, type LogRecord, recordOf } from "../records.ts";
import { type Cut, firstPosition, orderedIn, placeOf, positionAt, trimmedIn } from "./cuts.ts";
import type { Message, StorageMessage } from "./messages.ts";
import {
  copy,
  giveBack,
  load,
  recover,
  replicate,
  replicateFrom,
  settle,
  store,
  takeBack,
} from "./segments.ts";
import {
  isClosed,
  lengths,
  type Out,
  report,
  reportSoon,
  type StorageConfig,
  type StorageState,
  segmentOf,
  type Timer,
} from "./server.ts";

export const storage: Machine<StorageConfig, StorageState, StorageMessage, Timer> = {
  start(config, out) {
    const isNew = out.now === 0;
    const segments = load(config, isNew, out);
    if (segments !== undefined) {
      out.sync("synced");
      out.setTimer("beat", config.heartbeatNanos);
    }
    return {
      config,
      status: segments === undefined ? "forgotten" : isNew ? "serving" : "recovering",
      segments: segments ?? [],
      life: firstNumber(out.now),
      asked: [],
      early: [],

      cuts: list(),
      askers: createInFlight(),
      overtaken: new Set(),
      wanted: new Map(),
      orderer: config.orderers[0]!,
      heardNanos: out.now,
      syncing: [],
      waiting: [],
    };
  },

  receive(state, from, message, out) {
    const isAsking = state.status === "asking" && ["recover", "rest", "cuts"].includes(message.kind);
    if (state.status !== "serving" && !isAsking) return;
    const asker = askerOf(from, message);
    const reply = (given: StorageMessage) => answerTo(asker, given, out);
    switch (message.kind) {
      case "append":
        take(state, asker, message, out);
        return;
      case "locate": {
        const fate = fateOf(state, message.id);
        if (fate !== undefined) reply(fate);
        else state.wanted.set(message.id, [...(state.wanted.get(message.id) ?? []), asker]);
        return;
      }
      case "replicate":
        copy(state, from, message, out);
        return;
      case "lacks":
        replicateFrom(state, from, message.from, out);
        return;
      case "recover":
        giveBack(state, from, message, out);
        return;
      case "rest":
        takeBack(state, from, message, out);
        return;
      case "cuts": {
        const { orderer, cuts } = state;
        const known = cuts.length;
        state.orderer = from;
        state.heardNanos = out.now;
        takeCuts(state, message.cuts, out);
        // A new leader has no reports yet.
        if (from !== orderer || state.cuts.length === known) reportSoon(state, out);
        return;
      }
      case "refused":
        if (message.leader === undefined || message.leader === state.orderer) return;
        state.orderer = message.leader;
        report(state, out);
        return;
      case "read": {
        const below = trimmedIn(last(state.cuts));
        if (message.position < below) {
          reply({ kind: "trimmed", below });
          return;
        }
        const place = placeOf(state.cuts, message.position);
        const { members, shard, recordBytes } = state.config;
        if (place === undefined) reply({ kind: "behind" });
        else if (Math.floor(place.segment / members.length) !== shard) {
          reply({ kind: "elsewhere", shard: Math.floor(place.segment / members.length) });
        } else {
          const { ids } = state.segments[place.segment % members.length]!;
          if (place.index >= ids.length) reply({ kind: "behind" });
          else reply({ kind: "content", content: at(ids, place.index), bytes: recordBytes });
        }
      }
    }
  },

  timeout(state, timer, out) {
    switch (timer) {
      case "synced":
        takeSynced(state, out, (counts) => settle(state, counts, out));
        if (state.status !== "recovering") return;
        settle(state, lengths(state), out);
        state.status = "asking";
        recover(state, out);
        return;
      case "report":
        report(state, out);
        return;
      case "beat":
        beat(state, out);
    }
  },
};

function take(state: StorageState, asker: Asker, message: Message<"append">, out: Out): void {
  const { config, askers, segments, cuts } = state;
  const { place, members } = config;
  const { ids } = segments[place]!;
  const isRepeated = message.isRepeated || state.overtaken.has(message.id);
  const fate = isRepeated || isClosed(state) ? fateOf(state, message.id) : undefined;
  if (fate !== undefined) {
    answerTo(asker, fate, out);
    return;
  }
  const record = recordOf(message.id, message);
  const known = isRepeated ? lastIndexOf(ids, message.id) : -1;
  const index = known < 0 ? ids.length : known;
  // If the disk rejects the write, the server does not reply.
  if (known < 0 && !store(state, place, [record], out)) return;
  add(askers, index, [...(find(askers, index) ?? []), asker]);
  if (known >= 0) return;
  if (isRepeated) state.overtaken.add(message.id);
  const others = members.filter((each) => each !== out.self);
  replicate(state, others, index, [record], out);
  if (config.mutation === "acknowledgesStored") {
    const expected = (last(cuts)?.end ?? 0) + index - orderedIn(last(cuts), segmentOf(config, place));
    answerTo(asker, { kind: "appended", position: expected }, out);
  }
}

/**
 * Returns the final outcome of an append, or undefined if the record is not ordered yet and the shard is
 * still open.
 */
function fateOf(state: StorageState, id: number): StorageMessage | undefined {
  for (const [place, { ids }] of state.segments.entries()) {
    const index = lastIndexOf(ids, id);
    const position =
      index < 0 ? undefined : positionAt(state.cuts, { segment: segmentOf(state.config, place), index });
    if (position !== undefined) return { kind: "appended", position };
  }
  return isClosed(state) ? { kind: "closed" } : undefined;
}

/** Searches backwards, because retries and `locate` requests concern recent records. */
function lastIndexOf(ids: List<LogRecord>, id: number): number {
  let index = ids.length - 1;
  while (index >= 0 && idOf(at(ids, index)) !== id) index--;
  return index;
}

/**
 * Applies cuts in order, buffering those that arrive early. The leader resends missing cuts when it sees the
 * next report.
 */
function takeCuts(state: StorageState, cuts: readonly Cut[], out: Out): void {
  state.early.push(...cuts.filter(({ number }) => number >= state.cuts.length));
  let next = state.early.find(({ number }) => number === state.cuts.length);
  while (next !== undefined) {
    apply(state, next, out);
    next = state.early.find(({ number }) => number === state.cuts.length);
  }
  state.early = state.early.filter(({ number }) => number > state.cuts.length);
  if (cuts.length > 1 || state.early.length > 0) reportSoon(state, out);
}

function apply(state: StorageState, cut: Cut, out: Out): void {
  const { cuts, config, askers } = state;
  const before = last(cuts);
  const wasClosed = isClosed(state);
  append(cuts, cut);
  out.observe?.({ kind: "applied", cut });
  const own = segmentOf(config, config.place);
  const first = firstPosition(cut, before, own);
  for (let index = orderedIn(before, own); index < orderedIn(cut, own); index++) {
    for (const asker of remove(askers, index) ?? []) {
      answerTo(asker, { kind: "appended", position: first + index }, out);
    }
  }
  if (state.wanted.size > 0) answerWanted(state, before, cut, out);
  if (wasClosed || !isClosed(state)) return;
  for (const asker of [...removeAll(askers), ...state.wanted.values()].flat()) {
    answerTo(asker, { kind: "closed" }, out);
  }
  state.wanted.clear();
}

function answerWanted(state: StorageState, before: Cut | undefined, cut: Cut, out: Out): void {
  const { segments, config, wanted } = state;
  for (const [place, { ids }] of segments.entries()) {
    const segment = segmentOf(config, place);
    const first = firstPosition(cut, before, segment);
    const end = Math.min(ids.length, orderedIn(cut, segment));
    for (let index = orderedIn(before, segment); index < end; index++) {
      const id = idOf(at(ids, index));
      for (const asker of wanted.get(id) ?? []) {
        answerTo(asker, { kind: "appended", position: first + index }, out);
      }
      wanted.delete(id);
    }
  }
}

/**
 * Sends a report as a heartbeat, and retries whatever may have been lost: recovery requests, replication, and
 * contact with the leader.
 */
function beat(state: StorageState, out: Out): void {
  const { config, segments, cuts } = state;
  const { place, members, orderers, heartbeatNanos } = config;
  if (state.status === "asking") recover(state, out);
  const newest = last(cuts);
  const own = segments[place]!.ids.length;
  if (own > orderedIn(newest, segmentOf(config, place))) {
    const others = members.filter((each) => each !== out.self);
    replicate(state, others, own, [], out);
  }
  const isWaiting = segments.some(({ durable }, at) => durable > orderedIn(newest, segmentOf(config, at)));
  if (isWaiting && out.now - state.heardNanos > heartbeatNanos) {
    state.orderer = orderers[(orderers.indexOf(state.orderer) + 1) % orderers.length]!;
  }
  report(state, out);
  out.setTimer("beat", heartbeatNanos);
}
