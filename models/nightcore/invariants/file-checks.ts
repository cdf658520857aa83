/** Checks I12, which concerns the files of payloads that are too large for a message. */

import type { Nanos } from "../../../sim/units.ts";
import { agoText } from "../../system/invariants.ts";
import { type ClientId, clientOf, INLINE_BYTES_MAX } from "../protocol/messages.ts";
import type { EngineObservation, FileObservation } from "../protocol/observations.ts";
import { isOverdue, isQuiet, type RunEnd } from "./deadlines.ts";
import type { Violations } from "./violations.ts";

type CheckedObservation = FileObservation | Extract<EngineObservation, { kind: "engineStarted" }>;

type File = Extract<FileObservation, { kind: "fileCreated" }> & { readonly madeNanos: Nanos };

export interface FileChecks {
  observe(observation: CheckedObservation, nowNanos: Nanos): void;
  finish(end: RunEnd): void;
  /** Returns the checker's state, which exploration compares. */
  memory(): unknown;
}

export function createFileChecks(violations: Violations): FileChecks {
  const files = new Map<string, File>();
  /** The dead workers of each node. Their files may already have been swept when a removal is reported. */
  const dead = new Map<number, Set<ClientId>>();
  let lastNanos: Nanos = 0;
  const nameOf = ({ node, call, direction }: Pick<File, "node" | "call" | "direction">) =>
    `node ${node}: the ${direction} file of call ${call}`;

  return {
    memory: () => ({ files, dead, lastNanos }),

    observe(seen, nowNanos) {
      if (seen.kind === "engineStarted") {
        // A restarted engine recreates its directory.
        for (const [name, { node }] of files) if (node === seen.node) files.delete(name);
        dead.delete(seen.node);
        return;
      }
      if (seen.kind === "filesSwept") {
        const { client, output, except } = seen;
        for (const [name, { node, call, direction }] of files) {
          const isOutput = direction === "output" && call === output;
          if (node !== seen.node) continue;
          if (isOutput || (clientOf(call) === client && !except.includes(call))) files.delete(name);
        }
        dead.set(seen.node, (dead.get(seen.node) ?? new Set()).add(client));
        return;
      }
      const name = nameOf(seen);
      lastNanos = nowNanos;
      if (seen.kind === "fileRemoved") {
        const isSwept = dead.get(seen.node)?.has(clientOf(seen.call)) === true;
        if (!files.delete(name) && !isSwept)
          violations.report("I12", nowNanos, `${name} was removed but did not exist`);
        return;
      }
      if (seen.sizeBytes <= INLINE_BYTES_MAX) {
        violations.report(
          "I12",
          nowNanos,
          `${name} has only ${seen.sizeBytes} B, which would fit in a message`,
        );
      }
      if (files.has(name)) violations.report("I12", nowNanos, `${name} was created but already existed`);
      files.set(name, { ...seen, madeNanos: nowNanos });
    },

    finish(end) {
      const { nowNanos, activity } = end;
      // A file outlives its call by a message, so leaks are reported only once files have stopped changing.
      if (!isQuiet(end, lastNanos)) return;
      for (const [name, { node, call, madeNanos }] of files) {
        // A C++ caller keeps the output files of its callees until it ends.
        const neededNanos = Math.max(activity.ofCall(node, call), activity.ofWorker(node, clientOf(call)));
        if (!isOverdue(end, Math.max(madeNanos, neededNanos), lastNanos)) continue;
        violations.report(
          "I12",
          nowNanos,
          `${name}, created ${agoText(madeNanos, nowNanos)}, was never removed`,
        );
      }
    },
  };
}
