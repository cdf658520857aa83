/** The settings that mean the same on every log, and so have no prefix. */

import { corfu } from "../../logs/corfu/corfu.ts";
import { erwin } from "../../logs/erwin/erwin.ts";
import { raft } from "../../logs/raft/raft.ts";
import { scalog } from "../../logs/scalog/scalog.ts";
import type { Setting } from "../../system/settings.ts";

type Name = "durable" | "recordSize" | "requestTimeout" | "retryWait" | "operationTimeout";

/**
 * Takes the default from Raft. The fuzzer tries only the values that it tries on each of these logs alone.
 */
function shared<N extends Name>(name: N, description: string): (typeof raft.settings)[N] {
  const { fuzzValues: drawn = [], ...setting }: Setting = raft.settings[name];
  const others = [corfu, scalog, erwin].map((log): Setting => log.settings[name]);
  const common = drawn.filter((value) => others.every((other) => other.fuzzValues?.includes(value)));
  const merged: Setting = { ...setting, description, ...(common.length > 0 && { fuzzValues: common }) };
  return merged as (typeof raft.settings)[N];
}

export const SHARED_SETTINGS = {
  durable: shared("durable", "The log acknowledges a record once it is on disk; off: once it is in memory."),
  recordSize: shared("recordSize", "Size of a log record in messages and on disk."),
  requestTimeout: shared("requestTimeout", "Request timeout, after which a client or server retries."),
  timeoutBackoff: raft.settings.timeoutBackoff,
  suspectTimeouts: raft.settings.suspectTimeouts,
  retryWait: shared(
    "retryWait",
    "Initial backoff while the log is unavailable. It doubles up to `requestTimeout`.",
  ),
  operationTimeout: shared("operationTimeout", "Operation timeout, including all retries."),
};
