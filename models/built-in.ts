/** The list of built-in systems. A new system needs a folder under models/ and an entry here. */

import { lambda, openFaas, rpc } from "./baselines/systems.ts";
import { boki } from "./boki/system.ts";
import { bokiStore } from "./libraries/objects/system.ts";
import { bokiQueue } from "./libraries/queue/system.ts";
import { counter } from "./libraries/state-machines/counter.ts";
import { keyValues } from "./libraries/state-machines/key-values.ts";
import { beldi, bokiFlow } from "./libraries/workflows/system.ts";
import { corfu } from "./logs/corfu/corfu.ts";
import { erwin } from "./logs/erwin/erwin.ts";
import { raft } from "./logs/raft/raft.ts";
import { isLogRecoverable } from "./logs/recoverable.ts";
import { scalog } from "./logs/scalog/scalog.ts";
import { nightcore } from "./nightcore/system.ts";
import { nightcoreBoki } from "./nightcore-boki/system.ts";
import { fromDefinition } from "./system/defined/system.ts";
import type { System } from "./system/system.ts";
import { abd } from "./teaching/abd.ts";
import { paxos } from "./teaching/paxos.ts";
import { twoPhaseCommit } from "./teaching/two-phase-commit.ts";

/** Users write these protocols too, so a user's system of the same name replaces the built-in one. */
export const TEACHING: readonly System[] = [
  fromDefinition(paxos),
  fromDefinition(twoPhaseCommit),
  fromDefinition(abd),
];

export const BUILT_IN: readonly System[] = [
  boki,
  nightcore,
  nightcoreBoki,
  rpc,
  openFaas,
  lambda,
  fromDefinition(corfu),
  fromDefinition(raft),
  fromDefinition(scalog),
  fromDefinition(erwin),
  fromDefinition({ ...counter, canRecover: isLogRecoverable, mustRecover: {} }),
  fromDefinition({ ...keyValues, canRecover: isLogRecoverable, mustRecover: { operations: ["put", "get"] } }),
  fromDefinition(bokiQueue),
  fromDefinition(bokiStore),
  fromDefinition(bokiFlow),
  fromDefinition(beldi),
  ...TEACHING,
];
