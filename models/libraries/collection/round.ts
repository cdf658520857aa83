/**
 * One round of a collector or of the controller. The real ones are long-running processes. Here each round is a
 * function call whose result is the input of the next, and a failed round loses that memory as a crash would.
 */

import { sum } from "../../../sim/metrics/sum.ts";
import { checkTail, now, work } from "../../boki/client/log-api.ts";
import { type Seqnum, TAG_ALL } from "../../boki/protocol/identifiers.ts";
import { type CollectionSettings, currentCollection } from "../../functions/collection-settings.ts";
import type { FunctionProgram } from "../../functions/functions.ts";
import type { FunctionSteps as Steps } from "../../functions/requests.ts";
import { userCodeError } from "../../system/user-code/user-code-error.ts";
import { collectorTag, currentTrim } from "../collected-log.ts";
import { readStream } from "../workflows/read-stream.ts";
import { type CollectorMemory, collect } from "./collector.ts";
import { type ControllerMemory, control } from "./controller.ts";

export interface RoleMemory extends CollectorMemory, ControllerMemory {
  /** A number is that of a collector. */
  readonly role: number | "controller";
  /** The role has read the log below this seqnum. */
  readonly end: Seqnum;
}

/** Returns the initial memory of the controller and of each collector. */
export const rolesOf = ({ collectors }: CollectionSettings): RoleMemory[] =>
  ["controller" as const, ...Array(collectors).keys()].map((role) => ({ role, end: 0 }));

export function* runRound(memory: RoleMemory): Steps<RoleMemory> {
  const { role } = memory;
  const tail = yield* checkTail(TAG_ALL);
  // The previous round may have used an index that is further ahead.
  if (tail === undefined || tail.seqnum + 1 < memory.end) return memory;
  const end = tail.seqnum + 1;
  const tag = role === "controller" ? TAG_ALL : collectorTag(role);
  const entries =
    end === memory.end ? [] : (yield* readStream(tag, memory.end)).filter(({ seqnum }) => seqnum < end);
  yield* work("json", sum(entries.map(({ record }) => record.dataBytes)));
  const { bound } = yield* currentTrim();
  const round = { settings: currentCollection()!, entries, end, bound, nowNanos: yield* now() };
  return {
    role,
    end,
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
