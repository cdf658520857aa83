/**
 * Bugs of a model that can be switched on, to prove that its checks fire. Each is declared once, beside the others of its model; the lists of the
 * command and docs/reference/mutations.md follow from that.
 */

export interface Bug<Promise extends string = string> {
  /** What is wrong, in a sentence. */
  readonly description: string;
  /** The promises that the slip breaks by reasoning: a run that shows it breaks one of these. None: it breaks nothing in any run. */
  readonly breaks: readonly Promise[];
  /** Of a bug that breaks nothing by itself: why not, and the test that shows what it does. */
  readonly shownBy?: { readonly why: string; readonly test: string };
}

/** A bug that roles know by its number: comparing numbers costs nothing. */
export interface NumberedBug<Promise extends string = string> extends Bug<Promise> {
  readonly number: number;
}

type Numbers<Bugs> = { readonly none: 0 } & {
  readonly [Name in keyof Bugs]: Bugs[Name] extends { readonly number: infer N } ? N : never;
};

/** The numbers by which roles know the bugs; 0 is none. */
export const numbersOf = <const Bugs extends Readonly<Record<string, NumberedBug>>>(
  bugs: Bugs,
): Numbers<Bugs> =>
  Object.fromEntries([
    ["none", 0],
    ...Object.entries(bugs).map(([name, { number }]) => [name, number]),
  ]) as unknown as Numbers<Bugs>;
