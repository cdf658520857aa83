/**
 * Searches for a causal path from a step back to an earlier one (sim/trace/critical-path.ts). The search
 * follows direct causes and, where a process batches operations, the dependencies that the model declares.
 */

import type { Address, TimerName } from "../machine.ts";
import type { Nanos } from "../units.ts";
import type { InputId, InputKind } from "./records.ts";
import type { Tracer } from "./tracer.ts";

/**
 * Declares which earlier inputs of its process a step may consume, as a batching timer consumes the requests
 * of its batch.
 */
export interface CausalDependency {
  /** The message kinds and timer names that the step may consume. */
  readonly of: ReadonlySet<TimerName>;
  /**
   * The dependency applies only if the path continues with a message of one of these kinds. Default: any
   * message.
   */
  readonly sends?: ReadonlySet<TimerName>;
  /**
   * Message kinds that are replies. If the path continues with one, it leads back to the receiver's request:
   * directly if the request's kind is in `of`, and otherwise through the steps that the request caused.
   */
  readonly answers?: ReadonlySet<TimerName>;
}

/** Returns the dependency of a step with this input, or undefined if the step consumes only its own input. */
export type CausalDependencyOf = (
  process: Address,
  kind: InputKind,
  name: TimerName,
) => CausalDependency | undefined;

/**
 * A step on the path. `joined` means that it consumed the input of the next hop, which is an earlier step of
 * the same process.
 */
export interface Hop {
  readonly id: InputId;
  readonly joined: boolean;
}

/** A section of the path. The path continues backwards at `to`. */
interface Section {
  readonly hops: readonly Hop[];
  readonly to: InputId;
}

/** Marks an input that is known not to lead to the target. */
const NOWHERE: Section = { hops: [], to: 0 };

/** The search is abandoned after visiting this many inputs. */
const LOOKS_MAX = 200_000;
/** The maximum depth of nested searches. */
const DEPTH_MAX = 500;
const ADDRESSES = 2 ** 24;

/** The state that nested searches share. */
interface Shared {
  looks: number;
  depth: number;
  /** Memoises the path from each reply back to its request. It is keyed like `Search.known`. */
  readonly answers: Map<number, readonly Hop[] | undefined>;
}

/**
 * Returns the path from the step `from` back to `target`, latest step first and without the target, or
 * undefined if there is none. The target did not run before `sinceNanos`. `successor` is the input that
 * follows `from` on the path, or 0.
 */
export function findPathBack(
  tracer: Tracer,
  dependencyOf: CausalDependencyOf,
  from: InputId,
  successor: InputId,
  target: InputId,
  sinceNanos: Nanos,
): readonly Hop[] | undefined {
  for (const loose of [false, true]) {
    const shared: Shared = { looks: 0, depth: 0, answers: new Map() };
    const search = new Search(tracer, dependencyOf, target, sinceNanos, loose, shared);
    const hops = search.way(from, successor);
    if (hops !== undefined) return hops;
  }
  return undefined;
}

class Search {
  private readonly tracer: Tracer;
  private readonly dependencyOf: CausalDependencyOf;
  private readonly target: InputId;
  private readonly sinceNanos: Nanos;
  /**
   * Relaxes the matching rules, for a second attempt: see `fit`, `latest`, `answered` and `consumesLoosely`.
   */
  private readonly loose: boolean;
  private readonly shared: Shared;
  /**
   * Memoises each visited pair of an input and its successor: the section that leads towards the target, or
   * `NOWHERE`.
   */
  private readonly known = new Map<number, Section>();

  constructor(
    tracer: Tracer,
    dependencyOf: CausalDependencyOf,
    target: InputId,
    sinceNanos: Nanos,
    loose: boolean,
    shared: Shared,
  ) {
    this.tracer = tracer;
    this.dependencyOf = dependencyOf;
    this.target = target;
    this.sinceNanos = sinceNanos;
    this.loose = loose;
    this.shared = shared;
  }

  way(from: InputId, successor: InputId): Hop[] | undefined {
    if (!this.leads(from, successor, true)) return undefined;
    const way: Hop[] = [];
    let [id, last] = [from, successor];
    while (id !== this.target) {
      const link = this.known.get(this.keyOf(id, last));
      // A search that hit its limit may have overwritten part of a path that it had found.
      if (link === undefined || link === NOWHERE) return undefined;
      way.push(...link.hops);
      last = this.lastOf(link.hops, last);
      id = link.to;
    }
    return way;
  }

