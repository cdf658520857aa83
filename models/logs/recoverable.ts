/** The states and settings from which CORFU, Scalog and Erwin are not designed to recover. */

import type { Address } from "../../sim/machine.ts";
import { last } from "../../sim/structures/list.ts";
import { MILLISECOND, type Nanos } from "../../sim/units.ts";
import { sequentialRole } from "../system/coroutines.ts";
import type { RunView } from "../system/definition.ts";
import { auxiliaryOf } from "./auxiliary.ts";
import { manage } from "./corfu/manager.ts";
import { isCovered, type Projection, unitsOf } from "./corfu/projection.ts";
import { orderer } from "./scalog/orderer.ts";

/** A seal waits for a disk. */
const SEAL_NANOS: Nanos = MILLISECOND;

/** Looks only at the roles that the deployment has, so it also applies to a state machine on any log. */
export function isLogRecoverable(
  { processesOf, stateOf }: RunView<unknown, unknown>,
  latencyNanos: Nanos,
): boolean {
  const detector = sequentialRole(manage);
  const live = processesOf({
    orderer,
    auxiliary: auxiliaryOf<Projection>(),
    manager: detector,
    controller: detector,
  });
  const hasData = (server: Address): boolean => Object(stateOf(server)).status !== "dataLost";
  // The model of Scalog adds no shards.
  const hasOpenShard = live.orderer.every(({ state: { config, cuts } }) =>
    config.shards.some((servers, shard) => !last(cuts)?.finalized.includes(shard) && servers.every(hasData)),
  );
  // False suspicions shorten CORFU's chains, after which one crash can lose a whole chain.
  const hasEveryChain = live.auxiliary.every(({ state: { projections } }) => {
    const newest = projections.at(-1)!;
    return !("ranges" in newest) || isCovered(newest, new Set(unitsOf(newest).filter(hasData)));
  });
  const isDetectorTooFast = [...live.manager, ...live.controller].some(
    ({ state: { config } }) =>
      config.detectionNanos / config.detectionAttempts < 2 * latencyNanos + SEAL_NANOS,
  );
  return hasOpenShard && hasEveryChain && !isDetectorTooFast;
}
