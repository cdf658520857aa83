/**
 * A lock: `acquire` requires it to be free, and `release` requires it to be held. Any process may release it.
 */

import type { Model } from "../model.ts";

type Held = boolean;

export const mutex: Model<Held> = {
  name: "mutex",
  operations: ["acquire", "release"],
  initialProblem: (given) =>
    typeof given === "boolean" ? undefined : "expected true (held) or false (free)",
  initial: (_operations, given) => given === true,
  step: (isHeld, { name }) => (isHeld === (name === "acquire") ? undefined : !isHeld),
  isReadOnly: () => false,
  identify: String,
  describe: (isHeld) => (isHeld ? "held" : "free"),
  expected: (isHeld) => `an error, ${isHeld ? "already held" : "not held"}`,
};
