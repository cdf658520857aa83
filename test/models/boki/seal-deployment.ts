/**
 * A manually stepped deployment: the sequencers of one log, the controller and a stub of ZooKeeper's log. It
 * has no clock. The test decides when each message is delivered, lost or duplicated, so a list of actions
 * defines a schedule.
 */

import { controller } from "../../../models/boki/control/controller.ts";
import type { CutEntry, MetalogEntry } from "../../../models/boki/metalog/entry.ts";
import { slice } from "../../../models/boki/metalog/window.ts";
import { NO_DEFECTS } from "../../../models/boki/protocol/defects.ts";
import { type NodeId, sequencerOf } from "../../../models/boki/protocol/identifiers.ts";
import type { BokiMessage, FinalLog, ZooKeeperEvent } from "../../../models/boki/protocol/messages.ts";
import type { View } from "../../../models/boki/protocol/view.ts";
import { type SequencerState, sequencer } from "../../../models/boki/sequencer/sequencer.ts";
import type { Address } from "../../../sim/machine.ts";
import { MILLISECOND, SECOND } from "../../../sim/units.ts";
import { type FakeEffects, fakeEffects, takeSent } from "./fake-effects.ts";
import {
  directoryOf,
  engineAt,
  ids,
  sequencerAt,
  storageAt,
  viewSpec,
  ZOOKEEPER,
  zooKeeperEvents,
} from "./nodes.ts";

export interface SealOptions {
  /** The number of sequencers. All of them replicate the log's metalog. */
  readonly replicas: number;
  readonly sealTailEntries: number;
  readonly mutation: number;
}

/** One step of a schedule. `pick` selects a message or a node, modulo the number available. */
export interface Action {
  readonly kind:
    | "append"
    | "cut"
    | "trim"
    | "deliver"
    | "lose"
    | "double"
    | "tell"
    | "repair"
    | "crash"
    | "freeze";
  readonly pick: number;
}

interface Flight {
  readonly from: Address;
  readonly to: Address;
  readonly message: BokiMessage;
}

interface Process {
  readonly address: Address;
  readonly out: FakeEffects;
  receive(from: Address, message: BokiMessage): void;
  /** The length of the prefix of ZooKeeper's log that the process has received. */
  delivered: number;
  crashed: boolean;
}

interface SequencerProcess extends Process {
  readonly id: NodeId;
  readonly state: SequencerState;
}

export interface SealDeployment {
  act(action: Action): void;
  /** Seals the view and delivers all remaining messages without loss, until the system is quiescent. */
  settle(): void;
  /** Returns the sealed log that ZooKeeper holds, or undefined if the view was not sealed. */
  end(): FinalLog | undefined;
  /**
   * Returns the entries that a quorum has acknowledged, according to the backups themselves. The primary
   * counts as one.
   */
  acknowledged(): readonly CutEntry[];
  /** The entries that the primary has created. */
  made(): readonly CutEntry[];
  /** The entries that the primary considered committed. */
  committed(): readonly CutEntry[];
  /** Returns the entries that each surviving sequencer holds, and whether it has finalized the log. */
  copies(): readonly {
    readonly id: NodeId;
    readonly entries: readonly MetalogEntry[];
    readonly ended: boolean;
  }[];
}

/**
 * The number of rounds of delivery and repair needed to reach quiescence. A fetch tries another sequencer in
 * each round.
 */
const ROUNDS = 40;

