/**
 * A map from keys to values: `get`, `put`, `append`, `delete`, `cas`. A key that was never put has the value
 * `null`.
 */

import type { Model } from "../model.ts";
import { hasOnly } from "../sample.ts";
import { cellModel } from "./cell.ts";

const names = { get: "read", put: "write", append: "append", delete: "delete", cas: "cas" } as const;

export const kv: Model<unknown> = {
  ...cellModel("kv", names),
  // The log model also has `append`, but its input is an object.
  recognises: (sample) =>
    hasOnly(sample, Object.keys(names)) &&
    sample.operations.every(({ name, input }) => name !== "append" || isAppendable(input)),
};

const isAppendable = (value: unknown): boolean => typeof value === "string" || Array.isArray(value);
