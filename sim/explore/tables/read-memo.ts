/**
 * Memoizes a deterministic computation by the variables that it actually reads. The memo is a decision tree:
 * each node names the variable that the computation reads next, and has a child for each value.
 *
 * Hot code, guarded by `npm run bench -- --only explore`.
 */

import { PairTable } from "./pair-table.ts";

/** The memo starts again at this many nodes, so that its size does not grow with the number of states. */
const NODES_MAX = 250_000;
const LEAF = -(2 ** 30);

type Read = (variable: number) => number;

export class ReadMemo<Result> {
  /** By node, of which 0 is the root. */
  private variables: number[] = [LEAF];
  private results: (Result | undefined)[] = [undefined];
  /** From a node and the value of its variable to the child. */
  private children = new PairTable();
  private readonly lookUp: Read;
  private readonly compute: (read: Read) => Result;

  /** `compute` must read every variable through `read`, and must not return undefined. */
  constructor(lookUp: Read, compute: (read: Read) => Result) {
    this.lookUp = lookUp;
    this.compute = compute;
  }

  /** Returns the result for the current values of the variables. */
  get(): Result {
    const { variables, children } = this;
    let node = 0;
    while (variables[node] !== LEAF) {
      node = children.get(node, this.lookUp(variables[node]!));
      if (node < 0) return this.learn();
    }
    return this.results[node] ?? this.learn();
  }

  private learn(): Result {
    const reads = new Map<number, number>();
    const result = this.compute((variable) => {
      const value = this.lookUp(variable);
      reads.set(variable, value);
      return value;
    });
    if (this.variables.length > NODES_MAX) {
      this.variables = [LEAF];
      this.results = [undefined];
      this.children = new PairTable();
    }
    let node = 0;
    for (const [variable, value] of reads) {
      this.variables[node] = variable;
      if (this.children.get(node, value) < 0) {
        this.children.set(node, value, this.variables.length);
        this.variables.push(LEAF);
        this.results.push(undefined);
      }
      node = this.children.get(node, value);
    }
    this.results[node] = result;
    return result;
  }
}
