/** When clients begin their operations, as scenarios of systems say it that no applications run on. */

import { z } from "zod";
import { TIMETABLE_THREADS } from "../../models/system/timetable.ts";
import { TIMES } from "./distribution-fields.ts";
import { choice, count, onOff, quantity } from "./fields.ts";
import { RATE, TIME } from "./quantity.ts";

const CLIENTS_MAX = 1_000_000;

export const clients = count(
  { description: "Clients. Each is one long function call and occupies a worker." },
  1,
  CLIENTS_MAX,
);

export const rate = quantity(
  RATE,
  { description: "Calls that begin in a second, of all clients together." },
  { positive: true },
);

export const timetableThreads = count(
  {
    description: "Threads the connections are divided between.",
    otherwise: `${TIMETABLE_THREADS}, or as many as there are connections`,
  },
  1,
  10_000,
).optional();

/** When operations begin; where functions loop for their clients `clients` says that each occupies a worker. */
export const arrivalFields = choice(
  {
    closedLoop: z
      .strictObject({
        clients,
        think: TIMES.meta({ description: "Pause between the end of an operation and the next." }).prefault(
          "0us",
        ),
      })
      .meta({
        description: "Each client begins its next operation when the last has ended and a pause has passed.",
      }),
    paced: z
      .strictObject({
        clients,
        interval: quantity(
          TIME,
          { description: "From the start of an operation to the start of the next." },
          { positive: true, example: "6ms" },
        ),
        together: onOff({
          description:
            "Clients of one host begin at the same moment, and so their operations meet. Off: each has moments of its own.",
        }).prefault("off"),
      })
      .meta({
        description:
          "Each client begins an operation at every interval, or at once when the last took longer.",
      }),
    poisson: z
      .strictObject({ rate })
      .meta({ description: "Independent calls at random moments; one operation each." }),
    constantRate: z
      .strictObject({ rate })
      .meta({ description: "Independent calls at equal distances; one operation each." }),
    timetable: z
      .strictObject({
        rate,
        connections: count(
          { description: "Connections, each with one call under way at most." },
          1,
          CLIENTS_MAX,
        ),
        threads: timetableThreads,
      })
      .meta({
        description:
          "The load generator of the published experiments: each connection has a timetable, and one that is late catches up at 1.2 times its pace.",
      }),
  },
  { description: "When operations begin." },
);
