/** Generates the faults of a `defineSystem` value from its fault model: `mayCrash` and `faults`. */

import type { DiskRule, Fault, FaultPlan, Selector } from "../../../sim/faults/fault.ts";
import { MILLISECOND } from "../../../sim/units.ts";
import type { FaultDeclaration } from "../definition.ts";
import type { Draw } from "../fuzz/draw.ts";
import { clockFault, type FaultGenerator, linkRisks, one, several } from "../fuzz/draw-faults.ts";
import { OPTIONAL_FAULTS, type OptionalFault } from "../fuzz/fault-kinds.ts";

type Risks = Readonly<Record<string, FaultGenerator>>;

/** The deployment of one case, and the faults that it must tolerate. */
export interface Exposure {
  /** The names of the processes by role, without clients. */
  readonly roles: ReadonlyMap<string, readonly string[]>;
  /** The processes whose host has a disk. */
  readonly withDisk: readonly string[];
  readonly clients: readonly string[];
  /** Whether the case models CPU time. */
  readonly costs: boolean;
  readonly mayCrash: Readonly<Record<string, number>>;
  readonly faults: FaultDeclaration;
}

/** Any process may be paused or partitioned. Crashes and the optional kinds need a declaration. */
export function risksOf(draw: Draw, exposure: Exposure): Risks {
  const { roles, clients, mayCrash } = exposure;
  const nodes = [...roles.values()].flat();
  // Choose the crash victims first, so that their number stays within the fault budget.
  const victims = Object.entries(mayCrash).flatMap(([role, most]) => {
    const names = roles.get(role) ?? [];
    return draw.some(
      names,
      Math.min(names.length, draw.between(0, Number.isFinite(most) ? most : names.length)),
    );
  });
  const some = (): Selector => ({
    names: draw.some(nodes, draw.between(1, Math.max(1, Math.floor(nodes.length / 2)))),
  });
  /**
   * Prefers partial partitions, which find the most bugs: a client's request then reaches only some nodes.
   */
  const ends = (): { readonly of: Selector; readonly to?: Selector } => {
    const to = some();
    if (!draw.chance(0.6)) return { of: to };
    const of = one(draw, [...clients, ...nodes]);
    const others = to.names!.filter((name) => name !== of.names![0]);
    return others.length === 0 ? { of } : { of, to: { names: others } };
  };
  const { loss, delay } = linkRisks(draw, ends);
  return {
    crash: {
      weight: 4,
      fault: () =>
        victims.length === 0 ? undefined : { kind: "crash", of: one(draw, victims), wholeHost: true },
    },
    client: { weight: 1, fault: () => ({ kind: "crash", of: one(draw, clients) }) },
    pause: { weight: 1, fault: () => ({ kind: "pause", of: some() }) },
    partition: {
      weight: 1,
      fault() {
        const { of, to } = ends();
        return { kind: "partition", shape: draw.pick(["symmetric", "oneWay"]), of, ...(to && { from: to }) };
      },
    },
    reset: {
      weight: 1,
      fault() {
        const { of, to } = ends();
        return { kind: "reset", of, ...(to && { and: to }) };
      },
    },
    loss: { weight: 1, fault: loss },
    delay: { weight: 1, fault: delay },
    ...optionalRisks(draw, exposure, victims),
  };
}

/** Returns the generators of the enabled optional kinds. `victims` are the processes that may crash. */
function optionalRisks(draw: Draw, exposure: Exposure, victims: readonly string[]): Risks {
  const { roles, withDisk, costs, faults } = exposure;
  const targetsOf = (kind: OptionalFault): readonly string[] => {
    const declared = faults[kind];
    return (Array.isArray(declared) ? declared : [...roles.keys()]).flatMap((role) => roles.get(role) ?? []);
  };
  const disksOf = (kind: OptionalFault) => targetsOf(kind).filter((name) => withDisk.includes(name));
  const crashable = (names: readonly string[]) => names.filter((name) => victims.includes(name));
  const risk = (weight: number, names: readonly string[], fault: () => Fault): FaultGenerator => ({
    weight: names.length === 0 ? 0 : weight,
    fault,
  });
  const disk = (names: readonly string[], rule: () => DiskRule) =>
    risk(1, names, () => ({ kind: "disk", of: one(draw, names), rule: rule() }));
  const links = (names: readonly string[]) =>
    linkRisks(draw, () => ({ of: draw.chance(0.5) ? { names } : several(draw, names) }));
  const share = (): number => draw.pick([0.1, 0.5, 1]);
  const slowDisks = (names: readonly string[]): Risks => ({
    slowDisk: { ...disk(names, () => ({ slowdown: draw.pick([10, 100]) })), once: true },
    stalledDisk: disk(names, () => ({ stalled: true })),
  });
  const generators: Record<OptionalFault, (names: readonly string[]) => Risks> = {
    duplicate: (names) => ({ duplicate: risk(4, names, links(names).duplication) }),
    reorder: (names) => ({ reorder: risk(2, names, links(names).reordering) }),
    clock: (names) => ({ clock: risk(4, names, () => clockFault(draw, several(draw, names))) }),
    slowCpu: (names) => ({
      slowCpu: {
        ...risk(costs ? 4 : 0, names, () => ({
          kind: "slowCpu",
          of: several(draw, names),
          factor: draw.pick([10, 100, 1_000]),
        })),
        once: true,
      },
    }),
    lateMessage(names) {
      const receivers = crashable(names);
      const fault = (): Fault => ({
        kind: "link",
        of: one(draw, receivers),
        bothWays: true,
        // A late copy does the most harm, because the earlier incarnation has handled the original.
        rule: { outlivesRestart: true, ...(faults.duplicate && { duplicateShare: 0.5 }) },
      });
      return {
        lateMessage: { ...risk(4, receivers, fault), losesPower: true, leastNanos: 20 * MILLISECOND },
      };
    },
    slowDisk: () => slowDisks(disksOf("slowDisk")),
    disk() {
      const names = disksOf("disk");
      return {
        ...(!faults.slowDisk && slowDisks(names)),
        refusedWrites: disk(names, () => (draw.chance(0.5) ? { full: true } : { writeErrorShare: share() })),
        failedReads: disk(names, () => ({ readErrorShare: share() })),
        tornWrites: { ...disk(crashable(names), () => ({ tornShare: share() })), losesPower: true },
      };
    },
    diskCorruption() {
      // No protocol survives damage to every replica, so each case has one unreliable disk.
      const names = draw.some(disksOf("diskCorruption"), 1);
      return {
        corruptedWrites: disk(names, () => ({ corruptShare: share() })),
        forgottenWrites: {
          ...disk(crashable(names), () => ({ unsyncedLossShare: share() })),
          losesPower: true,
        },
      };
    },
  };
  const enabled = OPTIONAL_FAULTS.filter((kind) => faults[kind]);
  return Object.assign({}, ...enabled.map((kind) => generators[kind](targetsOf(kind))));
}

/** Chooses crashed processes that never restart. A plan with recurring faults ends by restarting every process. */
export function drawLost(
  draw: Draw,
  roles: Exposure["roles"],
  limits: Exposure["mayCrash"],
  { timed, repeated }: FaultPlan,
): string[] {
  if (repeated !== undefined || !draw.chance(0.3)) return [];
  const crashed = timed.flatMap(({ fault }) => (fault.kind === "crash" ? (fault.of.names ?? []) : []));
  return [...roles].flatMap(([role, names]) =>
    draw.some(
      names.filter((name) => crashed.includes(name)),
      limits[role] ?? 0,
    ),
  );
}
