/**
 * Boki's invariants for the core, with the IDs and meanings of ../invariants/violations.ts.
 *
 * The checkers in ../invariants/ remember the history of a run, which would keep equal states apart. These
 * checks remember nothing: each is a predicate over the current states, or a check of one observation. In the
 * core, an entry takes effect when a storage node applies it.
 */

import { get } from "../../../sim/structures/grow-map.ts";
import { has } from "../../../sim/structures/in-flight.ts";
import type { ChecksWithMemory, WatchedRun } from "../../system/definition.ts";
import { always, eventually, type Invariants, type LiveProcesses } from "../../system/invariant-forms.ts";
import { INVARIANTS } from "../invariants/violations.ts";
import { type MetalogEntry, vectorAt } from "../metalog/entry.ts";
import { cutsFrom, entryAt, type MetalogWindow, slice } from "../metalog/window.ts";
import { join, type LogspaceId, viewOf } from "../protocol/identifiers.ts";
import type { FinalLog, ViewEvent } from "../protocol/messages.ts";
import type { Observation } from "../protocol/observations.ts";
import { isMember, type View } from "../protocol/view.ts";
import { belongsTo } from "../protocol/view-gate.ts";
import { sequencer } from "../sequencer/sequencer.ts";
import { storage } from "../storage/storage.ts";
import { recordsIn } from "./engine.ts";
import type { CoreSettings } from "./settings.ts";
import { orderedLog as zookeeper } from "./zookeeper.ts";

type Sequencers = LiveProcesses<{ sequencer: typeof sequencer }>;
type Storages = LiveProcesses<{ storage: typeof storage }>;
type ZooKeeper = LiveProcesses<{ zookeeper: typeof zookeeper }>;

/** Turns a generator of violation messages into a predicate. */
const none =
  <Processes>(violations: (processes: Processes) => Iterable<string>) =>
  (processes: Processes): string | true => {
    const [first] = violations(processes);
    return first ?? true;
  };

export const CORE_INVARIANTS: Invariants = {
  A1: always(INVARIANTS.A1, { sequencer, storage }, none(unequalEntries)),
  A2: always(INVARIANTS.A2, { sequencer }, none(brokenChains)),
  A3: always(INVARIANTS.A3, { sequencer, storage }, none(unstoredRecords)),
  A4: always(INVARIANTS.A4, { sequencer, storage }, none(effectsWithoutQuorum)),
  A5: always(INVARIANTS.A5, { sequencer }, none(overlappingCuts)),
  M1: INVARIANTS.M1,
  S1: always(INVARIANTS.S1, { zookeeper, storage }, none(effectsAfterFinal)),
  S2: INVARIANTS.S2,
  O1: always(INVARIANTS.O1, { sequencer, storage }, none(misplacedRecords)),
  L1: eventually(
    "every record is ordered or its view is finalized, every node installs the next view, and no node aborts",
    { zookeeper, sequencer, storage },
    none(unfinishedWork),
  ),
};

/** Checks M1, S2 and the absence of aborts (L1). */
export const checkObservations = ({
  reportViolation,
  nameOf,
}: WatchedRun<CoreSettings, undefined>): ChecksWithMemory => ({
  observe(address, observed) {
    const event = observed as unknown as Observation;
    const name = nameOf(address);
    if (event.kind === "aborted") reportViolation("L1", `${name} aborted: ${event.reason}`);
    if (event.kind === "progressTaken" && event.count < event.before) {
      const { storage: node, before, count } = event;
      reportViolation("M1", `${name} lowered the progress of storage-${node} from ${before} to ${count}`);
    }
    if (event.kind === "ended" && event.position !== event.log.final) {
      const { logspace, final } = event.log;
      reportViolation("S2", `${name} finished log ${logspace} at position ${event.position}, not ${final}`);
    }
  },
  memory: () => 0,
});

// ---- The metalog ------------------------------------------------------------------------------------------

function* unequalEntries(processes: Sequencers & Storages): Iterable<string> {
  const replicas = replicasIn(processes);
  for (const { name, logspace, window } of replicas) {
    for (const entry of entriesOf(window)) {
      if (JSON.stringify(entry) !== JSON.stringify(knownEntry(replicas, logspace, entry.position)))
        yield `${name} and another sequencer hold different versions of ${nameOfEntry(entry)}`;
    }
  }
  // A storage node keeps no entries, but its progress shows what the newest applied entry contained.
  for (const { name, logspace, log } of storedLogsIn(processes)) {
    const { metalogPosition, progress } = log.applier;
    const entry = knownEntry(replicas, logspace, metalogPosition - 1);
    if (entry !== undefined && String(progress) !== String(endsOf(entry)))
      yield `${name} applied ${nameOfEntry(entry)} up to records [${progress}], but the sequencers' entry ends at [${endsOf(entry)}]`;
  }
}

