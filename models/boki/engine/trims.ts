/**
 * Trims at an engine (docs/models/boki-recovery.md, "Trim"). The engine sends a trim to the primary of the
 * LogBook's physical log, which replies once the trim's metalog entry is committed. A trim that is still
 * pending when the view is finalized fails, and may or may not have taken effect.
 */

import type { Address } from "../../../sim/machine.ts";
import { sequencerOf, type ViewId, viewOf } from "../protocol/identifiers.ts";
import type { BokiMessage } from "../protocol/messages.ts";
import { logspaceOfLogBook } from "../protocol/view.ts";
import { abort, directoryOf } from "../protocol/view-gate.ts";
import { contextOf, raiseProgress } from "./dispatch.ts";
import {
  armRepair,
  type EngineEffects,
  type EngineState,
  replyWithoutRecord,
  type TrimOperation,
} from "./state.ts";

type MessageOf<Kind> = Extract<BokiMessage, { kind: Kind }>;

export function startTrim(
  state: EngineState,
  worker: Address,
  message: MessageOf<"trim">,
  out: EngineEffects,
): void {
  const { call, client, tag, seqnum } = message;
  const context = contextOf(state, worker, call, client, out);
  if (context === undefined) return;
  const { defects } = state.config;
  // The release has no trims. The later design, to which `liteIgnoresTrim` belongs, has them.
  if (defects.trimEndsProcess && !defects.liteIgnoresTrim) return void abortOnTrim(state, call, out);
  if (state.view === undefined || !state.active) {
    replyWithoutRecord(worker, client, "trimFailed", out);
    return;
  }
  const { logBook } = context;
  const op = state.nextOp++;
  const logspace = logspaceOfLogBook(state.view, logBook);
  const trim = { engine: state.config.id, op, logBook, tag, seqnum };
  const operation: TrimOperation = { worker, client, call, logspace, trim, seen: false };
  state.trims.set(op, operation);
  request(state, operation, out);
  armRepair(state, out);
}

function request(state: EngineState, { logspace, trim }: TrimOperation, out: EngineEffects): void {
  const address = directoryOf(state)?.sequencer[sequencerOf(logspace)];
  if (address !== undefined) out.send(address, { kind: "trimRequest", logspace, trim });
}

export function handleTrimResult(
  state: EngineState,
  { op, done, progress }: MessageOf<"trimResult">,
  out: EngineEffects,
): void {
  const operation = state.trims.get(op);
  if (operation === undefined) {
    out.count("engine.unknownTrim");
    return;
  }
  state.trims.delete(op);
  const { worker, client, call } = operation;
  replyWithoutRecord(worker, client, done ? "ok" : "trimFailed", out, done ? progress : 0);
  if (done) raiseProgress(state, call, progress);
}

/** Fails the pending trims of a finalized view, whose primaries will not respond. */
export function failTrims(state: EngineState, view: ViewId, out: EngineEffects): void {
  for (const [op, { logspace, worker, client }] of [...state.trims]) {
    if (viewOf(logspace) > view) continue;
    state.trims.delete(op);
    replyWithoutRecord(worker, client, "trimFailed", out);
  }
}

/**
 * Retransmits the trims that were already pending at the previous repair tick. Returns whether any trim is
 * pending.
 */
export function repairTrims(state: EngineState, out: EngineEffects): boolean {
  for (const operation of state.trims.values()) {
    if (operation.seen) request(state, operation, out);
    operation.seen = true;
  }
  return state.trims.size > 0;
}

// ---- Injected bugs ----------------------------------------------------------------------------------------

function abortOnTrim(state: EngineState, call: MessageOf<"trim">["call"], out: EngineEffects): void {
  abort(state, `call ${call} requested a trim, which the released code does not implement`, out);
}
