/**
 * CORFU's reconfiguration: a manager detects failed nodes and installs a projection without them.
 *
 * - It seals the storage units, so that no further append of the old epoch can be acknowledged.
 * - It finds the highest position written on any sealed unit.
 * - It writes the next projection to the auxiliary. This fails if another manager was first.
 * - It starts the sequencer after that highest position.
 *
 * In the paper, clients take these steps themselves. All the state that a manager needs is on the auxiliary
 * and the units, so a manager may crash at any point, and the next round starts over.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import type { Address, Tagged } from "../../../sim/machine.ts";
import type { Nanos } from "../../../sim/units.ts";
import { ask, askAll, type RpcRequest, recall, remember, type Step, sleep } from "../../system/requests.ts";
import type { AuxiliaryMessage } from "../auxiliary.ts";
import { askWithRetries, type FailureDetection, requestsTo } from "../retry.ts";
import { fill, type WriterConfig } from "./chain.ts";
import type { CorfuReply, SequencerMessage, UnitMessage } from "./messages.ts";
import {
  chainOf,
  isCovered,
  type JoiningUnit,
  nextJoiningUnit,
  type Projection,
  successor,
  unitsOf,
} from "./projection.ts";

export interface ManagerConfig extends WriterConfig, FailureDetection {
  readonly auxiliary: Address;
  readonly sequencers: readonly Address[];
  readonly replicas: number;
  readonly probeEveryNanos: Nanos;
  /** Time that the auxiliary takes to reach consensus on a projection. */
  readonly agreementNanos: Nanos;
}

/** Positions copied to a new unit per round. */
const COPY_BATCH = 64;
const PROBE = { kind: "probe" } satisfies SequencerMessage;

/**
 * One round of the manager: probes all members, and reconfigures if one has failed or a new unit can join.
 */
export function* manage(config: ManagerConfig): Step<void> {
  const { auxiliary, detectionNanos, probeEveryNanos, mutation } = config;
  const newest = yield* ask<CorfuReply<"projection">>(auxiliary, { kind: "getProjection" }, detectionNanos);
  if (newest === undefined) return;
  const { projection } = newest;
  const members = [projection.sequencer, ...unitsOf(projection)];
  const answers = yield* askWithRetries<CorfuReply<"alive">>(requestsTo(members, PROBE), config);
  const [sequencerReply, ...unitReplies] = answers;
  // An unfinished reconfiguration leaves sealed units, or a sequencer that is not serving the current epoch.
  const isHealthy =
    sequencerReply?.epoch === projection.epoch &&
    unitReplies.every((unit) => unit !== undefined && unit.epoch < projection.epoch);
  const joining = nextJoiningUnit(projection);
  if (isHealthy && joining !== undefined) {
    if (mutation !== "joinsEarly" && !(yield* copy(config, projection, joining))) return;
    yield* reconfigure(config, projection, members, joining);
  } else if (!isHealthy) {
    const up = members.filter((_, i) => answers[i] !== undefined);
    // If a whole chain is down, reconfiguring cannot help. The other chains stay unsealed so that they can
    // still serve reads.
    if (isCovered(projection, new Set(up))) yield* reconfigure(config, projection, up, undefined);
  }
  yield* sleep(probeEveryNanos);
}

/**
 * Seals the current epoch and installs the next projection. `up` lists the members that replied to the probe.
 */
