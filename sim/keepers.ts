/**
 * Saves and restores state that belongs to a run but lives outside the simulation, such as a fault plan or a
 * checker.
 */

/** An object outside the simulation whose state is included in snapshots, as plain data. */
export interface Snapshottable {
  save(): object;
  restore(saved: object): void;
}

/** @internal */
export class SnapshotRegistry {
  private readonly byName = new Map<string, Snapshottable>();

  add(name: string, keeper: Snapshottable): void {
    if (this.byName.has(name))
      throw new Error(`two objects are registered for snapshots under the name ${name}`);
    this.byName.set(name, keeper);
  }

  save(): object {
    return [...this.byName].map(([name, keeper]) => [name, keeper.save()]);
  }

  restore(saved: object): void {
    const { byName } = this;
    const states = new Map(saved as [string, object][]);
    if (states.size !== byName.size || [...states.keys()].some((name) => !byName.has(name)))
      throw new Error(
        `the snapshot has state for [${[...states.keys()]}], but the simulation has registered [${[...byName.keys()]}]`,
      );
    for (const [name, state] of states) byName.get(name)!.restore(state);
  }
}
