/** The sender and ID of a request, saved so that the reply can be sent later. */

import type { Address, Effects, Tagged } from "../../sim/machine.ts";
import { replyTo } from "../system/requests.ts";

export interface Requester {
  readonly to: Address;
  readonly request: number | undefined;
}

export const requesterOf = (to: Address, message: Tagged): Requester => ({
  to,
  request: (message as Tagged & { readonly request?: number }).request,
});

export const reply = <Message extends Tagged>(
  { to, request }: Requester,
  message: Message,
  out: Pick<Effects<Message>, "send">,
): void => out.send(to, replyTo({ kind: "", request } as Tagged, message));
