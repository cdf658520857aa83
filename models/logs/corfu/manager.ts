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
 */

import type { Address, Tagged } from "../../../sim/machine.ts";
import type { Nanos } from "../../../sim/units.ts";
import { ask, askAll, type RpcRequest, recall, remember, type Step, sleep } from "../../system/requests.ts";
import type { AuxiliaryMessage } from "../auxiliary.ts";
import { ATTEMPTS, insist, questions } from "../retry.ts";
import { fill, type WriterConfig } from "./chain.ts";
import type { Reply, SequencerMessage, StorageMessage } from "./messages.ts";
import {
  chainOf,
  isCovered,
  type Newcomer,
  newcomerOf,
  type Projection,
  successor,
  unitsOf,
} from "./projection.ts";

export interface ManagerConfig extends WriterConfig {
  readonly auxiliary: Address;
  readonly sequencers: readonly Address[];
  readonly replicas: number;
  readonly probeEveryNanos: Nanos;
  /** A node that does not reply for this long is considered failed. */
  readonly detectionNanos: Nanos;
  /** Time that the auxiliary takes to reach consensus on a projection. */
  readonly agreementNanos: Nanos;
}

/** Positions copied to a new unit per round. */
const COPIED_AT_ONCE = 64;
const PROBE = { kind: "probe" } satisfies SequencerMessage;

/**
 * One round of the manager: probes all members, and reconfigures if one has failed or a new unit can join.
 */
export function* manage(config: ManagerConfig): Step<void> {
  const { auxiliary, detectionNanos, probeEveryNanos, mutation } = config;
  const newest = yield* ask<Reply<"projection">>(auxiliary, { kind: "getProjection" }, detectionNanos);
  if (newest === undefined) return;
  const { projection } = newest;
  const members = [projection.sequencer, ...unitsOf(projection)];
  const answers = yield* insist<Reply<"alive">>(questions(members, PROBE), detectionNanos);
  const [leading, ...storing] = answers;
  // An unfinished reconfiguration leaves sealed units, or a sequencer that is not serving the current epoch.
  const isWhole =
    leading?.epoch === projection.epoch &&
    storing.every((unit) => unit !== undefined && unit.epoch < projection.epoch);
  const newcomer = newcomerOf(projection);
  if (isWhole && newcomer !== undefined) {
    if (mutation !== "joinsEarly" && !(yield* copy(config, projection, newcomer))) return;
    yield* change(config, projection, members, newcomer);
  } else if (!isWhole) {
    const up = members.filter((_, i) => answers[i] !== undefined);
    // If a whole chain is down, reconfiguring cannot help. The other chains stay unsealed so that they can
    // still serve reads.
    if (isCovered(projection, new Set(up))) yield* change(config, projection, up, undefined);
  }
  yield* sleep(probeEveryNanos);
}

/**
 * Seals the current epoch and installs the next projection. `up` lists the members that replied to the probe.
 */
function* change(
  config: ManagerConfig,
  current: Projection,
  up: readonly Address[],
  joining: Newcomer | undefined,
): Step<void> {
  const { auxiliary, replicas, detectionNanos, agreementNanos, mutation } = config;
  const { epoch } = current;
  const replacements = yield* findReplacements(config, current, up);
  // Without a sequencer the next epoch could not start, so the current one must stay unsealed.
  if (replacements === undefined) return;
  const { sequencer } = replacements;
  const units = unitsOf(current).filter((unit) => up.includes(unit));
  const seals = yield* insist<Reply<"sealed" | "badEpoch">>(
    questions(units, { kind: "seal", epoch } satisfies StorageMessage),
    detectionNanos,
  );
  const standing = new Set(units.filter((_, i) => seals[i]?.kind === "sealed"));
  if (seals.some((reply) => reply?.kind === "badEpoch") || !isCovered(current, standing)) return;
  let next = current.next;
  for (const [i, reply] of seals.entries()) {
    if (reply?.kind !== "sealed") continue;
    if (mutation === "tailOfOneChain" && !current.ranges.at(-1)!.chains[0]!.includes(units[i]!)) continue;
    next = Math.max(next, reply.highest + 1);
  }

  const projection = successor(current, { ...replacements, standing, next, replicas, joining });
  yield* sleep(agreementNanos);
  const put = yield* ask<Reply<"put" | "exists">>(
    auxiliary,
    { kind: "putProjection", projection } satisfies AuxiliaryMessage<Projection>,
    detectionNanos,
  );
  if (put?.kind !== "put") return;
  yield* ask(
    sequencer,
    { kind: "lead", epoch: projection.epoch, next } satisfies SequencerMessage,
    detectionNanos,
  );
}

/** Returns the next epoch's sequencer and the spare units that are up, or undefined if no sequencer is up. */
function* findReplacements(
  { sequencers, detectionNanos }: ManagerConfig,
  current: Projection,
  up: readonly Address[],
): Step<{ readonly sequencer: Address; readonly spares: readonly Address[] } | undefined> {
  const isLeaderUp = up.includes(current.sequencer);
  const others = isLeaderUp ? [] : sequencers.filter((each) => each !== current.sequencer);
  const asked = [...others, ...current.spares];
  const answers = yield* askAll(questions(asked, PROBE), detectionNanos / ATTEMPTS);
  const isReady = (address: Address) => answers[asked.indexOf(address)] !== undefined;
  const sequencer = isLeaderUp ? current.sequencer : others.find(isReady);
  return sequencer === undefined ? undefined : { sequencer, spares: current.spares.filter(isReady) };
}

/** A position that was trimmed during the copy no longer needs to be copied. */
const isThere = (reply: Tagged | undefined): boolean =>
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
  { unit, chain, below }: Newcomer,
): Step<boolean> {
  const { epoch, ranges } = projection;
  const { patienceNanos, recordBytes } = config;
  const copied = yield* recall<Copied>();
  let next = copied?.unit === unit ? copied.below : chain;
  const positions: number[] = [];
  for (; next < below && positions.length < COPIED_AT_ONCE; next += ranges[0]!.chains.length) {
    positions.push(next);
  }
  const found = yield* askAll<Reply<"content" | "unwritten" | "trimmed" | "badEpoch">>(
    positions.map((position) => ({
      to: chainOf(projection, position).at(-1)!,
      message: { kind: "read", epoch, position } satisfies StorageMessage,
    })),
    patienceNanos,
  );
  const writes: RpcRequest[] = [];
  for (const [i, reply] of found.entries()) {
    const position = positions[i]!;
    if (reply?.kind === "content") {
      const { content } = reply;
      const bytes = content === "junk" ? 0 : recordBytes;
      writes.push({
        to: unit,
        message: { kind: "write", epoch, position, content, bytes } satisfies StorageMessage,
      });
    } else if (reply?.kind === "trimmed") {
      const { below } = reply;
      writes.push({ to: unit, message: { kind: "trim", epoch, below } satisfies StorageMessage });
    } else if (reply?.kind === "unwritten") yield* fill(config, projection, position);
  }
  const written = yield* askAll(writes, patienceNanos);
  // Holes filled in this round are copied in the next one.
  if (writes.length < positions.length || !written.every(isThere)) return false;
  yield* remember({ unit, below: next } satisfies Copied);
  return next >= below;
}