  /**
   * Whether this is a later expiry of the target's timer. Each expiry sets the next, but starts unrelated
   * work.
   */
  private beginsAnother(id: InputId): boolean {
    const { tracer, target } = this;
    return (
      tracer.kindOf(target) === "timer" &&
      tracer.kindOf(id) === "timer" &&
      tracer.processOf(id) === tracer.processOf(target) &&
      tracer.nameOf(id) === tracer.nameOf(target)
    );
  }

  /**
   * Returns the memoisation key. It includes the successor's process, because one step can lie on several
   * paths.
   */
  private keyOf(id: InputId, successor: InputId): number {
    return id * ADDRESSES + (successor === 0 ? 0 : 1 + this.tracer.processOf(successor));
  }

  /**
   * Whether an input leads back to the target. `main` means that the path has not passed through a batching
   * timer yet.
   */
  private leads(first: InputId, firstSuccessor: InputId, main: boolean): boolean {
    const { tracer, target, shared } = this;
    const passed: InputId[] = [];
    let successor = firstSuccessor;
    let id = first;
    let found = false;
    for (;;) {
      if (id === target) {
        found = true;
        break;
      }
      if (!tracer.has(id) || tracer.stepNanosOf(id) < this.sinceNanos || shared.looks++ > LOOKS_MAX) break;
      if (this.beginsAnother(id)) break;
      const key = this.keyOf(id, successor);
      const link = this.known.get(key) ?? this.viaDependency(id, successor, main);
      if (link !== undefined) {
        this.known.set(key, link);
        found = link !== NOWHERE;
        break;
      }
      passed.push(id);
      successor = this.successorAtCause(id, successor);
      id = tracer.causeOf(id);
    }
    let end = passed.length;
    if (!found && this.loose && main) {
      end = passed.findIndex((each) => this.consumesLoosely(each));
      found = end >= 0;
    }
    successor = firstSuccessor;
    for (const [i, each] of passed.entries()) {
      let link: Section = { hops: [{ id: each, joined: false }], to: tracer.causeOf(each) };
      if (!found || i > end) link = NOWHERE;
      else if (i === end)
        link = { hops: [{ id: each, joined: true }], to: this.latest(each, 0, this.rulesOf(each)!.of, true) };
      this.known.set(this.keyOf(each, successor), link);
      successor = this.successorAtCause(each, successor);
    }
    return found;
  }

  /** Returns the successor that applies at the earliest end of a section. */
  private lastOf(hops: readonly Hop[], successor: InputId): InputId {
    return hops.reduce((last, { id, joined }) => (joined ? id : this.successorAtCause(id, last)), successor);
  }

  /** Returns the successor that applies at the cause of an input. A hand-off is transparent. */
  private successorAtCause(id: InputId, successor: InputId): InputId {
    return this.tracer.kindOf(id) === "handOff" ? successor : id;
  }

  /**
   * Whether a step that another operation caused nevertheless consumed an input of this one, which the strict
   * rules miss.
   */
  private consumesLoosely(id: InputId): boolean {
    const dependency = this.rulesOf(id);
    return dependency !== undefined && this.latest(id, 0, dependency.of, true) !== 0;
  }

  /**
   * Returns the section by which a step depends on an earlier input, or undefined if the path follows its
   * direct cause.
   */
  private viaDependency(id: InputId, successor: InputId, main: boolean): Section | undefined {
    const dependency = this.rulesOf(id);
    if (dependency === undefined || this.shared.depth >= DEPTH_MAX) return undefined;
    const { of, sends, answers } = dependency;
    const next = successor === 0 ? undefined : this.tracer.nameOf(successor);
    this.shared.depth++;
    try {
      if (next !== undefined && answers?.has(next) === true) return this.answered(id, successor, of, main);
      const goesOn = sends === undefined ? answers === undefined : next !== undefined && sends.has(next);
      const to = goesOn ? this.latest(id, successor, of, main) : 0;
      return to === 0 ? undefined : { hops: [{ id, joined: true }], to };
    } finally {
      this.shared.depth--;
    }
  }

  private rulesOf(id: InputId): CausalDependency | undefined {
    const { tracer } = this;
    return this.dependencyOf(tracer.processOf(id), tracer.kindOf(id), tracer.nameOf(id));
  }

