/** The built-in linearizability models. */

import type { Model } from "../model.ts";
import { kv } from "./kv.ts";
import { log } from "./log.ts";
import { multiRegister } from "./multi-register.ts";
import { mutex } from "./mutex.ts";
import { queue } from "./queue.ts";
import { register } from "./register.ts";
import { unorderedQueue } from "./unordered-queue.ts";

/** The name of a built-in linearizability model. */
export type ModelName = "register" | "kv" | "log" | "queue" | "unordered-queue" | "mutex" | "multi-register";

/**
 * The built-in linearizability models, by name (docs/reference/history-formats.md, "Linearizability models").
 */
export const MODELS: Readonly<Record<ModelName, Model<unknown>>> = {
  register,
  kv,
  log,
  queue,
  "unordered-queue": unorderedQueue,
  mutex,
  "multi-register": multiRegister,
};
