import { describe, expect, test } from "vitest";
import { type GatewayConfig, gateway } from "../../../../models/boki/client/gateway.ts";
import { type Defects, defectsOf, NO_DEFECTS } from "../../../../models/boki/protocol/defects.ts";
import { join } from "../../../../models/boki/protocol/identifiers.ts";
import { withIncarnation } from "../../../../models/boki/protocol/incarnations.ts";
import type { Directory, ZooKeeperEvent } from "../../../../models/boki/protocol/messages.ts";
import { MICROSECOND, SECOND } from "../../../../sim/units.ts";
import { fakeEffects, takeKind, takeSent } from "../fake-effects.ts";
import { directoryOf, engineAt, viewSpec, viewWith, ZOOKEEPER, zooKeeperEvents } from "../nodes.ts";

const SELF = 40;
const CLIENT = 70;

function createTest(
  defects: Defects = NO_DEFECTS,
  now = 0,
  balancing: GatewayConfig["balancing"] = "roundRobin",
) {
  // The first scripted choice sets the phase of the session's ping.
  const out = fakeEffects({ self: SELF, now, choices: [0, 1, 1, 0] });
  const config = {
    id: 0,
    zooKeeper: ZOOKEEPER,
    sessionTimeoutNanos: SECOND,
    repairIntervalNanos: SECOND,
    mutation: 0,
    defects,
    balancing,
  };
  const state = gateway.start(config, out);
  takeSent(out);
  let version = 0;
  const tell = (...events: ZooKeeperEvent[]) =>
    gateway.receive(
      state,
      ZOOKEEPER,
      { ...zooKeeperEvents(SELF, events, state.session.seen), boot: now },
      out,
    );
  return {
    out,
    state,
    tell,
    /** Sends the gateway a directory with these engines online. */
    online(engines: readonly number[], changes: Partial<Directory> = {}) {
      const directory = { ...directoryOf(viewSpec({ engines }), ++version), ...changes };
      tell({ topic: "node", directory });
    },
    request(request: number, client = CLIENT) {
      const input = { program: "p", args: null };
      gateway.receive(state, client, { kind: "request", request, logBook: 1, input }, out);
    },
    complete(call: number, output: unknown) {
      gateway.receive(state, engineAt(1), { kind: "complete", call, output }, out);
    },
    dispatched: () => takeKind(out, "dispatch").map(({ to, message }) => [to, message.call]),
    replies: () => takeKind(out, "reply").map(({ message }) => [message.request, message.output]),
  };
}

describe("external calls", () => {
  test("are dispatched round-robin, and their outputs return to the calling client", () => {
    const { online, request, dispatched, complete, out } = createTest();
    online([1, 2]);
    for (const each of [7, 8, 9]) request(each);
    expect(dispatched()).toEqual([1, 2, 1].map((id, i) => [engineAt(id), join(SELF, i)]));
    complete(join(SELF, 1), "done");
    expect(takeSent(out)).toEqual([{ to: CLIENT, message: { kind: "reply", request: 8, output: "done" } }]);
  });

  test("are spread evenly for each client, however the clients interleave", () => {
    const { online, request, dispatched } = createTest();
    online([1, 2]);
    for (const each of [0, 1, 2, 3]) request(each, CLIENT + (each % 2));
    expect(dispatched().map(([to]) => to)).toEqual([1, 2, 2, 1].map(engineAt));
  });

  test("go to any engine when balancing is random", () => {
    const { online, request, dispatched } = createTest(NO_DEFECTS, 0, "random");
    online([1, 2]);
    for (const each of [7, 8, 9]) request(each);
    expect(dispatched()).toEqual([2, 2, 1].map((id, i) => [engineAt(id), join(SELF, i)]));
  });

  test("are queued until an engine is known", () => {
    const { online, request, dispatched } = createTest();
    request(7);
    expect(dispatched()).toEqual([]);
    online([3]);
    expect(dispatched()).toEqual([[engineAt(3), join(SELF, 0)]]);
  });

  test("go only to members of the view while any of them is online", () => {
    const gate = createTest();
    gate.online([1, 2, 3]);
    gate.tell({ topic: "view", phase: "new", view: viewWith({ engines: [2] }) });
    for (const each of [7, 8]) gate.request(each);
    expect(gate.dispatched().map(([to]) => to)).toEqual([engineAt(2), engineAt(2)]);
    gate.online([1, 3]);
    gate.request(9);
    expect(gate.dispatched().map(([to]) => to)).toEqual([engineAt(1)]);
  });

  test("get ids that no earlier incarnation of the gateway used", () => {
    const gate = createTest(NO_DEFECTS, 5 * SECOND);
    gate.online([1]);
    gate.request(7);
    expect(gate.dispatched()).toEqual([[engineAt(1), join(SELF, (5 * SECOND) / MICROSECOND)]]);
    gate.complete(join(SELF, 0), "of an earlier life");
    expect(gate.out.counters.get("gateway.unknownCall")).toBe(1);
  });
});

describe("when an engine leaves the directory", () => {
  test("only that engine's calls are reported as lost", () => {
    const gate = createTest();
    gate.online([1, 2]);
    for (const each of [7, 8, 9]) gate.request(each);
    gate.online([2]);
    expect(gate.replies()).toEqual([
      [7, { error: "lost" }],
      [9, { error: "lost" }],
    ]);
    gate.complete(join(SELF, 0), "after all");
    expect(gate.replies()).toEqual([]);
    gate.request(10);
    expect(gate.dispatched().map(([to]) => to)).toEqual([engineAt(2)]);
  });

  test("and restarts at the same address, its calls are also reported as lost", () => {
    const gate = createTest();
    gate.online([1]);
    gate.request(7);
    gate.online([1]);
    expect(gate.replies()).toEqual([]);
    gate.online([1], { births: withIncarnation([], engineAt(1), 4_711) });
    expect(gate.replies()).toEqual([[7, { error: "lost" }]]);
  });

  test("its clients wait forever in the released code (P8)", () => {
    const gate = createTest(defectsOf(["P8"]));
    gate.online([1, 2]);
    gate.request(7);
    gate.online([2]);
    expect(gate.replies()).toEqual([]);
  });

  test("and restarts, only the released code dispatches calls to it again (P8)", () => {
    for (const [defects, expected] of [
      [NO_DEFECTS, [2, 2]],
      [defectsOf(["P8"]), [1, 2]],
    ] as const) {
      const gate = createTest(defects);
      gate.tell({ topic: "view", phase: "new", view: viewWith({ engines: [1, 2] }) });
      const { births } = directoryOf(viewSpec({ engines: [1, 2] }), 1);
      gate.online([1, 2], { births: withIncarnation(births, engineAt(1), 4_711) });
      for (const each of [7, 8]) gate.request(each);
      expect(gate.dispatched().map(([to]) => to)).toEqual(expected.map(engineAt));
    }
  });
});
