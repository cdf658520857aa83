/** Makes a test's calls: sends them, duplicates one if the run has that fault, and records their history. */

import type { Scope } from "../../models/async/scope.ts";
import { outputOf, type Reply } from "../../models/boki/client/log-api.ts";
import { serializedCopy } from "../../models/functions/by-value.ts";
import type { Outcome } from "../../models/system/operations/trace.ts";
import { MICROSECOND, type Nanos, SECOND } from "../../sim/units.ts";
import { failure } from "./client.ts";
import { methodOf } from "./deployment.ts";
import { CLIENT, type SimulatedCluster } from "./simulated-cluster.ts";

/** As released, the gateway has no timeout, and a call whose worker has crashed gets no response. */
const TIMEOUT_NANOS: Nanos = 60 * SECOND;
/** A call that began at the instant of an earlier call's reply would count as concurrent with that call. */
const PAUSE_NANOS: Nanos = MICROSECOND;
/** The body makes calls together if they begin within this time. */
const TOGETHER_NANOS: Nanos = SECOND / 2;

type Done = (outcome: Outcome) => void;

/** Returns the function that makes a call. `request` identifies the call in the trace. */
export function callerOf(
  cluster: SimulatedCluster,
  scope: Scope,
): (name: string, input: unknown, request: object, done: Done) => void {
  const { monitor, history, running, faults, callErrors, waits } = cluster;
  const clock = (): Nanos => running.simulation.nowNanos - running.startUpNanos;
  let calls = 0;

  function send(name: string, input: unknown, done: Done): void {
    const index = history.length;
    const isTested = monitor.suspensions === 0;
    // Code that checks the data must not race with a late request, or read from an index that lags.
    const sendNanos = isTested ? 0 : waits.end(`send ${index}`, faults.consistentNanos);
    const waitNanos = Math.max(0, sendNanos - scope.nowNanos);
    history.push({
      process: index,
      operation: name,
      input,
      outcome: "unknown",
      invokedNanos: clock() + PAUSE_NANOS,
    });
    const onReply = (reply: Reply): void => {
      scope.timers.remove(timeout);
      // If the body made other calls meanwhile, a late reply is part of a race, and not just a wait.
      const isWait = history.at(-1)!.invokedNanos - history[index]!.invokedNanos < TOGETHER_NANOS;
      const heldNanos = Math.max(
        reply.failed ? 0 : faults.repliesHeldNanos,
        isWait ? waits.end(`reply ${index}`, monitor.nowNanos) : 0,
      );
      if (monitor.nowNanos < heldNanos) {
        scope.timers.add(heldNanos, () => onReply(reply));
        return;
      }
      let output: unknown;
      try {
        output = outputOf(reply, `the call of ${name}`);
      } catch (error) {
        if (isTested && !callErrors.has(name)) callErrors.set(name, error as Error);
        done({ error });
        return;
      }
      if (isTested) callErrors.set(name, undefined);
      history[index] = { ...history[index]!, outcome: "ok", output: output ?? null, returnedNanos: clock() };
      done({ value: serializedCopy(output) });
    };
    const cancel = cluster.send(
      { method: methodOf(name), value: input, onReply },
      PAUSE_NANOS + waitNanos + monitor.delay(),
    );
    const timeout = scope.timers.add(scope.nowNanos + waitNanos + TIMEOUT_NANOS, () => {
      cancel();
      onReply(failure("timeout"));
    });
  }

  return (name, given, request, done) => {
    const input = serializedCopy(given);
    const description = "cluster.call";
    const fault = monitor.faultAt({
      method: CLIENT,
      call: 0,
      operation: ++calls,
      description,
      hasEffect: true,
      isBookkeeping: false,
      isContinuation: false,
      isCall: true,
      atNanos: monitor.nowNanos,
    });
    if (fault === undefined) return send(name, input, done);
    const duplicate = (then: Done): void => {
      monitor.inject(fault, description, request, 0);
      send(name, input, then);
    };
    if (fault.when === "after") return send(name, input, () => scope.post(() => duplicate(done)));
    // The test gets the reply to the first request, when both have ended.
    const outcomes: Outcome[] = [];
    const collect = (index: number) => (outcome: Outcome) => {
      outcomes[index] = outcome;
      if (0 in outcomes && 1 in outcomes) done(outcomes[0]!);
    };
    send(name, input, collect(0));
    duplicate(collect(1));
  };
}
