/** The sender and ID of a request, saved so that the reply can be sent later. */

import type { Address, Effects, Tagged } from "../../sim/machine.ts";
import { replyTo } from "../system/requests.ts";

export interface Asker {
  readonly to: Address;
  readonly request: number | undefined;
}

export const askerOf = (to: Address, message: Tagged): Asker => ({
  to,
  request: (message as Tagged & { readonly request?: number }).request,
});

export const reply = <Message extends Tagged>(
  { to, request }: Asker,
  message: Message,
  out: Pick<Effects<Message>, "send">,
): void => out.send(to, replyTo({ kind: "", request } as Tagged, message));
