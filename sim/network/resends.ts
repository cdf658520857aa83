/**
 * Resends the messages that open and close a connection (`LinkProfile.resent`) until they get through, as TCP does
 * with SYN, FIN and keep-alive probes. The interval is constant, whereas TCP backs off.
 *
 * Each attempt is an event, so it meets the rules that are active at its time. A resent message does not hold up
 * the later messages of its connection.
 */

import type { Fate } from "../faults/link-rules.ts";
import type { Address, Tagged } from "../machine.ts";
import { MILLISECOND, type Nanos } from "../units.ts";
import type { Link } from "./link.ts";

/** The name of the control that calls `Transport.resend`. @internal */
export const RESEND = "resend";

/** Linux's `TCP_RTO_MIN`. @internal */
export const RESEND_NANOS: Nanos = 200 * MILLISECOND;

/** A lost message that waits for its next attempt. @internal */
export interface Resend {
  readonly from: Address;
  readonly to: Address;
  readonly message: Tagged;
  readonly connection: number;
  /** These three identify the connection. The message is discarded once the connection is gone. */
  readonly fromBoots: number;
  readonly toBoots: number;
  readonly resets: number;
}

/** Whether a fault keeps this message from arriving intact, and its link resends it. @internal */
export const mustResend = (link: Link, message: Tagged, fate: Fate | undefined): boolean =>
  fate !== undefined &&
  (fate.lost || fate.corruptedBy !== undefined) &&
  link.resent?.includes(message.kind) === true;
