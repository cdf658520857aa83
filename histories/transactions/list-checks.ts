/** Finds the anomalies of one list that need no dependency graph, such as aborted and intermediate reads. */

import { type AnomalyName, MEANINGS, type ReadName } from "./anomalies.ts";
import { type AnomalyFindings, shownList, word } from "./findings.ts";
import type { ListKey, ReadList } from "./list-key.ts";
import { OK } from "./table.ts";

export class ListChecks {
  private readonly key: ListKey;
  private readonly positions: Int32Array;
  private readonly findings: AnomalyFindings<AnomalyName>;
  /** For each version, a transaction that read it and then appended, or -1. A second one is a lost update. */
  private readonly updaters: Int32Array;

  constructor(key: ListKey, positions: Int32Array, findings: AnomalyFindings<AnomalyName>) {
    this.key = key;
    this.positions = positions;
    this.findings = findings;
    this.updaters = new Int32Array(key.longest.length + 1).fill(-1);
    if (key.isAmbiguous) return;
    this.checkDirtyUpdate();
    this.checkProgramOrder();
  }

  /** Checks the steps that one committed transaction ran on the list, given in program order. */
  check(owner: number, steps: Int32Array): void {
    const { writes } = this.key.keyed.table;
    for (let at = 0; at < steps.length; at++) {
      const step = steps[at]!;
      if (writes[step] === 1) continue;
      const list = this.key.listOf(step);
      const length = this.key.lengthOf(step);
      if (length > 0) this.checkElements(owner, list, length);
      if (at > 0) this.checkInternal(owner, steps.subarray(0, at + 1));
      if (at + 1 === steps.length || length > list.agreed || this.key.isAmbiguous) continue;
      const later = steps.subarray(at + 1).filter((each) => writes[each] === 1);
      this.checkFuture(owner, list, length, later);
      if (at === 0 && later.length > 0) this.checkUpdate(owner, list, length);
    }
  }

  private find(name: ReadName, transactions: readonly number[], proof: () => readonly string[]): void {
    this.findings.add(name, () => ({ transactions, message: MEANINGS[name], proof: proof() }));
  }

  private saw(who: string, { elements }: ReadList, length: number): string {
    return `${who} read ${this.key.name} as ${shownList(elements.slice(0, length))}`;
  }

  private checkElements(owner: number, list: ReadList, length: number): void {
    const { key } = this;
    const { elements, agreed, failed, repeated, unwritten } = list;
    if (length > failed) {
      const element = word(elements[failed]);
      this.find("G1a", [key.appenderOf(elements[failed]), owner], () => [
        `${this.saw("T2", list, length)}.`,
        `T1 appended ${element} and then aborted.`,
      ]);
    }
    if (length > repeated) {
      this.find("duplicate-elements", [owner], () => [
        `${this.saw("T1", list, length)}.`,
        `${word(elements[repeated])} was appended once but appears twice.`,
      ]);
    }
    if (length > unwritten) {
      this.find("garbage-read", [owner], () => [
        `${this.saw("T1", list, length)}.`,
        `No transaction appended ${word(elements[unwritten])} to ${key.name}.`,
      ]);
    }
    if (length > agreed) this.findIncompatible(owner, list, length);
    const last = key.appends.get(elements[length - 1]);
    if (last === undefined || key.isAmbiguous || key.keyed.replaced[last] === 0) return;
    const appender = key.keyed.owners[last]!;
    if (appender === owner) return;
    this.find("G1b", [appender, owner], () => [
      `${this.saw("T2", list, length)}.`,
      `T1 appended ${word(elements[length - 1])} and then further elements to ${key.name}, but T2 saw only some of those appends.`,
    ]);
  }

  private findIncompatible(owner: number, list: ReadList, length: number): void {
    const { key } = this;
    const { outcomes, writes } = key.keyed.table;
    const other = key.steps.find(
      (step) =>
        writes[step] === 0 &&
        outcomes[key.keyed.owners[step]!] === OK &&
        key.listOf(step).elements === key.longest &&
        key.lengthOf(step) > list.agreed,
    )!;
    this.find("incompatible-order", [owner, key.keyed.owners[other]!], () => [
      `${this.saw("T1", list, length)}.`,
      `${this.saw("T2", key.listOf(other), key.lengthOf(other))}.`,
      "A list is append-only, so one of the two reads must be a prefix of the other.",
    ]);
  }

