/** Runs generated programs in a random interleaving, with crashes, late indexes and premature restarts. */

import type { WorkflowSettings } from "../../../../models/functions/workflow-settings.ts";
import { WORKFLOW_OPERATIONS } from "../../../../models/libraries/workflows/fuzz-operations.ts";
import { FUZZ_WORKFLOWS } from "../../../../models/libraries/workflows/fuzz-workflows.ts";
import {
  type AppliedWrites,
  checkPrograms,
  noteUpdate,
} from "../../../../models/libraries/workflows/serial-check.ts";
import { drawsOf } from "./random-trial.ts";
import { createWorkflows } from "./workflows.ts";

const OPERATIONS = ["program", "plainProgram", "transactionProgram"];

/** Returns the violations and errors, and the verdict on each group of programs. */
export function runPrograms(seed: number, settings: Partial<WorkflowSettings>, programs = 1 + (seed % 5)) {
  const draw = drawsOf(seed);
  const applied: AppliedWrites = new Map();
  let crashes = seed % 4;
  const world = createWorkflows(
    FUZZ_WORKFLOWS,
    { restartAfterNanos: 0, rowCapacity: 2, ...settings },
    {
      choose: draw,
      next: (options) => (seed % 2 === 0 && draw(20) > 0 ? options - 1 : draw(options)),
      isIndexLate: () => crashes >= 0,
      crashes: () => crashes > 0 && draw(60) === 0 && crashes-- > 0,
      onUpdate: (update) => noteUpdate(applied, update),
    },
  );
  const { method, input } = WORKFLOW_OPERATIONS[OPERATIONS[seed % OPERATIONS.length]!]!;
  const violated: string[] = [];
  try {
    for (let i = 0; i < programs; i++) {
      world.call(method, input!(draw));
      for (let steps = draw(60); steps > 0; steps--) world.step();
      if (draw(2) === 0) world.call("Restarter.Run");
    }
    world.finish();
    crashes = -1;
    for (let restarted: unknown = 1; restarted !== 0;) {
      const round = world.call("Restarter.Run");
      world.finish();
      restarted = round.output;
    }
  } catch (error) {
    return { violated: [(error as Error).message], verdicts: [] };
  }
  const verdicts = checkPrograms(world.tables, applied, (name, message) => {
    violated.push(`${name}: ${message}`);
  });
  return { violated, verdicts };
}
