/**
 * A shrinking pass. It yields candidates, and each `yield` returns whether the candidate was accepted. The
 * pass continues from the last accepted case.
 */

export type Pass<Subject> = (subject: Subject) => Generator<Subject, void, boolean>;

/** Removes chunks of a list, halving the chunk size down to single items. */
export function* shorter<Subject, T>(
  subject: Subject,
  list: (of: Subject) => readonly T[],
  withList: (of: Subject, items: readonly T[]) => Subject | undefined,
): Generator<Subject, void, boolean> {
  let best = subject;
  for (let size = list(best).length; size >= 1; size = Math.floor(size / 2)) {
    for (let start = 0; start < list(best).length;) {
      const items = list(best);
      const candidate = withList(best, [...items.slice(0, start), ...items.slice(start + size)]);
      if (candidate !== undefined && (yield candidate)) best = candidate;
      else start += size;
    }
  }
}

/** Tries each change in order, on top of the changes accepted so far. */
export function* oneByOne<Subject>(
  subject: Subject,
  changes: readonly ((of: Subject) => Subject | undefined)[],
): Generator<Subject, void, boolean> {
  let best = subject;
  for (const change of changes) {
    const candidate = change(best);
    if (candidate !== undefined && (yield candidate)) best = candidate;
  }
}
