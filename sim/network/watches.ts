/**
 * Records which process watches which. In a large deployment most processes have exactly one watcher and
 * never crash, so that case costs one number. A crash costs time proportional to the watches that involve the
 * process.
 */

import type { Address } from "../machine.ts";

const UNWATCHED = -1;
/** The process has several watchers, which are in `several`. */
const SEVERAL = -2;

/** @internal */
export class Watches {
  /** For each watched process: its only watcher, `UNWATCHED` or `SEVERAL`. */
  private readonly only: Address[] = [];
  /** The watchers, in the order in which they began watching. */
  private readonly several = new Map<Address, Set<Address>>();
  /** For each watcher: the processes that it may still be watching. */
  private readonly watched = new Map<Address, Set<Address>>();

  add(watcher: Address, peer: Address): void {
    while (this.only.length <= peer) this.only.push(UNWATCHED);
    const only = this.only[peer]!;
    if (only === SEVERAL) this.several.get(peer)!.add(watcher);
    else if (only === UNWATCHED) this.only[peer] = watcher;
    else if (only !== watcher) {
      this.only[peer] = SEVERAL;
      this.several.set(peer, new Set([only, watcher]));
    }
    const watched = this.watched.get(watcher);
    if (watched === undefined) this.watched.set(watcher, new Set([peer]));
    else watched.add(peer);
  }

  /** Returns the watchers of a process, in the order in which they began watching. */
  of(peer: Address): readonly Address[] {
    const only = this.only[peer] ?? UNWATCHED;
    if (only === UNWATCHED) return [];
    return only === SEVERAL ? [...this.several.get(peer)!] : [only];
  }

  delete(watcher: Address, peer: Address): void {
    if (this.only[peer] === watcher) this.only[peer] = UNWATCHED;
    else this.several.get(peer)?.delete(watcher);
    this.watched.get(watcher)?.delete(peer);
  }

  /** Removes all watches by and of a crashed process. */
  end(address: Address): void {
    for (const watcher of this.of(address)) this.watched.get(watcher)?.delete(address);
    if (address < this.only.length) this.only[address] = UNWATCHED;
    this.several.delete(address);
    for (const peer of this.watched.get(address) ?? []) this.delete(address, peer);
    this.watched.delete(address);
  }

  save(): object {
    return this.only.map((_, peer) => this.of(peer));
  }

  restore(saved: object): void {
    this.only.length = 0;
    this.several.clear();
    this.watched.clear();
    for (const [peer, watchers] of (saved as Address[][]).entries())
      for (const watcher of watchers) this.add(watcher, peer);
  }
}
