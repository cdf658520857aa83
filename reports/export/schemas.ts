/**
 * Makes the JSON Schemas of what the commands write from the types it has in the code, with their comments as descriptions:
 *
 *     npm run docs:schemas
 */

import { mkdirSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { createGenerator, type SchemaGenerator } from "ts-json-schema-generator";
import { RESULT_SCHEMAS, type ResultSchema, resultSchemaFile } from "./result-schemas.ts";

/** The types of the files, and where they are. */
const TYPES: Readonly<Record<ResultSchema, { readonly path: string; readonly type: string }>> = {
  result: { path: "experiments/run/result.ts", type: "ScenarioResult" },
  comparison: { path: "experiments/compare/comparison.ts", type: "ComparisonResult" },
  sweep: { path: "experiments/sweep/sweep.ts", type: "SweepResult" },
  capacity: { path: "experiments/capacity/capacity.ts", type: "CapacityResult" },
  explanation: { path: "scenarios/tracing/explanation.ts", type: "Explanation" },
  "space-time": { path: "scenarios/tracing/space-time.ts", type: "SpaceTime" },
  states: { path: "experiments/explain/states.ts", type: "States" },
};

const fromRoot = (path: string): string => fileURLToPath(new URL(`../../${path}`, import.meta.url));

/** One for all types: most of the time it reads the code that they are in. */
let generator: SchemaGenerator | undefined;

/** The text of the file that has the schema. */
export function resultSchemaText(kind: ResultSchema): string {
  const paths = Object.values(TYPES).map(({ path }) => path);
  generator ??= createGenerator({
    path: fromRoot(`{${paths.join(",")}}`),
    tsconfig: fromRoot("tsconfig.json"),
    // The type check is a command of its own, and the compiler of the generator another one.
    skipTypeCheck: true,
    topRef: false,
    expose: "export",
  });
  const schema = generator.createSchema(TYPES[kind].type);
  const title = `What bokisim writes as ${kind}.json`;
  const { $schema, ...rest } = schema;
  return `${JSON.stringify({ $schema, title, ...rest }, undefined, 2)}\n`;
}

if (import.meta.main) {
  mkdirSync(new URL("../schemas/", import.meta.url), { recursive: true });
  for (const kind of RESULT_SCHEMAS) writeFileSync(resultSchemaFile(kind), resultSchemaText(kind));
}
