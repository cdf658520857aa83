/**
 * The unsettled states and those of their transitions that could lie on a cycle. Few of them do, so they are
 * collected as packed integers, and only those from which a cycle can be reached become objects.
 */

import type { Violation } from "../model.ts";
import type { Edge } from "../path.ts";

export interface CycleNode {
  readonly unsettled: readonly Violation[];
  readonly enabled: readonly number[];
  readonly edges: readonly Required<Edge>[];
}

/** A record is its state's number, its conditions, the two counts, the enabled inputs and the edges. */
const [STATE, UNSETTLED, ENABLED_COUNT, EDGE_COUNT, HEADER] = [0, 1, 2, 3, 4];
const CHUNK = 1 << 16;
/** Pruning only saves memory, so it need not finish. */
const SWEEPS_MAX = 20;

export class CycleGraph {
  private readonly chunks: { readonly words: Int32Array; length: number }[] = [];
  private readonly conditionIds = new Map<string, number>();
  private readonly conditions: (readonly Violation[])[] = [];
  /** By state number: 1 while a cycle may be reachable. */
  private isLive = new Uint8Array(0);

  add(state: number, { unsettled, enabled, edges }: CycleNode): void {
    const record = [state, this.conditionId(unsettled), enabled.length, edges.length, ...enabled];
    for (const { target, input } of edges) record.push(target, input);
    let chunk = this.chunks.at(-1);
    if (chunk === undefined || chunk.length + record.length > chunk.words.length) {
      chunk = { words: new Int32Array(CHUNK + record.length), length: 0 };
      this.chunks.push(chunk);
    }
    chunk.words.set(record, chunk.length);
    chunk.length += record.length;
  }

  /** Drops the states whose transitions all lead out of the graph. Returns how many remain. */
  prune(states: number): number {
    const isLive = new Uint8Array(states);
    this.isLive = isLive;
    let live = 0;
    this.backwards((words, at) => {
      isLive[words[at + STATE]!] = 1;
      live++;
    });
    for (let sweep = 0, before = Infinity; live < before && sweep < SWEEPS_MAX; sweep++) {
      before = live;
      // Most transitions lead to later states, so one backward sweep does most of the work.
      this.backwards((words, at) => {
        if (isLive[words[at + STATE]!] === 0 || this.liveEdges(words, at).length > 0) return;
        isLive[words[at + STATE]!] = 0;
        live--;
      });
    }
    return live;
  }

  /** Returns the states that `prune` has left, in ascending order. */
  nodes(): Map<number, CycleNode> {
    const nodes: [number, CycleNode][] = [];
    this.backwards((words, at) => {
      if (this.isLive[words[at + STATE]!] === 0) return;
      const enabled = [...words.subarray(at + HEADER, at + HEADER + words[at + ENABLED_COUNT]!)];
      const unsettled = this.conditions[words[at + UNSETTLED]!]!;
      nodes.push([words[at + STATE]!, { unsettled, enabled, edges: this.liveEdges(words, at) }]);
    });
    return new Map(nodes.reverse());
  }

  private liveEdges(words: Int32Array, at: number): Required<Edge>[] {
    const edges: Required<Edge>[] = [];
    const first = at + HEADER + words[at + ENABLED_COUNT]!;
    for (let i = first; i < first + 2 * words[at + EDGE_COUNT]!; i += 2)
      if (this.isLive[words[i]!] === 1) edges.push({ target: words[i]!, input: words[i + 1]! });
    return edges;
  }

  private backwards(visit: (words: Int32Array, at: number) => void): void {
    for (const { words, length } of this.chunks.toReversed()) {
      const starts: number[] = [];
      for (let at = 0; at < length; at += HEADER + words[at + ENABLED_COUNT]! + 2 * words[at + EDGE_COUNT]!)
        starts.push(at);
      for (const at of starts.reverse()) visit(words, at);
    }
  }

  private conditionId(unsettled: readonly Violation[]): number {
    const key = unsettled.map(({ invariant, message }) => `${invariant}\n${message}`).join("\n");
    if (!this.conditionIds.has(key)) this.conditionIds.set(key, this.conditions.push(unsettled) - 1);
    return this.conditionIds.get(key)!;
  }
}
