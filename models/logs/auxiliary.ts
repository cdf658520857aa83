/**
 * CORFU's auxiliary: a write-once register per epoch that stores the log's configuration. The first write for
 * an epoch wins. CORFU stores its projections here, and Erwin its views.
 *
 * One process that never fails stands in for a replicated register. The process that changes the
 * configuration sleeps for the time that consensus would take.
 */

import type { Machine } from "../../sim/machine.ts";
import { replyTo } from "../system/requests.ts";

interface WithEpoch {
  readonly epoch: number;
}

export type AuxiliaryMessage<Projection extends WithEpoch> =
  | { readonly kind: "getProjection" }
  | { readonly kind: "projection"; readonly projection: Projection }
  | { readonly kind: "putProjection"; readonly projection: Projection }
  | { readonly kind: "put" }
  | { readonly kind: "exists" };

export interface AuxiliaryConfig<Projection extends WithEpoch> {
  readonly first: Projection;
  /** Injects a bug: a later write overwrites the epoch's projection. */
  readonly replaces: boolean;
}

export interface AuxiliaryState<Projection extends WithEpoch> {
  readonly replaces: boolean;
  /** Indexed by epoch. */
  readonly projections: Projection[];
}

export const auxiliaryOf = <Projection extends WithEpoch>(): Machine<
  AuxiliaryConfig<Projection>,
  AuxiliaryState<Projection>,
  AuxiliaryMessage<Projection>
> => ({
  start: ({ first, replaces }) => ({ replaces, projections: [first] }),

  receive({ projections, replaces }, from, message, out) {
    switch (message.kind) {
      case "getProjection":
        out.send(from, replyTo(message, { kind: "projection", projection: projections.at(-1)! }));
        return;
      case "putProjection": {
        const { projection } = message;
        if (projection.epoch < projections.length && !replaces) {
          out.send(from, replyTo(message, { kind: "exists" }));
          return;
        }
        projections[projection.epoch] = projection;
        out.observe?.({ kind: "projection", projection });
        out.send(from, replyTo(message, { kind: "put" }));
      }
    }
  },

  timeout() {},
});
