/** `bokisim work`: makes the runs of commands that other machines were given. */

import type { Command } from "@commander-js/extra-typings";
import { interruptSignal } from "../interrupt.ts";
import { tell } from "../output.ts";
import type { Services } from "../services.ts";
import { parseWhole } from "../values.ts";
import { queueAddress, threadsFor } from "../workers.ts";

const HELP = `
Takes runs from the queue on a Redis server, and works until it is told to end (Ctrl-C, SIGTERM). What it has not finished then is made by
others. Start one on each machine; docs/guides/distributed-runs.md has the set-up.

Only commands of the same version get anything from it, and with --load only those that load the same files. Whoever can write to the queue
decides what it computes.

The address may have a password in it. In $BOKISIM_QUEUE nobody else on the machine sees it.

Examples:
  bokisim work redis://queue.lab:6379
  BOKISIM_QUEUE=rediss://runs:secret@queue.lab:6380 bokisim work --jobs 4
  bokisim sweep quickstart --over boki.globalCut=100us..2ms:log:50 --on redis://queue.lab:6379`;

export function addWork(program: Command, _: Services): void {
  program
    .command("work")
    .summary("make runs for commands on other machines")
    .description("Make runs for commands on other machines, which ask for them with --on.")
    .argument("[address]", "where the queue is, such as redis://queue.lab:6379 (default: $BOKISIM_QUEUE)")
    .option("--jobs <number>", "runs at a time (default: one for each processor)", parseWhole(1))
    .option("--quiet", "say nothing")
    .addHelpText("after", HELP)
    .action(async (given, { jobs, quiet }) => {
      const address = queueAddress(given, "bokisim work");
      const { serveQueue } = await import("../../experiments/runner/queue/worker.ts");
      const say = quiet === true ? () => {} : tell;
      const done = await serveQueue(address, {
        jobs: threadsFor(jobs),
        signal: interruptSignal(),
        tell: say,
      });
      say(`finished ${done} pieces of work`);
    });
}
