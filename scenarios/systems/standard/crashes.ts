/**
 * Crashes in the standard scenario syntax. A crash includes the host by default, so unsynced disk writes are
 * lost. It never includes a process that stands for a fault-tolerant service.
 */

import type { FaultFields } from "../../format/faults/resolve.ts";
import type { ZonesFields } from "../../format/faults/zone-schema.ts";
import { zoneWith } from "../../format/faults/zones.ts";
import type { Population } from "./selectors.ts";

type Crash = NonNullable<FaultFields["crash"]>;
type CrashRead =
  | { readonly ok: true; readonly crash: Crash }
  | { readonly ok: false; readonly reason: string };

/** Completes a crash whose target `selectorAmong` has resolved. */
export function resolveCrash(
  crash: Crash,
  { hosts, faultTolerant }: Population,
  zones: ZonesFields | undefined,
): CrashRead {
  const { of, host, disk } =
    "selector" in crash ? { of: crash, host: undefined, disk: "kept" as const } : crash;
  const accept = (target: typeof of, byDefault: boolean): CrashRead => ({
    ok: true,
    crash: { of: target, host: host ?? byDefault, disk },
  });
  const { names } = of.selector;
  if (names === undefined || faultTolerant.length === 0) return accept(of, true);
  const reject = (reason: string): CrashRead => ({
    ok: false,
    reason: `found "${of.written}"; ${reason}${faultTolerant.join(", ")} is modelled as a fault-tolerant service, which can be paused or partitioned, but not crashed`,
  });
  const sparedHosts = [...hosts].filter(([, own]) => own.some((name) => faultTolerant.includes(name)));
  const spared = sparedHosts.flatMap(([, own]) => own);
  const others = names.filter((name) => !spared.includes(name));
  const isGroup = of.written !== names.join(", ");
  if (isGroup && others.length > 0)
    return accept({ ...of, selector: { ...of.selector, names: others } }, true);
  if (names.some((name) => faultTolerant.includes(name))) return reject("");
  const places = sparedHosts.flatMap(([name, own]) => [name, ...(zones ? [zoneWith(zones, own)] : [])]);
  if (names.some((name) => places.includes(name))) return reject("its process ");
  if (others.length === names.length) return accept(of, true);
  return host === true || disk === "lost" ? reject("on the same host, ") : accept(of, false);
}
