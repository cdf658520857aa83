/**
 * CORFU's client-driven chain replication: a client writes a position to one replica at a time, in chain
 * order.
 *
 * The head of the chain arbitrates between competing writers. Any client that has written or read the head's
 * value may copy it to the other replicas. A reader can therefore fill a hole: it completes a partial write,
 * or writes junk if the head has no value.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import type { Address } from "../../../sim/machine.ts";
import type { Bytes, Nanos } from "../../../sim/units.ts";
import { ask, askAll, type Step } from "../../system/requests.ts";
import { requestsTo } from "../retry.ts";
import type { CorfuReply, SlotContent, UnitMessage } from "./messages.ts";
import type { CorfuMutation } from "./mutations.ts";
import { chainOf, type Projection, type ReplicaChain } from "./projection.ts";

export interface WriterConfig {
  /** Timeout of one request to a storage unit. */
  readonly requestTimeoutNanos: Nanos;
  readonly recordBytes: Bytes;
  readonly mutation: CorfuMutation | undefined;
}

/**
 * The outcome of a chain write.
 *
 * - `overwritten`: the head already holds different content.
 * - `trimmed`: the position is trimmed on the whole chain.
 * - `timedOut`: a unit did not reply, so the write may have reached any prefix of the chain.
 */
export type WriteOutcome = "written" | "overwritten" | "trimmed" | "badEpoch" | "timedOut";

/**
 * Writes `content` to each unit of `chain` in order. To complete a partial write, pass the chain without its
 * head.
 */
export function* writeChain(
  config: WriterConfig,
  { epoch }: Projection,
  chain: ReplicaChain,
  position: number,
  content: SlotContent,
): Step<WriteOutcome> {
  const { requestTimeoutNanos, recordBytes, mutation } = config;
  const bytes = content === "junk" ? 0 : recordBytes;
  const message = { kind: "write", epoch, position, content, bytes } satisfies UnitMessage;
  if (mutation === "writesInParallel") {
    const replies = yield* askAll(
      chain.map((to) => ({ to, message })),
      requestTimeoutNanos,
    );
    return replies.includes(undefined) ? "timedOut" : (replies[0]!.kind as WriteOutcome);
  }
  for (const [index, unit] of chain.entries()) {
    const reply = yield* ask<CorfuReply<"written" | "overwritten" | "trimmed" | "badEpoch">>(
      unit,
      message,
      requestTimeoutNanos,
    );
    if (reply === undefined) return "timedOut";
    if (reply.kind === "badEpoch") return "badEpoch";
    if (index === 0 && reply.kind === "trimmed") return yield* trimUnits(config, epoch, chain, reply.below);
    if (index === 0 && reply.kind === "overwritten") return "overwritten";
    if (mutation === "acknowledgesFirst") break;
  }
  return "written";
}

/** Trims all positions below `below` on the given units. */
export function* trimUnits(
  { requestTimeoutNanos }: Pick<WriterConfig, "requestTimeoutNanos">,
  epoch: number,
  units: readonly Address[],
  below: number,
): Step<"trimmed" | "badEpoch" | "timedOut"> {
  const message = { kind: "trim", epoch, below } satisfies UnitMessage;
  const replies = yield* askAll<CorfuReply<"trimmed" | "badEpoch">>(
    requestsTo(units, message),
    requestTimeoutNanos,
  );
  if (replies.includes(undefined)) return "timedOut";
  return replies.some((reply) => reply!.kind === "badEpoch") ? "badEpoch" : "trimmed";
}

/**
 * Fills a hole: completes a partial write, or writes junk if the head is unwritten. Returns `overwritten` if
 * another client wrote the head in the meantime.
 */
export function* fill(config: WriterConfig, projection: Projection, position: number): Step<WriteOutcome> {
  const chain = chainOf(projection, position);
  const { epoch } = projection;
  if (config.mutation === "fillsOnlyJunk") {
    yield* writeChain(config, projection, chain, position, "junk");
    return "written";
  }
  const first = yield* ask<CorfuReply<"content" | "unwritten" | "trimmed" | "badEpoch">>(
    chain[0]!,
    { kind: "read", epoch, position } satisfies UnitMessage,
    config.requestTimeoutNanos,
  );
  if (first === undefined) return "timedOut";
  if (first.kind === "badEpoch") return "badEpoch";
  if (first.kind === "trimmed") return yield* trimUnits(config, epoch, chain, first.below);
  if (first.kind === "unwritten") {
    const nothing = config.mutation === "fillsWithRecord" ? -1 : "junk";
    return yield* writeChain(config, projection, chain, position, nothing);
  }
  return yield* writeChain(config, projection, chain.slice(1), position, first.content);
}
