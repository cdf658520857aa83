/**
 * The manager of CORFU: sees who has failed and gives the log a projection without them.
 *
 * A change of projection goes: seal the storage units, so that nothing of the old epoch is acknowledged any more; take the highest position that any
 * of them has; put the next projection, which succeeds only if no other manager was faster; tell the sequencer where to begin. Published clients do
 * the same themselves. All that a manager has to know is with the auxiliary and the units, so it may fail at any point: the next round begins anew.
 */

import type { Address, Tagged } from "../../../sim/machine.ts";
import type { Nanos } from "../../../sim/units.ts";
import { ask, askAll, type RpcRequest, recall, remember, type Step, sleep } from "../../system/requests.ts";
import type { AuxiliaryMessage } from "../auxiliary.ts";
import { ATTEMPTS, insist, questions } from "../insist.ts";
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
  /** Who does not answer for so long has failed. */
  readonly detectionNanos: Nanos;
  /** How long the auxiliary takes to agree on a projection. */
  readonly agreementNanos: Nanos;
}

/** Positions that are copied at a time. */
const COPIED_AT_ONCE = 64;
const PROBE = { kind: "probe" } satisfies SequencerMessage;

/** One look at everybody, and what has to be done about it. */
export function* manage(config: ManagerConfig): Step<void> {
  const { auxiliary, detectionNanos, probeEveryNanos, mutation } = config;
  const newest = yield* ask<Reply<"projection">>(auxiliary, { kind: "getProjection" }, detectionNanos);
  if (newest === undefined) return;
  const { projection } = newest;
  const members = [projection.sequencer, ...unitsOf(projection)];
  const answers = yield* insist<Reply<"alive">>(questions(members, PROBE), detectionNanos);
  const [leading, ...storing] = answers;
  // A change that nobody has completed leaves sealed units, or a sequencer that has not been told.
  const isWhole =
    leading?.epoch === projection.epoch &&
    storing.every((unit) => unit !== undefined && unit.epoch < projection.epoch);
  const newcomer = newcomerOf(projection);
  if (isWhole && newcomer !== undefined) {
    if (mutation !== "joinsEarly" && !(yield* copy(config, projection, newcomer))) return;
    yield* change(config, projection, members, newcomer);
  } else if (!isWhole) {
    const up = members.filter((_, i) => answers[i] !== undefined);
    // Where a chain is silent as a whole only its return helps, and until then the others are still good for reading.
    if (isCovered(projection, new Set(up))) yield* change(config, projection, up, undefined);
  }
  yield* sleep(probeEveryNanos);
}

/** Puts the projection of the next epoch. `up`: the sequencer and the units that are to stay, as far as they are. */
function* change(
  config: ManagerConfig,
  current: Projection,
  up: readonly Address[],
  joining: Newcomer | undefined,
): Step<void> {
  const { auxiliary, replicas, detectionNanos, agreementNanos, mutation } = config;
  const { epoch } = current;
  const replacements = yield* findReplacements(config, current, up);
  // Nothing is sealed for an epoch that could not begin.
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

/** Who is to hand out positions, and which spare units there are. Undefined: there is no sequencer. */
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

/** What was to be copied may have been given up meanwhile. */
const isThere = (reply: Tagged | undefined): boolean =>
  reply?.kind === "written" || reply?.kind === "trimmed";

/** Where a new unit has got to. What it has is decided, so no later epoch changes it. */
interface Copied {
  readonly unit: Address;
  readonly below: number;
}

/** Brings a new unit some positions further, deciding those that nobody has; tells whether it has all it lacked. */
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
  // What was filled just now is copied in the next round.
  if (writes.length < positions.length || !written.every(isThere)) return false;
  yield* remember({ unit, below: next } satisfies Copied);
  return next >= below;
}
