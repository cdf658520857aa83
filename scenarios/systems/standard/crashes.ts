/**
 * Crashes in the standard scenario syntax. A crash includes the host by default, so unsynced disk writes are
 * lost. Some processes, such as ZooKeeper, stand for a fault-tolerant service. Group targets and the default
 * host crash leave them running. Crashing one explicitly causes a warning rather than an error, because earlier
 * scenarios may do that. A process that the system assumes never fails is spared in the same way. Restarting it
 * is an error, because the run would report the loss of its state as a bug.
 */

import { largest } from "../../../sim/random/distribution.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { FaultFields } from "../../format/faults/resolve.ts";
import { endOf, unmodelledCrash } from "../../format/faults/rules.ts";
import type { ZonesFields } from "../../format/faults/zone-schema.ts";
import { zoneWith } from "../../format/faults/zones.ts";
import type { CommonFields } from "../../format/schema-common.ts";
import type { Population } from "./selectors.ts";

type Crash = NonNullable<FaultFields["crash"]>;
interface CrashRead {
  readonly crash: Crash;
  readonly warning?: string;
  readonly error?: string;
}

/** Whether a crash ends during the run or its final checks, after its target may have stored something. */
export function losesData(
  { at, for: length }: FaultFields,
  fields: Pick<CommonFields, "warmup" | "duration" | "heal" | "check"> & {
    readonly workload: readonly { readonly start: Nanos }[];
  },
): boolean {
  if (at === undefined) return true;
  const ends = [length && at + largest(length), fields.heal].filter((each) => each !== undefined);
  return (
    fields.workload.some(({ start }) => at > start) &&
    ends.some((nanos) => fields.check || nanos <= endOf(fields))
  );
}

/** Completes a crash whose target `selectorAmong` has resolved. */
export function resolveCrash(
  crash: Crash,
  { hosts, faultTolerant, neverFailing = [] }: Population,
  zones: ZonesFields | undefined,
  isLossy: boolean,
): CrashRead {
  const { of, host, disk } =
    "selector" in crash ? { of: crash, host: undefined, disk: "kept" as const } : crash;
  const accept = (target: typeof of, byDefault: boolean): CrashRead => ({
    crash: { of: target, host: host ?? byDefault, disk },
  });
  const { names } = of.selector;
  const services = [...faultTolerant, ...neverFailing];
  if (names === undefined || services.length === 0) return accept(of, true);
  const sparedHosts = [...hosts].filter(([, own]) => own.some((name) => services.includes(name)));
  const isHit = (service: string): boolean =>
    sparedHosts.some(
      ([name, own]) =>
        own.includes(service) &&
        [name, ...own, ...(zones ? [zoneWith(zones, own)] : [])].some((each) => names.includes(each)),
    );
  const warnOrReject = (): CrashRead => {
    const hit = neverFailing.find(isHit);
    if (hit !== undefined && isLossy) return { ...accept(of, true), error: impossibleCrash(of.written, hit) };
    const warning =
      hit === undefined
        ? unmodelledCrash(of.written, faultTolerant.join(", "))
        : unassumedCrash(of.written, hit);
    return { ...accept(of, true), warning };
  };
  const spared = sparedHosts.flatMap(([, own]) => own);
  const others = names.filter((name) => !spared.includes(name));
  const isGroup = of.written !== names.join(", ");
  if (isGroup && others.length > 0)
    return accept({ ...of, selector: { ...of.selector, names: others } }, true);
  if (names.some((name) => services.includes(name))) return warnOrReject();
  const hostsAndZones = sparedHosts.flatMap(([name, own]) => [
    name,
    ...(zones ? [zoneWith(zones, own)] : []),
  ]);
  if (names.some((name) => hostsAndZones.includes(name))) return warnOrReject();
  if (others.length === names.length) return accept(of, true);
  return host === true || disk === "lost" ? warnOrReject() : accept(of, false);
}

const impossibleCrash = (target: string, process: string): string =>
  `found "${target}", but ${process} cannot crash: this system assumes that it never fails, and it would restart without its data. Pause or partition it instead`;

const unassumedCrash = (target: string, process: string): string =>
  `crashing "${target}" crashes ${process}, which this system assumes never fails. The run shows an outage, but no recovery of its data. Pause or partition it instead`;
