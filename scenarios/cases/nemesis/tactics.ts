/** The rates and preferences of the nemesis. No choice suits every protocol, so each run has its own. */

import type { Draw } from "../../../models/system/fuzz/draw.ts";
import type { ActionKind, LongRunExposure } from "../../../models/system/fuzz/fuzzing.ts";
import type { Nanos } from "../../../sim/units.ts";

type ByKind = Readonly<Partial<Record<ActionKind, number>>>;

/** A step in which a server or a client sends, or in which a server only writes to its disk. */
export type Source = "server" | "client" | "write";

export interface Tactics {
  /** The weights of the kind with which an action begins. */
  readonly weights: ByKind;
  /** The weights for an action at a random time, if they differ. */
  readonly timedWeights?: ByKind;
  /** The probability that a kind is added to an action that lacks its part. */
  readonly addedShares: ByKind;
  /** The range of a fault's length, and of a message's delay. */
  readonly lengthNanos: readonly [low: Nanos, high: Nanos];
  /** The probability that messages across a cut arrive late, instead of being lost. */
  readonly holdShare: number;
  /** The probability that a cut affects only the messages from its target. */
  readonly oneWayShare: number;
  /** The probability that another server is isolated together with the target. */
  readonly companionShare: number;
  /** The probability that a crashed process restarts within a timeout. */
  readonly quickShare: number;
  /** The probability that a triggered crash also isolates the server that could repair what the crash interrupted. */
  readonly partnerShare: number;
  /** The probability that a delay affects all messages of a step that are not dropped. */
  readonly delayAllShare: number;
  /**
   * While a cut lasts, a new one may be added, may replace it, or must wait. The last two usually leave a quorum.
   * In a chain, any action ends the cut, and the next action waits until the delayed messages arrive.
   */
  readonly overlap: "add" | "replace" | "wait" | "chain";
  /** The nemesis only counts steps until this time. At first, even a heartbeat is rare. */
  readonly quietNanos: Nanos;
  /** The probability that a message between servers is lost, once a server has broadcast its kind. */
  readonly broadcastLossShare: number;
  /** The mean gap between actions at random times. Undefined if there are none. */
  readonly gapNanos: Nanos | undefined;
  /** Decides once for each shape of step whether it can trigger an action. */
  canTrigger(source: Source): boolean;
  /** A shape is rare while it has occurred at most this often, plus once per timeout. */
  readonly rareCount: number;
  /** The probability that a rare step of such a shape triggers. */
  readonly triggerShare: number;
  /** The probability that a request follows a triggered action immediately. */
  readonly requestShare: number;
}

/** The weight of each kind of action, and the probability that a run has it at all. */
const KINDS: Readonly<Record<ActionKind, readonly [weight: number, share: number]>> = {
  isolate: [8, 0.85],
  cutSome: [3, 0.4],
  delayStep: [2, 0.4],
  dropStep: [2, 0.2],
  pause: [2, 0.4],
  crash: [8, 0.7],
};

const usualTactics = (scaleNanos: Nanos) =>
  ({
    lengthNanos: [scaleNanos, 3 * scaleNanos],
    holdShare: 0.3,
    oneWayShare: 0.15,
    companionShare: 0.3,
    quickShare: 0.4,
    partnerShare: 0.5,
    delayAllShare: 0.7,
    overlap: "replace",
    quietNanos: 0,
    broadcastLossShare: 0,
    gapNanos: undefined,
    rareCount: 2,
    requestShare: 0,
  }) as const satisfies Partial<Tactics>;

/** Tactics for a run with many failovers. */
export function drawFailoverTactics(draw: Draw, scaleNanos: Nanos, { actions }: LongRunExposure): Tactics {
  const enabled = actions.filter((kind) => draw.chance(KINDS[kind][1]));
  const added = draw.chance(0.4) ? [] : actions.filter(() => draw.chance(0.4));
  const strategy = draw.pick(["timed", "triggered", "both", "both", "both", "both"]);
  const shapeShare = strategy === "timed" ? 0 : draw.pick([0.3, 0.5]);
  return {
    ...usualTactics(scaleNanos),
    weights: Object.fromEntries(
      (enabled.length > 0 ? enabled : actions).map((kind) => [kind, KINDS[kind][0]]),
    ),
    addedShares: Object.fromEntries(added.map((kind) => [kind, 0.5])),
    lengthNanos: [(draw.chance(0.12) ? 0.1 : 1) * scaleNanos, draw.pick([3, 3, 6]) * scaleNanos],
    holdShare: draw.pick([0, 0, 0.5, 1]),
    overlap: draw.chance(0.85) ? "replace" : "add",
    gapNanos: strategy === "triggered" ? undefined : draw.spread(0.4 * scaleNanos, 2.5 * scaleNanos),
    canTrigger: () => draw.chance(shapeShare),
    triggerShare: draw.pick([0.2, 0.5, 0.8]),
    requestShare: draw.pick([0, 0.5, 0.5, 1, 1]),
  };
}

