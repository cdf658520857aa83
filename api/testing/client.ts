/**
 * The process that sends a test's calls to the gateway. The test runs outside the simulation, so this client takes
 * its orders from outside and stops the simulation when a response arrives.
 */

import type { ClientConfig } from "../../models/applications/client/state.ts";
import type { ApplicationMessage } from "../../models/applications/messages.ts";
import type { Reply } from "../../models/boki/client/log-api.ts";
import type { Machine } from "../../sim/machine.ts";
import { CONNECTIONS } from "./deployment.ts";

export interface OutgoingCall {
  /** The method's number in the application. */
  readonly method: number;
  readonly value: unknown;
  readonly onReply: (reply: Reply) => void;
}

const INPUT_BYTES = 64;

export const failure = (reason: string): Reply => ({ output: { failure: reason }, failed: true });

/** Timer n sends the call that `calls` has under n. The client removes a call when it has its reply. */
export function testClient(
  calls: Map<number, OutgoingCall>,
): Machine<ClientConfig, { config: ClientConfig }, ApplicationMessage, number> {
  const sent = new Set<number>();
  const finish = (exchange: number, reply: Reply): void => {
    const call = calls.get(exchange);
    calls.delete(exchange);
    sent.delete(exchange);
    call?.onReply(reply);
  };
  return {
    start: (config) => ({ config }),

    timeout({ config }, exchange, out) {
      const { method: target, value } = calls.get(exchange)!;
      const gateway = config.entries[0]!.targets[0]!;
      const connection = exchange % CONNECTIONS;
      const input = { request: exchange * config.clients + config.index, variables: [], value };
      sent.add(exchange);
      out.watch(gateway);
      out.send(
        gateway,
        { kind: "httpRequest", exchange, connection, target, input, inputBytes: INPUT_BYTES },
        connection,
      );
    },

    receive(_state, _from, message) {
      if (message.kind !== "httpResponse") {
        for (const exchange of [...sent]) finish(exchange, failure("the connection to the gateway broke"));
        return;
      }
      const { exchange, status, value } = message;
      if (status === 200 || value !== undefined) finish(exchange, { output: value, failed: status !== 200 });
      else finish(exchange, failure(status === 504 ? "timeout" : "its process or node failed"));
    },
  };
}
