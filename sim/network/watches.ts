/**
 * Who wants to know when which process is gone. Of many processes most have one who does, and none ever ends: each costs a number, and an end as
 * much as there are processes that have to do with it.
 */

import type { Address } from "../machine.ts";

const NOBODY = -1;
/** They are in `several`. */
const SEVERAL = -2;

/** @internal */
export class Watches {
  /** By who is watched: the only one who does, or one of the above. */
  private readonly only: Address[] = [];
  /** In the order in which they began. */
  private readonly several = new Map<Address, Set<Address>>();
  /** By who watches: all that it may still watch. */
  private readonly watched = new Map<Address, Set<Address>>();

  add(watcher: Address, peer: Address): void {
    while (this.only.length <= peer) this.only.push(NOBODY);
    const only = this.only[peer]!;
    if (only === SEVERAL) this.several.get(peer)!.add(watcher);
    else if (only === NOBODY) this.only[peer] = watcher;
    else if (only !== watcher) {
      this.only[peer] = SEVERAL;
      this.several.set(peer, new Set([only, watcher]));
    }
    const watched = this.watched.get(watcher);
    if (watched === undefined) this.watched.set(watcher, new Set([peer]));
    else watched.add(peer);
  }

  /** Who watches a process, in the order in which they began. */
  of(peer: Address): readonly Address[] {
    const only = this.only[peer] ?? NOBODY;
    if (only === NOBODY) return [];
    return only === SEVERAL ? [...this.several.get(peer)!] : [only];
  }

  delete(watcher: Address, peer: Address): void {
    if (this.only[peer] === watcher) this.only[peer] = NOBODY;
    else this.several.get(peer)?.delete(watcher);
    this.watched.get(watcher)?.delete(peer);
  }

  /** A process has ended: nobody watches it any more, and it watches nobody. */
  end(address: Address): void {
    for (const watcher of this.of(address)) this.watched.get(watcher)?.delete(address);
    if (address < this.only.length) this.only[address] = NOBODY;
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
