/**
 * `bokisim/system`: defines a custom system, together with `bokisim/kernel` (docs/guides/custom-protocol.md), or
 * a change to a built-in one (docs/guides/designs.md).
 */

import { defineStateMachine as stateMachine } from "../models/public/define-state-machine.ts";
import { type ProcessSpec, defineSystem as system } from "../models/public/define-system.ts";
import { fraction, oneOf } from "../models/public/settings.ts";
import type { InputContext } from "../models/system/definition.ts";
import * as requests from "../models/system/requests.ts";
import { withYieldCheck } from "../models/system/user-code/missing-yield.ts";
import { recordingSourceFile } from "../models/system/user-code/source-file.ts";
import type { Tagged } from "../sim/machine.ts";

export { defineDesign } from "../models/public/define-design.ts";
export type {
  ClientArgs,
  Deployment,
  Operation,
  ProcessSpec,
  System,
  WatchedRun,
} from "../models/public/define-system.ts";
export {
  type Conflict,
  count,
  fraction,
  oneOf,
  onOff,
  type Range,
  type Setting,
  type SettingDetails,
  type Settings,
  size,
  time,
  type ValuesOf,
} from "../models/public/settings.ts";
export type { StateMachine } from "../models/public/state-machine.ts";
export type {
  Checks,
  ChecksWithMemory,
  FaultDeclaration,
  InputContext,
  RecoveryDeclaration,
} from "../models/system/definition.ts";
export type {
  Decisions,
  Design,
  FunctionLoad,
  NodeChoice,
  PendingBatch,
  ReplicaChoice,
  ShardReports,
} from "../models/system/design/decisions.ts";
export type { ExploreDeclaration } from "../models/system/explore/declaration.ts";
export {
  always,
  eventually,
  history,
  type Invariant,
  type LiveProcess,
  type Situation,
  sometimes,
} from "../models/system/invariant-forms.ts";
export {
  type Picture,
  type PictureCell,
  type PictureMarker,
  type PictureRow,
  picture,
} from "../models/system/picture.ts";
export type { Presentation } from "../models/system/presentation.ts";
export {
  type ClientRequest,
  failed,
  type OperationResult,
  ok,
  type RpcRequest,
  replyTo,
  type Step,
  unknown,
} from "../models/system/requests.ts";

/** Declares a system. Returns its argument, with the types of the settings and the topology inferred. */
export const defineSystem: typeof system = recordingSourceFile(system);
/**
 * Returns a system that replicates a state machine on a shared log (docs/guides/state-machines.md). It can be
 * run, compared and fuzzed like any other system. `mutations` replaces the list of injectable server bugs.
 */
export const defineStateMachine: typeof stateMachine = recordingSourceFile(stateMachine);

/** The requests of an operation. Call each with `yield*`. */
export const { ask, askAll, choose, jitter, now, recall, remember, sample, sleep } = withYieldCheck(requests);

/** @deprecated Use `now`. */
export const clock: typeof now = () => now();
/** @deprecated Use `sleep`. */
export const pause: typeof sleep = (nanos) => sleep(nanos);
/** @deprecated Use `replyTo`. */
export const answer = requests.replyTo;
/** @deprecated Use `fraction`. */
export const share: typeof fraction = fraction;
/** @deprecated Use `oneOf`. */
export const word: typeof oneOf = oneOf;
/** @deprecated Use `OperationResult`. */
export type Ended = requests.OperationResult;
/** @deprecated Use `InputContext`. */
export type InputDraw = InputContext;
/** @deprecated Use `ProcessSpec`. */
export type Part<Config, State, Message extends Tagged> = ProcessSpec<Config, State, Message>;
/** @deprecated Use `RpcRequest`. */
export type Question = requests.RpcRequest;
