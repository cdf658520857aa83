/** A compare-and-set register with `read`, `write` and `cas`. Each key is a separate register. */

import type { Model } from "../model.ts";
import { hasOnly, isStructuredRead } from "../sample.ts";
import { cellModel } from "./cell.ts";

const names = { read: "read", write: "write", cas: "cas" } as const;

export const register: Model<unknown> = {
  ...cellModel("register", names),
  // Reads alone could belong to any object.
  recognises: (sample) =>
    hasOnly(sample, Object.keys(names)) &&
    !hasOnly(sample, ["read"]) &&
    !sample.operations.some(isStructuredRead),
};