function* brokenChains(processes: Sequencers): Iterable<string> {
  for (const { window, view } of primariesIn(processes)) {
    let ends = view.engines.map(() => 0);
    for (const entry of entriesOf(window)) {
      const starts = view.engines.map((_, shard) => vectorAt(entry.starts, shard));
      const ordered = ends.reduce((sum, count) => sum + count, 0);
      if (String(starts) !== String(ends) || entry.startSeqnum !== ordered)
        yield `${nameOfEntry(entry)} starts at records [${starts}] and seqnum position ${entry.startSeqnum}, but the previous cut ended at [${ends}]`;
      if (entry.total <= 0 || entry.deltas.some((delta) => delta <= 0))
        yield `${nameOfEntry(entry)} orders [${entry.deltas}] records of its shards`;
      ends = endsOf(entry);
    }
  }
}

function* unstoredRecords(processes: Sequencers & Storages): Iterable<string> {
  for (const { logspace, window, view } of primariesIn(processes)) {
    const entry = entryAt(window, window.end - 1);
    if (entry === undefined) continue;
    for (const { name, state } of processes.storage) {
      const log = state.logs.get(logspace);
      // A restarted node has lost its records, and a finalized node has discarded the unordered ones.
      if (!belongsTo(state, "storages", view) || log?.end !== undefined) continue;
      for (const [shard, end] of endsOf(entry).entries()) {
        const engine = view.engines[shard]!;
        for (let counter = log?.applier.progress[shard] ?? 0; counter < end; counter++) {
          if (log === undefined || !has(log.unordered, join(engine, counter)))
            yield `${nameOfEntry(entry)} orders record ${counter} of engine ${engine}, which ${name} does not hold`;
        }
      }
    }
  }
}

function* effectsWithoutQuorum(processes: Sequencers & Storages): Iterable<string> {
  for (const { name, logspace, log, view } of storedLogsIn(processes)) {
    const { metalogPosition } = log.applier;
    // The seal commits every entry before the final position.
    if (log.end === undefined && metalogPosition > quorumPosition(processes, view, logspace))
      yield `${name} applied entry ${metalogPosition - 1} of log ${logspace}, which no quorum of sequencers holds`;
  }
}

function* overlappingCuts(processes: Sequencers): Iterable<string> {
  for (const { logspace, window, view } of primariesIn(processes)) {
    const position = quorumPosition(processes, view, logspace);
    if (cutsFrom(window, position) > 1)
      yield `entry ${window.end - 1} of log ${logspace} was created before a quorum held entry ${position}`;
  }
}

/**
 * Returns the position before which a majority of the view's sequencers has held every entry. A sequencer that
 * has crashed or finalized the log may have held more than it does now, so it counts as holding everything.
 */
function quorumPosition({ sequencer: live }: Sequencers, view: View, logspace: LogspaceId): number {
  const positions = view.sequencers.map((id) => {
    const state = live.find((each) => each.state.config.id === id)?.state;
    if (state === undefined || state.view === undefined) return Number.MAX_SAFE_INTEGER;
    if (state.view.viewId < view.viewId) return 0;
    const isFinalized = state.view.viewId > view.viewId || state.phase === "finalized";
    if (isFinalized || !belongsTo(state, "sequencers", view)) return Number.MAX_SAFE_INTEGER;
    return (state.primaries.get(logspace) ?? state.backups.get(logspace))!.window.end;
  });
  return positions.sort((a, b) => b - a)[Math.floor(positions.length / 2)]!;
}

// ---- Sealing, order and liveness --------------------------------------------------------------------------

function* effectsAfterFinal(processes: ZooKeeper & Storages): Iterable<string> {
  for (const { logspace, final } of finalLogsIn(processes)) {
    for (const { name, state } of processes.storage) {
      const applied = state.logs.get(logspace)?.applier.metalogPosition ?? 0;
      if (applied > final)
        yield `log ${logspace} has final position ${final}, but ${name} has applied entry ${applied - 1}`;
    }
  }
}

