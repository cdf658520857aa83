/** The models that ship, by name. */

import type { Model } from "../model.ts";
import { kv } from "./kv.ts";
import { log } from "./log.ts";
import { multiRegister } from "./multi-register.ts";
import { mutex } from "./mutex.ts";
import { queue } from "./queue.ts";
import { register } from "./register.ts";
import { unorderedQueue } from "./unordered-queue.ts";

/** Their names. */
export type ModelName = "register" | "kv" | "log" | "queue" | "unordered-queue" | "mutex" | "multi-register";

/** The models that ship (docs/reference/history-formats.md, "Linearizability models"). */
export const MODELS: Readonly<Record<ModelName, Model<unknown>>> = {
  register,
  kv,
  log,
  queue,
  "unordered-queue": unorderedQueue,
  mutex,
  "multi-register": multiRegister,
};
