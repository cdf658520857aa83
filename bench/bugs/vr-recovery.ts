/**
 * Adds the recovery protocol to the corrected Viewstamped Replication of vr.ts. A restarted replica has lost its
 * memory. It waits for responses from a quorum of the others, and takes the log of the latest primary among them.
 *
 * `forgetsViewChange`: a bug of diskless recovery, after Michael, Ports, Sharma and Szekeres, "Recovering Shared
 * Objects Without Stable Storage", DISC 2017. A replica votes for a view change, crashes, and recovers into the old
 * view while its vote is in flight. It then helps the old primary to commit an operation that the new view lacks.
 * The corrected version writes a view number to the disk before it acts in that view, instead of using the paper's
 * crash vectors.
 *
 * Both versions keep a counter on the disk, which serves as the nonce of a recovery.
 */

import { type Address, type Effects, type Machine, MILLISECOND, type TimerName } from "bokisim/kernel";
import { always, defineSystem, time } from "bokisim/system";
import {
  type Config,
  checkDurability,
  DURABILITY,
  enterNormalView,
  isActivePrimary,
  type Message as NormalMessage,
  replica as normal,
  peersInQuorum,
  type Replica,
  request,
} from "./vr.ts";

interface RecoveryResponse {
  readonly kind: "recoveryResponse";
  readonly nonce: number;
  readonly view: number;
  readonly isPrimary: boolean;
  readonly log: readonly number[];
  readonly commitNumber: number;
}

type Message = NormalMessage | RecoveryResponse | { readonly kind: "recovery"; readonly nonce: number };

/** A completed write. `input` is the message that had to wait for it, and is absent for a timeout. */
type Synced =
  | { readonly kind: "started" }
  | { readonly kind: "view"; readonly view: number; readonly input?: readonly [Address, NormalMessage] };
type Out = Effects<Message, Synced | TimerName>;

interface RecoveringReplica extends Replica {
  status: "starting" | "recovering" | "up";
  readonly nonce: number;
  /** The latest view that has been written to the disk, and the latest that has been synced. */
  writtenView: number;
  durableView: number;
  readonly responses: Record<Address, RecoveryResponse>;
}

const REPLICAS = 3;
const WRITE_BYTES = 8;

const replica: Machine<Config, RecoveringReplica, Message, Synced | TimerName> = {
  start(config, out) {
    const [nonce, view] = [out.get("starts", 0) as number, out.get("view", 0) as number];
    out.put("starts", 0, nonce + 1, WRITE_BYTES);
    out.sync({ kind: "started" });
    return {
      ...normal.start(config, out),
      lastNormalView: -1,
      status: "starting",
      nonce,
      writtenView: view,
      durableView: view,
      responses: {},
    };
  },

  receive(state, from, message, out) {
    if (message.kind === "recoveryResponse") {
      if (state.status === "recovering" && message.nonce === state.nonce)
        onResponse(state, from, message, out);
      return;
    }
    if (state.status !== "up") return;
    if (message.kind === "recovery") {
      const { view, log, commitNumber } = state;
      if (state.lastNormalView !== view) return;
      const isPrimary = isActivePrimary(state, out.self);
      out.send(from, {
        kind: "recoveryResponse",
        nonce: message.nonce,
        view,
        isPrimary,
        log: [...log],
        commitNumber,
      });
    } else if ("view" in message && needsWrite(state, message.view)) {
      writeView(state, { kind: "view", view: message.view, input: [from, message] }, out);
    } else {
      normal.receive(state, from, message, out);
    }
  },

  timeout(state, timer, out) {
    if (typeof timer === "object") onSynced(state, timer, out);
    else if (state.status === "recovering") requestRecovery(state, out);
    else if (state.status === "up") onIdle(state, out);
  },
};

function onIdle(state: RecoveringReplica, out: Out): void {
  const view = state.view + 1;
  if (!isActivePrimary(state, out.self) && needsWrite(state, view))
    writeView(state, { kind: "view", view }, out);
  else normal.timeout(state, "idle", out);
}

function onSynced(state: RecoveringReplica, synced: Synced, out: Out): void {
  if (synced.kind === "started") {
    state.status = state.nonce === 0 ? "up" : "recovering";
    if (state.status === "up") enterNormalView(state, 0, [], out);
    else requestRecovery(state, out);
    return;
  }
  state.durableView = Math.max(state.durableView, synced.view);
  if (synced.input !== undefined) normal.receive(state, ...synced.input, out);
  else if (state.view < synced.view) onIdle(state, out);
}

function onResponse(state: RecoveringReplica, from: Address, response: RecoveryResponse, out: Out): void {
  state.responses[from] = response;
  const responses = Object.values(state.responses);
  const view = Math.max(...responses.map((each) => each.view));
  const primary = responses.find((each) => each.isPrimary && each.view === view);
  if (responses.length <= peersInQuorum(state) || primary === undefined) return;
  state.status = "up";
  state.commitNumber = primary.commitNumber;
  enterNormalView(state, view, [...primary.log], out);
  // The replica may have voted for a later view, so it must not serve in this one.
  state.view = Math.max(view, state.durableView);
}

function requestRecovery({ config, nonce }: RecoveringReplica, out: Out): void {
  for (const to of config.replicas) {
    if (to !== out.self) out.send(to, { kind: "recovery", nonce });
  }
  out.setTimer("idle", Math.ceil(config.viewTimeout / 3));
}

const needsWrite = ({ config, durableView }: RecoveringReplica, view: number): boolean =>
  view > durableView && config.mutation !== "forgetsViewChange";

function writeView(state: RecoveringReplica, synced: Synced & { readonly kind: "view" }, out: Out): void {
  state.writtenView = Math.max(state.writtenView, synced.view);
  out.put("view", 0, state.writtenView, WRITE_BYTES);
  out.sync(synced);
}

export default defineSystem({
  name: "bugs-vr-recovery",
  summary: "Viewstamped Replication with recovery from the other replicas",
  settings: {
    viewTimeout: time(500 * MILLISECOND, "How long a replica waits for the primary or for a view change."),
  },
  startUpNanos: () => 50 * MILLISECOND,
  mayBeDown: () => ({ replica: 1 }),
  build({ settings, mutation, add }): Config {
    const replicas: Address[] = [];
    const config = { replicas, viewTimeout: settings.viewTimeout, mutation };
    const onDisk = ["starts", "view"].map((table) => [table, 0, 0] as const);
    for (let i = 0; i < REPLICAS; i++)
      replicas.push(add("replica", { machine: replica, config, hasDisk: true, onDisk }));
    return config;
  },
  operations: {
    request: {
      description: "Sends an operation to every replica, and waits until a primary has committed it.",
      run: ({ topology, id }) => request(topology, id),
    },
  },
  invariants: { durability: always(DURABILITY, { replica }, ({ replica: all }) => checkDurability(all)) },
  mutations: {
    forgetsViewChange: "a replica does not write a view number to its disk before it acts in that view",
  },
});
