/** The history invariant of the teaching systems that implement a register. */

import { check } from "../../histories/check.ts";
import { historyOf } from "../../histories/format/read.ts";
import { register } from "../../histories/models/register.ts";
import { type HistoryInvariant, history } from "../system/invariant-forms.ts";

/** The register is initially null. A `write` has its value as input, and a `read` as output. */
export const linearizable: HistoryInvariant = history(
  "each operation takes effect at one instant between its invocation and its completion",
  (events) =>
    check(historyOf(events, register), register, { initial: null }).verdict !== "violated" ||
    "no order of the operations explains the values that were read",
);
