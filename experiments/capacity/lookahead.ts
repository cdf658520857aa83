/**
 * Uses idle cores during a capacity search, in which each load depends on the outcome of the previous one.
 *
 * A probe that misses its target usually stops early, so one that is still running will probably pass. The
 * lookahead replays the search on that assumption, and starts the probes that the search would need next. The
 * search itself sees only real probes, so its result does not depend on what was started early.
 */

import { setImmediate } from "node:timers/promises";
import type { Probe, ProbeRequest, Prober, Subject } from "./probe.ts";

/** Each further probe rests on more assumptions, and needs the memory of another thread. */
const EARLY_PROBES_MAX = 4;
/** Lets the search request its next probe first, and a cache answer it. */
const DELAY_MILLIS = 30;
/** A replay has ended once it has requested no probe for this many turns of the event loop. */
const QUIET_TURNS = 3;

export interface LookaheadOptions {
  /** Executes a probe. With `isEarly`, the probe may well be cancelled. */
  readonly run: (
    subject: Subject,
    request: ProbeRequest,
    signal: AbortSignal,
    isEarly: boolean,
  ) => Promise<Probe>;
  /** Repeats the search from its start with other probes, and without side effects. */
  readonly replay: (probe: Prober, signal: AbortSignal) => Promise<unknown>;
  readonly idleCores: () => number;
}

export interface Lookahead {
  /** Returns a probe that the search needs. */
  readonly probe: Prober;
  /** Cancels the probes that the search did not need. */
  readonly close: () => void;
}

interface Started {
  readonly result: Promise<Probe>;
  readonly cancel: AbortController;
  /** True until the search requests the probe. */
  isEarly: boolean;
  isRunning: boolean;
  /** Undefined while the probe is running, or if it has thrown. */
  probe?: Probe;
}

type Wanted = readonly [Subject, ProbeRequest];

const keyOf = ({ variant, settings, warmupNanos }: Subject, request: ProbeRequest): string =>
  JSON.stringify([variant, settings, warmupNanos, request]);

export function createLookahead({ run, replay, idleCores }: LookaheadOptions): Lookahead {
  const started = new Map<string, Started>();
  /** By variant: the probe with the highest load that has passed. */
  const best = new Map<string, Probe>();
  let timer: NodeJS.Timeout | undefined;
  let isClosed = false;
  /** Counts the probes that have started or ended, each of which makes a replay in progress outdated. */
  let changes = 0;

  function start(subject: Subject, request: ProbeRequest, isEarly: boolean): Started {
    const cancel = new AbortController();
    const entry: Started = {
      result: run(subject, request, cancel.signal, isEarly),
      cancel,
      isEarly,
      isRunning: true,
    };
    started.set(keyOf(subject, request), entry);
    const succeed = (probe: Probe): void => {
      entry.probe = probe;
      if (probe.held && probe.factor > (best.get(subject.variant)?.factor ?? 0))
        best.set(subject.variant, probe);
    };
    // An error matters only if the search requests the probe.
    void entry.result
      .then(succeed, () => {})
      .then(() => {
        entry.isRunning = false;
        schedule();
      });
    schedule();
    return entry;
  }

  function schedule(): void {
    changes++;
    clearTimeout(timer);
    if (!isClosed) timer = setTimeout(() => void look(), DELAY_MILLIS);
  }

  const runningEarly = (): [string, Started][] =>
    [...started].filter(([, { isEarly, isRunning }]) => isEarly && isRunning);

  async function look(): Promise<void> {
    if (idleCores() <= 0 && runningEarly().length === 0) return;
    const changesBefore = changes;
    const { reached, next } = await predict();
    if (isClosed || changes !== changesBefore) return;
    for (const [key, { cancel }] of runningEarly()) {
      if (reached.has(key)) continue;
      started.delete(key);
      cancel.abort();
    }
    const room = Math.min(idleCores(), EARLY_PROBES_MAX - runningEarly().length);
    for (const [subject, request] of next.slice(0, Math.max(0, room))) start(subject, request, true);
  }

  /** Replays the search until each of its branches needs a probe that has not started. */
  async function predict(): Promise<{ readonly reached: Set<string>; readonly next: Wanted[] }> {
    const reached = new Set<string>();
    const next: Wanted[] = [];
    const end = new AbortController();
    const probe: Prober = async (subject, request) => {
      const key = keyOf(subject, request);
      const entry = started.get(key);
      if (entry === undefined && !reached.has(key)) next.push([subject, request]);
      reached.add(key);
      const passed = best.get(subject.variant);
      const assumed = entry?.isRunning && passed ? scaled(passed, request.factor) : undefined;
      return entry?.probe ?? assumed ?? new Promise(() => {});
    };
    // The real search will report any error that does not come from an assumption.
    replay(probe, end.signal).catch(() => {});
    for (let quietTurns = 0; quietTurns < QUIET_TURNS;) {
      const before = reached.size;
      await setImmediate();
      quietTurns = reached.size === before ? quietTurns + 1 : 0;
    }
    end.abort();
    return { reached, next };
  }

  return {
    probe(subject, request, signal) {
      signal.throwIfAborted();
      const entry = started.get(keyOf(subject, request)) ?? start(subject, request, false);
      entry.isEarly = false;
      const cancel = (): void => entry.cancel.abort(signal.reason);
      signal.addEventListener("abort", cancel);
      return entry.result.finally(() => signal.removeEventListener("abort", cancel));
    },
    close() {
      isClosed = true;
      clearTimeout(timer);
      for (const [, { cancel }] of runningEarly()) cancel.abort();
    },
  };
}

/** Returns the probe that is assumed at another load. */
function scaled(passed: Probe, factor: number): Probe {
  const ratio = factor / passed.factor;
  return {
    ...passed,
    factor,
    utilisation: Math.min(1, ratio * passed.utilisation),
    servedPerSecond: ratio * passed.servedPerSecond,
    summary: { ...passed.summary, perSecond: ratio * passed.summary.perSecond },
  };
}
