/**
 * A storage unit of CORFU: addresses that are written once, and an epoch up to which it is sealed.
 *
 * Once it has answered a seal nothing of that epoch or an earlier one takes effect here. So when one unit of each chain has answered, no append
 * of the old epoch can be acknowledged any more, and the highest addresses tell where the log ends.
 *
 * No answer tells of a write that a loss of power could still undo. One sync covers all that has been written when it begins.
 */

import { damageOf } from "../../../sim/faults/damage.ts";
import type { Address, Effects, Machine, Observed } from "../../../sim/machine.ts";
import type { Bytes } from "../../../sim/units.ts";
import { replyTo } from "../../system/requests.ts";
import { type Syncing, takeSynced, whenSynced } from "../after-sync.ts";
import { type Content, nameOf, type StorageMessage } from "./messages.ts";
import type { Mutation } from "./mutations.ts";

export interface StorageConfig {
  readonly durable: boolean;
  readonly recordBytes: Bytes;
  readonly mutation: Mutation | undefined;
}

/** An answer that waits for a sync. */
interface Due {
  readonly to: Address;
  readonly reply: StorageMessage;
  /** The position that it has written. */
  readonly position?: number;
  /** From then on everything below is given up. */
  readonly trimsBelow?: number;
  readonly observed?: Observed | undefined;
}

export interface StorageState extends Syncing<Due> {
  readonly config: StorageConfig;
  /**
   * After a crash what the operating system still had is made durable first. `forgotten`: the unit has lost what it had acknowledged and is
   * silent for ever, because to the others it must look as failed as it is.
   */
  status: "recovering" | "serving" | "forgotten";
  sealedEpoch: number;
  /** -1: nothing is written. */
  highest: number;
  /** What lies below is given up, written or not. */
  trimmedBelow: number;
  /** The same, with what is not durable yet. */
  trimming: number;
}

type Out = Effects<StorageMessage, "synced">;

const LOG = "log";
/** Beside the log: numbers of the unit itself, by these keys. */
const UNIT = "unit";
const [SEALED_EPOCH, HIGHEST, TRIMMED_BELOW] = [0, 1, 2];
const NUMBER_BYTES = 8;
/** What a unit's disk is set up with. One that has none of it has been lost. */
export const ON_DISK = [
  [UNIT, SEALED_EPOCH, -1],
  [UNIT, HIGHEST, -1],
] as const;

