/**
 * The restarter (Beldi's intent collector): re-executes workflows that have started but not finished, because
 * a function, engine or caller failed. A caller fails with its synchronous callee (guard.ts) and repeats the
 * call when it is re-executed, so only external and asynchronous calls need a restart.
 *
 * A workflow that is merely slow then runs twice concurrently, which is safe. The restarter's execution does not
 * list the instance again. Otherwise a slow duplicate of a finished instance would be restarted in turn, forever.
 */

import { now, trim } from "../../boki/client/log-api.ts";
import type { Seqnum } from "../../boki/protocol/identifiers.ts";
import { currentCollection } from "../../functions/collection-settings.ts";
import type { FunctionProgram } from "../../functions/functions.ts";
import { all, callAgain, type FunctionSteps } from "../../functions/requests.ts";
import { askTest } from "../../functions/test-requests.ts";
import { currentTrim } from "../collected-log.ts";
import { INTENT_TABLE } from "./beldi.ts";
import { type Id, inEnvelope } from "./invocation.ts";
import { dynamoClient } from "./items.ts";
import { readStream } from "./read-stream.ts";
import { appendRecord, type Intent, type IntentStart, ROOTS } from "./steps.ts";

type Unfinished = IntentStart & Required<Pick<Intent, "cause">>;

export const restart: FunctionProgram = {
  description: "Re-executes workflows that have started but not finished.",
  *run(_, { workflows, store }) {
    const { library, restartAfterNanos } = workflows;
    const open = library === "bokiflow" ? yield* unfinishedInLog() : yield* unfinishedInTable(store);
    const before = (yield* now()) - restartAfterNanos;
    const lost: Unfinished[] = [];
    for (const each of open)
      if (each.atNanos <= before && (!workflows.knowsDeaths || (yield* isLost(each)))) lost.push(each);
    for (const { method, invocation, cause } of lost)
      yield* callAgain(method, inEnvelope({ ...invocation, isRestart: true }), cause);
    if (library === "bokiflow" && lost.length > 0) yield* all(lost.map(logAgain));
    return lost.length;
  },
};

function* isLost({ invocation: { instance }, cause: { request } }: Unfinished): FunctionSteps<boolean> {
  return (yield* askTest({ op: "isLost", instance, request })).output === true;
}

/** Returns the unfinished intents in the log, and trims the stream up to the oldest of them. */
function* unfinishedInLog(): FunctionSteps<readonly Unfinished[]> {
  const open = new Map<Id, Unfinished & { readonly seqnum: number }>();
  const ended = new Set<Id>();
  const entries = yield* readStream(ROOTS);
  for (const { seqnum, record } of entries) {
    const { instance, begun, cause, hasEnded } = (record.value as { readonly intent: Intent }).intent;
    if (hasEnded) {
      open.delete(instance);
      ended.add(instance);
    } else if (begun !== undefined && !ended.has(instance))
      // Only the last record of an intent is needed.
      open.set(instance, {
        ...(open.get(instance) ?? { ...withOrigin(begun, seqnum), cause: cause! }),
        seqnum,
      });
  }
  if (currentCollection()?.workflows) {
    // A late execution can list an instance again after the record of its end has been trimmed.
    const { bound } = yield* currentTrim();
    for (const [instance, { invocation }] of open) if (invocation.origin! < bound) open.delete(instance);
  }
  const next = (entries.at(-1)?.seqnum ?? -1) + 1;
  const first = [...open.values()].reduce((least, { seqnum }) => Math.min(least, seqnum), next);
  if (first > 0) yield* trim(ROOTS, first);
  return [...open.values()];
}

/** An external call's first intent cannot contain its own seqnum. */
const withOrigin = (begun: IntentStart, seqnum: Seqnum): IntentStart =>
  currentCollection()?.workflows ? { ...begun, invocation: { origin: seqnum, ...begun.invocation } } : begun;

/** Lets the next trim pass a workflow that keeps failing, which would otherwise make every round longer. */
function logAgain({ method, invocation, atNanos, cause }: Unfinished): FunctionSteps<unknown> {
  const intent: Intent = { instance: invocation.instance, begun: { method, invocation, atNanos }, cause };
  return appendRecord([ROOTS], { intent }, invocation.input);
}

function* unfinishedInTable(store: string | undefined): FunctionSteps<readonly Unfinished[]> {
  return (yield* dynamoClient(store)("scan", { table: INTENT_TABLE })) as readonly Unfinished[];
}
