/** Varies a generated case, so that short runs reach code that independent random choices would almost never reach. */

import type { Fault, TimedFault } from "../../../sim/faults/fault.ts";
import { tabulate } from "../../../sim/structures/short-arrays.ts";
import { MICROSECOND, MILLISECOND, type Nanos } from "../../../sim/units.ts";
import type { Draw } from "../../system/fuzz/draw.ts";
import type { Drawing } from "../../system/fuzz/fuzzing.ts";
import type { BokiMessage } from "../protocol/messages.ts";
import { THRESHOLDS } from "../protocol/thresholds.ts";
import { METALOG_VIEWS_KEPT } from "../protocol/view.ts";
import { CASE_BOKI, CASE_CLUSTER, type LogCase, namesIn } from "./case.ts";
import { isWithinBudget } from "./fault-budget.ts";
import { drawOperations, drawSwarm, type FixedCaseParts } from "./generate.ts";

type Variation = (draw: Draw, subject: LogCase, spanNanos: Nanos) => LogCase;

const ROLES = ["sequencer", "storage", "engine"] as const;
type Role = (typeof ROLES)[number];
type Kinds = readonly BokiMessage["kind"][];

/** The messages between the log's nodes that each kind of operation causes, and those that repair a loss. */
const MESSAGES: Readonly<Record<"append" | "trim" | "read" | "repair", Kinds>> = {
  append: ["replicate", "shardProgress", "metalogReplicate", "metalogProgress", "metalogs", "indexData"],
  trim: ["trimRequest", "metalogReplicate", "metalogProgress", "metalogs", "trimResult"],
  read: ["remoteRead", "readAt", "readResult"],
  repair: ["metalogFetch", "metalogFetched", "indexFetch", "indexScan"],
};

export function vary(
  original: LogCase,
  { streamOf, spanNanos, isFaulty, faultFree, given }: Drawing,
): LogCase {
  const { settings: fixed, operations } = given as FixedCaseParts;
  const variations: readonly (readonly [name: string, probability: number, Variation, isAllowed: boolean])[] =
    [
      ["thresholds", 0.6, withLowThresholds, true],
      ["back-pressure", 0.1, withBackPressure, fixed === undefined],
      ["many tags", 0.05, withManyTags, operations === undefined],
      ["sparse", 0.2, withSparseCalls, isFaulty && operations === undefined],
      ["lagging", 0.15, withLaggingNode, isFaulty],
      ["late views", 0.04, withLateViews, isFaulty],
      ["lost nodes", 0.12, withLostNodes, isFaulty],
      ["journal", 0.3, withFailingJournal, isFaulty && original.settings.journal === true],
      ["many views", 0.02, withManyViews, !isFaulty && !faultFree],
      ["named", 0.25, withNamedSequencers, true],
    ];
  const draw = streamOf("variations");
  let subject = original;
  for (const [name, probability, variation, isAllowed] of variations) {
    if (!draw.chance(probability) || !isAllowed) continue;
    const varied = variation(streamOf(name), subject, spanNanos);
    if (isWithinBudget(varied)) subject = varied;
  }
  return fixed === undefined ? subject : { ...subject, settings: original.settings };
}

const withLowThresholds: Variation = (draw, subject) => ({
  ...subject,
  thresholds: {
    // A design may wait for several records, which a tiny window of retransmissions would never deliver.
    batch: Math.max(draw.pick([2, 4, THRESHOLDS.batch]), subject.design === undefined ? 0 : THRESHOLDS.batch),
    scan: draw.pick([3, 16]),
    compaction: draw.pick([1, 4]),
    collectNanos: draw.spread(500 * MICROSECOND, 5 * MILLISECOND),
  },
});

const withBackPressure: Variation = (draw, subject) => {
  const unflushedRecordsMax = draw.between(1, 12);
  const unflushedRecordsTarget = draw.between(0, unflushedRecordsMax - 1);
  return { ...subject, settings: { ...subject.settings, unflushedRecordsMax, unflushedRecordsTarget } };
};

/** An index frees the lists of trimmed tags only if it has many. */
const withManyTags: Variation = (draw, subject) => {
  const { weights, ...rest } = drawSwarm(draw, {});
  const swarm = { ...rest, weights: { ...weights, trim: 1 }, tags: 30 };
  const requests = subject.requests.map((call) => ({
    ...call,
    logBook: 1,
    operations: drawOperations(draw, swarm, call.operations.length, true),
  }));
  return { ...subject, requests };
};

/** Each call runs alone and loses one kind of message. Under load, a later message would mask a missing retry. */
const withSparseCalls: Variation = (draw, subject) => {
  const swarm = drawSwarm(draw, { logBooks: 1, tags: 2 });
  const weights = { ...swarm.weights, trim: 3, readPrev: 2, sleep: 0, invoke: 0, setAuxData: 0 };
  const gapNanos = draw.spread(8 * MILLISECOND, 25 * MILLISECOND);
  const requests = tabulate(draw.between(2, 7), (i) => ({
    atNanos: i * gapNanos,
    logBook: 1,
    operations: drawOperations(draw, { ...swarm, weights }, draw.between(1, 3), false),
  }));
  const nodes = ROLES.flatMap((role) => nodesOf(subject, role));
  const losses = requests.map(({ atNanos, operations }): TimedFault => {
    const { op } = operations[0]!;
    const kinds = [draw.pick(MESSAGES[op === "append" || op === "trim" ? op : "read"])];
    if (draw.chance(0.3)) kinds.push(draw.pick(MESSAGES.repair));
    const fault = lossOf(kinds, draw.chance(0.6) ? nodes : draw.some(nodes, Math.ceil(nodes.length / 2)));
    return { atNanos, forNanos: draw.spread(2 * MILLISECOND, 2 * gapNanos), fault };
  });
  const alone = draw.chance(0.7) && { faults: { timed: [] }, staysDown: [], healNanos: 0 };
  return withFaults({ ...subject, ...alone, requests }, losses);
};

