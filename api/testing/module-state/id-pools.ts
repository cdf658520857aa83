/** Tolerates the pools of random IDs that libraries keep in module variables, and that outlive a run. */

/**
 * Whether two lines of a trace differ only in words that look like random IDs. Libraries such as nanoid take them from a
 * pool that an earlier run has filled. A counter changes only digits or a few characters.
 */
export function differOnlyInIds(first: string, second: string): boolean {
  const [one, other] = [first, second].map((line) => line.replaceAll('"', "").split(/([\w-]+)/)) as [
    string[],
    string[],
  ];
  const isOtherId = (word: string, twin: string): boolean =>
    word.length === twin.length &&
    word.length >= 6 &&
    /[a-z]/i.test(word + twin) &&
    [...word].filter((each, i) => each !== twin[i]).length >= 4;
  return (
    one.length === other.length && one.every((word, i) => word === other[i] || isOtherId(word, other[i]!))
  );
}
