/** A register: `read`, `write`, `cas`. Keys, where operations have one, are registers of their own. */

import type { Operation } from "../history.ts";
import type { Model } from "../model.ts";
import { hasOnly } from "../sample.ts";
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

/**
 * Whether a read is invoked with a template such as `[nil nil]`. The values then have parts with a meaning,
 * such as a version number, and comparing them as a whole would report false violations.
 */
export const isStructuredRead = ({ name, input }: Operation): boolean =>
  name === "read" && Array.isArray(input) && input.at(-1) === null;
