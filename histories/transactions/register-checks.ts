/**
 * Finds the anomalies of one register that need no dependency graph, such as aborted and intermediate reads.
 */

import { type AnomalyName, MEANINGS, type ReadName } from "./anomalies.ts";
import { type AnomalyFindings, word } from "./findings.ts";
import type { KeyedSteps } from "./keys.ts";
import { FAILED } from "./table.ts";
import type { Access, VersionOrder } from "./version-order.ts";

const ASSUMPTIONS: Readonly<Record<VersionOrder, string>> = {
  "wfr-keys": "the version that a transaction read precedes the version that it wrote",
  "sequential-keys": "versions follow the order in which each process accessed them",
  "linearizable-keys": "versions follow the real-time order in which they were accessed",
};

export class RegisterChecks {
  private readonly keyed: KeyedSteps;
  private readonly name: string;
  /** A value was written twice, so only checks that need no writer apply. */
  private readonly isAmbiguous: boolean;
  private readonly writers: ReadonlyMap<unknown, number>;
  private readonly initial: unknown;
  private readonly findings: AnomalyFindings<AnomalyName>;
  /** For each version, a transaction that read it and then wrote the key. A second one is a lost update. */
  private readonly updaters = new Map<number, number>();

  constructor(
    keyed: KeyedSteps,
    key: number,
    writers: ReadonlyMap<unknown, number>,
    initial: unknown,
    findings: AnomalyFindings<AnomalyName>,
  ) {
    this.keyed = keyed;
    this.name = word(keyed.table.keyNames[key]);
    this.isAmbiguous = keyed.ambiguous.has(key);
    this.writers = writers;
    this.initial = initial;
    this.findings = findings;
  }

  /** Checks the steps that one committed transaction ran on the register, given in program order. */
  check({ transaction, read, write }: Access, steps: Int32Array): void {
    const { writes, values } = this.keyed.table;
    for (let at = 0; at < steps.length; at++) {
      const step = steps[at]!;
      if (writes[step] === 1) continue;
      if (at > 0 && values[step] !== values[steps[at - 1]!])
        this.findInternal(transaction, steps[at - 1]!, step);
      if (values[step] !== this.initial) this.checkValue(transaction, step);
    }
    if (read === undefined || write === undefined || this.isAmbiguous) return;
    const other = this.updaters.get(read);
    if (other === undefined) {
      this.updaters.set(read, transaction);
      return;
    }
    this.find("lost-update", [other, transaction], () => [
      `T1 and T2 both read ${this.name} as ${word(values[steps[0]!])}, and then wrote it.`,
      "Whichever committed second should have seen the other's write.",
    ]);
  }

  reportCyclicVersions(order: VersionOrder, versions: readonly number[]): void {
    const { owners, table } = this.keyed;
    const written = versions.filter((version) => version >= 0);
    this.find("cyclic-versions", [...new Set(written.map((version) => owners[version]!))], () => [
      `${this.name} had the values ${written.map((version) => word(table.values[version])).join(", ")}.`,
      `If ${ASSUMPTIONS[order]}, these versions form a cycle.`,
    ]);
  }

  private find(name: ReadName, transactions: readonly number[], proof: () => readonly string[]): void {
    this.findings.add(name, () => ({ transactions, message: MEANINGS[name], proof: proof() }));
  }

  private findInternal(transaction: number, before: number, read: number): void {
    const { writes, values } = this.keyed.table;
    this.find("internal", [transaction], () => [
      `T1 ${writes[before] === 1 ? "wrote" : "read"} ${this.name} as ${word(values[before])}.`,
      `After that it read ${this.name} as ${word(values[read])}, which contradicts its own steps.`,
    ]);
  }

  private checkValue(transaction: number, read: number): void {
    const { table, owners, replaced } = this.keyed;
    const value = word(table.values[read]);
    const write = this.writers.get(table.values[read]);
    if (write === undefined) {
      this.find("garbage-read", [transaction], () => [
        `T1 read ${this.name} as ${value}, and no transaction wrote that.`,
      ]);
      return;
    }
    if (this.isAmbiguous) return;
    const writer = owners[write]!;
    if (writer === transaction) {
      if (write < read) return; // The transaction read its own earlier write.
      this.find("future-read", [transaction], () => [
        `T1 read ${this.name} as ${value}, and wrote that only afterwards.`,
      ]);
      return;
    }
    if (table.outcomes[writer] === FAILED) {
      this.find("G1a", [writer, transaction], () => [
        `T2 read ${this.name} as ${value}.`,
        `T1 wrote ${value} and then aborted.`,
      ]);
    }
    if (replaced[write] === 1) {
      this.find("G1b", [writer, transaction], () => [
        `T2 read ${this.name} as ${value}.`,
        `T1 wrote ${value} and overwrote it before committing.`,
      ]);
    }
  }
}
