/** Reads the fields of a `result.json` that are needed to reproduce its runs. */

import { z } from "zod";
import { storedAs } from "../../scenarios/format/files/stored.ts";
import { InputError } from "../../scenarios/format/input-error.ts";

const texts = z.array(z.string()).readonly();

const variant = z.object({
  variant: z.string(),
  seeds: z.array(z.int()).readonly(),
  digests: texts,
  operations: z.array(z.object({ operation: z.string() })).readonly(),
});

const result = z.object({
  format: z.literal("bokisim-result-1"),
  bokisimVersion: z.string(),
  file: z.string(),
  source: z.object({
    text: z.string(),
    set: texts,
    seed: z.int().exactOptional(),
    variant: z.string().exactOptional(),
    applications: z.record(z.string(), z.string()).exactOptional(),
    recordings: z
      .array(z.object({ path: z.string(), options: z.string(), id: z.string() }))
      .readonly()
      .exactOptional(),
    programs: z.string().exactOptional(),
    code: z.string().exactOptional(),
  }),
  variants: z.array(variant).readonly(),
});

export type StoredResult = Readonly<z.output<typeof result>>;
/** The earlier runs that a repeated run is checked against. A `ScenarioResult` has these fields too. */
export type EarlierRuns = Pick<StoredResult, "bokisimVersion" | "variants">;

/** Parses a stored result. Throws an `InputError` that names the file and the problem. */
export function readResult(text: string, file: string): StoredResult {
  let found: unknown;
  try {
    found = JSON.parse(text);
  } catch (error) {
    throw new InputError(`${file} is not JSON: ${(error as Error).message}`);
  }
  const { format, source } = (found ?? {}) as { readonly format?: unknown; readonly source?: unknown };
  if (format !== "bokisim-result-1") {
    throw new InputError(`${file} is not the result.json of a run: its format is ${JSON.stringify(format)}`);
  }
  if (source === undefined) {
    throw new InputError(
      `${file} does not contain its scenario, because an earlier version of bokisim wrote it; run the scenario again`,
    );
  }
  const stored = storedAs(result, found);
  if (stored.ok) return stored.content;
  throw new InputError(`${file} is damaged or has been edited: ${stored.problem}; run the scenario again`);
}
