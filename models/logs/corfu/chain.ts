/**
 * How a position of CORFU is written: replica after replica in the order of its chain.
 *
 * The first replica decides between writers. Whoever has written there, or has seen what is there, may write the rest: so a position that
 * somebody has left half-written is completed, and one that nobody has begun is filled with junk.
 */

import type { Address } from "../../../sim/machine.ts";
import type { Bytes, Nanos } from "../../../sim/units.ts";
import { ask, askAll, type Step } from "../../system/requests.ts";
import { questions } from "../insist.ts";
import type { Content, Reply, StorageMessage } from "./messages.ts";
import type { Mutation } from "./mutations.ts";
import { type Chain, chainOf, type Projection } from "./projection.ts";

export interface WriterConfig {
  /** How long an answer is waited for. */
  readonly patienceNanos: Nanos;
  readonly recordBytes: Bytes;
  readonly mutation: Mutation | undefined;
}

/**
 * `overwritten`: the first replica holds something else. `trimmed`: the position is given up, on the whole chain. `silent`: somebody did not answer, so
 * nobody knows how far it came.
 */
export type Written = "written" | "overwritten" | "trimmed" | "badEpoch" | "silent";

/** Writes a position to the replicas of its chain, or to those that follow the first. */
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

/** Gives up everything below a position on these units. */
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

/** Decides a position that nobody seems to be writing. `overwritten`: somebody has begun to, in between. */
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