function* misplacedRecords(processes: Sequencers & Storages): Iterable<string> {
  const replicas = replicasIn(processes);
  for (const { name, logspace, log, view } of storedLogsIn(processes)) {
    // The localids in metalog order: by cut, then by shard, then by counter.
    const expected: number[] = [];
    for (let position = 0; position < log.applier.metalogPosition; position++) {
      const entry = knownEntry(replicas, logspace, position);
      if (entry === undefined) break;
      for (const [shard, end] of endsOf(entry).entries()) {
        for (let counter = vectorAt(entry.starts, shard); counter < end; counter++)
          expected.push(join(view.engines[shard]!, counter));
      }
    }
    for (const [position, localid] of expected.entries()) {
      const record = get(log.live, position);
      if (record?.localid !== localid || record.data !== logspace)
        yield `${name} does not have the record that log ${logspace} orders at position ${position}`;
    }
  }
}

function* unfinishedWork(processes: ZooKeeper & Sequencers & Storages): Iterable<string> {
  const { settings, sessions } = processes.zookeeper[0]!.state;
  const last = viewEventsIn(processes).at(-1)!;
  if (last.phase !== "new") {
    yield `view ${last.viewId} is not followed by a new view`;
    return;
  }
  const { view } = last;
  if (view.viewId < settings.reconfigurations) yield `the operator's command did not end view ${view.viewId}`;
  for (const { role, id, birth } of sessions) {
    if (role !== "sequencer" && role !== "storage") continue;
    if (view[`${role}s`].includes(id) && !isMember(view, `${role}s`, id, birth))
      yield `${role}-${id} has restarted, but view ${view.viewId} is still the newest`;
  }
  for (const { name, state } of [...processes.sequencer, ...processes.storage])
    if (state.view?.viewId !== view.viewId) yield `${name} has not installed view ${view.viewId}`;
  const appended = recordsIn(view, settings) * settings.engines;
  for (const { name, state } of processes.storage) {
    const ordered = state.logs.get(view.logspaces[0]!)?.applier.seqnumPosition ?? 0;
    if (ordered < appended)
      yield `${name} has ordered ${ordered} of ${appended} records in view ${view.viewId}`;
    for (const { logspace, final, tail } of finalLogsIn(processes)) {
      // A node that the tail leaves behind must fetch entries, which can take several attempts.
      const canComplete = settings.retransmission || tail.length === final;
      if (canComplete && state.logs.get(logspace)?.complete === false)
        yield `${name} has not completed the finalized log ${logspace}`;
    }
  }
}

// ---- Reading states ---------------------------------------------------------------------------------------

interface Replica {
  readonly name: string;
  readonly logspace: LogspaceId;
  readonly window: MetalogWindow;
}

const replicasIn = ({ sequencer: live }: Sequencers): Replica[] =>
  live.flatMap(({ name, state }) =>
    [...state.primaries, ...state.backups].map(([logspace, { window }]) => ({ name, logspace, window })),
  );

const primariesIn = ({ sequencer: live }: Sequencers) =>
  live.flatMap(({ state }) => [...state.primaries.values()]);

const storedLogsIn = ({ storage: live }: Storages) =>
  live.flatMap(({ name, state }) =>
    [...state.logs].map(([logspace, log]) => ({
      name,
      logspace,
      log,
      view: state.views.get(viewOf(logspace))!,
    })),
  );

const viewEventsIn = ({ zookeeper: live }: ZooKeeper): ViewEvent[] =>
  live.flatMap(({ state }) => state.log.filter((event) => event.topic === "view"));

const finalLogsIn = (processes: ZooKeeper): FinalLog[] =>
  viewEventsIn(processes).flatMap((event) => (event.phase === "finalize" ? event.logs : []));

/** Returns the entry at a position from the first sequencer that holds it. */
const knownEntry = (
  replicas: readonly Replica[],
  logspace: LogspaceId,
  position: number,
): MetalogEntry | undefined =>
  replicas
    .filter((replica) => replica.logspace === logspace)
    .map(({ window }) => entryAt(window, position))
    .find((entry) => entry !== undefined);

const entriesOf = (window: MetalogWindow): MetalogEntry[] => slice(window, 0, window.end);

/** Returns the number of each shard's records that are ordered up to and including an entry. */
const endsOf = ({ starts, shards, deltas, shardCount }: MetalogEntry): number[] =>
  Array.from(
    { length: shardCount },
    (_, shard) => vectorAt(starts, shard) + (deltas[shards.indexOf(shard)] ?? 0),
  );

const nameOfEntry = ({ position, logspace }: MetalogEntry): string => `entry ${position} of log ${logspace}`;
