/**
 * Crashes in the standard scenario syntax. A crash includes the host by default, so unsynced disk writes are
 * lost. Some processes, such as ZooKeeper, stand for a fault-tolerant service. Group targets and the default
 * host crash leave them running. Crashing one explicitly causes a warning rather than an error, because earlier
 * scenarios may do that.
 */

import type { FaultFields } from "../../format/faults/resolve.ts";
import { unmodelledCrash } from "../../format/faults/rules.ts";
import type { ZonesFields } from "../../format/faults/zone-schema.ts";
import { zoneWith } from "../../format/faults/zones.ts";
import type { Population } from "./selectors.ts";

type Crash = NonNullable<FaultFields["crash"]>;
interface CrashRead {
  readonly crash: Crash;
  readonly warning?: string;
}

/** Completes a crash whose target `selectorAmong` has resolved. */
export function resolveCrash(
  crash: Crash,
  { hosts, faultTolerant }: Population,
  zones: ZonesFields | undefined,
): CrashRead {
  const { of, host, disk } =
    "selector" in crash ? { of: crash, host: undefined, disk: "kept" as const } : crash;
  const accept = (target: typeof of, byDefault: boolean): CrashRead => ({
    crash: { of: target, host: host ?? byDefault, disk },
  });
  const { names } = of.selector;
  if (names === undefined || faultTolerant.length === 0) return accept(of, true);
  const warn = (): CrashRead => ({
    ...accept(of, true),
    warning: unmodelledCrash(of.written, faultTolerant.join(", ")),
  });
  const sparedHosts = [...hosts].filter(([, own]) => own.some((name) => faultTolerant.includes(name)));
  const spared = sparedHosts.flatMap(([, own]) => own);
  const others = names.filter((name) => !spared.includes(name));
  const isGroup = of.written !== names.join(", ");
  if (isGroup && others.length > 0)
    return accept({ ...of, selector: { ...of.selector, names: others } }, true);
  if (names.some((name) => faultTolerant.includes(name))) return warn();
  const hostsAndZones = sparedHosts.flatMap(([name, own]) => [
    name,
    ...(zones ? [zoneWith(zones, own)] : []),
  ]);
  if (names.some((name) => hostsAndZones.includes(name))) return warn();
  if (others.length === names.length) return accept(of, true);
  return host === true || disk === "lost" ? warn() : accept(of, false);
}