export function sealDeployment({ replicas, sealTailEntries, mutation }: SealOptions): SealDeployment {
  const log: ZooKeeperEvent[] = [];
  const names = new Set<string>();
  let flights: Flight[] = [];
  const nodeIds = ids(replicas);
  const directory = directoryOf(viewSpec({ sequencers: nodeIds }));
  const base = { zooKeeper: ZOOKEEPER, sessionTimeoutNanos: SECOND, mutation, defects: NO_DEFECTS };

  const nodes = nodeIds.map((id): SequencerProcess => {
    const out = fakeEffects({ self: sequencerAt(id) });
    const config = {
      ...base,
      id,
      repairIntervalNanos: MILLISECOND,
      globalCutNanos: MILLISECOND,
      sealTailEntries,
      threads: 1,
    };
    const state = sequencer.start(config, out);
    const receive = (from: Address, message: BokiMessage) => sequencer.receive(state, from, message, out);
    return { id, address: out.self, state, out, receive, delivered: 0, crashed: false };
  });
  const boss = ((): Process => {
    const out = fakeEffects({ self: 1 });
    const config = {
      ...base,
      metalogReplicas: replicas,
      userlogReplicas: 3,
      indexReplicas: 3,
      physicalLogs: 1,
      hashTokens: 8,
      engines: 3,
      storages: 3,
      sequencers: replicas,
    };
    const state = controller.start(config, out);
    const receive = (from: Address, message: BokiMessage) => controller.receive(state, from, message, out);
    return { address: out.self, out, receive, delivered: 0, crashed: false };
  })();
  const all: readonly Process[] = [boss, ...nodes];
  for (const { out } of all) takeSent(out);
  for (const process of all) {
    const message = zooKeeperEvents(process.address, [{ topic: "node", directory }]);
    process.receive(ZOOKEEPER, message);
  }
  log.push({ topic: "command", command: "start" });
  settleMessages();
  for (const process of all) tellAll(process);
  const view = log.flatMap((event) =>
    event.topic === "view" && event.phase === "new" ? [event.view] : [],
  )[0] as View;
  const [logspace] = view.logspaces as [number];
  const primary = nodes.find(({ id }) => id === sequencerOf(logspace))!;
  const counts = view.engines.map(() => 0);
  let trims = 0;

  /** Puts newly sent messages in flight. Requests to ZooKeeper are applied immediately. */
  function collect(): void {
    for (const { out, address, crashed } of all) {
      for (const { to, message } of takeSent(out)) {
        if (crashed) continue;
        if (to === ZOOKEEPER && message.kind === "zkCreate") create(address, message);
        else if (to !== ZOOKEEPER) flights.push({ from: address, to, message });
      }
    }
  }

  function create(from: Address, { request, name, event }: Extract<BokiMessage, { kind: "zkCreate" }>): void {
    flights.push({ from: ZOOKEEPER, to: from, message: { kind: "zkCreated", boot: 0, request } });
    if (name !== undefined && names.has(name)) return;
    if (name !== undefined) names.add(name);
    log.push(event);
  }

  function receive({ from, to, message }: Flight): void {
    const process = all.find(({ address }) => address === to);
    if (process !== undefined && !process.crashed) process.receive(from, message);
  }

  function tell(process: Process): void {
    const event = log[process.delivered];
    if (event === undefined || process.crashed) return;
    process.receive(ZOOKEEPER, zooKeeperEvents(process.address, [event], process.delivered));
    process.delivered++;
    collect();
  }

  function tellAll(process: Process): void {
    while (!process.crashed && process.delivered < log.length) tell(process);
  }

  function settleMessages(): void {
    for (const process of all) tellAll(process);
    collect();
    while (flights.length > 0) {
      for (const flight of flights.splice(0)) receive(flight);
      collect();
      for (const process of all) tellAll(process);
    }
  }

  function expire(node: SequencerProcess, timer: string): void {
    if (node.crashed || !node.out.timers.delete(timer)) return;
    sequencer.timeout(node.state, timer, node.out);
  }

  /**
   * Whether a message may be lost. Messages from ZooKeeper always arrive eventually, because
   * sessions retry.
   */
  const isLossy = ({ from }: Flight): boolean => from !== ZOOKEEPER;

  return {
    act({ kind, pick }) {
      const flight = flights[pick % Math.max(1, flights.length)];
      const node = nodes[pick % nodes.length]!;
      switch (kind) {
        case "append": {
          counts[pick % counts.length]!++;
          for (const storage of view.storages) {
            const message = { kind: "shardProgress", logspace, storage, counts: [...counts] } as const;
            flights.push({ from: storageAt(storage), to: primary.address, message });
          }
          break;
        }
        case "cut":
          expire(primary, "globalCut");
          break;
        case "trim": {
          const trim = { engine: 1, op: ++trims, logBook: 1, tag: 0, seqnum: 0 };
          flights.push({
            from: engineAt(1),
            to: primary.address,
            message: { kind: "trimRequest", logspace, trim },
          });
          break;
        }
        case "deliver":
          if (flight === undefined) break;
          flights = flights.filter((each) => each !== flight);
          receive(flight);
          break;
        case "lose":
          if (flight !== undefined && isLossy(flight)) flights = flights.filter((each) => each !== flight);
          break;
        case "double":
          if (flight !== undefined && isLossy(flight)) flights.push({ ...flight });
          break;
        case "tell":
          tell(all[pick % all.length]!);
          break;
        case "repair":
          expire(node, "repair");
          break;
        case "crash":
          // A seal tolerates at most floor(R/2) crashes.
          if (nodes.filter(({ crashed }) => crashed).length < Math.floor(replicas / 2)) node.crashed = true;
          break;
        case "freeze":
          if (!log.some(({ topic }, i) => topic === "command" && i > 0))
            log.push({ topic: "command", command: "reconfigure", sequencers: undefined });
          break;
      }
      collect();
    },

    settle() {
      this.act({ kind: "freeze", pick: 0 });
      for (let round = 0; round < ROUNDS; round++) {
        settleMessages();
        for (const node of nodes) expire(node, "repair");
        collect();
      }
    },

    end: () =>
      log.flatMap((event) => (event.topic === "view" && event.phase === "finalize" ? event.logs : []))[0],

    acknowledged() {
      const positions = nodes.map((node) =>
        node === primary
          ? made().length
          : Math.max(0, ...observed(node, "acknowledged").map(({ position }) => position)),
      );
      const quorum = Math.floor(replicas / 2) + 1;
      return made().filter(({ position }) => positions.filter((end) => end > position).length >= quorum);
    },

    made,

    committed: () => observed(primary, "propagated").map(({ entry }) => entry),

    copies: () =>
      nodes
        .filter(({ crashed }) => !crashed)
        .map((node) => {
          const { primaries, backups } = node.state;
          const window = primaries.get(logspace)?.window ?? backups.get(logspace)?.window;
          const ended = observed(node, "ended").some(({ log: of }) => of.logspace === logspace);
          return {
            id: node.id,
            entries: window === undefined ? [] : slice(window, 0, Number.MAX_SAFE_INTEGER),
            ended,
          };
        }),
  };

  function made(): CutEntry[] {
    return observed(primary, "cutMade").map(({ entry }) => entry);
  }
}

type Seen = {
  acknowledged: { readonly position: number };
  propagated: { readonly entry: CutEntry };
  cutMade: { readonly entry: CutEntry };
  ended: { readonly log: FinalLog };
};

function observed<Kind extends keyof Seen>({ out }: Process, kind: Kind): Seen[Kind][] {
  return out.observed.filter((each) => each.kind === kind) as unknown as Seen[Kind][];
}
