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
import { askWithRetries, type FailureDetection, requestsTo } from "../retry.ts";
import type { ErwinMessage, ErwinView, Message } from "./messages.ts";

export interface ErwinControllerConfig extends FailureDetection {
  readonly auxiliary: Address;
  readonly replicas: readonly Address[];
  readonly shards: readonly (readonly Address[])[];
  /** The number of members in a view, if enough replicas are up. */
  readonly members: number;
  readonly probeEveryNanos: Nanos;
  /** Time to reach consensus on a view. */
  readonly agreementNanos: Nanos;
}

/** With fewer members, a single failure could lose acknowledged records. */
const MEMBERS_MIN = 2;

export function* manage(config: ErwinControllerConfig): Step<void> {
  const { auxiliary, detectionNanos, probeEveryNanos, replicas } = config;
  const newest = yield* ask<Extract<AuxiliaryMessage<ErwinView>, { kind: "projection" }>>(
    auxiliary,
    { kind: "getProjection" },
    detectionNanos,
  );
  if (newest === undefined) return;
  const view = newest.projection;
  const answers = yield* askWithRetries<Message<"alive">>(
    requestsTo(view.members, { kind: "probe" }),
    config,
  );
  const isHealthy = answers.every((answer) => answer?.epoch === view.epoch && answer.isServing);
  if (!isHealthy) {
    const others = replicas.filter((each) => !view.members.includes(each));
    const spares = yield* askAll(
      requestsTo(others, { kind: "probe" }),
      detectionNanos / config.detectionAttempts,
    );
    const up = [
      ...view.members.filter((_, i) => answers[i] !== undefined),
      ...others.filter((_, i) => spares[i] !== undefined),
    ];
    yield* changeView(config, view, up);
  }
  yield* sleep(probeEveryNanos);
}

function* changeView(config: ErwinControllerConfig, current: ErwinView, up: readonly Address[]): Step<void> {
  const { auxiliary, shards, members, detectionNanos, agreementNanos } = config;
  if (up.length < MEMBERS_MIN) return;
  // Each attempt uses a new epoch, because the recovery replica of an earlier attempt may still be flushing
  // in the old one.
  const epoch = Math.max(current.epoch, (yield* recall<number>()) ?? 0) + 1;
  yield* remember(epoch);
  const seal = { kind: "seal", epoch } satisfies ErwinMessage;
  const seals = yield* askWithRetries<Message<"sealed">>(requestsTo(up, seal), config);
  const recovery = chooseRecovery(
    current,
    up.flatMap((replica, i) => (seals[i] === undefined ? [] : [{ replica, sealed: seals[i] }])),
  );
  if (recovery === undefined) return;
  const sealShard = { kind: "sealShard", epoch } satisfies ErwinMessage;
  const sealedShards = yield* askWithRetries<Message<"shardSealed">>(
    requestsTo(shards.flat(), sealShard),
    config,
  );
  yield* remember(Math.max(epoch, ...sealedShards.map((sealed) => sealed?.epoch ?? 0)));
  if (!sealedShards.every((sealed) => sealed?.isNew)) return;
  const flush = { kind: "flush", epoch } satisfies ErwinMessage;
  const flushed = yield* ask<Message<"flushed">>(recovery.replica, flush, detectionNanos);
  if (flushed === undefined) return;

  const survivors = up.filter((replica, i) => seals[i] !== undefined && replica !== recovery.replica);
  const view: ErwinView = {
    epoch,
    members: [recovery.replica, ...survivors].slice(0, members),
    basis: recovery.basis,
  };
  if (view.members.length < MEMBERS_MIN) return;
  yield* sleep(agreementNanos);
  const projection = { kind: "putProjection", projection: view } satisfies AuxiliaryMessage<ErwinView>;
  const put = yield* ask(auxiliary, projection, detectionNanos);
  if (put?.kind !== "put") return;
  const { next, stable, placed, bytes } = flushed;
  const start = { kind: "startView", view, next, stable, placed, bytes } satisfies ErwinMessage;
  const started = yield* askWithRetries(requestsTo(view.members, start), config);
  if (started.includes(undefined)) return;
  yield* askWithRetries(
    requestsTo([recovery.replica], { kind: "lead", epoch } satisfies ErwinMessage),
    config,
  );
}

interface Sealed {
  readonly replica: Address;
  readonly sealed: Message<"sealed">;
}

/**
 * Returns the most advanced replica of the last view that may have served. Other replicas may be missing positions
 * that it has ordered.
 */
function chooseRecovery(
  { epoch, members, basis = 0 }: ErwinView,
  all: readonly Sealed[],
): (Sealed & { readonly basis: number }) | undefined {
  // A view serves only once all its members have started it. A restarted replica may have forgotten that it did.
  const hasNeverServed = all.some(
    ({ replica, sealed }) =>
      members.includes(replica) && (sealed.epoch >= 0 || !sealed.hasRestarted) && sealed.epoch < epoch,
  );
  const best = all
    .filter(({ replica, sealed }) => sealed.epoch >= basis && (hasNeverServed || members.includes(replica)))
    .sort((a, b) => b.sealed.epoch - a.sealed.epoch || b.sealed.next - a.sealed.next)[0];
  // A view that never served must not disqualify the replicas of the one before it.
  return best && { ...best, basis: hasNeverServed ? basis : best.sealed.epoch };
}