export const storage: Machine<StorageConfig, StorageState, StorageMessage, "synced"> = {
  start(config, out) {
    const isNew = out.now === 0;
    const [sealedEpoch, highest] = isNew ? [-1, -1] : [out.get(UNIT, SEALED_EPOCH), out.get(UNIT, HIGHEST)];
    const trimmedBelow =
      (config.mutation === "trimsInMemory" ? undefined : out.get(UNIT, TRIMMED_BELOW)) ?? 0;
    const isIntact = [sealedEpoch, highest, trimmedBelow].every((each) => typeof each === "number");
    const common = { config, syncing: [], waiting: [] };
    out.sync("synced");
    const found = { sealedEpoch, highest, trimmedBelow, trimming: trimmedBelow } as Pick<
      StorageState,
      "sealedEpoch" | "highest" | "trimmedBelow" | "trimming"
    >;
    return isIntact && (isNew || config.durable)
      ? { ...common, status: isNew ? "serving" : "recovering", ...found }
      : { ...common, status: "forgotten", sealedEpoch: -1, highest: -1, trimmedBelow: 0, trimming: 0 };
  },

  receive(state, from, message, out) {
    if (state.status !== "serving") return;
    const { recordBytes, mutation } = state.config;
    const { trimmedBelow } = state;
    const reply = (given: StorageMessage) => out.send(from, replyTo(message, given));
    switch (message.kind) {
      case "write": {
        const { epoch, position, content } = message;
        if (epoch <= state.sealedEpoch) {
          reply({ kind: "badEpoch" });
          return;
        }
        if (position < trimmedBelow) {
          reply({ kind: "trimmed", below: trimmedBelow });
          return;
        }
        const there = out.get(LOG, position) as Content | undefined;
        if (damageOf(there) !== undefined) return;
        if (there !== undefined && !(mutation === "replacesJunk" && there === "junk")) {
          // The same once more: a writer that had no answer, or somebody who has completed the position for it.
          const given = replyTo(message, {
            kind: nameOf(there) === nameOf(content) ? "written" : "overwritten",
          } as const);
          const due = { to: from, reply: given, observed: out.observe && holds("shown", message, there) };
          if (isDurable(state, position)) deliver(state, due, out);
          else state.waiting.push(due);
          return;
        }
        // A disk that refuses is a unit that does not answer. The number comes first: too high a one does no harm.
        state.highest = Math.max(state.highest, position);
        const isNoted = out.put(UNIT, HIGHEST, state.highest, NUMBER_BYTES);
        if (!isNoted || !out.put(LOG, position, content, content === "junk" ? NUMBER_BYTES : recordBytes))
          return;
        const observed = out.observe && holds("stored", message, content);
        settle(state, { to: from, reply: replyTo(message, { kind: "written" }), position, observed }, out);
        return;
      }
      case "read": {
        const { epoch, position } = message;
        if (epoch <= state.sealedEpoch) {
          reply({ kind: "badEpoch" });
          return;
        }
        if (position < trimmedBelow) {
          reply({ kind: "trimmed", below: trimmedBelow });
          return;
        }
        const content = out.get(LOG, position) as Content | undefined;
        if (damageOf(content) !== undefined) return;
        if (content === undefined || !isDurable(state, position)) {
          reply({ kind: "unwritten" });
          return;
        }
        out.observe?.(holds("shown", message, content));
        out.observe?.({ kind: "read", position });
        reply({ kind: "content", content, bytes: content === "junk" ? 0 : recordBytes });
        return;
      }
      case "trim": {
        const { epoch, below } = message;
        if (epoch <= state.sealedEpoch) {
          reply({ kind: "badEpoch" });
          return;
        }
        const trimsBelow = Math.max(below, state.trimming);
        if (!out.put(UNIT, TRIMMED_BELOW, trimsBelow, NUMBER_BYTES)) return;
        state.trimming = trimsBelow;
        const trimmed = replyTo(message, { kind: "trimmed" as const, below: trimsBelow });
        const observed = out.observe && { kind: "trimmed", below: trimsBelow };
        settle(state, { to: from, reply: trimmed, trimsBelow, observed }, out);
        return;
      }
      case "seal": {
        const { epoch } = message;
        if (epoch < state.sealedEpoch) {
          reply({ kind: "badEpoch" });
          return;
        }
        state.sealedEpoch = epoch;
        if (mutation !== "sealInMemory" && !out.put(UNIT, SEALED_EPOCH, epoch, NUMBER_BYTES)) return;
        const observed = out.observe && { kind: "sealed", epoch };
        // Nobody would get anything into positions that are given up.
        const highest = Math.max(state.highest, state.trimming - 1);
        const sealed = replyTo(message, { kind: "sealed" as const, highest });
        settle(state, { to: from, reply: sealed, observed }, out);
        return;
      }
      case "probe":
        reply({ kind: "alive", epoch: state.sealedEpoch });
    }
  },

  timeout(state, _timer, out) {
    if (state.status === "recovering") state.status = "serving";
    takeSynced(state, out, (due) => deliver(state, due, out));
  },
};

/** Answers when what has just been written is durable, or at once where that does not matter. */
function settle(state: StorageState, due: Due, out: Out): void {
  const { durable, mutation } = state.config;
  if (!durable || mutation === "answersBeforeSync") deliver(state, due, out);
  else whenSynced(state, due, out);
}

function deliver(state: StorageState, { to, reply, observed, trimsBelow = 0 }: Due, out: Out): void {
  state.trimmedBelow = Math.max(state.trimmedBelow, trimsBelow);
  if (observed !== undefined) out.observe?.(observed);
  out.send(to, reply);
}

/**
 * For checks: what others are about to rely on. `shown`: it was there before, and a crash may have kept the unit from saying so when it was
 * written.
 */
const holds = (
  kind: "stored" | "shown",
  { epoch, position }: { readonly epoch: number; readonly position: number },
  content: Content,
): Observed => ({ kind, epoch, position, content: nameOf(content) });

function isDurable({ syncing, waiting }: StorageState, position: number): boolean {
  const writes = (due: Due) => due.position === position;
  return !(syncing?.some(writes) || waiting.some(writes));
}
