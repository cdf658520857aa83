import { InputError } from "../../scenarios/format/input-error.ts";

/** Thrown by `sweep` if its options are invalid. */
export class SweepError extends InputError {
  override readonly name = "SweepError";
}
