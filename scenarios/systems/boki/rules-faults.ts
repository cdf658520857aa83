/** Validation rules for faults in Boki scenarios: each target must exist and support the kind of fault. */

import { isWorkerName, processNames, readPart } from "../../../models/boki/deployment/role-selectors.ts";
import type { Selector } from "../../../sim/faults/fault.ts";
import type { FaultFields } from "../../format/faults/resolve.ts";
import {
  END_TEXT,
  endOf,
  faultTimeErrors,
  healErrors,
  isSelector,
  targetsOf,
  time,
} from "../../format/faults/rules.ts";
import { SELECTOR_WORDS } from "../../format/faults/selector-field.ts";
import { zoneErrors } from "../../format/faults/zone-rules.ts";
import type { ZonesFields } from "../../format/faults/zone-schema.ts";
import { zoneNames, zoneWith } from "../../format/faults/zones.ts";
import type { FieldFinding, Path } from "../../format/findings.ts";
import { guess } from "../../format/problems.ts";
import type { ScenarioFields } from "./schema.ts";

type Names = ReturnType<typeof processNames>;

export function faultErrors(fields: ScenarioFields): FieldFinding[] {
  const { faults, reconfigure, network, workload, cluster } = fields;
  if (faults.length === 0 && reconfigure.length === 0 && network.zones === undefined) {
    return healErrors(fields);
  }
  const names = processNames(
    cluster,
    workload.map(({ name }) => name),
  );
  return [
    ...zoneErrors(network.zones, (selector) => whyMissing(fields, names, selector)),
    ...faults.flatMap((fault, i) => [
      ...targetsExist(fields, names, fault, ["faults", i]),
      ...targetsHaveDisk(fault, ["faults", i]),
      ...zooKeeperSurvives(network.zones, fault, ["faults", i]),
    ]),
    ...faultTimeErrors(fields),
    ...fields.reconfigure.flatMap((_, i) => reconfigurationErrors(fields, i)),
  ];
}

/** The only host that is not named after one of its processes. */
const FRONT_HOST = "gateway-host";
const NO_DISK = /^(engine-|worker-|client-|gateway(-host)?$|controller$|operator$|zookeeper$)/;

function targetsExist(fields: ScenarioFields, names: Names, fault: FaultFields, path: Path): FieldFinding[] {
  const { zones } = fields.network;
  return targetsOf(fault, path).flatMap(({ path: at, target }) => {
    const wrong = whyMissing(fields, names, target.selector, [
      ...(zones ? zoneNames(zones) : []),
      FRONT_HOST,
    ]);
    const related: Path[] = [["cluster"], ["boki", "physicalLogs"], ["boki", "metalogReplicas"]];
    return wrong === undefined ? [] : [{ path: at, related, message: `found "${target.written}"; ${wrong}` }];
  });
}

/** Returns the reason why a selector matches too few processes, or undefined if it is valid. */
function whyMissing(
  { cluster, boki }: ScenarioFields,
  byRole: Names,
  { names, role, part, count = 1 }: Selector,
  hostsAndZones: readonly string[] = [],
): string | undefined {
  const all = [...Object.values(byRole).flat(), ...hostsAndZones];
  const unknown = names?.find((name) => !all.includes(name) && !isWorkerName(name, cluster));
  if (unknown !== undefined) {
    const known = guess(unknown, [...all, ...SELECTOR_WORDS]) || `; ${knownNames(byRole, cluster)}`;
    return `there is no process "${unknown}"${known}`;
  }
  const nodes = byRole.engine!.length + byRole.storage!.length + byRole.sequencer!.length;
  const workers = byRole.engine!.length * cluster.workersPerEngine;
  if (part !== undefined) {
    const read = readPart(part);
    if (read === undefined) return `Boki has no such group; groups are ${GROUP_EXAMPLES}`;
    const { part: kind, log } = read;
    if (log > boki.physicalLogs) {
      return `there ${boki.physicalLogs === 1 ? "is 1 physical log" : `are ${boki.physicalLogs} physical logs`} (boki.physicalLogs)`;
    }
    // The 2 are the gateway and the controller.
    const processes = nodes + workers + 2;
    const players = { primary: 1, backups: boki.metalogReplicas - 1, nodes, processes }[kind];
    return count > players ? `there are only ${players}` : undefined;
  }
  if (role === undefined) return undefined;
  const population = role === "worker" ? workers : byRole[role]?.length;
  if (population === undefined) return `Boki has no such role; groups are ${GROUP_EXAMPLES}`;
  return count > population ? `there are only ${population}` : undefined;
}

