/** Tarjan's algorithm for strongly connected components, without recursion. */

/**
 * Returns the number of each node's component, for the nodes that are reachable from `roots`. Two nodes have
 * the same number if each can reach the other.
 */
export function componentsOf(
  roots: Iterable<number>,
  successorsOf: (node: number) => readonly number[],
): Map<number, number> {
  const components = new Map<number, number>();
  /** The visiting order of the nodes on `open`. */
  const orders = new Map<number, number>();
  const open: number[] = [];
  const frames: { readonly node: number; readonly next: readonly number[]; at: number; lowest: number }[] =
    [];
  const enter = (node: number): void => {
    orders.set(node, open.length);
    frames.push({ node, next: successorsOf(node), at: 0, lowest: open.length });
    open.push(node);
  };
  for (const root of roots) {
    if (!components.has(root)) enter(root);
    for (let frame = frames.at(-1); frame !== undefined; frame = frames.at(-1)) {
      if (frame.at < frame.next.length) {
        const next = frame.next[frame.at++]!;
        if (orders.has(next)) frame.lowest = Math.min(frame.lowest, orders.get(next)!);
        else if (!components.has(next)) enter(next);
        continue;
      }
      frames.pop();
      if (frame.lowest < orders.get(frame.node)!) {
        frames.at(-1)!.lowest = Math.min(frames.at(-1)!.lowest, frame.lowest);
        continue;
      }
      for (const member of open.splice(frame.lowest)) {
        orders.delete(member);
        components.set(member, frame.node);
      }
    }
  }
  return components;
}
