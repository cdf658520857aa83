/** Tolerates the pools of random IDs that libraries keep in module variables, and that outlive a run. */

import { captureSite, isOfLibrary, outsideFilesOf } from "../../../models/system/user-code/source-line.ts";
import { watchRandomBytes } from "../../../scenarios/sandbox/simulated-values.ts";
import { streamFor } from "../../../sim/random/streams.ts";
import type { TestDeployment } from "../deployment.ts";

/** The entry of `learnt` that gives each pool bytes which no earlier pool has had. */
const RENEWS_POOLS = "pools of random IDs get new bytes";
/** Keys, salts and single IDs are shorter than this, so a library that requests this many random bytes is probably filling a pool. */
const POOL_BYTES_MIN = 128;

/** The failure may instead depend on the IDs' values, such as their order. A renewed run must therefore pass this many more times. */
export const POOL_CONFIRMATIONS = 10;

export const renewsPools = (learnt: TestDeployment["learnt"]): boolean => learnt.has(RENEWS_POOLS);

/** The first bytes of every pool that a run of this process has filled. */
const filled = new Set<string>();

/**
 * Runs with the same seed get the same random bytes. A run can therefore use up a pool that an earlier run has filled, refill it with
 * the same bytes, and get duplicate IDs. If such a run fails, the test repeats it with other bytes.
 */
export class IdPools {
  private readonly learnt: TestDeployment["learnt"];
  private hasRepeated = false;

  constructor(learnt: IdPools["learnt"]) {
    this.learnt = learnt;
  }

  watchDuring<Value>(run: () => Value): Value {
    watchRandomBytes((bytes) => this.noteBytes(bytes));
    try {
      return run();
    } finally {
      watchRandomBytes(undefined);
    }
  }

  noteFailure(): void {
    if (this.hasRepeated) this.learnt.set(RENEWS_POOLS, []);
  }

  private noteBytes(bytes: Uint8Array): void {
    if (bytes.length < POOL_BYTES_MIN || !isOfLibrary(outsideFilesOf(captureSite())[0] ?? "")) return;
    const start = (): string => bytes.subarray(0, 16).join();
    this.hasRepeated ||= filled.has(start());
    if (filled.has(start()) && renewsPools(this.learnt)) {
      const random = streamFor(filled.size, "renewed pool");
      for (let i = 0; i < bytes.length; i++) bytes[i] = random.below(256);
    }
    filled.add(start());
  }
}

/** Matches a version 7 UUID, a ULID and an ObjectId of MongoDB. Their libraries keep a counter that orders the IDs of one instant. */
const ORDERED_ID = /^([\da-f]{8}-[\da-f]{4}-7[\da-f-]{21}|01[\dA-Z]{24}|[1-9a-f][\da-f]{23})$/;

/**
 * Whether two lines of a trace differ only in words that look like random IDs. Libraries such as nanoid take them from a
 * pool that an earlier run has filled. The test's own counter changes only digits or a few characters.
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
    ([...word].filter((each, i) => each !== twin[i]).length >= 4 ||
      (ORDERED_ID.test(word) && ORDERED_ID.test(twin)));
  return (
    one.length === other.length && one.every((word, i) => word === other[i] || isOtherId(word, other[i]!))
  );
}
