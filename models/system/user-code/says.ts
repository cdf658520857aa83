/** The deprecated name of `description`. */

export interface Says {
  /** @deprecated Use `description`. */
  // biome-ignore lint/suspicious/noExplicitAny: programs for 0.8.0 read a string, and later ones may pass undefined.
  readonly says?: any;
}
