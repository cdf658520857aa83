/**
 * Erwin's controller: detects failed sequencing replicas and runs a view change to remove them.
 *
 * - It seals the replicas, and makes the shards reject writes from the old view.
 * - It has one surviving replica, the recovery replica, flush all its records to the shards.
 * - It writes the next view to the auxiliary. This fails if that epoch already has a view.
 * - It starts all members of the new view with the same state.
 * - Once all members have started, it makes the first one the leader.
 *
 * All the state that the controller needs is on other nodes, so it may crash at any point, and the next round
 * starts over.
 */

import type { Address } from "../../../sim/machine.ts";
import type { Nanos } from "../../../sim/units.ts";
import { ask, askAll, recall, remember, type Step, sleep } from "../../system/requests.ts";
import type { AuxiliaryMessage } from "../auxiliary.ts";
import { ATTEMPTS, insist, questions } from "../retry.ts";
import type { ErwinMessage, Message, View } from "./messages.ts";

export interface ControllerConfig {
  readonly auxiliary: Address;
  readonly replicas: readonly Address[];
  readonly shards: readonly (readonly Address[])[];
  /** The number of members in a view, if enough replicas are up. */
  readonly members: number;
  readonly probeEveryNanos: Nanos;
  /** A replica that does not reply for this long is considered failed. */
  readonly detectionNanos: Nanos;
  /** Time to reach consensus on a view. */
  readonly agreementNanos: Nanos;
}

/** With fewer members, a single failure could lose acknowledged records. */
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
  // Each attempt uses a new epoch, because the recovery replica of an earlier attempt may still be flushing
  // in the old one.
  const epoch = Math.max(current.epoch, (yield* recall<number>()) ?? 0) + 1;
  yield* remember(epoch);
  const seal = { kind: "seal", epoch } satisfies ErwinMessage;
  const seals = yield* insist<Message<"sealed">>(questions(up, seal), detectionNanos);
  // The recovery replica is the most advanced member of the old view. Other members may be missing positions
  // that it has ordered.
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
