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
  type System,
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

/** What operations ask for, with `yield*`. */
export const { ask, askAll, choose, clock, pause, recall, remember, sample } = starred(requests);
