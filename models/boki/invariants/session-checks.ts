/**
 * Black-box checks of the results that function code receives (H1 to H3, O3 and T1). The rules are in
 * histories/logbook/rules.ts, which `bokisim check --model logbook` also uses. This file tracks what each call
 * has seen, and describes the violations.
 *
 * These checks use only the workers' observations: the operations that functions begin and the results that
 * they get. They use no engine state, metalog progress or reference model, so they hold even if the roles
 * misreport their own state.
 *
 * Operations that a function issues concurrently are ordered only after the results that it had before it
 * issued them.
 */

import {
  type BrokenRule,
  type FoundRecord,
  LogBookRules,
  mergeSeen,
  NOTHING_SEEN,
  type Read,
  type Seen,
  seenWithRecord,
  seenWithTrim,
} from "../../../histories/logbook/rules.ts";
import type { Nanos } from "../../../sim/units.ts";
import { formatSeqnum, SEQNUM_MAX, TAG_ALL } from "../protocol/identifiers.ts";
import type { CallId } from "../protocol/messages.ts";
import type { Observation } from "../protocol/observations.ts";
import type { CheckContext } from "./context.ts";

type Of<Kind> = Extract<Observation, { kind: Kind }>;

export interface SessionChecks {
  /**
   * Processes the workers' observations (client/worker-observations.ts) and the ends of calls. Other
   * observations are ignored.
   */
  observe(observation: Observation, nowNanos: Nanos): void;
}

/**
 * A running call. All operations of its current request are checked against `before`, which is what it had
 * seen before that request.
 */
interface CallSession {
  readonly call: CallId;
  request: number;
  before: Seen;
  seen: Seen;
}

export function createSessionChecks({ violations }: Pick<CheckContext, "violations">): SessionChecks {
  const rules = new LogBookRules();
  /** The sessions of the running calls. */
  const sessions = new Map<CallId, CallSession>();
  /** The progress that each nested call has inherited and seen, kept until its caller resumes. */
  const nested = new Map<CallId, Seen>();

  /** Returns a call's session. When a new request begins, all results received so far become its `before`. */
  function sessionOf({ call, request }: { call: CallId; request: number }): CallSession {
    let session = sessions.get(call);
    if (session === undefined) {
      const shown = nested.get(call) ?? NOTHING_SEEN;
      session = { call, request, before: shown, seen: shown };
      sessions.set(call, session);
    }
    if (session.request !== request) {
      session.request = request;
      session.before = session.seen;
    }
    return session;
  }

  function addSeen(session: CallSession, shown: Seen): void {
    const merged = mergeSeen(session.seen, shown);
    session.seen = merged;
    if (nested.has(session.call)) nested.set(session.call, merged);
  }

  function appendReturned(observation: Of<"appendReturned">, nowNanos: Nanos): void {
    const { call, data, outcome, seqnum } = observation;
    if (!rules.hasBegun(data)) return;
    const session = sessionOf(observation);
    if (outcome === "ok") {
      const finding = rules.recordSeen(data, seqnum);
      if (finding !== undefined) {
        const what = describeFinding(finding, { seqnum, append: data, tags: [] });
        violations.report(finding.rule, nowNanos, `an append of call ${call} placed ${what}`);
      }
      addSeen(session, seenWithRecord(seqnum));
      return;
    }
    const seenAt = outcome === "discarded" ? rules.appendDiscarded(data) : undefined;
    if (seenAt === undefined) return;
    violations.report(
      "H1",
      nowNanos,
      `append ${data} of call ${call} was discarded, but its record was seen at ${formatSeqnum(seenAt)}`,
    );
  }

  function readReturned(observation: Of<"readReturned">, nowNanos: Nanos): void {
    const { op, outcome, seqnum, logBook, tag, asked, record } = observation;
    const session = sessionOf(observation);
    const { before } = session;
    const report = (rule: BrokenRule["rule"] | "H2", what: string): void =>
      violations.report(rule, nowNanos, `${describe(observation)} ${what}`);
    if (outcome === "trimmed" && !rules.mayBeTrimmed(logBook))
      report("T1", `"trimmed", but no call has trimmed the LogBook`);
    if (outcome !== "ok" && outcome !== "empty") return;
    const found =
      outcome === "ok" ? { seqnum, append: record?.data ?? 0, tags: record?.tags ?? [] } : undefined;
    const direction = op === "readNext" || op === "readNextBlock" ? "next" : "prev";
    const read: Read = { logBook, direction, tag, asked, found };
    if (found !== undefined) {
      if (record === undefined) report("H1", `${formatSeqnum(seqnum)} without its record`);
      else
        for (const each of rules.checkRecord(read, before)) report(each.rule, describeFinding(each, found));
      addSeen(session, seenWithRecord(seqnum));
    }
    const skipped = rules.skippedBy(read, before);
    if (skipped === undefined) return;
    const result = found === undefined ? "nothing" : formatSeqnum(seqnum);
    const why =
      skipped.rule === "H2"
        ? `this call had already seen ${formatSeqnum(before.newest)}`
        : "a call had already seen that record";
    report(skipped.rule, `${result} and skipped ${formatSeqnum(skipped.seqnum)}; ${why}`);
  }

  function trimReturned(observation: Of<"trimReturned">): void {
    const { outcome, tag, seqnum } = observation;
    const session = sessionOf(observation);
    if (outcome === "ok") addSeen(session, seenWithTrim(session.before, tag, seqnum));
  }

  function invokeReturned(observation: Of<"invokeReturned">): void {
    const { child } = observation;
    const session = sessionOf(observation);
    const shown = nested.get(child);
    nested.delete(child);
    if (shown !== undefined) addSeen(session, shown);
  }

  return {
    observe(observation, nowNanos) {
      switch (observation.kind) {
        case "appendBegun":
          return rules.appendBegun(observation.data, observation.logBook, observation.tags);
        case "appendReturned":
          return appendReturned(observation, nowNanos);
        case "readReturned":
          return readReturned(observation, nowNanos);
        case "trimBegun":
          return rules.trimBegun(observation.logBook, observation.tag, observation.seqnum);
        case "trimReturned":
          return trimReturned(observation);
        case "invokeBegun":
          nested.set(observation.child, sessionOf(observation).before);
          return;
        case "invokeReturned":
          return invokeReturned(observation);
        case "callEnded":
          sessions.delete(observation.call);
          return;
      }
    },
  };
}

