/**
 * CORFU's client-driven chain replication: a client writes a position to one replica at a time, in chain
 * order.
 *
 * The head of the chain arbitrates between competing writers. Any client that has written or read the head's
 * value may copy it to the other replicas. A reader can therefore fill a hole: it completes a partial write,
 * or writes junk if the head has no value.
 */

import type { Address } from "../../../sim/machine.ts";
import type { Bytes, Nanos } from "../../../sim/units.ts";
import { ask, askAll, type Step } from "../../system/requests.ts";
import { questions } from "../retry.ts";
import type { Content, Reply, StorageMessage } from "./messages.ts";
import type { Mutation } from "./mutations.ts";
import { type Chain, chainOf, type Projection } from "./projection.ts";

export interface WriterConfig {
  /** Timeout of one request to a storage unit. */
  readonly patienceNanos: Nanos;
  readonly recordBytes: Bytes;
  readonly mutation: Mutation | undefined;
}

/**
 * The outcome of a chain write.
 *
 * - `overwritten`: the head already holds different content.
 * - `trimmed`: the position is trimmed on the whole chain.
 * - `timedOut`: a unit did not reply, so the write may have reached any prefix of the chain.
 */
export type Written = "written" | "overwritten" | "trimmed" | "badEpoch" | "silent";

/**
 * Writes `content` to each unit of `chain` in order. To complete a partial write, pass the chain without its
 * head.
 */
export function* writeChain(
  config: WriterConfig,
  { epoch }: Projection,
  chain: Chain,
  position: number,
  content: Content,
): Step<Written> {
  const { patienceNanos, recordBytes, mutation } = config;
  const bytes = content === "junk" ? 0 : recordBytes;
  const message = { kind: "write", epoch, position, content, bytes } satisfies StorageMessage;
  if (mutation === "writesInParallel") {
    const replies = yield* askAll(
      chain.map((to) => ({ to, message })),
      patienceNanos,
    );
    return replies.includes(undefined) ? "silent" : (replies[0]!.kind as Written);
  }
  for (const [index, unit] of chain.entries()) {
    const reply = yield* ask<Reply<"written" | "overwritten" | "trimmed" | "badEpoch">>(
      unit,
      message,
      patienceNanos,
    );
    if (reply === undefined) return "silent";
    if (reply.kind === "badEpoch") return "badEpoch";
    if (index === 0 && reply.kind === "trimmed") return yield* trimUnits(config, epoch, chain, reply.below);
    if (index === 0 && reply.kind === "overwritten") return "overwritten";
    if (mutation === "acknowledgesFirst") break;
  }
  return "written";
}

/** Trims all positions below `below` on the given units. */
export function* trimUnits(
  { patienceNanos }: Pick<WriterConfig, "patienceNanos">,
  epoch: number,
  units: readonly Address[],
  below: number,
): Step<"trimmed" | "badEpoch" | "silent"> {
  const message = { kind: "trim", epoch, below } satisfies StorageMessage;
  const replies = yield* askAll<Reply<"trimmed" | "badEpoch">>(questions(units, message), patienceNanos);
  if (replies.includes(undefined)) return "silent";
  return replies.some((reply) => reply!.kind === "badEpoch") ? "badEpoch" : "trimmed";
}

/**
 * Fills a hole: completes a partial write, or writes junk if the head is unwritten. Returns `overwritten` if
 * another client wrote the head in the meantime.
 */
export function* fill(config: WriterConfig, projection: Projection, position: number): Step<Written> {
  const chain = chainOf(projection, position);
  const { epoch } = projection;
  if (config.mutation === "fillsOnlyJunk") {
    yield* writeChain(config, projection, chain, position, "junk");
    return "written";
  }
  const first = yield* ask<Reply<"content" | "unwritten" | "trimmed" | "badEpoch">>(
    chain[0]!,
    { kind: "read", epoch, position } satisfies StorageMessage,
    config.patienceNanos,
  );
  if (first === undefined) return "silent";
  if (first.kind === "badEpoch") return "badEpoch";
  if (first.kind === "trimmed") return yield* trimUnits(config, epoch, chain, first.below);
  if (first.kind === "unwritten") {
    const nothing = config.mutation === "fillsWithRecord" ? -1 : "junk";
    return yield* writeChain(config, projection, chain, position, nothing);
  }
  return yield* writeChain(config, projection, chain.slice(1), position, first.content);
}
