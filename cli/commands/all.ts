/** The commands, in the order of the help. Each is a file that says its name, options, help and what it does. */

import type { Command } from "@commander-js/extra-typings";
import type { Services } from "../services.ts";
import { addCapacity } from "./capacity.ts";
import { addCheck } from "./check/check.ts";
import { addCompare } from "./compare.ts";
import { addExplain } from "./explain.ts";
import { addFuzz } from "./fuzz/fuzz.ts";
import { addList } from "./list.ts";
import { addReplay } from "./replay.ts";
import { addRun } from "./run.ts";
import { addSchema } from "./schema.ts";
import { addSpaceTime } from "./space-time.ts";
import { addSweep } from "./sweep.ts";
import { addValidate } from "./validate.ts";
import { addWork } from "./work.ts";

/** Adds a command to the program. `finish` takes the exit status where that is another than 0. */
type AddCommand = (program: Command, services: Services, finish: (status: number) => void) => void;

export const COMMANDS: readonly AddCommand[] = [
  addRun,
  addValidate,
  addCheck,
  addFuzz,
  addCompare,
  addSweep,
  addCapacity,
  addExplain,
  addSpaceTime,
  addReplay,
  addWork,
  addList,
  addSchema,
];
