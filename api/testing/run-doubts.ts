/** Reports the runs of a search that prove less than they seem to. */

import type { TestDeployment } from "./deployment.ts";
import { reportDoubt, reportWarning } from "./doubts.ts";
import { replayOf } from "./failure.ts";
import { awaitedStubWarnings } from "./fakes/mocks/awaited-stubs.ts";
import type { Run } from "./run.ts";
import { hasFailed } from "./shrink.ts";

const DOUBTS = {
  early:
    "The body failed during a long stall, pause or outage, or before a late restart, which proves nothing. Call cluster.settle() before you check the data, or limit stalls with the option stall.",
  busy: "A run with a long stall, pause or outage or a late restart was abandoned, because a function, a fake or the body kept polling, or a node stayed down. Poll less often, or limit stalls with the option stall.",
  waited:
    "The body failed after it had waited for a long stall, pause or outage or a late restart, but it also fails if it only waits that long, so the run proves nothing. Let the test's own tokens and deadlines outlast the wait of up to 70 minutes, or limit stalls with the option stall.",
  false: "The body returned false, but only an error fails a run. Use an assertion, such as expect(...).",
} as const;

const PASSED_EARLY =
  "The body passed before a long fault or a late request had taken effect, so it did not check that effect. Call cluster.settle() before you check the data.";

const SHORTENED =
  "Code kept polling during a long stall, pause or outage or a late restart, so the search shortened that fault. A lease or a deadline that outlasts the shorter fault was not tested. Poll less often, or limit stalls with the option stall.";

/** Returns a function that takes each run, and reports each doubt once. */
export function runDoubts(deployment: TestDeployment): (run: Run) => void {
  const reported = new Set<string>();
  const newStubWarnings = awaitedStubWarnings();
  return (run) => {
    function once(report: typeof reportDoubt, text: string, hasReplay: boolean): void {
      if (reported.has(text)) return;
      reported.add(text);
      report(
        hasReplay ? `${text} The option ${replayOf(run, deployment)} repeats that run.` : text,
        deployment.options,
      );
    }
    const kind =
      run.inconclusive ?? ("value" in run.outcome && run.outcome.value === false ? "false" : undefined);
    if (kind !== undefined) once(reportDoubt, DOUBTS[kind], true);
    // A body that checks only the replies of its calls is right not to wait, so this is never an error.
    if (run.passedEarly) once((text) => console.warn(text), PASSED_EARLY, true);
    // A correct lease may need a fast heartbeat, so the warning about a shortened fault is never an error.
    if (run.isShortened && !hasFailed(run)) once((text) => console.warn(text), SHORTENED, true);
    for (const warning of [...(run.wrapperWarnings ?? []), ...run.cautions])
      once((text) => console.warn(text), warning, false);
    for (const warning of newStubWarnings(run.synchronousCalls)) console.warn(warning);
    for (const warning of run.unfoundedWarnings) reported.add(warning);
    for (const warning of run.warnings) once(reportWarning, warning, false);
  };
}
