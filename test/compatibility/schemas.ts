/** Checks JSON output against a release's schemas: every required field must exist with the same type. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Ajv } from "ajv";

const ajv = new Ajv({ allowUnionTypes: true });

/** Returns a message for each field of `data` that a reader written for `version` would miss or misread. */
export function broken(version: string, kind: string, data: unknown): string[] {
  const file = join(import.meta.dirname, version, "schemas", `${kind}.schema.json`);
  // Later versions may add fields.
  const schema = JSON.parse(readFileSync(file, "utf8"), (key, value) =>
    key === "additionalProperties" && value === false ? undefined : value,
  );
  const accepts = ajv.compile(schema);
  accepts(data);
  return (accepts.errors ?? []).map(({ instancePath, message }) => `${kind}${instancePath} ${message}`);
}
