/** Places that only so many can have at a time, and that are no stations of the kernel: workers, threads of consumers, connections of clients. */

/** What is so of a kind of place for all of a run. */
export interface PlaceTraits {
  /** `function workers`, `connections of visitors`. */
  readonly name: string;
  readonly kind: "workers" | "connections" | "calls" | "consumers";
  /** How many there can be at most; undefined: any number. */
  readonly countMax?: number | undefined;
  /** Whether work may wait here that no client waits for, so that no latency shows it. */
  readonly background?: boolean;
  /** The function whose workers these are. */
  readonly fn?: string;
  /** Functions whose answers are waited for while one of these is kept; undefined: any may be. */
  readonly calls?: readonly string[] | undefined;
}

/** A kind of place as it is at a moment. Reading changes nothing: a run with a look at it has the digest of one without. */
export interface Places extends PlaceTraits {
  readonly count: number;
  readonly busy: number;
  /** How many calls, requests or messages wait for one. */
  readonly waiting: number;
}
