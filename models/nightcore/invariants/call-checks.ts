/** Checks I2, I3 and I15, which concern internal calls, mainly against the workers' observations. */

import type { Nanos } from "../../../sim/units.ts";
import { agoText } from "../../system/invariants.ts";
import { type CallId, type ClientId, clientOf } from "../protocol/messages.ts";
import type { EngineObservation, WorkerObservation } from "../protocol/observations.ts";
import { isOverdue, type RunEnd } from "./deadlines.ts";
import type { Violations } from "./violations.ts";

type CallObservation =
  | WorkerObservation
  | Extract<
      EngineObservation,
      { kind: "callArrived" | "callDropped" | "workerConnected" | "workerDisconnected" | "engineStarted" }
    >;

export interface CallChecks {
  observe(observation: CallObservation, nowNanos: Nanos): void;
  finish(end: RunEnd): void;
  /** Returns the checker's state, which exploration compares. */
  memory(): unknown;
}

/** The checker's state for one node. */
interface Node {
  /** The most recent calls that have returned. */
  readonly returned: Set<CallId>;
  /** The call that each worker reports it is running. */
  readonly running: Map<ClientId, CallId>;
}

const REMEMBERED_MAX = 4_096;

export function createCallChecks(violations: Violations): CallChecks {
  const nodes = new Map<number, Node>();
  let lastNanos: Nanos = 0;

  function nodeOf(number: number): Node {
    let node = nodes.get(number);
    if (node === undefined) {
      node = { returned: new Set(), running: new Map() };
      nodes.set(number, node);
    }
    return node;
  }

  function taken(seen: Extract<CallObservation, { kind: "resultTaken" }>, nowNanos: Nanos): void {
    const { node: number, client, call, of, request, outputRequest } = seen;
    const node = nodeOf(number);
    const name = `node ${number}: worker ${client}, waiting for call ${call},`;
    if (of !== call) violations.report("I2", nowNanos, `${name} accepted the result of call ${of}`);
    if (outputRequest !== request) {
      violations.report(
        "I2",
        nowNanos,
        `${name} is serving request ${request} but received the output of request ${outputRequest}`,
      );
    }
    if (clientOf(call) !== client) {
      violations.report("I2", nowNanos, `${name} did not make that call: worker ${clientOf(call)} did`);
    }
    if (node.returned.has(call)) {
      violations.report("I2", nowNanos, `${name} has already received that call's result`);
    }
    node.returned.add(call);
    if (node.returned.size > REMEMBERED_MAX) {
      const [oldest] = node.returned;
      node.returned.delete(oldest!);
    }
  }

  return {
    memory: () => ({ nodes, lastNanos }),

    observe(seen, nowNanos) {
      const node = nodeOf(seen.node);
      lastNanos = nowNanos;
      switch (seen.kind) {
        case "callArrived": {
          const { call, internal } = seen;
          if (internal !== (clientOf(call) !== 0)) {
            const where = internal ? "from a worker" : "from the gateway";
            violations.report(
              "I15",
              nowNanos,
              `call ${call}, whose ID names client ${clientOf(call)}, arrived ${where}`,
            );
          }
          return;
        }
        case "callBegun": {
          const before = node.running.get(seen.client);
          if (before !== undefined) {
            violations.report(
              "I3",
              nowNanos,
              `node ${seen.node}: worker ${seen.client} started call ${seen.call} while running call ${before}`,
            );
          }
          node.running.set(seen.client, seen.call);
          return;
        }
        case "callEnded":
          node.running.delete(seen.client);
          return;
        case "resultTaken":
          taken(seen, nowNanos);
          return;
        case "workerConnected":
          // A restarted engine reuses worker IDs. The earlier worker's call ended with its process.
          node.running.delete(seen.client);
          return;
        case "workerDisconnected":
          node.running.delete(seen.client);
          return;
        case "engineStarted":
          nodes.delete(seen.node);
      }
    },

    finish(end) {
      for (const { node, call, madeNanos, activeNanos } of end.activity.awaited) {
        if (!isOverdue(end, activeNanos, lastNanos)) continue;
        violations.report(
          "I2",
          end.nowNanos,
          `node ${node}: call ${call} of worker ${clientOf(call)}, made ${agoText(madeNanos, end.nowNanos)}, never returned`,
        );
      }
    },
  };
}
