/** The inputs of the test workflows in a case file. The other test workflows ignore their input. */

import { z } from "zod";
import { CALLEES, type ProgramStep } from "../../../models/libraries/workflows/fuzz-programs.ts";
import { SAGA_ROUTES } from "../../../models/libraries/workflows/fuzz-workflows.ts";
import { count } from "../../cases/case-fields.ts";

const onlyIf = z.object({
  field: z.string().optional(),
  is: z.enum(["absent", "present", "equal", "below"]),
});
const item = { table: z.enum(["plain", "locked", "own"]), key: z.union([z.number(), z.string()]).optional() };
const steps: z.ZodType = z.lazy(() =>
  z.array(
    z
      .discriminatedUnion("op", [
        z.object({ op: z.enum(["read", "change"]), ...item }),
        z.object({ op: z.literal("write"), ...item, n: z.number().optional(), onlyIf: onlyIf.optional() }),
        z.object({ op: z.enum(["scan", "abort"]) }),
        z.object({ op: z.enum(["transaction", "call", "callAsync"]), steps }),
        z.object({ op: z.literal("callAll"), branches: z.array(steps) }),
      ])
      .refine(
        (step) => !("table" in step) || step.table === "own" || step.key !== undefined,
        "but this step needs a key",
      ),
  ),
);

const depthOf = (list: readonly ProgramStep[]): number =>
  Math.max(
    0,
    ...list.map((step) => {
      if (step.op === "callAll") return 1 + depthOf(step.branches.flat());
      return "steps" in step ? Number(step.op !== "transaction") + depthOf(step.steps) : 0;
    }),
  );

const flag = z.boolean().optional();
const INPUTS = new Map<string, z.ZodType>([
  [
    "Bank.Move",
    z
      .object({
        first: count,
        thinksMillis: z.number().min(0).optional(),
        givesUp: flag,
        atOnce: flag,
        catches: flag,
      })
      .nullish(),
  ],
  ["Saga.Run", z.object({ route: z.enum(SAGA_ROUTES), declines: flag })],
  [
    "Program.Run",
    z.object({
      group: count.optional(),
      steps: steps.refine(
        (list) => depthOf(list as ProgramStep[]) <= CALLEES.length,
        `but calls can be nested only ${CALLEES.length} deep`,
      ),
    }),
  ],
]);

/** Only reports errors. Parsing would reorder the fields of the input, which is part of log records. */
export function checkWorkflowInput(
  { method, input }: { readonly method: string; readonly input?: unknown },
  context: z.RefinementCtx,
): void {
  for (const issue of INPUTS.get(method)?.safeParse(input).error?.issues ?? [])
    context.addIssue({ ...issue, path: ["input", ...issue.path] });
}
