/**
 * The JSON Schemas of the input files, from their formats, and of the result files, from their TypeScript
 * types. The doc comments of those types become the descriptions.
 */

import { join } from "node:path";
import { createGenerator, type SchemaGenerator } from "ts-json-schema-generator";
import { RESULT_SCHEMAS, type ResultSchema } from "../../reports/export/result-schemas.ts";
import { applicationJsonSchema, scenarioJsonSchema } from "../../scenarios/systems/formats.ts";
import { type GeneratedFile, ROOT } from "./markdown.ts";

/** The TypeScript type of each result file, and the module that declares it. */
const TYPES: Readonly<Record<ResultSchema, { readonly path: string; readonly type: string }>> = {
  result: { path: "experiments/result/result.ts", type: "ScenarioResult" },
  comparison: { path: "experiments/compare/comparison.ts", type: "ComparisonResult" },
  sweep: { path: "experiments/sweep/result.ts", type: "SweepResult" },
  capacity: { path: "experiments/capacity/capacity.ts", type: "CapacityResult" },
  explanation: { path: "scenarios/tracing/explanation.ts", type: "Explanation" },
  "space-time": { path: "scenarios/tracing/space-time.ts", type: "SpaceTime" },
  states: { path: "experiments/explain/states.ts", type: "States" },
};

export const SCHEMAS: readonly GeneratedFile[] = [
  { file: "scenarios/scenario.schema.json", text: () => json(scenarioJsonSchema()) },
  { file: "scenarios/application.schema.json", text: () => json(applicationJsonSchema()) },
  ...RESULT_SCHEMAS.map((kind) => ({
    file: `reports/schemas/${kind}.schema.json`,
    text: () => resultSchemaText(kind),
  })),
];

const json = (schema: unknown): string => `${JSON.stringify(schema, undefined, 2)}\n`;

/** Shared by all types, because most of its time goes into parsing the source. */
let generator: SchemaGenerator | undefined;

function resultSchemaText(kind: ResultSchema): string {
  const paths = Object.values(TYPES).map(({ path }) => path);
  generator ??= createGenerator({
    path: join(ROOT, `{${paths.join(",")}}`),
    tsconfig: join(ROOT, "tsconfig.json"),
    // `npm run typecheck` checks the types, with a newer compiler than the one this generator brings.
    skipTypeCheck: true,
    topRef: false,
    expose: "export",
  });
  const schema = generator.createSchema(TYPES[kind].type);
  const title = `What bokisim writes as ${kind}.json`;
  const { $schema, ...rest } = schema;
  return json({ $schema, title, ...rest });
}