  /** Checks that the last step, a read, is consistent with the transaction's earlier steps. */
  private checkInternal(owner: number, steps: Int32Array): void {
    const { key } = this;
    const { writes, values } = key.keyed.table;
    const read = steps[steps.length - 1]!;
    const { elements } = key.listOf(read);
    const length = key.lengthOf(read);
    let before = steps.length - 2;
    while (before >= 0 && writes[steps[before]!] === 1) before--;
    const appended = Array.from(steps.subarray(before + 1, -1), (step) => values[step]);
    const known = before < 0 ? length - appended.length : key.lengthOf(steps[before]!);
    const isRight =
      known >= 0 &&
      length === known + appended.length &&
      appended.every((element, i) => elements[known + i] === element) &&
      (before < 0 || haveSamePrefix(key.listOf(steps[before]!).elements, elements, known));
    if (isRight) return;
    this.find("internal", [owner], () => {
      const first = before < 0 ? [] : [`read ${key.name} as ${this.shownRead(steps[before]!)}`];
      const then = appended.map((element) => `appended ${word(element)} to ${key.name}`);
      return [
        `T1 ${[...first, ...then].join(", then ")}.`,
        `After that it read ${key.name} as ${this.shownRead(read)}, which contradicts its own steps.`,
      ];
    });
  }

  private shownRead(step: number): string {
    return shownList(this.key.listOf(step).elements.slice(0, this.key.lengthOf(step)));
  }

  private checkFuture(owner: number, list: ReadList, length: number, later: Int32Array): void {
    const early = later.find((step) => this.positions[step] !== -1 && this.positions[step]! < length);
    if (early === undefined) return;
    this.find("future-read", [owner], () => [
      `${this.saw("T1", list, length)}.`,
      `It appended ${word(this.key.keyed.table.values[early])} only after that.`,
    ]);
  }

  private checkUpdate(owner: number, list: ReadList, length: number): void {
    const other = this.updaters[length]!;
    if (other === -1) {
      this.updaters[length] = owner;
      return;
    }
    this.find("lost-update", [other, owner], () => [
      `${this.saw("T1 and T2 both", list, length)}, and then appended to it.`,
      "Whichever committed second should have seen the other's append.",
    ]);
  }

  /** The appends of one transaction must appear in the order in which it made them, with none skipped. */
  private checkProgramOrder(): void {
    const { key, positions } = this;
    const { owners, table } = key.keyed;
    let before = -1;
    for (const step of key.steps) {
      if (table.writes[step] === 0) continue;
      const earlier = before;
      before = step;
      if (earlier < 0 || owners[earlier] !== owners[step] || positions[step] === -1) continue;
      if (positions[earlier] !== -1 && positions[earlier]! < positions[step]!) continue;
      const [first, second] = [word(table.values[earlier]), word(table.values[step])];
      this.find("incompatible-order", [owners[step]!], () => [
        `T1 appended ${first} and then ${second} to ${key.name}.`,
        `A read returned ${shownList(key.longest.slice(0, positions[step]! + 1))}, without ${first} before ${second}.`,
      ]);
    }
  }

  /** Reports a committed append that follows an aborted one. */
  private checkDirtyUpdate(): void {
    const { key } = this;
    const { outcomes } = key.keyed.table;
    let failed: unknown;
    for (const element of key.longest) {
      if (!key.appends.has(element)) continue;
      const appender = key.appenderOf(element);
      if (key.hasFailed(appender)) failed = element;
      else if (outcomes[appender] === OK && failed !== undefined) {
        const below = failed;
        this.find("dirty-update", [key.appenderOf(below), appender], () => [
          `In ${key.name}, T1's ${word(below)} precedes T2's ${word(element)}.`,
          "T1 aborted, so T2 appended to a version that never committed.",
        ]);
        return;
      }
    }
  }
}

function haveSamePrefix(a: readonly unknown[], b: readonly unknown[], length: number): boolean {
  if (a === b) return true;
  for (let i = 0; i < length; i++) if (a[i] !== b[i]) return false;
  return true;
}
