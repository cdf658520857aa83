/** Collects the anomalies of a Kafka history, under the names that Jepsen's Kafka checker uses. */

import type { Anomaly, AnomalyCase } from "../checker.ts";

export type ErrorName =
  | "inconsistent-offsets"
  | "duplicate"
  | "lost-write"
  | "unseen"
  | "G1a"
  | "precommitted-read"
  | "int-poll-skip"
  | "int-nonmonotonic-poll"
  | "poll-skip"
  | "nonmonotonic-poll"
  | "int-nonmonotonic-send"
  | "nonmonotonic-send"
  | "int-send-skip"
  | `G${"0" | "1c"}${"" | "-realtime"}`;

/** Most severe first. */
const SEVERITY: readonly ErrorName[] = [
  "lost-write",
  "inconsistent-offsets",
  "duplicate",
  "G1a",
  "precommitted-read",
  "int-poll-skip",
  "int-nonmonotonic-poll",
  "poll-skip",
  "nonmonotonic-poll",
  "int-nonmonotonic-send",
  "nonmonotonic-send",
  "G1c",
  "G1c-realtime",
  "unseen",
  "int-send-skip",
  "G0",
  "G0-realtime",
];

const CASES_MAX = 10;

interface Case {
  readonly badness: number;
  readonly describe: () => AnomalyCase;
}

export class Errors {
  private readonly found = new Map<ErrorName, { count: number; cases: Case[] }>();

  /** Counts an anomaly. Only the cases with the highest `badness` are kept and described. */
  add(name: ErrorName, describe: () => AnomalyCase, badness = 0): void {
    let those = this.found.get(name);
    if (those === undefined) this.found.set(name, (those = { count: 0, cases: [] }));
    those.count++;
    const { cases } = those;
    if (cases.length === CASES_MAX) {
      if (badness <= cases.at(-1)!.badness) return;
      cases.pop();
    }
    const place = cases.findIndex((other) => other.badness < badness);
    cases.splice(place < 0 ? cases.length : place, 0, { badness, describe });
  }

  has(name: ErrorName): boolean {
    return this.found.has(name);
  }

  /**
   * Returns the anomalies, most severe first. `isHarmless` selects those that do not make the history
   * invalid.
   */
  anomalies(isHarmless: (name: ErrorName) => boolean): Anomaly[] {
    return SEVERITY.filter((name) => this.found.has(name)).map((name) => {
      const { count, cases } = this.found.get(name)!;
      return { name, count, harmless: isHarmless(name), cases: cases.map(({ describe }) => describe()) };
    });
  }
}
