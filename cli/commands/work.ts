/** `bokisim work`: executes runs that commands on other machines submit with `--on`. */

import type { Command } from "@commander-js/extra-typings";
import { interruptSignal } from "../interrupt.ts";
import { printStatus } from "../output.ts";
import type { Services } from "../services.ts";
import { parseInteger } from "../values.ts";
import { queueAddress, threadsFor } from "../workers.ts";

const HELP = `
The worker takes runs from a queue on a Redis server until it receives Ctrl-C or SIGTERM. It then returns
its unfinished runs to the queue. Start one worker on each machine. docs/guides/distributed-runs.md
describes the set-up and the server's requirements.

A worker serves only commands that use the same version of bokisim and the same --load files. Anyone who
can write to the queue controls what the worker computes.

If the address contains a password, put it in $BOKISIM_QUEUE, because other users of the machine can read
the command line. Percent-encode special characters in the password, such as %40 for @.

Examples:
  bokisim work redis://queue.lab:6379
  BOKISIM_QUEUE=rediss://runs:secret@queue.lab:6380 bokisim work --jobs 4
  bokisim sweep quickstart --over boki.globalCut=100us..2ms:log:50 --on redis://queue.lab:6379
  bokisim work --clear redis://queue.lab:6379`;

export function addWork(program: Command, _: Services): void {
  program
    .command("work")
    .summary("execute runs for commands on other machines")
    .description("Execute runs that commands on other machines submit with --on.")
    .argument("[address]", "the Redis server, such as redis://queue.lab:6379 (default: $BOKISIM_QUEUE)")
    .option("--jobs <number>", "concurrent runs (default: one per CPU)", parseInteger(1))
    .option("--clear", "delete all of bokisim's jobs and results from the server, then exit")
    .option("--quiet", "print no status messages")
    .addHelpText("after", HELP)
    .action(async (given, { jobs, clear, quiet }) => {
      const address = queueAddress(given, "bokisim work");
      const log = quiet === true ? () => {} : printStatus;
      if (clear === true) {
        const { clearServer } = await import("../../experiments/runner/queue/retention.ts");
        log(`keys deleted: ${await clearServer(address)}`);
        return;
      }
      const { serveQueue } = await import("../../experiments/queue-worker.ts");
      const finished = await serveQueue(address, { jobs: threadsFor(jobs), signal: interruptSignal(), log });
      log(`stopped; jobs finished: ${finished}`);
    });
}
