/**
 * The faults that Nightcore's fuzz cases can contain. Any process may crash at any time, because a request
 * must end exactly once whatever fails. Faults select their targets by role instead of by name, because which
 * workers are idle or running is known only when the fault is injected.
 */

import type { Selector } from "../../../sim/faults/fault.ts";
import { MILLISECOND, type Nanos } from "../../../sim/units.ts";
import type { Draw } from "../../system/fuzz/draw.ts";
import { clockFault, type FaultGenerator, linkRisks, one } from "../../system/fuzz/draw-faults.ts";
import type { OptionalFault } from "../../system/fuzz/fault-kinds.ts";
import type { FaultModel } from "../../system/fuzz/fuzzing.ts";
import { type CaseFunction, clientNames, type Loads, type RuntimeCase } from "./case.ts";

/** An engine must stay down until its workers, which may be in a long computation, have noticed the crash. */
const ENGINE_DOWN_NANOS_MIN: Nanos = 50 * MILLISECOND;

const NOT_GENERATED =
  "the fuzzer does not generate these for Nightcore; list them in a scenario that runs functions";
const NO_DISKS = "Nightcore has no disks";

export const FAULT_MODEL: FaultModel = {
  byDefault: ["crash", "clientCrash", "reset", "pause", "slowCpu"],
  declared: [],
  unavailable: {
    partition: NOT_GENERATED,
    loss: NOT_GENERATED,
    delay: NOT_GENERATED,
    slowDisk: NO_DISKS,
    disk: NO_DISKS,
    diskCorruption: NO_DISKS,
    lateMessage: "Nightcore uses TCP connections and pipes, which end with their process",
  },
};

type Named = Pick<CaseFunction, "name">;

export function risksOf(
  draw: Draw,
  subject: Loads & Pick<RuntimeCase, "population" | "costs"> & { readonly functions: readonly Named[] },
  added: readonly OptionalFault[] = [],
): Readonly<Record<string, FaultGenerator>> {
  const { functions, population } = subject;
  const where = () => (draw.chance(0.5) ? "" : ` on node ${draw.between(1, population.nodes ?? 1)}`);
  const which = () => (draw.chance(0.5) ? "" : ` of ${draw.pick(functions).name}`);
  const part = (name: string): Selector => ({ part: name, count: 1 });
  const ofFunction = (name: string) => part(`${name}${which()}${where()}`);
  const engine = () => part(`engine${where()}`);
  const gateway = part("gateway");
  const anyone = () => draw.pick([engine, () => ofFunction("launcher"), () => gateway])();
  const client = () => one(draw, clientNames(subject));
  const crash = (of: () => Selector): FaultGenerator => ({
    weight: 1,
    fault: () => ({ kind: "crash", of: of() }),
  });
  const { duplication, reordering } = linkRisks(draw, () => ({ of: gateway, to: engine() }));
  return {
    idleWorker: crash(() => ofFunction("idle worker")),
    runningWorker: crash(() => ofFunction("running worker")),
    launcher: crash(() => ofFunction("launcher")),
    engine: { ...crash(engine), weight: 2, leastNanos: ENGINE_DOWN_NANOS_MIN },
    host: { weight: 2, fault: () => ({ kind: "crash", of: engine(), wholeHost: true }) },
    gateway: crash(() => gateway),
    client: crash(client),
    reset: {
      weight: 1,
      fault: () => ({
        kind: "reset",
        of: draw.chance(0.3) ? client() : gateway,
        ...(draw.chance(0.5) && { and: engine() }),
      }),
    },
    pause: { weight: 1, fault: () => ({ kind: "pause", of: anyone() }) },
    slowCpu: {
      weight: subject.costs ? 1 : 0,
      once: true,
      fault: () => ({ kind: "slowCpu", of: anyone(), factor: draw.pick([2, 10, 50]) }),
    },
    ...(added.includes("duplicate") && { duplicate: { weight: 4, fault: duplication } }),
    ...(added.includes("reorder") && { reorder: { weight: 2, fault: reordering } }),
    ...(added.includes("clock") && { clock: { weight: 4, fault: () => clockFault(draw, anyone()) } }),
  };
}

/** Whether the gateway and a node remain. A process that stays down takes its host with it. */
export function survives({ staysDown, population: { nodes = 1 } }: RuntimeCase): boolean {
  const lost = new Set(staysDown.flatMap((name) => /^(?:engine|launcher)-(\d+)/.exec(name)?.[1] ?? []));
  return lost.size < nodes && !staysDown.includes("gateway");
}
