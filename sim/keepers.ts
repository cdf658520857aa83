/** What belongs to a run and is no part of its simulation, such as a plan of faults or a checker: saved and restored with it. */

/** Something beside the simulation whose state belongs into its snapshots, as plain data. */
export interface Snapshottable {
  save(): object;
  restore(saved: object): void;
}

/** @internal */
export class Keepers {
  private readonly byName = new Map<string, Snapshottable>();

  add(name: string, keeper: Snapshottable): void {
    if (this.byName.has(name)) throw new Error(`two things are kept as ${name}`);
    this.byName.set(name, keeper);
  }

  save(): object {
    return [...this.byName].map(([name, keeper]) => [name, keeper.save()]);
  }

  restore(saved: object): void {
    const { byName } = this;
    const states = new Map(saved as [string, object][]);
    if (states.size !== byName.size || [...states.keys()].some((name) => !byName.has(name)))
      throw new Error(`the snapshot keeps [${[...states.keys()]}], the simulation [${[...byName.keys()]}]`);
    for (const [name, state] of states) byName.get(name)!.restore(state);
  }
}