/** Lists the valid targets for an error message, with numbered processes abbreviated as ranges. */
function knownNames(
  byRole: Names,
  { engines, spareEngines, workersPerEngine }: ScenarioFields["cluster"],
): string {
  const ranges = Object.values(byRole).map((names) =>
    names.length <= 1 ? names.join("") : `${names[0]} to ${names.at(-1)}`,
  );
  ranges.push(`worker-1.1 to worker-${engines + spareEngines}.${workersPerEngine}`);
  return `there are ${ranges.join(", ")}; groups are ${GROUP_EXAMPLES}`;
}
const GROUP_EXAMPLES = "primary, backups, nodes, storages, any storage, any 2 storages and so on";

/** Rejects disk faults on processes without a disk. */
function targetsHaveDisk(fault: FaultFields, path: Path): FieldFinding[] {
  if (fault.disk === undefined || hasDisk(fault.disk.of.selector)) return [];
  const message = `found "${fault.disk.of.written}"; only storage nodes and sequencers have a modelled disk`;
  return [{ path: [...path, "disk", "of"], message }];
}

/** Rejects a crash of ZooKeeper, of its host or of its zone. */
function zooKeeperSurvives(zones: ZonesFields | undefined, fault: FaultFields, path: Path): FieldFinding[] {
  const [first] = targetsOf(fault, path);
  if (fault.crash === undefined || first === undefined) return [];
  const { names = [] } = first.target.selector;
  // A zone takes precedence over a host of the same name.
  const isZone = zones !== undefined && zoneNames(zones).includes(FRONT_HOST);
  if (names.includes("zookeeper") || (names.includes(FRONT_HOST) && !isZone)) {
    const where = names.includes("zookeeper") ? "" : `found "${FRONT_HOST}", which runs ZooKeeper; `;
    const message = `${where}ZooKeeper is modelled as a fault-tolerant ensemble; it can be paused or partitioned, but not crashed`;
    return [{ path: first.path, message }];
  }
  const sharing = names.find((name) => ZOOKEEPER_HOST.includes(name));
  if (sharing !== undefined && !isSelector(fault.crash) && fault.crash.host === true) {
    const message = `found host: on for "${sharing}", which shares its host with ZooKeeper, and ZooKeeper cannot crash`;
    return [{ path: [...path, "crash", "host"], related: [first.path], message }];
  }
  return zoneCanCrash(zones, fault, path);
}

/** Rejects a crash of the zone that contains ZooKeeper, because ZooKeeper cannot crash. */
export function zoneCanCrash(zones: ZonesFields | undefined, fault: FaultFields, path: Path): FieldFinding[] {
  if (zones === undefined || fault.crash === undefined) return [];
  const home = zoneWith(zones, ZOOKEEPER_HOST);
  return targetsOf(fault, path).flatMap(({ path: at, target }) => {
    if (target.selector.names?.includes(home) !== true) return [];
    const message = `found "${target.written}", which contains ZooKeeper, a fault-tolerant ensemble; the zone can be partitioned, but not crashed`;
    return [{ path: at, related: [["network", "zones"]], message }];
  });
}
/** The processes that share ZooKeeper's host. */
export const ZOOKEEPER_HOST = ["zookeeper", "controller", "operator", "gateway"];

/** Unknown names pass, because `targetsExist` reports them. */
function hasDisk({ names, role, part }: Selector): boolean {
  if (names !== undefined) return !names.some((name) => NO_DISK.test(name));
  return part !== undefined || role === "storage" || role === "sequencer";
}

function reconfigurationErrors(fields: ScenarioFields, i: number): FieldFinding[] {
  const { at, sequencers } = fields.reconfigure[i]!;
  const path: Path = ["reconfigure", i];
  const findings: FieldFinding[] = [];
  const end = endOf(fields);
  if (at >= end) {
    const message = `found ${time(at)}, but the run ends after ${time(end)} ${END_TEXT}`;
    findings.push({ path: [...path, "at"], related: [["duration"], ["warmup"]], message });
  }
  if (sequencers === undefined) return findings;
  const { cluster, boki } = fields;
  const known = cluster.sequencers + cluster.spareSequencers;
  sequencers.forEach((id, k) => {
    const at: Path = [...path, "sequencers", k];
    if (id > known) {
      const message = `found ${id}, but there are ${known} sequencers, spares included`;
      findings.push({
        path: at,
        related: [
          ["cluster", "sequencers"],
          ["cluster", "spareSequencers"],
        ],
        message,
      });
    } else if (sequencers.indexOf(id) < k) {
      findings.push({ path: at, message: `found ${id} twice` });
    }
  });
  const needed = Math.max(boki.metalogReplicas, boki.physicalLogs);
  if (sequencers.length < needed) {
    const message = `found ${sequencers.length} sequencers; a view needs at least ${needed} (boki.metalogReplicas, boki.physicalLogs)`;
    findings.push({
      path: [...path, "sequencers"],
      related: [
        ["boki", "metalogReplicas"],
        ["boki", "physicalLogs"],
      ],
      message,
    });
  }
  return findings;
}
