/**
 * Breadth-first traversal of a state space. States are numbered in the order in which they are found. Only
 * the queue holds whole states; for the others, a fingerprint and the number of the parent remain.
 *
 * Hot code, guarded by `npm run bench -- --only explore`.
 */

import type { Progress } from "./result.ts";
import type { Identity, Space } from "./space/space.ts";
import { LENGTH, type State } from "./space/state.ts";
import { NONE } from "./steps/parts.ts";
import { FingerprintTable } from "./tables/fingerprint-table.ts";

const CHUNK_BITS = 16;
const CHUNK = 1 << CHUNK_BITS;
/** The traversal polls after this much work. Executing a step counts as `STEP_WORK` states. */
const POLL_WORK = 4_096;
const STEP_WORK = 64;
/** State numbers are 32-bit integers. */
const STATES_MAX = 2 ** 31 - 2 ** 20;

/** `work` counts the states that were expanded and, with more weight, the steps that were executed. */
export type Poll = (progress: Progress, work: number) => string | undefined;

export class BreadthFirst {
  /** The number of the state in `Space.current`, and its distance from an initial state. */
  index: number = NONE;
  depth = 0;
  transitions = 0;
  /** The reason for which `poll` ended the traversal. */
  stoppedBy: string | undefined = undefined;
  private readonly space: Space;
  private readonly identity: Identity;
  private readonly poll: Poll;
  private readonly visited = new FingerprintTable();
  private readonly parents: Int32Array[] = [];
  private readonly queue = new StateQueue();
  /** The number of the first state of the next level. */
  private levelEnd = 0;
  private nextPoll = POLL_WORK;

  constructor(space: Space, identity: Identity, poll: Poll) {
    this.space = space;
    this.identity = identity;
    this.poll = poll;
    for (const { words } of space.transitions.initialStates()) {
      this.add(words);
      if (this.visited.size % POLL_WORK === 0) this.stoppedBy = poll(this.progress(), 0);
      if (this.stoppedBy !== undefined) break;
    }
    this.levelEnd = this.visited.size;
  }

  /** Loads the next state into `Space.current`. Returns false when none is left, or the traversal has to stop. */
  advance(): boolean {
    if (this.stoppedBy !== undefined || this.index + 1 === this.visited.size) return false;
    const work = this.index + STEP_WORK * this.space.moves.all.length;
    if (work >= this.nextPoll) {
      this.stoppedBy = this.visited.size > STATES_MAX ? "memory" : this.poll(this.progress(), work);
      // The steps that `poll` itself has executed do not count towards the next one.
      this.nextPoll = this.index + STEP_WORK * this.space.moves.all.length + POLL_WORK;
      if (this.stoppedBy !== undefined) return false;
    }
    if (++this.index === this.levelEnd) {
      this.depth++;
      this.levelEnd = this.visited.size;
    }
    this.queue.shift(this.space.current);
    return true;
  }

  /** Records the transition to `Transitions.next`, and returns the number of that state. */
  follow(): number {
    this.transitions++;
    return this.add(this.space.transitions.next.words);
  }

  /** Returns the number of a state, or -1 if it has not been found. */
  find(words: Int32Array): number {
    this.identity.fingerprint(words);
    return this.visited.find(this.identity.low, this.identity.high);
  }

  /** Returns the numbers of the states on a shortest path from an initial state. */
  pathTo(index: number): number[] {
    const path: number[] = [];
    for (let at = index; at !== NONE; at = this.parents[at >>> CHUNK_BITS]![at & (CHUNK - 1)]!) path.push(at);
    return path.reverse();
  }

  progress(): Progress {
    const states = this.visited.size;
    const depth = this.index + 1 === this.levelEnd ? this.depth : Math.max(0, this.depth - 1);
    return { states, transitions: this.transitions, queued: states - this.index - 1, depth };
  }

  private add(words: Int32Array): number {
    const { identity, visited, parents } = this;
    identity.fingerprint(words);
    const { size } = visited;
    const index = visited.add(identity.low, identity.high);
    if (index === size) {
      if ((index & (CHUNK - 1)) === 0) parents.push(new Int32Array(CHUNK));
      parents[index >>> CHUNK_BITS]![index & (CHUNK - 1)] = this.index;
      this.queue.push(words);
    }
    return index;
  }
}

/** A FIFO queue of states in chunks that are reused. A length of 0 marks the end of a chunk. */
class StateQueue {
  private readonly chunks: Int32Array[] = [new Int32Array(CHUNK)];
  private spare: Int32Array | undefined = undefined;
  private head = 0;
  private tail = 0;

  push(words: Int32Array): void {
    const length = words[LENGTH]!;
    let chunk = this.chunks[this.chunks.length - 1]!;
    if (this.tail + length >= chunk.length) {
      chunk[this.tail] = 0;
      chunk = length < CHUNK && this.spare !== undefined ? this.spare : new Int32Array(CHUNK + length);
      this.spare = undefined;
      this.chunks.push(chunk);
      this.tail = 0;
    }
    const { tail } = this;
    for (let i = 0; i < length; i++) chunk[tail + i] = words[i]!;
    this.tail = tail + length;
  }

  shift(into: State): void {
    if (this.chunks[0]![this.head] === 0) {
      this.spare = this.chunks.shift();
      this.head = 0;
    }
    into.load(this.chunks[0]!, this.head);
    this.head += into.words[LENGTH]!;
  }
}
