/**
 * CORFU's messages. Requests carry the sender's epoch, and a node that does not serve that epoch replies
 * `badEpoch`.
 */

import type { Bytes } from "../../../sim/units.ts";
import type { AuxiliaryMessage } from "../auxiliary.ts";
import { idOf, type LogRecord } from "../records.ts";
import type { Projection } from "./projection.ts";

/** The content of a position: a record, or the junk value that fills a hole. */
export type SlotContent = LogRecord | "junk";

/** Returns the record's ID, or `junk`. Use it to compare contents. */
export const nameOf = (content: SlotContent): number | "junk" =>
  content === "junk" ? content : idOf(content);

interface WithEpoch {
  readonly epoch: number;
}

export type SequencerMessage =
  | ({ readonly kind: "token" } & WithEpoch)
  | { readonly kind: "position"; readonly position: number }
  | ({ readonly kind: "checkTail" } & WithEpoch)
  | { readonly kind: "tail"; readonly next: number }
  /**
   * Starts a new epoch at this sequencer. The manager never resends it, because a sequencer that restarted in
   * between would issue the same positions again.
   */
  | ({ readonly kind: "startEpoch"; readonly next: number } & WithEpoch)
  | { readonly kind: "epochStarted" }
  | Common;

export type UnitMessage =
  | ({
      readonly kind: "write";
      readonly position: number;
      readonly content: SlotContent;
      readonly bytes: Bytes;
    } & WithEpoch)
  | { readonly kind: "written" }
  | { readonly kind: "overwritten" }
  | ({ readonly kind: "read"; readonly position: number } & WithEpoch)
  | { readonly kind: "content"; readonly content: SlotContent; readonly bytes: Bytes }
  | { readonly kind: "unwritten" }
  /** Discards all positions below `below`. */
  | ({ readonly kind: "trim"; readonly below: number } & WithEpoch)
  /** Acknowledges a trim, or reports that the position to read or write has been trimmed. */
  | { readonly kind: "trimmed"; readonly below: number }
  /** Makes the unit reject all further requests of this epoch and earlier ones. */
  | ({ readonly kind: "seal" } & WithEpoch)
  | { readonly kind: "sealed"; readonly highest: number }
  | Common;

type Common =
  | { readonly kind: "badEpoch" }
  | { readonly kind: "probe" }
  /** Reply to a probe. A sequencer reports the epoch that it serves, and a storage unit its sealed epoch. */
  | ({ readonly kind: "alive" } & WithEpoch);

export type CorfuReply<Kind extends (SequencerMessage | UnitMessage | AuxiliaryMessage<Projection>)["kind"]> =
  Extract<SequencerMessage | UnitMessage | AuxiliaryMessage<Projection>, { readonly kind: Kind }>;
