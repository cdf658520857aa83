/** What describing a system of your own needs beside `bokisim/kernel`, as `bokisim/system` (docs/guides/custom-protocol.md). */

import { starred } from "../models/system/missing-yield.ts";
import * as requests from "../models/system/requests.ts";

export type { StateMachine } from "../models/libraries/state-machines/state-machine.ts";
export { defineStateMachine } from "../models/libraries/state-machines/system.ts";
export {
  type Checks,
  type ClientArgs,
  type Conflict,
  type Deployment,
  defineSystem,
  type InputDraw,
  type Operation,
  type Part,
  type SystemDefinition as System,
  type WatchedRun,
} from "../models/system/definition.ts";
export {
  answer,
  type ClientRequest,
  type Ended,
  failed,
  ok,
  type Question,
  type Step,
  unknown,
} from "../models/system/requests.ts";
export {
  count,
  onOff,
  type Range,
  type Setting,
  type SettingDetails,
  type Settings,
  share,
  size,
  time,
  type ValuesOf,
  word,
} from "../models/system/settings.ts";

/** The requests of an operation. Call each with `yield*`. */
export const { ask, askAll, choose, now, recall, remember, sample, sleep } = starred(requests);

const aliases = starred({ clock: requests.now, pause: requests.sleep });
/** @deprecated Use `now`. */
export const clock = aliases.clock;
/** @deprecated Use `sleep`. */
export const pause = aliases.pause;
