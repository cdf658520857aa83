/** The inputs of the test workflows in a case file. The other test workflows ignore their input. */

import { z } from "zod";
import { CALLEES, type ProgramStep } from "../../../models/libraries/workflows/fuzz-programs.ts";
import { SAGA_ROUTES } from "../../../models/libraries/workflows/fuzz-workflows.ts";
import { warnOnce } from "../../../models/system/user-code/warn-once.ts";
import { count } from "../../cases/case-fields.ts";
import { CASE_MESSAGES, fieldsOf } from "../../cases/case-findings.ts";
import { guess } from "../../format/problems.ts";

const depthOf = (list: readonly ProgramStep[]): number =>
  Math.max(
    0,
    ...list.map((step) => {
      if (step.op === "callAll") return 1 + depthOf(step.branches.flat());
      return "steps" in step ? Number(step.op !== "transaction") + depthOf(step.steps) : 0;
    }),
  );

/** Returns the schema of each method's input. `object` decides whether a mapping may have further fields. */
function inputsWith(object: typeof z.strictObject): ReadonlyMap<string, z.ZodType> {
  const onlyIf = object({
    field: z.string().optional(),
    is: z.enum(["absent", "present", "equal", "below"]),
  });
  const item = {
    table: z.enum(["plain", "locked", "own"]),
    key: z.union([z.number(), z.string()], { error: "expected a number or a string" }).optional(),
  };
  const steps: z.ZodType = z.lazy(() =>
    z.array(
      z
        .discriminatedUnion("op", [
          object({ op: z.enum(["read", "change"]), ...item }),
          object({ op: z.literal("write"), ...item, n: z.number().optional(), onlyIf: onlyIf.optional() }),
          object({ op: z.enum(["scan", "abort"]) }),
          object({ op: z.enum(["transaction", "call", "callAsync"]), steps }),
          object({ op: z.literal("callAll"), branches: z.array(steps) }),
        ])
        .refine(
          (step) => !("table" in step) || step.table === "own" || step.key !== undefined,
          "but this step needs a key",
        ),
    ),
  );

  const flag = z.boolean().optional();
  return new Map<string, z.ZodType>([
    [
      "Bank.Move",
      object({
        first: count,
        thinksMillis: z.number().min(0).optional(),
        givesUp: flag,
        atOnce: flag,
        catches: flag,
      }).nullish(),
    ],
    ["Saga.Run", object({ route: z.enum(SAGA_ROUTES), declines: flag })],
    [
      "Program.Run",
      object({
        group: count.optional(),
        steps: steps.refine(
          (list) => depthOf(list as ProgramStep[]) <= CALLEES.length,
          `but calls can be nested only ${CALLEES.length} deep`,
        ),
      }),
    ],
  ]);
}

const INPUTS = inputsWith(z.object as typeof z.strictObject);
const STRICT_INPUTS = inputsWith(z.strictObject);

/** Returns an issue for each unknown field that is probably a typo. */
function typosIn(method: string, input: unknown): z.core.$ZodIssue[] {
  const typos: z.core.$ZodIssue[] = [];
  const parsed = STRICT_INPUTS.get(method)?.safeParse(input, {
    error(issue) {
      if (issue.code !== "unrecognized_keys") return undefined;
      for (const key of issue.keys) {
        const hint = guess(key, fieldsOf(issue));
        const message = `unknown field "${key}"${hint}`;
        if (hint !== "") typos.push({ code: issue.code, keys: [key], path: issue.path ?? [], message });
      }
      return undefined;
    },
  });
  // Zod asks for the messages only when `error` is read.
  return parsed?.error === undefined ? [] : typos;
}

/**
 * Only reports errors. Parsing would reorder the fields of the input, which is part of log records. A workflow
 * ignores unknown fields, so a typo in an input that is otherwise valid is only a warning.
 */
export function checkWorkflowInput(
  { method, input }: { readonly method: string; readonly input?: unknown },
  context: z.RefinementCtx,
): void {
  const errors = INPUTS.get(method)?.safeParse(input, CASE_MESSAGES).error?.issues ?? [];
  const typos = typosIn(method, input);
  if (errors.length > 0)
    for (const issue of [...typos, ...errors]) context.addIssue({ ...issue, path: ["input", ...issue.path] });
  else
    for (const { message } of typos)
      warnOnce(`${method} ${message}`, () => `the input of ${method} has an ${message}`);
}
