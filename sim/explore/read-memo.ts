/**
 * Memoizes a deterministic computation by the variables that it actually reads. The memo is a decision tree:
 * each node names the variable that the computation reads next, and has a child for each value.
 *
 * Hot code, guarded by `npm run bench -- --only explore`.
 */

/** The memo starts again at this many nodes, so that its size does not grow with the number of states. */
const NODES_MAX = 200_000;
const LEAF = -(2 ** 30);

interface Node<Result> {
  variable: number;
  children: Map<number, Node<Result>> | undefined;
  result: Result | undefined;
}

export class ReadMemo<Result> {
  private root: Node<Result> = emptyNode();
  private nodes = 0;
  private readonly lookUp: (variable: number) => number;
  private readonly compute: (read: (variable: number) => number) => Result;

  /** `compute` must read every variable through `read`, and must not return undefined. */
  constructor(lookUp: (variable: number) => number, compute: (read: (variable: number) => number) => Result) {
    this.lookUp = lookUp;
    this.compute = compute;
  }

  /** Returns the result for the current values of the variables. */
  get(): Result {
    let node: Node<Result> | undefined = this.root;
    while (node !== undefined && node.variable !== LEAF)
      node = node.children!.get(this.lookUp(node.variable));
    return node?.result ?? this.learn();
  }

  private learn(): Result {
    const reads = new Map<number, number>();
    const result = this.compute((variable) => {
      const value = this.lookUp(variable);
      reads.set(variable, value);
      return value;
    });
    if (this.nodes > NODES_MAX) {
      this.root = emptyNode();
      this.nodes = 0;
    }
    let node = this.root;
    for (const [variable, value] of reads) {
      node.variable = variable;
      node.children ??= new Map();
      if (!node.children.has(value)) {
        node.children.set(value, emptyNode());
        this.nodes++;
      }
      node = node.children.get(value)!;
    }
    node.result = result;
    return result;
  }
}

const emptyNode = <Result>(): Node<Result> => ({ variable: LEAF, children: undefined, result: undefined });
