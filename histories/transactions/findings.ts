/** Collects the anomalies of a transaction history, with the transactions that show each. */

import { canonical } from "../canonical.ts";

/** The maximum number of cases described per anomaly. All cases are counted. */
const DESCRIBED_MAX = 10;

export interface AnomalyFinding {
  /**
   * The numbers of the transactions involved. The message and the proof refer to them as T1, T2 and so on.
   */
  readonly transactions: readonly number[];
  /** One sentence that describes the anomaly without assuming knowledge of the literature. */
  readonly message: string;
  /** The evidence for the anomaly, one sentence per line. */
  readonly proof: readonly string[];
  /** The dependency edges. `from` and `to` are indices into `transactions`. */
  readonly edges?: readonly { readonly from: number; readonly to: number; readonly name: string }[];
}

export class AnomalyFindings<Name extends string> {
  readonly counts = new Map<Name, number>();
  readonly described = new Map<Name, AnomalyFinding[]>();

  /** Counts an anomaly. `describe` is called only for the first few cases of each name. */
  add(name: Name, describe: () => AnomalyFinding): void {
    const count = this.counts.get(name) ?? 0;
    this.counts.set(name, count + 1);
    if (count === 0) this.described.set(name, []);
    if (count < DESCRIBED_MAX) this.described.get(name)!.push(describe());
  }
}

/** Formats a key or a value for a message. Keywords and other plain words are not quoted. */
export function word(value: unknown): string {
  return typeof value === "string" && /^[\w./:-]+$/.test(value) ? value : canonical(value);
}

const ELEMENTS_SHOWN_MAX = 12;

/** Formats a list. A long list is cut to its last elements, which are the most informative. */
export function shownList(elements: readonly unknown[]): string {
  const shown = elements.slice(-ELEMENTS_SHOWN_MAX).map(word).join(" ");
  return elements.length > ELEMENTS_SHOWN_MAX ? `[... ${shown}]` : `[${shown}]`;
}
