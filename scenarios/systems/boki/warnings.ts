/** Warnings for Boki scenarios, mostly about settings that are valid but have no effect. */

import {
  OPERATION_NAMES,
  OPERATIONS,
  type Operation,
  type OperationField,
} from "../../../models/boki/workload/operations.ts";
import type { FieldFinding, Path } from "../../format/findings.ts";
import { timetableWarnings } from "../../format/timetable-warning.ts";
import { loopingClients } from "./rules.ts";
import type { ScenarioFields } from "./schema.ts";

/** The caller drops the warnings about fields that the user did not set. */
export function bokiWarnings(fields: ScenarioFields): FieldFinding[] {
  const { cluster, boki, workload, faults, reconfigure } = fields;
  const isFaultFree = faults.length + reconfigure.length === 0;
  return [
    ...(isFaultFree ? idleNodes(cluster, boki, "cluster") : []),
    ...idleLogs(fields),
    ...noEffectUnless(boki.engineCache, ["boki", "engineCacheSize"], "boki.engineCache is off"),
    ...noEffectUnless(boki.propagateAuxData, ["boki", "storageAuxCacheSize"], "boki.propagateAuxData is off"),
    ...workload.flatMap((each, i) => idleSizes(each, ["workload", i])),
    ...crowdedEngines(fields),
    ...resizedViews(fields),
    ...timetableWarnings(fields),
  ];
}

/** The model can change the number of sequencers in a view, but the released controller cannot. */
function resizedViews({ cluster, reconfigure }: ScenarioFields): FieldFinding[] {
  return reconfigure.flatMap(({ sequencers }, i): FieldFinding[] => {
    if (sequencers === undefined || sequencers.length === cluster.sequencers) return [];
    return [
      {
        path: ["reconfigure", i, "sequencers"],
        related: [["cluster", "sequencers"]],
        message: `lists ${sequencers.length} sequencers, but the first view has ${cluster.sequencers}. The model resizes the view, whereas the released controller would abort. To keep the size, set cluster.sequencers to ${sequencers.length} and make the others cluster.spareSequencers`,
      },
    ];
  });
}

/**
 * With random balancing, an engine may get more looping clients than it has workers. The excess clients then
 * never start.
 */
function crowdedEngines({ boki, cluster, workload }: ScenarioFields): FieldFinding[] {
  const looping = loopingClients({ workload });
  const clients = looping.reduce((sum, each) => sum + each.clients, 0);
  const mean = clients / cluster.engines;
  const most = Math.min(clients, mean + 3 * Math.sqrt(mean));
  if (boki.gatewayBalancing !== "random" || most <= cluster.workersPerEngine) return [];
  const { i, kind } = looping[0]!;
  return [
    {
      path: ["workload", i, "arrival", kind, "clients"],
      related: [["boki", "gatewayBalancing"]],
      message: `some of the ${clients} looping clients may never start: with boki.gatewayBalancing random, an engine may get more clients than its ${cluster.workersPerEngine} workers can run`,
    },
  ];
}

/** Returns a "has no effect" warning unless the setting's precondition `isThere` holds. */
export const noEffectUnless = (
  isThere: boolean,
  path: Path,
  why: string,
  ...related: Path[]
): FieldFinding[] => (isThere ? [] : [{ path, related, message: `has no effect: ${why}` }]);

type Nodes = Pick<ScenarioFields["cluster"], "sequencers" | "spareSequencers" | "spareStorages"> & {
  readonly spareEngines?: number;
};

/** Warns about standby nodes. The caller uses this only for scenarios without faults. */
export function idleNodes(
  nodes: Nodes,
  { metalogReplicas, physicalLogs }: ScenarioFields["boki"],
  section: string,
): FieldFinding[] {
  // A metalog's backups are on the sequencers that follow its primary.
  const used = Math.min(nodes.sequencers, physicalLogs + metalogReplicas - 1);
  const logs = physicalLogs === 1 ? "the metalog has" : `${physicalLogs} metalogs have`;
  return [
    ...noEffectUnless(
      used === nodes.sequencers,
      [section, "sequencers"],
      `${logs} ${metalogReplicas} replicas (boki.metalogReplicas), so ${nodes.sequencers - used} of ${nodes.sequencers} sequencers are idle until another fails`,
      ["boki", "metalogReplicas"],
    ),
    ...(["spareEngines", "spareStorages", "spareSequencers"] as const).flatMap((name) =>
      noEffectUnless(
        (nodes[name] ?? 0) === 0,
        [section, name],
        "spares replace failed nodes, and the scenario has no faults",
      ),
    ),
  ];
}

/** Warns if there are more physical logs than LogBooks, since each LogBook uses only one log. */
function idleLogs({ boki: { physicalLogs }, workload }: ScenarioFields): FieldFinding[] {
  const logBooks = Math.max(...workload.map(({ logBooks: { count } }) => count));
  if (logBooks >= physicalLogs) return [];
  const have = logBooks === 1 ? "there is 1 LogBook" : `there are ${logBooks} LogBooks`;
  const message = `${have} (workload.logBooks.count), each on one physical log, so at least ${physicalLogs - logBooks} of ${physicalLogs} logs stay empty`;
  return [{ path: ["boki", "physicalLogs"], message }];
}

/** The workload fields that only some operations use. */
const FIELDS: readonly OperationField[] = ["recordSize", "tagsPerRecord", "auxSize", "read", "keepRecords"];

function idleSizes({ mix }: ScenarioFields["workload"][number], path: Path): FieldFinding[] {
  return FIELDS.flatMap((name) => {
    const operations = OPERATION_NAMES.filter((each) => usesOf(OPERATIONS[each]).includes(name));
    return noEffectUnless(
      operations.some((operation) => (mix[operation] ?? 0) > 0),
      [...path, name],
      `the mix has no ${operations.join(" or ")}`,
    );
  });
}

const usesOf = ({ uses = [] }: Operation): readonly OperationField[] => uses;
