/**
 * A randomized test of workflows: runs several in a random interleaving, with crashes between any two effects
 * and with premature restarts. It then restarts all unfinished workflows and checks the invariants on the
 * final state.
 */

import type { WorkflowInvariant } from "../../../../models/functions/workflow-mutations.ts";
import type { WorkflowSettings } from "../../../../models/functions/workflow-settings.ts";
import {
  checkEffects,
  checkSameOutputs,
  checkVersion,
} from "../../../../models/libraries/workflows/effect-checks.ts";
import {
  ACCOUNTS,
  FUZZ_WORKFLOWS,
  type Move,
  SAGA_ROUTES,
  type Saga,
} from "../../../../models/libraries/workflows/fuzz-workflows.ts";
import {
  idOf,
  inEnvelope,
  invocationIn,
  type WorkflowReply,
} from "../../../../models/libraries/workflows/invocation.ts";
import type { Intent } from "../../../../models/libraries/workflows/steps.ts";
import type { World } from "../driver.ts";
import { createWorkflows } from "./workflows.ts";

export interface Trial {
  readonly seed: number;
  readonly crashes: number;
  /** The numbers of purchase workflows and of transfer transactions. */
  readonly buyers: number;
  readonly movers: number;
  /** The number of workflows that catch their callee's errors. With any, the transfers catch errors too. */
  readonly sagas?: number;
  /** How many different first accounts the transfers use. Default: all. */
  readonly firsts?: number;
}

/** A seeded generator of integers below 2^32. */
export function drawsOf(seed: number): (options: number) => number {
  let state = seed;
  return (options) => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) % options;
  };
}

/** Returns the violated invariants and the errors that stopped a function. Empty if all is well. */
export function runTrial(
  { seed, crashes, buyers, movers, sagas = 0, firsts = ACCOUNTS.length }: Trial,
  settings: Partial<WorkflowSettings>,
): string[] {
  const invariants = new Set<string>();
  const reportViolation = (invariant: WorkflowInvariant) => void invariants.add(invariant);
  const draw = drawsOf(seed);
  let left = crashes;
  let injectsFaults = true;
  const world = createWorkflows(
    FUZZ_WORKFLOWS,
    { restartAfterNanos: 0, rowCapacity: 3, ...settings },
    {
      choose: draw,
      // Some seeds interleave executions finely, and others let one run far ahead.
      next: (options) => (seed % 2 === 0 && draw(20) > 0 ? options - 1 : draw(options)),
      keepsAux: () => draw(4) > 0,
      isIndexLate: () => injectsFaults,
      crashes: () => injectsFaults && left > 0 && draw(60) === 0 && left-- > 0,
      onUpdate: (update, before) => checkVersion({ update, before }, reportViolation),
    },
  );
  let clients = 0;
  const call = (method: string, input?: Move | Saga) => {
    const instance = idOf("client", clients++);
    return world.call(
      method,
      inEnvelope({ instance, caller: undefined, isAsync: false, part: undefined, input }),
    );
  };
  try {
    const started = [
      ...Array(sagas).fill("Saga.Run"),
      ...Array(buyers).fill("Shop.Buy"),
      ...Array(movers).fill("Bank.Move"),
    ];
    for (const method of started) {
      if (method === "Saga.Run")
        call(method, { route: SAGA_ROUTES[draw(SAGA_ROUTES.length)]!, declines: draw(3) === 0 });
      else
        call(method, {
          first: draw(firsts),
          thinksMillis: draw(2),
          givesUp: draw(6) === 0,
          catches: sagas > 0,
        });
      for (let steps = draw(1 + draw(60)); steps > 0; steps--) world.step();
      if (draw(3) === 0) world.call("Restarter.Run");
    }
    world.finish();
    injectsFaults = false;
    for (let rounds = 0; ; rounds++) {
      const run = world.call("Restarter.Run");
      world.finish();
      if (run.output === 0) break;
      if (rounds === 10) return [...invariants, "a workflow never ends"];
    }
    // All workflows have finished, so a new transaction must get every lock.
    for (let first = 0; first < ACCOUNTS.length; first += 2) {
      const run = call("Bank.Move", { first, thinksMillis: 0, givesUp: false });
      world.finish();
      if (run.output === undefined) reportViolation("unlocked");
    }
    if (settings.library !== "beldi" && repeatsAnything(world)) reportViolation("skipped");
  } catch (error) {
    // A re-execution must issue the same steps as before.
    return [...invariants, (error as Error).message.replaceAll(/\d+/g, "N")];
  }
  const ended = world.runs.flatMap(({ state, method, value, output }) => {
    const { instance: execution, part, caller } = invocationIn(value) ?? {};
    if (state !== "ended" || execution === undefined || part !== undefined) return [];
    return [{ execution, method, output: caller === undefined ? output : (output as WorkflowReply).value }];
  });
  checkSameOutputs(ended, reportViolation);
  checkEffects(world.tables, ended, reportViolation);
  return [...invariants];
}

/** Re-executes all finished workflows, and returns whether any of them writes or calls anything. */
function repeatsAnything({ records, counts, call, finish }: World): boolean {
  const asked = () => [counts.update, counts.call, counts.callAsync].join();
  const before = asked();
  for (const { value } of [...records]) {
    const { intent } = value as { readonly intent?: Intent };
    if (intent?.begun !== undefined) call(intent.begun.method, inEnvelope(intent.begun.invocation));
  }
  finish();
  return asked() !== before;
}
