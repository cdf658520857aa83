/** The data that `bokisim play` embeds in its page. */

/** A scenario that the page's menu offers. */
export interface Example {
  /** Identifies the example in the tour. */
  readonly id: string;
  readonly title: string;
  /** The file name that error messages and downloads use. */
  readonly file: string;
  readonly text: string;
}

export interface PageData {
  /** The page starts with the first example. */
  readonly examples: readonly Example[];
  readonly hasTour: boolean;
  /** The text of the application files that scenarios can name, by the path at which the loader looks. */
  readonly files: Readonly<Record<string, string>>;
  /** The names of the programs given with `--load`, for the command that reproduces a run. */
  readonly programs: readonly string[];
}
