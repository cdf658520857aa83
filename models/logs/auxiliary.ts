/**
 * A list of projections, one for each epoch, in which whoever comes first decides: who serves a log from then on.
 *
 * One process that never fails stands for a register on several machines. What their agreement takes, whoever changes the projection waits.
 */

import type { Machine } from "../../sim/machine.ts";
import { replyTo } from "../system/requests.ts";

interface OfEpoch {
  readonly epoch: number;
}

export type AuxiliaryMessage<Projection extends OfEpoch> =
  | { readonly kind: "getProjection" }
  | { readonly kind: "projection"; readonly projection: Projection }
  | { readonly kind: "putProjection"; readonly projection: Projection }
  | { readonly kind: "put" }
  | { readonly kind: "exists" };

export interface AuxiliaryConfig<Projection extends OfEpoch> {
  readonly first: Projection;
  /** A bug: a later projection takes the place of the one that an epoch has. */
  readonly replaces: boolean;
}

export interface AuxiliaryState<Projection extends OfEpoch> {
  readonly replaces: boolean;
  /** By epoch. */
  readonly projections: Projection[];
}

export const auxiliaryOf = <Projection extends OfEpoch>(): Machine<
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
