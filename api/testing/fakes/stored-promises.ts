/**
 * The promises that functions find in a fake's properties and results, such as `db.ready` or `job.finished`. Most have already
 * settled, and are plain data. But only an operation can wait for a pending one, because another event loop will settle it.
 */

import type { TestDeployment } from "../deployment.ts";
import { tagOf } from "./shapes.ts";

export class StoredPromises {
  private readonly learnt: TestDeployment["learnt"];
  /** The entries of `learnt` for the places in which the functions of this run have found promises. */
  private readonly found = new Set<string>();

  constructor(learnt: StoredPromises["learnt"]) {
    this.learnt = learnt;
  }

  /** Whether a value is a promise whose `await` is an operation. */
  isOperation(value: unknown, place: string): boolean {
    if (tagOf(value) !== "Promise") return false;
    const entry = `${place} has a pending promise`;
    this.found.add(entry);
    return this.learnt.has(entry);
  }

  /** Repeats a run in which a function was stuck, with operations for its promises. */
  noteStuck(): void {
    for (const entry of this.found) this.learnt.set(entry, []);
  }
}
