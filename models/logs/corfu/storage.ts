/**
 * A CORFU storage unit (the paper's flash unit): a write-once address space with a sealed epoch.
 *
 * After a unit has acknowledged a seal, it rejects requests of that epoch and earlier ones. Once one unit of
 * each chain is sealed, no append of the old epoch can be acknowledged, and the units' highest written
 * addresses give the tail.
 *
 * A reply never reveals a write that a power loss could still undo. Writes are synced by group commit.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import { damageOf } from "../../../sim/faults/damage.ts";
import type { Address, Effects, Machine, Observed } from "../../../sim/machine.ts";
import type { Bytes } from "../../../sim/units.ts";
import { replyTo } from "../../system/requests.ts";
import { type GroupCommit, onSynced, whenSynced } from "../group-commit.ts";
import { nameOf, type SlotContent, type UnitMessage } from "./messages.ts";
import type { CorfuMutation } from "./mutations.ts";

export interface UnitConfig {
  readonly durable: boolean;
  readonly recordBytes: Bytes;
  readonly mutation: CorfuMutation | undefined;
}

/** A reply that waits for a sync. */
interface PendingReply {
  readonly to: Address;
  readonly reply: UnitMessage;
  /** The position whose write the reply acknowledges. */
  readonly position?: number;
  /** The trim point that takes effect when the reply is sent. */
  readonly trimsBelow?: number;
  readonly observed?: Observed | undefined;
}

export interface UnitState extends GroupCommit<PendingReply> {
  readonly config: UnitConfig;
  /**
   * `recovering`: the unit has restarted and is syncing the writes that survived in the page cache.
   * `dataLost`: the unit has lost acknowledged writes, so it never replies again and the manager treats it as
   * failed.
   */
  status: "recovering" | "serving" | "dataLost";
  sealedEpoch: number;
  /** The highest written position, or -1 if there is none. */
  highest: number;
  /** The durable trim point. All positions below it are discarded, whether or not they were written. */
  trimmedBelow: number;
  /** The trim point including trims that are not yet durable. */
  trimming: number;
}

type Out = Effects<UnitMessage, "synced">;

const LOG = "log";
/** The disk table for the unit's metadata. Its keys follow. */
const UNIT = "unit";
const [SEALED_EPOCH, HIGHEST, TRIMMED_BELOW] = [0, 1, 2];
const NUMBER_BYTES = 8;
/** Initial contents of a unit's disk. If they are missing at boot, the disk was lost. */
export const ON_DISK = [
  [UNIT, SEALED_EPOCH, -1],
  [UNIT, HIGHEST, -1],
] as const;

export const storage: Machine<UnitConfig, UnitState, UnitMessage, "synced"> = {
  start(config, out) {
    const isNew = out.now === 0;
    const [sealedEpoch, highest] = isNew ? [-1, -1] : [out.get(UNIT, SEALED_EPOCH), out.get(UNIT, HIGHEST)];
    const trimmedBelow =
      (config.mutation === "trimsInMemory" ? undefined : out.get(UNIT, TRIMMED_BELOW)) ?? 0;
    const isIntact = [sealedEpoch, highest, trimmedBelow].every((each) => typeof each === "number");
    const common = { config, syncing: [], waiting: [] };
    out.sync("synced");
    const found = { sealedEpoch, highest, trimmedBelow, trimming: trimmedBelow } as Pick<
      UnitState,
      "sealedEpoch" | "highest" | "trimmedBelow" | "trimming"
    >;
    return isIntact && (isNew || config.durable)
      ? { ...common, status: isNew ? "serving" : "recovering", ...found }
      : { ...common, status: "dataLost", sealedEpoch: -1, highest: -1, trimmedBelow: 0, trimming: 0 };
  },

  receive(state, from, message, out) {
    if (state.status !== "serving") return;
    const { recordBytes, mutation } = state.config;
    const { trimmedBelow } = state;
    const reply = (given: UnitMessage) => out.send(from, replyTo(message, given));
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
        const there = out.get(LOG, position) as SlotContent | undefined;
        if (damageOf(there) !== undefined) return;
        if (there !== undefined && !(mutation === "replacesJunk" && there === "junk")) {
          // A duplicate write succeeds. It comes from a retry, or from a reader that is completing the chain.
          const given = replyTo(message, {
            kind: nameOf(there) === nameOf(content) ? "written" : "overwritten",
          } as const);
          const pending = { to: from, reply: given, observed: out.observe && holds("shown", message, there) };
          if (isDurable(state, position)) deliver(state, pending, out);
          else state.waiting.push(pending);
          return;
        }
        // If the disk rejects a write, the unit does not reply. `highest` is written first, because
        // overestimating it is safe.
        state.highest = Math.max(state.highest, position);
        const isNoted = out.put(UNIT, HIGHEST, state.highest, NUMBER_BYTES);
        if (!isNoted || !out.put(LOG, position, content, content === "junk" ? NUMBER_BYTES : recordBytes))
          return;
        const observed = out.observe && holds("stored", message, content);
        replyWhenDurable(
          state,
          { to: from, reply: replyTo(message, { kind: "written" }), position, observed },
          out,
        );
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
        const content = out.get(LOG, position) as SlotContent | undefined;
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
        replyWhenDurable(state, { to: from, reply: trimmed, trimsBelow, observed }, out);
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
        // The next epoch must start at or above the trim point, because trimmed positions cannot be written.
        const highest = Math.max(state.highest, state.trimming - 1);
        const sealed = replyTo(message, { kind: "sealed" as const, highest });
        replyWhenDurable(state, { to: from, reply: sealed, observed }, out);
        return;
      }
      case "probe":
        reply({ kind: "alive", epoch: state.sealedEpoch });
    }
  },

  timeout(state, _timer, out) {
    if (state.status === "recovering") state.status = "serving";
    onSynced(state, out, (pending) => deliver(state, pending, out));
  },
};

/** Sends a reply once the preceding write is durable, or immediately if `durable` is off. */
function replyWhenDurable(state: UnitState, pending: PendingReply, out: Out): void {
  const { durable, mutation } = state.config;
  if (!durable || mutation === "answersBeforeSync") deliver(state, pending, out);
  else whenSynced(state, pending, out);
}

function deliver(state: UnitState, { to, reply, observed, trimsBelow = 0 }: PendingReply, out: Out): void {
  state.trimmedBelow = Math.max(state.trimmedBelow, trimsBelow);
  if (observed !== undefined) out.observe?.(observed);
  out.send(to, reply);
}

/**
 * Builds the observation that a unit holds `content`. `stored` reports a new write. `shown` reports existing
 * content, in case a crash prevented the `stored` observation.
 */
const holds = (
  kind: "stored" | "shown",
  { epoch, position }: { readonly epoch: number; readonly position: number },
  content: SlotContent,
): Observed => ({ kind, epoch, position, content: nameOf(content) });

function isDurable({ syncing, waiting }: UnitState, position: number): boolean {
  const writes = (pending: PendingReply) => pending.position === position;
  return !(syncing?.some(writes) || waiting.some(writes));
}
