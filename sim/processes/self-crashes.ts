/** Implements `Effects.crash`: a process crashes after its current step, and restarts after a delay. */

import type { Address } from "../machine.ts";
import type { Nanos } from "../units.ts";
import type { Process } from "./process.ts";

const CRASH_ITSELF = "crash itself";
const RESTART = "restart";

/** A process that has crashed itself. `boots` identifies the incarnation. */
interface EndedProcess {
  readonly address: Address;
  readonly boots: number;
  readonly restartNanos: Nanos;
}

/** The parts of the simulation that a self-inflicted crash uses. */
interface World {
  readonly nowNanos: Nanos;
  readonly processes: readonly Process[];
  registerControl(name: string, control: (world: unknown, argument: unknown) => void): void;
  at(timeNanos: Nanos, control: string, argument: unknown): void;
  crash(address: Address): void;
  boot(address: Address): void;
}

/** Registers the controls that `scheduleSelfCrash` needs. They ignore a later incarnation. @internal */
export function registerSelfCrashes(world: World): void {
  world.registerControl(CRASH_ITSELF, (_, ended) => {
    const { address, boots, restartNanos } = ended as EndedProcess;
    const process = world.processes[address]!;
    if (!process.up || process.boots !== boots) return;
    world.crash(address);
    world.at(world.nowNanos + restartNanos, RESTART, { address, boots });
  });
  world.registerControl(RESTART, (_, ended) => {
    const { address, boots } = ended as EndedProcess;
    const process = world.processes[address]!;
    if (!process.up && process.boots === boots) world.boot(address);
  });
}

/** @internal */
export function scheduleSelfCrash(world: World, { address, boots }: Process, restartNanos: Nanos): void {
  world.at(world.nowNanos, CRASH_ITSELF, { address, boots, restartNanos } satisfies EndedProcess);
}