  /**
   * Returns the process's latest earlier step that handled one of the kinds `of` and leads to the target, or
   * 0.
   */
  private latest(id: InputId, successor: InputId, of: ReadonlySet<TimerName>, main: boolean): InputId {
    const { tracer } = this;
    const name = tracer.nameOf(id);
    const gathers = isTimer(tracer.kindOf(id));
    // Off the main path, a batching timer consumes only the inputs since its previous expiry.
    const sinceLast = gathers && !main && !this.loose;
    for (const step of this.stepsBefore(id)) {
      const its = tracer.nameOf(step);
      if (of.has(its) && this.fit(step, successor, main) && this.leads(step, id, main && !gathers)) {
        return this.firstAlike(step, id, main && !gathers);
      }
      if (sinceLast && its === name) return 0;
    }
    return 0;
  }

  /** Skips retransmissions: returns the first message with the same kind and key that leads to the target. */
  private firstAlike(latest: InputId, id: InputId, main: boolean): InputId {
    const { tracer } = this;
    const key = tracer.keyOf(latest);
    if (Number.isNaN(key)) return latest;
    let first = latest;
    for (const step of this.stepsBefore(latest)) {
      const alike = tracer.keyOf(step) === key && tracer.nameOf(step) === tracer.nameOf(latest);
      if (alike && this.leads(step, id, main)) first = step;
    }
    return first;
  }

  /** Returns the section from a reply back to its request, if that request leads to the target. */
  private answered(
    id: InputId,
    answer: InputId,
    of: ReadonlySet<TimerName>,
    main: boolean,
  ): Section | undefined {
    const { tracer } = this;
    const asked = this.asked(id, answer, main);
    // The request predates this operation.
    if (asked === 0) return this.loose ? undefined : NOWHERE;
    if (of.has(tracer.nameOf(asked))) {
      return this.leads(asked, id, main) ? { hops: [{ id, joined: true }], to: asked } : NOWHERE;
    }
    const hops = this.pathToRequest(id, answer, asked);
    if (hops === undefined) return this.loose ? undefined : NOWHERE;
    return this.leads(asked, this.lastOf(hops, answer), main) ? { hops, to: asked } : NOWHERE;
  }

  /**
   * Returns the path from a reply back to its request. It does not depend on the target, so searches share
   * it.
   */
  private pathToRequest(id: InputId, answer: InputId, asked: InputId): readonly Hop[] | undefined {
    const { tracer, dependencyOf, loose, shared } = this;
    const key = this.keyOf(id, answer);
    const known = shared.answers.get(key);
    if (known !== undefined || shared.answers.has(key)) return known;
    const sinceNanos = tracer.stepNanosOf(asked);
    const within = new Search(tracer, dependencyOf, asked, sinceNanos, loose, shared);
    const hops = within.way(tracer.causeOf(id), this.successorAtCause(id, answer));
    const found = hops && [{ id, joined: false }, ...hops];
    shared.answers.set(key, found);
    return found;
  }

  private asked(id: InputId, answer: InputId, main: boolean): InputId {
    const by = this.tracer.processOf(answer);
    for (const step of this.stepsBefore(id)) {
      if (this.tracer.fromOf(step) === by && this.fit(step, answer, main)) return step;
    }
    return 0;
  }

  /**
   * Whether a step's input can be the origin of a later message. Keys of the same sign must be equal. Keys of
   * opposite signs are unrelated, which is accepted on the main path and in a loose search.
   */
  private fit(step: InputId, goesOnAs: InputId, main: boolean): boolean {
    if (goesOnAs === 0) return true;
    const [one, other] = [this.tracer.keyOf(step), this.tracer.keyOf(goesOnAs)];
    if (Number.isNaN(one) || Number.isNaN(other)) return true;
    return one < 0 === other < 0 ? one === other : main || this.loose;
  }

  /** Yields the earlier steps of a step's process, latest first, back to the target. */
  private *stepsBefore(id: InputId): Generator<InputId> {
    const { tracer, target, sinceNanos } = this;
    for (let step = tracer.stepBefore(id); tracer.has(step); step = tracer.stepBefore(step)) {
      if (step !== target && tracer.stepNanosOf(step) < sinceNanos) return;
      yield step;
    }
  }
}

/** Timers and syncs consume whatever has arrived by the time they fire. */
function isTimer(kind: InputKind): boolean {
  return kind === "timer" || kind === "sync";
}
