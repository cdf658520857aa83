/**
 * The `Effects` given to the Boki half of an engine. It sends each operation result over the message channel
 * of the worker that issued the operation, whose ID is part of the operation's ID. All other effects pass
 * through unchanged.
 */

import type { Address, Effects } from "../../sim/machine.ts";
import type { BokiMessage } from "../boki/protocol/messages.ts";
import { CHANNELS_PER_PROCESS } from "../nightcore/protocol/config.ts";
import { clientOf } from "../nightcore/protocol/messages.ts";
import { ForwardingEffects } from "../system/forwarding-effects.ts";
import type { CombinedMessage } from "./messages.ts";

export class LogEffects extends ForwardingEffects {
  protected readonly out: Effects<CombinedMessage>;

  constructor(out: Effects<CombinedMessage>) {
    super();
    this.out = out;
  }

  send(to: Address, message: BokiMessage): void {
    if (message.kind === "opResult") {
      this.out.send(to, message, clientOf(message.client) % CHANNELS_PER_PROCESS);
    } else {
      this.out.send(to, message as CombinedMessage);
    }
  }
}
