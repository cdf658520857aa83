/**
 * Mutations: bugs that can be injected into a model to show that its checks can fail. Each model declares its
 * bugs in one table, from which the CLI's list and docs/reference/mutations.md are generated.
 */

export interface Bug<Invariant extends string = string> {
  /** A description of the bug in one sentence. */
  readonly description: string;
  /**
   * The invariants that the bug is expected to violate; a failing run violates at least one. Empty if the bug
   * is harmless on its own.
   */
  readonly breaks: readonly Invariant[];
  /** For a bug that violates no invariant: the reason, and the test that shows its effect. */
  readonly shownBy?: { readonly why: string; readonly test: string };
}

/** A bug with a number, which roles can compare cheaply on the hot path. */
export interface NumberedBug<Invariant extends string = string> extends Bug<Invariant> {
  readonly number: number;
}

type Numbers<Bugs> = { readonly none: 0 } & {
  readonly [Name in keyof Bugs]: Bugs[Name] extends { readonly number: infer N } ? N : never;
};

/** Maps each bug's name to its number, and `none` to 0. */
export const numbersOf = <const Bugs extends Readonly<Record<string, NumberedBug>>>(
  bugs: Bugs,
): Numbers<Bugs> =>
  Object.fromEntries([
    ["none", 0],
    ...Object.entries(bugs).map(([name, { number }]) => [name, number]),
  ]) as unknown as Numbers<Bugs>;

/** Finds a bug by name or number, such as `deadWorkerRuns`, `4` or `B4`. Unnumbered bugs count from 1. */
export function bugNamed(
  text: string,
  bugs: Readonly<Record<string, Bug & { readonly number?: number }>>,
): string | undefined {
  if (text === "none" || Object.hasOwn(bugs, text)) return text;
  const number = Number(/^B?(\d+)$/.exec(text)?.[1]);
  return number === 0
    ? "none"
    : Object.keys(bugs).find((name, i) => (bugs[name]!.number ?? i + 1) === number);
}
