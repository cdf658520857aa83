/** Watches the operations of each async function in one run, to tell the loser of a library's race from a forgotten `await`. */

import type { Promised, Referee, Scope } from "../../../models/async/scope.ts";
import type { TracedCall } from "../../../models/system/operations/trace.ts";
import { positionsOfUser, type Site } from "../../../models/system/user-code/source-line.ts";
import type { RacePackages } from "./race-packages.ts";

/** An operation that was still running when its function returned. */
export interface Leftover {
  readonly method: string;
  readonly call: number;
  readonly operation: Started;
  /** The key of `RaceMemory.racers`. It has the method's name, because Effect's stack traces omit the callers of a helper. */
  readonly key: string;
  /** The function's other operations, except for those that led to this one. Those that started closest to it come first. */
  readonly rivals: readonly Started[];
}

/** A run in which a function never gets the results of some operations. It ends as soon as that function returns or has to wait. */
export interface Probe {
  readonly leftover: Leftover;
  /** The operations of the failed run whose results to withhold. */
  readonly planned: readonly Started[];
  /** The planned operations that have occurred again. */
  readonly withheld: Set<Started>;
  readonly packages?: RacePackages | undefined;
  hasReturned: boolean;
}

export interface RaceMemory {
  /** For each `Leftover.key` that has been examined, whether its operation takes part in a library's race. */
  readonly racers: Map<string, boolean>;
}

/** Each recorded operation keeps its stack trace alive. */
const OPERATIONS_MAX = 5_000;

/** Identifies an operation across runs. Its number would not, because a withheld result changes which operations start later. */
export class Started {
  /** The operation whose result the function had got last. */
  readonly cause: Started | undefined;
  /** For example, `.0.2` is the third operation that has started after the result of the function's first operation. */
  private readonly path: string;
  private readonly promised: Promised;
  private readonly tracedSite: Site;

  constructor(promised: Promised, tracedSite: Site, cause: Started | undefined, index: number) {
    this.promised = promised;
    this.tracedSite = tracedSite;
    this.cause = cause;
    this.path = `${cause?.path ?? ""}.${index}`;
  }

  /** The operation's name, and the user's lines that have started it. */
  get origin(): string {
    const { name, site } = this.promised;
    // Only the trace has the lines of an operation of the context.
    const positions = positionsOfUser(site.stack === undefined ? this.tracedSite : site);
    return [name, ...positions.map(({ file, line, column }) => `${file}:${line}:${column}`)].join(" ");
  }

  /** This operation and its causes, latest first. */
  get chain(): Started[] {
    const chain: Started[] = [];
    for (let each: Started | undefined = this; each !== undefined; each = each.cause) chain.push(each);
    return chain;
  }

  repeats(earlier: Started): boolean {
    return this.path === earlier.path && this.origin === earlier.origin;
  }
}

export class Referees {
  /** The first leftover that is not a known loser of a race. */
  leftover: Leftover | undefined;
  private readonly racers: RaceMemory["racers"];
  private readonly probe: Probe | undefined;

  constructor({ racers }: RaceMemory, probe: Probe | undefined) {
    this.racers = racers;
    this.probe = probe;
  }

  refereeOf(traced: TracedCall, scope: Scope): Referee {
    const { method, number: call } = traced;
    const isProbed = this.probe?.leftover.method === method && this.probe.leftover.call === call;
    const probe = isProbed ? this.probe : undefined;
    const started = new Map<Promised, Started>();
    const withheld = new Set<Promised>();
    let cause: Started | undefined;
    let index = 0;
    const endProbe = (): void => scope.fail(new Error("the probe has its result"));
    probe?.packages?.watch(scope);
    return {
      noteStart(promised) {
        if (started.size >= OPERATIONS_MAX) return;
        const operation = new Started(promised, traced.latestSite ?? {}, cause, index++);
        const planned = probe?.planned.find((each) => operation.repeats(each));
        started.set(promised, operation);
        if (planned === undefined) return;
        probe!.withheld.add(planned);
        withheld.add(promised);
      },
      delivers(promised) {
        if (withheld.has(promised)) return false;
        [cause, index] = [started.get(promised), 0];
        return true;
      },
      // A function that is still waiting when a timer fires counts as waiting. Without this end, an interval would keep the probe running.
      noteWakeUp: () => probe && endProbe(),
      excuses: (promised) => {
        if (probe !== undefined) {
          probe.hasReturned = true;
          endProbe();
          return true;
        }
        // Another execution's leftover must not end the probe early.
        if (this.probe !== undefined) return true;
        const operation = started.get(promised);
        if (operation === undefined) return false;
        const key = `${method} ${operation.origin}`;
        if (this.racers.get(key)) return true;
        const places = new Map(started.values().map((each, place) => [each, place]));
        const distanceOf = (each: Started): number => Math.abs(places.get(each)! - places.get(operation)!);
        const others = new Set(started.values()).difference(new Set(operation.chain));
        const rivals = [...others].sort((a, b) => distanceOf(a) - distanceOf(b));
        this.leftover ??= { method, call, operation, key, rivals };
        return false;
      },
    };
  }
}
