/**
 * Warns about code that compares an error with a real client's texts, as in `error.code === "ECONNRESET"`, if no timeout has satisfied it.
 * A run cannot observe a comparison of strings, so this module reads the source of the handlers around each lost request.
 */

import { type IssuedRequest, isSamePoint } from "../../../models/system/operations/faults.ts";
import type { Site } from "../../../models/system/user-code/source-line.ts";
import {
  canReplace,
  mayRequest,
  testsForNoReply,
} from "../../../scenarios/programs/error-handlers/branches.ts";
import {
  type Comparison,
  codeOf,
  comparisonsIn,
} from "../../../scenarios/programs/error-handlers/comparisons.ts";
import { Conditions, type Matcher } from "../../../scenarios/programs/error-handlers/conditions.ts";
import { type Handler, handlersOf } from "../../../scenarios/programs/error-handlers/handlers.ts";
import { SourceFiles } from "../../../scenarios/programs/error-handlers/source-files.ts";
import type { Syntax } from "../../../scenarios/programs/error-handlers/syntax.ts";
import { isCalledByLibrary, type LostCall } from "../fakes/timeouts/expected-errors.ts";
import type { Run } from "../run.ts";
import {
  acceptsSubclass,
  type ErrorTexts,
  isOfOwnDeadline,
  isOfSocket,
  isSatisfied,
  lostRepliesOf,
  textsOf,
} from "./real-errors.ts";
import { retryOf } from "./retry-chains.ts";
import { sdkRetryWarning } from "./sdk-retries.ts";

/** A call that has timed out. Its error and its stack trace are kept as text, because the objects would keep the whole run in memory. */
interface Loss extends Omit<LostCall, "error"> {
  readonly texts: ErrorTexts;
  readonly isRetried: boolean;
}

interface ReadHandler extends Handler {
  readonly contents: readonly Syntax[];
  /** Identifies the handler together with its comparisons, because a shared helper can get other tests from each caller. */
  readonly key: string;
}

function read(handler: Handler): ReadHandler {
  const contents = codeOf(handler.code, handler.values);
  const placeOf = ({ file, node }: Syntax): string => `${file.path}:${node.start}`;
  const tests = comparisonsIn(contents, handler.values).map(({ at, word }) => `${placeOf(at)} ${word}`);
  return { ...handler, contents, key: [placeOf(handler.code), ...tests].join("\n") };
}

/** A handler with the losses that it has got. */
interface UsedHandler {
  readonly handler: ReadHandler;
  readonly losses: Loss[];
  /** Whether a caller may retry what the handler throws, as when a client translates errors for a retry loop. */
  hasOuterRetry: boolean;
}

const shown = ({ word, kind }: Comparison): string =>
  kind === "pattern" || kind === "class" ? word : `"${word}"`;

function warningOf(wanted: readonly Comparison[], losses: readonly Loss[]): string {
  const { file, node } = wanted[0]!.at;
  const listed = (texts: readonly string[]): string => [...new Set(texts)].slice(0, 3).join(" or ");
  const option = `onTimeout of ${listed(losses.map(({ service }) => `external("${service}", ...)`))}`;
  const finding = `The code in ${file.path.split(/[\\/]/).at(-1)}:${node.loc!.start.line} compares an error of ${listed(losses.map(({ method }) => `${method}(...)`))} with ${listed(wanted.map(shown))}.`;
  if (losses.every(({ form }) => form === "converted"))
    return `${finding} The error from onTimeout does not match, so no timeout has caused that retry. Check the option ${option}.`;
  return `${finding} bokisim's own timeout error does not match, so no timeout has reached that code. If the real client throws such an error, throw one in the option ${option}. Otherwise, onTimeout(error) { throw error; } omits this warning.`;
}

/**
 * Whether a loss that fails a handler's tests deserves a warning. If `onTimeout`, an SDK or an inner handler has replaced bokisim's error,
 * it does only if the handler is a retry.
 */
const isSuspicious = ({ form, site }: Loss, { mayRetry, isWrapped }: Handler): boolean =>
  mayRetry ? form !== "confirmed" : form === "own" && !isWrapped && !isCalledByLibrary(site);

const matcherOf =
  (comparisons: readonly Comparison[], texts: ErrorTexts): Matcher =>
  (test) => {
    const own = comparisons.filter(
      ({ at, fields, kind }) => at.node === test && (fields.length > 0 || kind === "class"),
    );
    return own.length === 0 ? undefined : own.some((each) => isSatisfied(each, texts));
  };