/** A node gets no metalog entries until after a seal, and must then fetch more than the sealed tail. */
const withLaggingNode: Variation = (draw, subject, spanNanos) => {
  const role = draw.pick(ROLES);
  const kinds = [
    role === "sequencer" ? "metalogReplicate" : "metalogs",
    ...(draw.chance(0.7) ? ["metalogFetched"] : []),
  ];
  const fault = lossOf(kinds, [draw.pick(nodesOf(subject, role))]);
  const forNanos = spanNanos + draw.spread(2 * MILLISECOND, 30 * MILLISECOND);
  return withFaults(
    { ...withViewChanges(subject, [spanNanos]), settings: { ...subject.settings, sealTailEntries: 2 } },
    [{ atNanos: 0, forNanos, fault }],
  );
};

/** An engine learns of two views late, after other engines have answered its reads from them. */
const withLateViews: Variation = (draw, subject) => {
  const to = { names: [draw.pick(nodesOf(subject, "engine"))] };
  const fault: Fault = {
    kind: "link",
    of: { names: ["zookeeper"] },
    to,
    kinds: ["zkEvents"],
    rule: { lossShare: 1 },
  };
  const gapNanos = draw.spread(5 * MILLISECOND, 15 * MILLISECOND);
  const requests = subject.requests.map((call) => ({
    ...call,
    atNanos: call.atNanos + draw.between(0, 3) * gapNanos,
    operations: [{ op: "readNext", tag: 0, at: "end" } as const, ...call.operations],
  }));
  return withFaults({ ...withViewChanges(subject, [0, gapNanos]), requests }, [
    { atNanos: 0, forNanos: 4 * gapNanos, fault },
  ]);
};

/** As many nodes of one role stay down as the fault budget allows. The other faults would use up that budget. */
const withLostNodes: Variation = (draw, subject, spanNanos) => {
  const nodes = nodesOf(subject, draw.weighted({ sequencer: 2, storage: 1, engine: 1 }));
  let varied: LogCase = { ...subject, faults: { timed: [] }, staysDown: [], healNanos: 0 };
  // The first sequencer is the primary.
  for (const name of draw.chance(0.6) ? nodes : draw.some(nodes, 1)) {
    const next = withFaults({ ...varied, staysDown: [...varied.staysDown, name] }, [
      {
        atNanos: draw.spread(spanNanos / 10, spanNanos),
        fault: { kind: "crash", of: { names: [name] }, wholeHost: true },
      },
    ]);
    if (isWithinBudget(next)) varied = next;
  }
  return varied.staysDown.length > 0 ? varied : subject;
};

/** A storage node's disk fails while the node recovers from its journal. */
const withFailingJournal: Variation = (draw, subject, spanNanos) => {
  const of = { names: [draw.pick(nodesOf(subject, "storage"))] };
  const atNanos = draw.spread(spanNanos / 4, spanNanos);
  const rule = draw.pick([{ readErrorShare: 0.5 }, { writeErrorShare: 0.5 }]);
  return withFaults(subject, [
    { atNanos, forNanos: MILLISECOND, fault: { kind: "crash", of, wholeHost: true } },
    { atNanos, forNanos: 50 * MILLISECOND, fault: { kind: "disk", of, rule } },
  ]);
};

/** The sequencers drop the metalogs of the first views. */
const withManyViews: Variation = (_, subject) =>
  withViewChanges(
    subject,
    tabulate(METALOG_VIEWS_KEPT + 2, (i) => i * 12 * MILLISECOND),
  );

const withNamedSequencers: Variation = (draw, subject) => {
  const { sequencers, spareSequencers } = { ...CASE_CLUSTER, ...subject.population };
  const { metalogReplicas, physicalLogs } = { ...CASE_BOKI, ...subject.settings };
  const total = sequencers + spareSequencers;
  const reconfigurations = subject.reconfigurations.map(({ atNanos }) => {
    const first = draw.between(1, total);
    const count = draw.between(Math.max(metalogReplicas, physicalLogs), total);
    return { atNanos, sequencers: tabulate(count, (i) => ((first + i) % total) + 1) };
  });
  return { ...subject, reconfigurations };
};

const nodesOf = (subject: LogCase, role: Role): string[] =>
  namesIn(subject).filter((name) => name.startsWith(`${role}-`));

const lossOf = (kinds: readonly string[], names: readonly string[]): Fault => ({
  kind: "link",
  of: { part: "nodes" },
  to: { names },
  kinds,
  rule: { lossShare: 1 },
});

const withViewChanges = (subject: LogCase, times: readonly Nanos[]): LogCase => ({
  ...subject,
  reconfigurations: times.map((atNanos) => ({ atNanos })),
});

/** A fault's number selects its random stream, so the added faults get unused ones. */
function withFaults(subject: LogCase, added: readonly TimedFault[]): LogCase {
  const { timed, repeated = [] } = subject.faults;
  const numbered = added.map((each, i) => ({ ...each, number: timed.length + repeated.length + i }));
  return {
    ...subject,
    faults: { ...subject.faults, timed: [...timed, ...numbered].sort((a, b) => a.atNanos - b.atNanos) },
    healNanos: Math.max(
      subject.healNanos,
      ...added.map(({ atNanos, forNanos = MILLISECOND }) => atNanos + forNanos),
    ),
  };
}
