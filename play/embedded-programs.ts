/** The form in which the worker's source text carries the user's programs (programs.ts, worker/programs.ts). */

/** The global variable that holds the `EmbeddedPrograms`. It is absent without `--load`. */
export const PROGRAMS_VARIABLE = "bokisimPrograms";

/** The entry points of bokisim that work in a browser. */
export const LIBRARIES = [
  "bokisim/system",
  "bokisim/functions",
  "bokisim/kernel",
  "bokisim/histories",
] as const;

export type Library = (typeof LIBRARIES)[number];

export interface EmbeddedModule {
  /** What each import specifier refers to: a library, or an index into `modules`. */
  readonly imports: Readonly<Record<string, Library | number>>;
  readonly evaluate: (exports: object, require: (specifier: string) => unknown) => void;
}

export interface EmbeddedPrograms {
  /** The first `programCount` modules are the programs, in the order of the command line. */
  readonly modules: readonly EmbeddedModule[];
  readonly programCount: number;
}
