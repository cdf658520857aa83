/**
 * The hybrid histogram policy (Shahrad et al., "Serverless in the Wild", ATC 2020). It learns how long a
 * function stays idle, unloads the function when its last call ends, and pre-warms one instance shortly
 * before the next call is due. The median of recent idle times replaces the paper's ARIMA forecast.
 */

import { type Nanos, toNanos } from "../../../sim/units.ts";
import type { HistogramSpec } from "../spec.ts";
import type { Decision, Demand } from "./decision.ts";
import { keepAlive } from "./keep-alive.ts";

/** When the function is loaded, counted from the end of its last call. */
interface Window {
  readonly preWarmNanos: Nanos;
  readonly expireNanos: Nanos;
}

export interface HistogramState {
  readonly bins: number[];
  inRange: number;
  outOfRange: number;
  /** The sum of the squared bin counts, which gives their variance without a scan. */
  squares: number;
  /** The latest idle times, oldest first. */
  readonly recentNanos: Nanos[];
  busy: boolean;
  /** Undefined until the first call has ended. */
  idleSinceNanos: Nanos | undefined;
  window: Window;
}

/** The number of idle times that the forecast uses. */
const RECENT = 9;

export function createHistogram({ binNanos, rangeNanos }: HistogramSpec): HistogramState {
  return {
    bins: new Array<number>(Math.ceil(rangeNanos / binNanos)).fill(0),
    inRange: 0,
    outOfRange: 0,
    squares: 0,
    recentNanos: [],
    busy: false,
    idleSinceNanos: undefined,
    window: { preWarmNanos: 0, expireNanos: rangeNanos },
  };
}

export function decideByHistogram(
  state: HistogramState,
  spec: HistogramSpec,
  { nowNanos, calls }: Demand,
): Decision {
  if (calls > 0 && !state.busy && state.idleSinceNanos !== undefined) {
    record(state, spec, Math.max(0, nowNanos - state.idleSinceNanos));
  } else if (calls === 0 && state.busy) {
    state.idleSinceNanos = nowNanos;
    state.window = windowOf(state, spec);
  }
  state.busy = calls > 0;

  const { preWarmNanos, expireNanos } = state.window;
  if (state.busy || state.idleSinceNanos === undefined || preWarmNanos === 0) return keepAlive(expireNanos);
  const loadAtNanos = state.idleSinceNanos + preWarmNanos;
  const unloadAtNanos = state.idleSinceNanos + expireNanos;
  if (nowNanos < loadAtNanos) return { wanted: 0, keepIdleNanos: 0, reviewAtNanos: loadAtNanos };
  if (nowNanos < unloadAtNanos) return { wanted: 1, keepIdleNanos: 0, reviewAtNanos: unloadAtNanos };
  return keepAlive(0);
}

function record(state: HistogramState, spec: HistogramSpec, idleNanos: Nanos): void {
  state.recentNanos.push(idleNanos);
  if (state.recentNanos.length > RECENT) state.recentNanos.shift();
  if (idleNanos >= spec.rangeNanos) {
    state.outOfRange++;
    return;
  }
  const bin = Math.floor(idleNanos / spec.binNanos);
  state.squares += 2 * state.bins[bin]! + 1;
  state.bins[bin]!++;
  state.inRange++;
}

function windowOf(state: HistogramState, spec: HistogramSpec): Window {
  const { bins, inRange, outOfRange, squares, recentNanos } = state;
  if (outOfRange > 0 && outOfRange >= spec.outOfRange * (inRange + outOfRange)) {
    const forecastNanos = recentNanos.toSorted((a, b) => a - b)[recentNanos.length >> 1]!;
    return widened(forecastNanos, forecastNanos, spec.forecastMargin);
  }
  // The square of the coefficient of variation of the bin counts, including the empty bins.
  const variationSquared = (squares * bins.length) / inRange ** 2 - 1;
  if (inRange < spec.minSamples || variationSquared < spec.minVariation ** 2) {
    return { preWarmNanos: 0, expireNanos: spec.rangeNanos };
  }
  const headNanos = binAt(state, spec.head) * spec.binNanos;
  const tailNanos = (binAt(state, spec.tail) + 1) * spec.binNanos;
  return widened(headNanos, tailNanos, spec.margin);
}

function widened(headNanos: Nanos, tailNanos: Nanos, margin: number): Window {
  return { preWarmNanos: toNanos(headNanos * (1 - margin)), expireNanos: toNanos(tailNanos * (1 + margin)) };
}

/** Returns the bin that contains a quantile of the idle times within the range. */
function binAt({ bins, inRange }: HistogramState, quantile: number): number {
  let remaining = Math.max(1, quantile * inRange);
  let bin = 0;
  while (remaining > bins[bin]!) remaining -= bins[bin++]!;
  return bin;
}
