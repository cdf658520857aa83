/**
 * A fake `Effects` for testing one role. It records the messages, timers and counters of each step. Random
 * choices come from a script, and the test sets the time, so a test can call `receive` and `timeout` directly
 * and inspect the result.
 */

import type { BokiMessage } from "../../../models/boki/protocol/messages.ts";
import type {
  Address,
  Effects,
  Observed,
  OperationId,
  Outcome,
  Programs,
  TimerName,
} from "../../../sim/machine.ts";
import type { Distribution } from "../../../sim/random/distribution.ts";
import type { Nanos } from "../../../sim/units.ts";

interface Sent {
  readonly to: Address;
  readonly message: BokiMessage;
}

/** A timer's latest setting: either a delay, or the interval and phase of a periodic tick. */
export type SetTimer =
  { readonly afterNanos: Nanos } | { readonly periodNanos: Nanos; readonly phaseNanos: Nanos };

interface Operation {
  readonly name: string;
  readonly input: unknown;
  ended?: { readonly outcome: Outcome; readonly output: unknown };
}

export interface FakeEffects extends Effects<BokiMessage> {
  now: Nanos;
  /** The messages sent since the list was last taken, in order. */
  readonly sent: Sent[];
  readonly timers: Map<TimerName, SetTimer>;
  readonly counters: Map<string, number>;
  /** The reported work, by kind. */
  readonly worked: Map<string, number>;
  readonly disk: Map<string, Map<number, unknown>>;
  /** Makes every disk write fail. */
  diskFull: boolean;
  readonly operations: Operation[];
  readonly observed: Observed[];
  /** The values that `choose` returns next. It returns 0 once the list is empty. */
  readonly choices: number[];
}

export function fakeEffects({
  now = 0,
  self = 0,
  choices = [],
  programs,
}: {
  now?: Nanos;
  self?: Address;
  choices?: number[];
  programs?: Programs;
} = {}): FakeEffects {
  const sent: Sent[] = [];
  const timers = new Map<TimerName, SetTimer>();
  const counters = new Map<string, number>();
  const worked = new Map<string, number>();
  const disk = new Map<string, Map<number, unknown>>();
  const operations: Operation[] = [];
  const observed: Observed[] = [];
  const effects: FakeEffects = {
    now,
    spentNanos: 0,
    self,
    thread: 0,
    sent,
    timers,
    counters,
    worked,
    disk,
    diskFull: false,
    operations,
    observed,
    choices,
    send: (to, message) => void sent.push({ to, message }),
    watch() {},
    crash() {},
    setParallelism() {},
    setTimer: (timer, afterNanos) => void timers.set(timer, { afterNanos }),
    setTimerAtTick: (timer, periodNanos, phaseNanos) => void timers.set(timer, { periodNanos, phaseNanos }),
    cancelTimer: (timer) => void timers.delete(timer),
    put(table, key, value) {
      if (effects.diskFull) return false;
      const rows = disk.get(table) ?? new Map<number, unknown>();
      disk.set(table, rows.set(key, value));
      return true;
    },
    get: (table, key) => disk.get(table)?.get(key),
    sync: (timer) => void timers.set(timer, { afterNanos: 0 }),
    work: (kind, amount) => void worked.set(kind, (worked.get(kind) ?? 0) + amount),
    choose(options) {
      const choice = choices.shift() ?? 0;
      if (choice >= options) throw new RangeError(`the script chooses ${choice} of ${options}`);
      return choice;
    },
    sample: (distribution?: Distribution) => (distribution?.kind === "constant" ? distribution.value : 0),
    begin(name, input): OperationId {
      operations.push({ name, input });
      return operations.length - 1;
    },
    complete(operation, outcome, output) {
      const begun = operations[operation]!;
      if (begun.ended !== undefined) throw new Error(`operation ${operation} is completed twice`);
      begun.ended = { outcome, output };
    },
    count: (counter, amount = 1) => void counters.set(counter, (counters.get(counter) ?? 0) + amount),
    observe: (observation) => void observed.push(observation),
    // Programs are rebuilt from their results at every step, as in checked mode.
    programs: { known: programs, get: () => undefined, set: () => {}, delete: () => {} },
  };
  return effects;
}

/** Returns and clears the sent messages. */
export function takeSent(out: FakeEffects): Sent[] {
  return out.sent.splice(0);
}

/** Returns the sent messages of one kind, and clears all sent messages. */
export function takeKind<Kind extends BokiMessage["kind"]>(
  out: FakeEffects,
  kind: Kind,
): { to: Address; message: Extract<BokiMessage, { kind: Kind }> }[] {
  return takeSent(out).filter(
    (each): each is { to: Address; message: Extract<BokiMessage, { kind: Kind }> } =>
      each.message.kind === kind,
  );
}