/** Describes the record that an operation placed or returned, and what is wrong with it. */
function describeFinding(finding: BrokenRule, { seqnum, append, tags }: FoundRecord): string {
  const record = `the record of append ${append}`;
  const at = formatSeqnum(seqnum);
  switch (finding.kind) {
    case "seqnumTaken":
      return `${record} at ${at}, where the record of append ${finding.other} was seen earlier`;
    case "secondSeqnum":
      return `${record} at ${at}, but it was seen earlier at ${formatSeqnum(finding.earlier)}`;
    case "outOfOrder":
      return `${record} at ${at}, but ${formatSeqnum(finding.floor)} of LogBook ${finding.logBook} was seen before that append began`;
    case "neverAppended":
      return `a record with the data of append ${append}, which no function has begun`;
    case "wrongLogBook":
      return `a record with the data of append ${append}, which was made in LogBook ${finding.logBook}`;
    case "wrongTags":
      return `${record} with tags [${tags.join(", ")}], but it was appended with [${finding.tags.join(", ")}]`;
    case "discarded":
      return `${record}, which was discarded`;
    case "wrongSide":
      return `${at}, which is on the wrong side of the requested seqnum`;
    case "lacksTag":
      return `${at}, which lacks the tag`;
    case "trimmed":
      return `${at}, but the call had trimmed everything below ${formatSeqnum(finding.bound)}`;
  }
}

function describe({ call, logBook, op, tag, asked }: Of<"readReturned">): string {
  const from = asked === SEQNUM_MAX ? "the end" : formatSeqnum(asked);
  const which = tag === TAG_ALL ? "" : ` with tag ${tag}`;
  return `${op} of call ${call} from ${from} in LogBook ${logBook}${which} returned`;
}
