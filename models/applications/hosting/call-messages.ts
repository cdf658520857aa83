/** Describes the messages of an application's calls, for the spans of an exported trace. */

import type { Address, Tagged } from "../../../sim/machine.ts";
import type { Simulation } from "../../../sim/simulation.ts";
import type { CallMessage, CallTarget, DescribeCall } from "../../system/run/call-messages.ts";
import type { Application } from "../application.ts";
import type { ApplicationMessage, CallInput } from "../messages.ts";

/** The fields that matter here, of the messages between Nightcore's engine and its workers. */
type ChannelMessage =
  | {
      readonly kind: "invoke" | "dispatch";
      readonly call: number;
      readonly method: number;
      readonly input: CallInput;
    }
  | { readonly kind: "returned" | "done"; readonly call: number };

/** The roles that run the application's code. */
const CODE_ROLES = ["web", "server", "worker"];

export function describeCalls(simulation: Simulation, application: Application): DescribeCall {
  const roleOf = (address: Address): string => simulation.processes[address]!.role;
  const nameOf = (address: Address): string => simulation.processes[address]!.name;

  function methodTarget(index: number): CallTarget | undefined {
    const method = application.methods[index];
    if (method === undefined) return undefined;
    const { name, language, jvm } = application.functions[method.fn]!;
    const operation = method.name.slice(name.length + 1);
    return { kind: "method", service: name, operation, technology: jvm ? "java" : language };
  }

  function webTarget(index: number): CallTarget {
    return {
      kind: "method",
      service: "web",
      operation: application.requests[index]?.name ?? "",
      technology: "lua",
    };
  }

  return (tagged: Tagged, from, to) => {
    const message = tagged as ApplicationMessage | ChannelMessage;
    const request = (
      hop: string,
      input: CallInput | undefined,
      target: CallTarget | undefined,
      isAsync = false,
    ): CallMessage | undefined =>
      target && {
        hop,
        request: {
          number: input?.request ?? NaN,
          target,
          isFromCaller: CODE_ROLES.includes(roleOf(from)),
          isToCallee: CODE_ROLES.includes(roleOf(to)) && !isAsync,
        },
      };
    switch (message.kind) {
      case "httpRequest": {
        const target = roleOf(to) === "web" ? webTarget(message.target) : methodTarget(message.target);
        return request(`${from} ${to} ${message.exchange}`, message.input, target, message.async);
      }
      case "storeRequest": {
        const store = application.stores.find(({ name }) => nameOf(to) === `store-${name}`);
        const target: CallTarget | undefined = store && {
          kind: "store",
          service: store.name,
          operation: message.command,
          technology: store.measured === undefined ? store.kind : "generic",
        };
        return request(`${from} ${to} ${message.exchange}`, undefined, target);
      }
      case "publish": {
        const service = nameOf(to).replace(/^queue-/, "");
        const target = { kind: "queue", service, operation: "publish", technology: "rabbitmq" } as const;
        return request(`${from} ${to} ${message.exchange}`, message.input, target);
      }
      case "httpResponse":
      case "storeReply":
        return { hop: `${to} ${from} ${message.exchange}` };
      case "invoke":
        return request(`caller ${from} ${message.call}`, message.input, methodTarget(message.method));
      case "returned":
        return { hop: `caller ${to} ${message.call}` };
      case "dispatch":
        return request(`callee ${to} ${message.call}`, message.input, methodTarget(message.method));
      case "done":
        return { hop: `callee ${from} ${message.call}` };
      default:
        return undefined;
    }
  };
}
