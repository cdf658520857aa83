/**
 * The web server of an exploration. It forwards each client request to the runtime over HTTP, and reports a
 * request as failed if the connection breaks. It has no load, timeouts or connection pool.
 */

import type { Address, Closed, Machine } from "../../../sim/machine.ts";
import type { HttpMessage, HttpStatus } from "../../applications/messages.ts";
import { replyTo } from "../../system/requests.ts";

export interface Call {
  readonly kind: "call";
  readonly method: number;
  /** The ID of the client's operation. */
  readonly id: number;
  readonly inputBytes: number;
}

/** `output` is the ID of the operation that the response was computed from. */
export type Result =
  | { readonly kind: "result"; readonly status: HttpStatus; readonly output: number }
  | { readonly kind: "result"; readonly status: "disconnected" };

interface WebState {
  /** The server that accepts the calls of each method. */
  readonly entries: readonly Address[];
  /** The unanswered requests. The exchange number is the ID of the operation. */
  readonly open: Map<number, { readonly client: Address; readonly call: Call }>;
}

export const web: Machine<readonly Address[], WebState, Call | Result | HttpMessage | Closed> = {
  start: (entries) => ({ entries, open: new Map() }),

  receive({ entries, open }, from, message, out) {
    function respond(exchange: number, result: Result): void {
      const request = open.get(exchange);
      open.delete(exchange);
      if (request !== undefined) out.send(request.client, replyTo(request.call, result));
    }

    switch (message.kind) {
      case "call": {
        const { method, id, inputBytes } = message;
        open.set(id, { client: from, call: message });
        out.watch(entries[method]!);
        out.send(entries[method]!, {
          kind: "httpRequest",
          exchange: id,
          connection: 0,
          target: method,
          input: { request: id, variables: [] },
          inputBytes,
        });
        return;
      }
      case "httpResponse":
        respond(message.exchange, { kind: "result", status: message.status, output: message.output });
        return;
      case "closed":
        for (const [exchange, { call }] of open)
          if (entries[call.method] === from) respond(exchange, { kind: "result", status: "disconnected" });
        return;
      default:
        throw new Error(`the web server cannot handle a ${message.kind} message`);
    }
  },

  timeout() {},
};
