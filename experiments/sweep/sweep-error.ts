import { InputError } from "../../scenarios/format/input-error.ts";

/** A mistake of whoever asked, in words for them. */
export class SweepError extends InputError {
  override readonly name = "SweepError";
}
