/**
 * One round of a collector or of the controller. The real ones are long-running processes. Here each round is a
 * function call whose result is the input of the next, and a failed round loses that memory as a crash would
 * (recovery.ts).
 */

import { sum } from "../../../sim/metrics/sum.ts";
import type { Nanos } from "../../../sim/units.ts";
import { checkTail, type LogEntry, now, work } from "../../boki/client/log-api.ts";
import { type Seqnum, TAG_ALL } from "../../boki/protocol/identifiers.ts";
import { type CollectionSettings, currentCollection } from "../../functions/collection-settings.ts";
import type { FunctionProgram } from "../../functions/functions.ts";
import type { FunctionSteps as Steps } from "../../functions/requests.ts";
import { userCodeError } from "../../system/user-code/user-code-error.ts";
import { collectorTag, currentTrim } from "../collected-log.ts";
import { readStream } from "../workflows/read-stream.ts";
import { type CollectorMemory, collect } from "./collector.ts";
import { type ControllerMemory, control } from "./controller.ts";
import { appendSighting, type Backlog, datingOf, readBacklog } from "./recovery.ts";

export interface RoleMemory extends CollectorMemory, ControllerMemory {
  /** A number is that of a collector. */
  readonly role: number | "controller";
  /** The role has read the log below this seqnum. */
  readonly end: Seqnum;
  /** The trim's bound in the latest round, or -1 while the log is empty. The caller uses it to notice a stall. */
  readonly progress?: number;
  /** The caller adds this to the initial memory after a failed round. */
  readonly hasFailed?: true;
  /** After a failure, how long one round may read. Default: unlimited. */
  readonly readNanos?: Nanos | undefined;
  /** Present until the role has read its stream again. */
  readonly backlog?: Backlog;
}

/** Returns the initial memory of the controller and of each collector. */
export const rolesOf = ({ collectors }: CollectionSettings): RoleMemory[] =>
  ["controller" as const, ...Array(collectors).keys()].map((role) => ({ role, end: 0 }));

export function* runRound(memory: RoleMemory): Steps<RoleMemory> {
  const { role, hasFailed, readNanos } = memory;
  const tail = yield* checkTail(TAG_ALL);
  if (tail === undefined && memory.end === 0) return { ...memory, progress: -1 };
  // The previous round may have used an index that is further ahead.
  if (tail === undefined || tail.seqnum + 1 < memory.end) return memory;
  const end = tail.seqnum + 1;
  const tag = role === "controller" ? TAG_ALL : collectorTag(role);
  if (!hasFailed && memory.backlog === undefined) {
    const entries =
      end === memory.end ? [] : (yield* readStream(tag, memory.end)).filter(({ seqnum }) => seqnum < end);
    yield* work("json", bytesOf(entries));
    return yield* act(memory, entries, end);
  }

  if (hasFailed) yield* appendSighting(tag === TAG_ALL ? [] : [tag], end);
  const { entries = [], unread = [] } = memory.backlog ?? {};
  const added = end === memory.end ? [] : [{ from: memory.end, to: end - 1 }];
  const backlog = yield* readBacklog(tag, { entries, unread: [...unread, ...added] }, readNanos ?? Infinity);
  yield* work("json", bytesOf(backlog.entries) - bytesOf(entries));
  return backlog.unread.length > 0
    ? { role, end, readNanos, backlog }
    : yield* act(memory, backlog.entries, end);
}

const bytesOf = (entries: readonly LogEntry[]): number => sum(entries.map(({ record }) => record.dataBytes));

function* act(memory: RoleMemory, entries: readonly LogEntry[], end: Seqnum): Steps<RoleMemory> {
  const { role } = memory;
  const { bound } = yield* currentTrim();
  const nowNanos = yield* now();
  const round = {
    settings: currentCollection()!,
    entries,
    end,
    bound,
    nowNanos,
    seenAt: datingOf(entries, nowNanos),
  };
  return {
    role,
    end,
    progress: bound,
    ...(yield* role === "controller" ? control(memory, round) : collect(role, memory, round)),
  };
}

export const COLLECT_PROGRAM = "log.collect";

export const collectionRound: FunctionProgram = {
  description: "Runs one round of garbage collection. Only the scenario's section `collection` can start it.",
  run(_, { value }) {
    if (Object(value).role !== undefined) return runRound(value as RoleMemory);
    throw userCodeError(
      `an application cannot run ${COLLECT_PROGRAM}; use the scenario's section "collection"`,
    );
  },
};
