/** Parses and validates the file that `run`, `compare`, `sweep` or `capacity` wrote, in any version. */

import { z } from "zod";
import { storedAs } from "../../../scenarios/format/files/stored.ts";
import { InputError } from "../../../scenarios/format/input-error.ts";
import { type ResultSchema, resultSchema } from "../../export/result-schemas.ts";
import type { SavedResult } from "./configuration.ts";
import { savedCapacity } from "./of-capacity.ts";
import { savedComparison } from "./of-comparison.ts";
import { savedRun } from "./of-run.ts";
import { savedSweep } from "./of-sweep.ts";

const READERS = {
  result: savedRun,
  comparison: savedComparison,
  sweep: savedSweep,
  capacity: savedCapacity,
} as const satisfies Partial<Record<ResultSchema, (result: never, file: string) => SavedResult>>;
const KINDS = Object.keys(READERS) as (keyof typeof READERS)[];

/** The names that the commands give their result files. */
export const RESULT_FILES: readonly string[] = KINDS.map((kind) => `${kind}.json`);

export async function readSaved(text: string, file: string): Promise<SavedResult> {
  const found = parsed(text, file);
  const { format } = (found ?? {}) as { readonly format?: unknown };
  const kind = KINDS.find((each) => format === `bokisim-${each}-1`);
  if (kind === undefined) {
    const what = typeof format === "string" ? `has the format ${JSON.stringify(format)}` : "is not a result";
    throw new InputError(`${file} ${what}. plot reads ${RESULT_FILES.join(", ")}.`);
  }
  await expectIntact(kind, found, file);
  const saved = READERS[kind](found as never, file);
  if (saved.configurations.length === 0) throw new InputError(`${file} has no finished run`);
  return saved;
}

/** Throws `InputError` unless the content of `file` matches its JSON Schema. */
export async function expectIntact(kind: ResultSchema, found: unknown, file: string): Promise<void> {
  const stored = storedAs(z.fromJSONSchema(lenient(await resultSchema(kind))), found);
  if (!stored.ok) throw new InputError(`${file} is damaged or has been edited: ${stored.problem}`);
}

function parsed(text: string, file: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new InputError(
      /\.ya?ml$/i.test(file)
        ? `${file} is a scenario, but plot draws saved results. Run the scenario first, and pass its output directory.`
        : `${file} is not JSON: ${(error as Error).message}`,
    );
  }
}

/** Allows unknown fields, which a colleague's later version may have added. */
const lenient = (schema: unknown): Parameters<typeof z.fromJSONSchema>[0] =>
  JSON.parse(JSON.stringify(schema), (key, value) =>
    key === "additionalProperties" && value === false ? undefined : value,
  );
