/**
 * Tags that say where the value of a constant comes from. Pass one as the details of a setting:
 * `cost(2_000, "Hand a read to a kernel worker.", fitted("The published push latencies."))`.
 *
 * docs/reference/costs.md is generated from these tags.
 */

export type Provenance = "measured" | "read from source" | "assumed" | "fitted";

const tag =
  (provenance: Provenance) =>
  (source: string): { readonly provenance: Provenance; readonly source: string } => ({ provenance, source });

/** Taken from a microbenchmark or from the authors' logs, without regard to a published latency. */
export const measured = tag("measured");

/** Taken from the real system's code, configuration or specification. */
export const fromSource = tag("read from source");

/** Estimated from the work that the step does. */
export const assumed = tag("assumed");

/** Tuned against a published result, even if a measurement bounded the choice. */
export const fitted = tag("fitted");
