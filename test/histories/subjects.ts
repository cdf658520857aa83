/** The models under test, each with a history generator and a naive reference object. */

import type { Model } from "../../histories/model.ts";
import { kv } from "../../histories/models/kv.ts";
import { log } from "../../histories/models/log.ts";
import { queue } from "../../histories/models/queue.ts";
import { register } from "../../histories/models/register.ts";
import {
  appendingExecution,
  type Executable,
  kvExecution,
  logExecution,
  queueExecution,
  registerExecution,
  tellingExecution,
  trimmedLogExecution,
  uniqueQueueExecution,
} from "./arbitraries.ts";
import { type NaiveObject, naiveCell, naiveLog, naiveQueue } from "./oracle.ts";

interface Subject {
  readonly name: string;
  readonly model: Model<unknown>;
  readonly execution: Executable<unknown>;
  readonly naive: NaiveObject<unknown>;
}

/** The state type differs between models and is irrelevant to the tests. */
const subject = <A, B, C>(
  name: string,
  model: Model<A>,
  execution: Executable<B>,
  naive: NaiveObject<C>,
): Subject => ({ name, model, execution, naive }) as unknown as Subject;

export const SUBJECTS = [
  subject("register", register, registerExecution, naiveCell),
  subject("kv", kv, kvExecution, naiveCell),
  subject("kv with append", kv, appendingExecution, naiveCell),
  subject("kv with append of telling texts", kv, tellingExecution, naiveCell),
  subject("queue", queue, queueExecution, naiveQueue),
  subject("queue of unique values", queue, uniqueQueueExecution, naiveQueue),
  subject("log", log, logExecution, naiveLog),
  subject("log with trims", log, trimmedLogExecution, naiveLog),
];
