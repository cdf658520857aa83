/** Resolves the selectors of a fault to processes, at the time when the fault begins. */

import type { Address } from "../machine.ts";
import type { RandomStream } from "../random/streams.ts";
import type { Simulation } from "../simulation.ts";
import type { Fault, Selector } from "./fault.ts";

export interface Targets {
  readonly simulation: Simulation;
  /** Returns the processes that currently hold a dynamic role. */
  readonly resolve: ((part: string, simulation: Simulation) => readonly Address[]) | undefined;
  readonly mayStrike: (address: Address) => boolean;
}

export function selectorsOf(fault: Fault): Selector[] {
  const both = [fault.of, counterpartOf(fault)];
  return both.filter((selector) => selector !== undefined);
}

function counterpartOf(fault: Fault): Selector | undefined {
  switch (fault.kind) {
    case "partition":
      return fault.from;
    case "link":
      return fault.to;
    case "reset":
      return fault.and;
    default:
      return undefined;
  }
}

/** Throws if a selector can never match: it has an unknown name, or a dynamic role without a resolver. */
export function checkSelector({ names, part }: Selector, { simulation, resolve }: Targets): void {
  for (const name of names ?? []) simulation.addressOf(name);
  if (part !== undefined && resolve === undefined) {
    throw new RangeError(`a fault targets the part ${part}, but installFaults was given no resolve function`);
  }
}

/** Returns the eligible processes that match a selector, in address order. */
export function choose(
  { simulation, resolve }: Targets,
  { names, role, part, count }: Selector,
  stream: RandomStream,
  eligible: (address: Address) => boolean,
): Address[] {
  const named = names && new Set(names);
  const playing = part === undefined ? undefined : new Set(resolve!(part, simulation));
  const found = simulation.processes
    .filter(
      (process) =>
        (named === undefined || named.has(process.name)) &&
        (role === undefined || process.role === role) &&
        (playing === undefined || playing.has(process.address)) &&
        eligible(process.address),
    )
    .map(({ address }) => address);
  if (count === undefined || count >= found.length) return found;
  const drawn: Address[] = [];
  while (drawn.length < count) drawn.push(...found.splice(stream.below(found.length), 1));
  return drawn.sort((a, b) => a - b);
}

/**
 * Returns the processes at the other end of the affected links: those of the selector, or else all but
 * `except`.
 */
export function others(
  targets: Targets,
  selector: Selector | undefined,
  except: readonly Address[],
  stream: RandomStream,
): Address[] {
  if (selector !== undefined) return choose(targets, selector, stream, () => true);
  const those = new Set(except);
  return targets.simulation.processes.map(({ address }) => address).filter((address) => !those.has(address));
}
