/**
 * The controller of Erwin: sees who has failed and begins a view without them.
 *
 * A change of view goes: seal the replicas, and let the shards refuse orders of the old view; have one replica that is left order all that it has; put the
 * next view, which succeeds only if nobody was faster; start its members with the same state; and only when all of them have started, let the first lead.
 * All that a controller has to know is with the others, so it may fail at any point: the next round begins anew.
 */

import type { Address } from "../../../sim/machine.ts";
import type { Nanos } from "../../../sim/units.ts";
import { ask, askAll, recall, remember, type Step, sleep } from "../../system/requests.ts";
import type { AuxiliaryMessage } from "../auxiliary.ts";
import { ATTEMPTS, insist, questions } from "../insist.ts";
import type { ErwinMessage, Message, View } from "./messages.ts";

export interface ControllerConfig {
  readonly auxiliary: Address;
  readonly replicas: readonly Address[];
  readonly shards: readonly (readonly Address[])[];
  /** How many members a view has, if so many are up. */
  readonly members: number;
  readonly probeEveryNanos: Nanos;
  /** Who does not answer for so long has failed. */
  readonly detectionNanos: Nanos;
  /** How long it takes to agree on a view. */
  readonly agreementNanos: Nanos;
}

/** With fewer a single failure could cost records. */
const MEMBERS_MIN = 2;

export function* manage(config: ControllerConfig): Step<void> {
  const { auxiliary, detectionNanos, probeEveryNanos, replicas } = config;
  const newest = yield* ask<Extract<AuxiliaryMessage<View>, { kind: "projection" }>>(
    auxiliary,
    { kind: "getProjection" },
    detectionNanos,
  );
  if (newest === undefined) return;
  const view = newest.projection;
  const answers = yield* insist<Message<"alive">>(questions(view.members, { kind: "probe" }), detectionNanos);
  const isWhole = answers.every((answer) => answer?.epoch === view.epoch && answer.isServing);
  if (!isWhole) {
    const others = replicas.filter((each) => !view.members.includes(each));
    const spares = yield* askAll(questions(others, { kind: "probe" }), detectionNanos / ATTEMPTS);
    const up = [
      ...view.members.filter((_, i) => answers[i] !== undefined),
      ...others.filter((_, i) => spares[i] !== undefined),
    ];
    yield* change(config, view, up);
  }
  yield* sleep(probeEveryNanos);
}

function* change(config: ControllerConfig, current: View, up: readonly Address[]): Step<void> {
  const { auxiliary, shards, members, detectionNanos, agreementNanos } = config;
  if (up.length < MEMBERS_MIN) return;
  // Whoever was asked to order the rest in an earlier attempt may still be at it, in the name of that epoch.
  const epoch = Math.max(current.epoch, (yield* recall<number>()) ?? 0) + 1;
  yield* remember(epoch);
  const seal = { kind: "seal", epoch } satisfies ErwinMessage;
  const seals = yield* insist<Message<"sealed">>(questions(up, seal), detectionNanos);
  // Of those that were in the view, whoever has come furthest: others may have begun with less than it has ordered.
  const [source] = up
    .flatMap((replica, i) => {
      const sealed = seals[i];
      return sealed !== undefined && sealed.epoch >= 0 && current.members.includes(replica)
        ? [{ replica, sealed }]
        : [];
    })
    .sort((a, b) => b.sealed.epoch - a.sealed.epoch || b.sealed.next - a.sealed.next);
  if (source === undefined) return;
  const sealShard = { kind: "sealShard", epoch } satisfies ErwinMessage;
  const sealedShards = yield* insist<Message<"shardSealed">>(
    questions(shards.flat(), sealShard),
    detectionNanos,
  );
  yield* remember(Math.max(epoch, ...sealedShards.map((sealed) => sealed?.epoch ?? 0)));
  if (!sealedShards.every((sealed) => sealed?.isNew)) return;
  const flush = { kind: "flush", epoch } satisfies ErwinMessage;
  const flushed = yield* ask<Message<"flushed">>(source.replica, flush, detectionNanos);
  if (flushed === undefined) return;

  const standing = up.filter((replica, i) => seals[i] !== undefined && replica !== source.replica);
  const view: View = { epoch, members: [source.replica, ...standing].slice(0, members) };
  if (view.members.length < MEMBERS_MIN) return;
  yield* sleep(agreementNanos);
  const projection = { kind: "putProjection", projection: view } satisfies AuxiliaryMessage<View>;
  const put = yield* ask(auxiliary, projection, detectionNanos);
  if (put?.kind !== "put") return;
  const { next, stable, placed, bytes } = flushed;
  const start = { kind: "startView", view, next, stable, placed, bytes } satisfies ErwinMessage;
  const started = yield* insist(questions(view.members, start), detectionNanos);
  if (started.includes(undefined)) return;
  yield* insist(questions([source.replica], { kind: "lead", epoch } satisfies ErwinMessage), detectionNanos);
}