function* reconfigure(
  config: ManagerConfig,
  current: Projection,
  up: readonly Address[],
  joining: JoiningUnit | undefined,
): Step<void> {
  const { auxiliary, replicas, detectionNanos, agreementNanos, mutation } = config;
  const { epoch } = current;
  const replacements = yield* findReplacements(config, current, up);
  // Without a sequencer the next epoch could not start, so the current one must stay unsealed.
  if (replacements === undefined) return;
  const { sequencer } = replacements;
  const units = unitsOf(current).filter((unit) => up.includes(unit));
  const seals = yield* askWithRetries<CorfuReply<"sealed" | "badEpoch">>(
    requestsTo(units, { kind: "seal", epoch } satisfies UnitMessage),
    config,
  );
  const survivors = new Set(units.filter((_, i) => seals[i]?.kind === "sealed"));
  if (seals.some((reply) => reply?.kind === "badEpoch") || !isCovered(current, survivors)) return;
  let next = current.next;
  for (const [i, reply] of seals.entries()) {
    if (reply?.kind !== "sealed") continue;
    if (mutation === "tailOfOneChain" && !current.ranges.at(-1)!.chains[0]!.includes(units[i]!)) continue;
    next = Math.max(next, reply.highest + 1);
  }

  const projection = successor(current, { ...replacements, survivors, next, replicas, joining });
  yield* sleep(agreementNanos);
  const put = yield* ask<CorfuReply<"put" | "exists">>(
    auxiliary,
    { kind: "putProjection", projection } satisfies AuxiliaryMessage<Projection>,
    detectionNanos,
  );
  if (put?.kind !== "put") return;
  yield* ask(
    sequencer,
    { kind: "startEpoch", epoch: projection.epoch, next } satisfies SequencerMessage,
    detectionNanos,
  );
}

/** Returns the next epoch's sequencer and the spare units that are up, or undefined if no sequencer is up. */
function* findReplacements(
  { sequencers, detectionNanos, detectionAttempts }: ManagerConfig,
  current: Projection,
  up: readonly Address[],
): Step<{ readonly sequencer: Address; readonly spares: readonly Address[] } | undefined> {
  const isSequencerUp = up.includes(current.sequencer);
  const others = isSequencerUp ? [] : sequencers.filter((each) => each !== current.sequencer);
  const probed = [...others, ...current.spares];
  const answers = yield* askAll(requestsTo(probed, PROBE), detectionNanos / detectionAttempts);
  const isReady = (address: Address) => answers[probed.indexOf(address)] !== undefined;
  const sequencer = isSequencerUp ? current.sequencer : others.find(isReady);
  return sequencer === undefined ? undefined : { sequencer, spares: current.spares.filter(isReady) };
}

/** A position that was trimmed during the copy no longer needs to be copied. */
const isCopied = (reply: Tagged | undefined): boolean =>
  reply?.kind === "written" || reply?.kind === "trimmed";

/**
 * How far a new unit has been copied to. Copied positions are final, so the progress stays valid across
 * epochs.
 */
interface Copied {
  readonly unit: Address;
  readonly below: number;
}

/**
 * Copies the next batch of positions to a new unit, filling any holes. Returns whether the unit has caught
 * up.
 */
function* copy(
  config: ManagerConfig,
  projection: Projection,
  { unit, chain, below }: JoiningUnit,
): Step<boolean> {
  const { epoch, ranges } = projection;
  const { requestTimeoutNanos, recordBytes } = config;
  const copied = yield* recall<Copied>();
  let next = copied?.unit === unit ? copied.below : chain;
  const positions: number[] = [];
  for (; next < below && positions.length < COPY_BATCH; next += ranges[0]!.chains.length) {
    positions.push(next);
  }
  const found = yield* askAll<CorfuReply<"content" | "unwritten" | "trimmed" | "badEpoch">>(
    positions.map((position) => ({
      to: chainOf(projection, position).at(-1)!,
      message: { kind: "read", epoch, position } satisfies UnitMessage,
    })),
    requestTimeoutNanos,
  );
  const writes: RpcRequest[] = [];
  for (const [i, reply] of found.entries()) {
    const position = positions[i]!;
    if (reply?.kind === "content") {
      const { content } = reply;
      const bytes = content === "junk" ? 0 : recordBytes;
      writes.push({
        to: unit,
        message: { kind: "write", epoch, position, content, bytes } satisfies UnitMessage,
      });
    } else if (reply?.kind === "trimmed") {
      const { below } = reply;
      writes.push({ to: unit, message: { kind: "trim", epoch, below } satisfies UnitMessage });
    } else if (reply?.kind === "unwritten") yield* fill(config, projection, position);
  }
  const written = yield* askAll(writes, requestTimeoutNanos);
  // Holes filled in this round are copied in the next one.
  if (writes.length < positions.length || !written.every(isCopied)) return false;
  yield* remember({ unit, below: next } satisfies Copied);
  return next >= below;
}
