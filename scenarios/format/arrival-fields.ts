/** The `arrival` field of a workload, for systems that do not host applications. */

import { z } from "zod";
import { TIMETABLE_THREADS } from "../../models/system/load/timetable.ts";
import { TIMES } from "./distribution-fields.ts";
import { choice, count, onOff, quantity } from "./fields.ts";
import { RATE, TIME } from "./quantity.ts";
import { fileFields } from "./replay/fields.ts";

const CLIENTS_MAX = 1_000_000;

export const clients = count(
  {
    description:
      "Number of clients. On Boki, each client is one long-running function call and occupies a worker.",
  },
  1,
  CLIENTS_MAX,
);

export const rate = quantity(
  RATE,
  { description: "Calls started per second, in total." },
  {
    positive: true,
    ifList:
      "only applications take steps, so add a second workload with `start` and `stop` to change the load",
  },
);

export const timetableThreads = count(
  {
    description: "Number of load generator threads that share the connections.",
    otherwise: `${TIMETABLE_THREADS}, or the number of connections if that is smaller`,
  },
  1,
  10_000,
).optional();

/** The arrival process of a workload. */
export const arrivalFields = choice(
  {
    closedLoop: z
      .strictObject({
        clients,
        think: TIMES.meta({
          description: "Think time between the end of one operation and the start of the next.",
        }).prefault("0us"),
      })
      .meta({
        description:
          "Closed loop: each client starts its next operation after the previous one has finished and the think time has passed.",
      }),
    paced: z
      .strictObject({
        clients,
        interval: quantity(
          TIME,
          { description: "Time from the start of one operation to the start of the next." },
          { positive: true, example: "6ms" },
        ),
        together: onOff({
          description:
            "Clients on the same host start their operations at the same moment. Off: each client has its own offset.",
        }).prefault("off"),
      })
      .meta({
        description:
          "Each client starts one operation per interval, or immediately if the previous one took longer than the interval.",
      }),
    poisson: z
      .strictObject({ rate })
      .meta({ description: "Open loop with Poisson arrivals. Each call performs one operation." }),
    constantRate: z
      .strictObject({ rate })
      .meta({ description: "Open loop with evenly spaced arrivals. Each call performs one operation." }),
    timetable: z
      .strictObject({
        rate,
        connections: count(
          { description: "Number of connections. Each has at most one call in flight." },
          1,
          CLIENTS_MAX,
        ),
        threads: timetableThreads,
      })
      .meta({
        description:
          "The load generator of the papers' experiments. Each connection follows a fixed schedule, and catches up at 1.2 times its rate if it falls behind.",
      }),
    file: fileFields,
  },
  { description: "The arrival process, which determines when operations start." },
);
