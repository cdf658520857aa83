/** The commands, in the groups and order in which the help lists them. */

import type { Command } from "@commander-js/extra-typings";
import type { Services } from "../services.ts";
import { addCapacity } from "./capacity.ts";
import { addCheck } from "./check/check.ts";
import { addCompare } from "./compare.ts";
import { addExplain } from "./explain.ts";
import { addExplore } from "./explore/explore.ts";
import { addFuzz } from "./fuzz/fuzz.ts";
import { addImport } from "./import.ts";
import { addInit } from "./init/init.ts";
import { addList } from "./list.ts";
import { addPlay } from "./play.ts";
import { addPlot } from "./plot.ts";
import { addReplay } from "./replay.ts";
import { addRun } from "./run.ts";
import { addSchema } from "./schema.ts";
import { addSpaceTime } from "./space-time.ts";
import { addSweep } from "./sweep.ts";
import { addValidate } from "./validate.ts";
import { addWork } from "./work.ts";

/** Adds a command to the program. The command calls `finish` to set its exit status, which defaults to 0. */
type AddCommand = (program: Command, services: Services, finish: (status: number) => void) => void;

const GROUPS: Readonly<Record<string, readonly AddCommand[]>> = {
  "Get started:": [addInit, addList, addPlay],
  "Run scenarios with faults:": [addRun, addExplain, addSpaceTime, addValidate, addImport],
  "Test consistency under faults:": [addFuzz, addExplore, addCheck, addReplay],
  "Compare designs and draw charts:": [addCompare, addSweep, addCapacity, addPlot],
  "Other commands:": [addWork, addSchema],
};

export const addCommands: AddCommand = (program, services, finish) => {
  for (const [heading, commands] of Object.entries(GROUPS)) {
    program.commandsGroup(heading);
    for (const add of commands) add(program, services, finish);
  }
  // Commander would give an implicit help command a separate heading.
  program.helpCommand("help [command]", "print the options of a command");
};