/** Returns a handler's tests for a lost reply that can lead to a request, and the losses of the services that never passed them. */
function unreachedIn(
  { handler, losses, hasOuterRetry }: UsedHandler,
  matched: ReadonlySet<string>,
): { readonly wanted: Comparison[]; readonly missed: Loss[] } {
  const code =
    handler.mayRetry || hasOuterRetry || mayRequest(handler.code, handler.values) ? handler.contents : [];
  const conditions = new Conditions(code, handler.values);
  const comparisons = comparisonsIn(code, handler.values).filter(({ at }) => !conditions.onlyReports(at));
  const sought = comparisons.filter(
    (each) => lostRepliesOf(each).length > 0 || (handler.mayRetry && acceptsSubclass(each, code)),
  );
  const places = sought.map(({ at }) => at);
  const isAlternative = (test: Syntax): boolean => canReplace(test, places);
  const isVeto = ({ at }: Comparison): boolean =>
    (!hasOuterRetry && conditions.onlyThrows(at)) || conditions.blocks(at, places);
  const useful = sought.filter((each) => !isVeto(each));
  // A wider test, such as `code.startsWith("E")`, can take a timeout along the same path.
  const accepting = [
    ...useful,
    ...comparisons.filter((each) => each.fields.length > 0 && isAlternative(each.at) && !isVeto(each)),
  ];
  const acceptsAll = testsForNoReply(code).some(isAlternative);
  const vetoes = sought.filter(isVeto);
  function hasPassed({ isRetried, texts }: Loss): boolean {
    const matches = matcherOf(comparisons, texts);
    if (vetoes.some((each) => isSatisfied(each, texts) && conditions.decides(each.at, matches)))
      return isRetried;
    return (
      isRetried ||
      acceptsAll ||
      accepting.some((each) => isSatisfied(each, texts)) ||
      useful.some(({ at }) => conditions.isOutweighed(at, matches))
    );
  }
  const passed = new Set(losses.filter(hasPassed).map(({ service }) => service));
  const hasRun = passed.size > 0 || sought.some(({ kind, word }) => kind === "class" && matched.has(word));
  const missed = losses.filter(
    (each) => !passed.has(each.service) && isSuspicious(each, handler) && (!hasRun || each.form === "own"),
  );
  const hasTimer = missed.every(({ hasDeadline }) => hasDeadline);
  // Most errors belong to one client. If the handler has got one, the other services can only cause a socket's error.
  const wanted = useful.filter(
    (each) =>
      (!hasRun || isOfSocket(each)) &&
      (each.kind === "pattern" || !missed.some(({ texts }) => isSatisfied(each, texts))) &&
      !isOfOwnDeadline(each, hasTimer),
  );
  return { wanted, missed };
}

export class UnreachedHandlers {
  /** The requests of the runs with at most one fault, by their faults. */
  private readonly requests = new Map<string, readonly IssuedRequest[]>();
  private readonly losses: Loss[] = [];
  private readonly test: Site;

  /** `test` is the stack trace of the call of `checkEveryFault`. */
  constructor(test: Site) {
    this.test = test;
  }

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

  /** Gives at most one warning about each service, and none about those in `warned`. `matched` names the classes that an error has matched. */
  warn(warned: Set<string>, matched: ReadonlySet<string>): void {
    const files = new SourceFiles();
    const found = new Map<string | undefined, ReadHandler[]>();
    const byHandler = new Map<string, UsedHandler>();
    for (const loss of this.losses) {
      const handlers = found.getOrInsertComputed(loss.site.stack, () =>
        handlersOf(loss.site, files, this.test).map(read),
      );
      for (const [index, handler] of handlers.entries()) {
        const used = byHandler.getOrInsert(handler.key, { handler, losses: [], hasOuterRetry: false });
        used.losses.push(loss);
        used.hasOuterRetry ||= handlers.slice(index + 1).some(({ mayRetry }) => mayRetry);
      }
    }
    for (const used of byHandler.values()) {
      const { wanted, missed } = unreachedIn(used, matched);
      const fresh = missed.filter(({ service }) => !warned.has(service));
      if (wanted.length === 0 || fresh.length === 0) continue;
      console.warn(warningOf(wanted, fresh));
      for (const { service } of fresh) warned.add(service);
    }
    for (const [service, losses] of Map.groupBy(this.losses, (each) => each.service)) {
      if (warned.has(service) || losses.some(({ form }) => form !== "own")) continue;
      // Another version of the SDK may accept bokisim's error.
      const warning = losses.some(({ isRetried }) => isRetried)
        ? undefined
        : losses.map((each) => sdkRetryWarning(each, files)).find(Boolean);
      if (warning !== undefined) console.warn(warning);
    }
  }
}
