/**
 * yaml-language-server applies `propertyNames` to a YAML key as it is typed, so the key of `200: 50%` is a
 * number.
 */

import { readdirSync, readFileSync } from "node:fs";
import { Ajv } from "ajv";
import { expect, test } from "vitest";
import { isScalar, parseDocument, visit } from "yaml";
import { applicationJsonSchema, scenarioJsonSchema } from "../../../scenarios/systems/formats.ts";

function keyConstraints(schema: unknown): object[] {
  const found: object[] = [];
  JSON.stringify(schema, (name, value) => {
    if (name === "propertyNames") found.push(value);
    return value;
  });
  return found;
}

test("no schema for editors rejects the numeric keys of the shipped applications", () => {
  const keys = new Set<number>();
  for (const name of readdirSync("scenarios/apps").filter((each) => each.endsWith(".yaml"))) {
    visit(parseDocument(readFileSync(`scenarios/apps/${name}`, "utf8")), {
      Pair(_, { key }) {
        if (isScalar(key) && typeof key.value === "number") keys.add(key.value);
      },
    });
  }
  expect(keys.size).toBeGreaterThan(0);
  const ajv = new Ajv({ strict: false });
  const rejecting = keyConstraints([applicationJsonSchema(), scenarioJsonSchema()]).filter((constraint) =>
    [...keys].some((key) => !ajv.validate(constraint, key)),
  );
  expect(rejecting).toEqual([]);
});