/**
 * Tactics that cut a server off in the middle of a broadcast. Other broadcasts reach only some servers too. Replies
 * still arrive, so the protocol makes progress, but with a different quorum in each phase.
 */
export function drawBroadcastTactics(draw: Draw, scaleNanos: Nanos): Tactics {
  // Some bugs need one-way cuts that run to their end, and others two-way cuts in quick succession.
  const isPatient = draw.chance(0.5);
  const holdShare = draw.pick([0.5, 1]);
  return {
    ...usualTactics(scaleNanos),
    weights: { isolate: 1 },
    addedShares: { delayStep: 0.9 * holdShare, dropStep: 0.9 * (1 - holdShare) },
    holdShare,
    oneWayShare: isPatient ? 1 : 0,
    companionShare: 0,
    delayAllShare: 0,
    overlap: isPatient ? "wait" : "replace",
    broadcastLossShare: draw.pick([0.2, 0.35, 0.5]),
    canTrigger: (source) => source === "server",
    triggerShare: isPatient ? draw.pick([0.5, 1]) : 0.5,
    requestShare: isPatient ? 0 : draw.pick([0, 0.5]),
  };
}

/** Tactics that restart a server between two writes to its disk. Lossy broadcasts cause the failovers. */
export function drawWriteTactics(draw: Draw, scaleNanos: Nanos): Tactics {
  return {
    ...usualTactics(scaleNanos),
    weights: { crash: 1 },
    addedShares: {},
    quickShare: draw.pick([0.5, 1, 1]),
    partnerShare: draw.pick([0, 1]),
    broadcastLossShare: draw.pick([0.35, 0.5]),
    canTrigger: (source) => source === "write" && draw.chance(0.6),
    triggerShare: draw.pick([0.5, 1]),
  };
}

/**
 * Tactics that make one server after another forget what it has sent. A cut provokes a rare step, whose messages
 * stay in flight while their sender restarts or is cut off. Nothing else happens until they arrive, so the sender can
 * recover. The next rare step is then usually the reaction to those messages, and continues the chain.
 */
export function drawChainTactics(draw: Draw, scaleNanos: Nanos): Tactics {
  return {
    ...usualTactics(scaleNanos),
    weights: { crash: 2, isolate: 1 },
    timedWeights: { isolate: 1 },
    addedShares: { dropStep: draw.pick([0.6, 1]), delayStep: 1 },
    holdShare: 0,
    oneWayShare: 0,
    quickShare: 1,
    partnerShare: 0,
    delayAllShare: 1,
    overlap: "chain",
    quietNanos: 2 * scaleNanos,
    gapNanos: scaleNanos,
    canTrigger: (source) => source === "server",
    // The steps of requests occur almost once per timeout, and would interrupt the chain.
    rareCount: -1,
    triggerShare: 1,
    requestShare: 1,
  };
}

/**
 * Tactics for the first few operations. Most broadcasts of one side reach only a bare quorum or arrive late,
 * so that successive quorums overlap as little as they can.
 */
export function drawOpeningTactics(draw: Draw, scaleNanos: Nanos): Tactics {
  const targetsClients = draw.chance(0.6);
  return {
    ...usualTactics(scaleNanos),
    weights: { dropStep: 5, delayStep: draw.pick([2, 3]), crash: draw.pick([0, 2]) },
    // An operation whose messages are both dropped and delayed would get no quorum.
    addedShares: targetsClients ? {} : { dropStep: 0.3, delayStep: 0.3 },
    holdShare: 0,
    overlap: "add",
    canTrigger: (source) => (source === "client" ? targetsClients : !targetsClients && draw.chance(0.5)),
    rareCount: Number.POSITIVE_INFINITY,
    triggerShare: draw.pick([0.5, 0.9, 0.9]),
  };
}
