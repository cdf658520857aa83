/**
 * Warns about code that compares an error with a real client's texts, as in `error.code === "ECONNRESET"`, if no timeout has satisfied it.
 * A run cannot observe a comparison of strings, so this module reads the source of the handlers around each lost request.
 */

import { type IssuedRequest, isSamePoint } from "../../../models/system/operations/faults.ts";
import {
  type Comparison,
  codeOf,
  comparisonsIn,
} from "../../../scenarios/programs/error-handlers/comparisons.ts";
import { type Handler, handlersOf } from "../../../scenarios/programs/error-handlers/handlers.ts";
import { SourceFiles } from "../../../scenarios/programs/error-handlers/source-files.ts";
import { isCalledByLibrary, type LostCall } from "../fakes/timeouts/expected-errors.ts";
import type { Run } from "../run.ts";
import {
  acceptsSubclass,
  type ErrorTexts,
  isClassName,
  isSatisfied,
  lostRepliesOf,
  mayBeOfDeadline,
  textsOf,
} from "./real-errors.ts";
import { retryOf } from "./retry-chains.ts";

/** A lost call without its error and its unformatted stack trace, which would keep the whole run in memory. */
interface Loss extends Omit<LostCall, "error"> {
  readonly texts: ErrorTexts;
  readonly isRetried: boolean;
}

const shown = ({ word, kind }: Comparison): string =>
  kind === "pattern" || kind === "class" ? word : `"${word}"`;

function isOfDeadline(comparison: Comparison): boolean {
  const terms = lostRepliesOf(comparison);
  return terms.length > 0 && terms.every(mayBeOfDeadline);
}

function warningOf(wanted: readonly Comparison[], { method, service, form }: Loss): string {
  const { file, node } = wanted[0]!.at;
  const words = new Set(wanted.map(shown));
  const finding = `The code in ${file.path.split(/[\\/]/).at(-1)}:${node.loc!.start.line} compares an error of ${method}(...) with ${[...words].slice(0, 3).join(" or ")}.`;
  if (form === "converted")
    return `${finding} The error from onTimeout does not match, so no timeout has caused that retry. Check the option onTimeout of external("${service}", ...).`;
  return `${finding} bokisim's own timeout error does not match, so no timeout has reached that code. If the real client throws such an error, give external("${service}", ...) an option onTimeout that does so too. Otherwise, onTimeout(error) { throw error; } omits this warning.`;
}

/**
 * Whether it is suspicious that a loss has not satisfied a handler. The user has chosen a converted error, and an SDK or an inner handler
 * may have replaced the error. In those cases, only a retry that never ran is.
 */
const isSuspicious = ({ form, site }: Loss, { mayRetry, isWrapped }: Handler): boolean =>
  mayRetry ? form !== "confirmed" : form === "own" && !isWrapped && !isCalledByLibrary(site);

/** Returns the warning for each service whose losses have never satisfied a handler's tests for a lost reply. */
function warningsOf(
  handler: Handler,
  losses: readonly Loss[],
  files: SourceFiles,
  matched: ReadonlySet<string>,
): (readonly [service: string, warning: string])[] {
  const code = codeOf(handler.code, files);
  const sought = comparisonsIn(code, files).filter(
    (each) => lostRepliesOf(each).length > 0 || (handler.mayRetry && acceptsSubclass(each, code)),
  );
  const isReached = (each: Comparison): boolean =>
    (each.kind === "class" && matched.has(each.word)) || losses.some(({ texts }) => isSatisfied(each, texts));
  // A class belongs to one client. If an error has matched it, the other services in the same `try` cannot throw it.
  if (sought.some((each) => isClassName(each.word) && isReached(each))) return [];
  return [...Map.groupBy(losses, ({ service }) => service)].flatMap(([service, own]) => {
    if (own.some(({ isRetried, texts }) => isRetried || sought.some((each) => isSatisfied(each, texts))))
      return [];
    const loss = own.find((each) => isSuspicious(each, handler));
    const wanted = sought.filter((each) => !(loss?.hasDeadline && isOfDeadline(each)));
    return loss === undefined || wanted.length === 0 ? [] : [[service, warningOf(wanted, loss)] as const];
  });
}

export class UnreachedHandlers {
  /** The requests of the runs with at most one fault, by their faults. */
  private readonly requests = new Map<string, readonly IssuedRequest[]>();
  private readonly losses: Loss[] = [];

  /** Takes each run of the search. A comparison with the run that lacks the last fault shows whether the code has retried. */
  note({ schedule: { faults, hasDelays }, monitor, expectedErrors }: Run): void {
    if (hasDelays) return;
    if (faults.length < 2) this.requests.set(JSON.stringify(faults), monitor.requests);
    const last = monitor.injected[faults.length - 1]?.fault;
    const before = this.requests.get(JSON.stringify(faults.slice(0, -1)));
    if (last?.kind !== "timeout" || before === undefined) return;
    const lost = monitor.requests.find((each) => isSamePoint(each, last));
    const call = expectedErrors.lostCalls.at(-1);
    if (lost === undefined || call === undefined || call.method !== lost.within) return;
    const { error, site, ...rest } = call;
    const isRetried = retryOf(lost, before, monitor.requests)?.within === lost.within;
    this.losses.push({ ...rest, site: { stack: site.stack }, texts: textsOf(error), isRetried });
  }

  /** Warns once for each service that is not in `warned`. `matched` are the names of the classes that some error has matched. */
  warn(warned: Set<string>, matched: ReadonlySet<string>): void {
    const files = new SourceFiles();
    const found = new Map<string | undefined, Handler[]>();
    const byHandler = new Map<object, { readonly handler: Handler; readonly losses: Loss[] }>();
    for (const loss of this.losses)
      for (const handler of found.getOrInsertComputed(loss.site.stack, () => handlersOf(loss.site, files)))
        byHandler.getOrInsert(handler.code.node, { handler, losses: [] }).losses.push(loss);
    for (const { handler, losses } of byHandler.values())
      for (const [service, warning] of warningsOf(handler, losses, files, matched)) {
        if (!warned.has(service)) console.warn(warning);
        warned.add(service);
      }
  }
}
