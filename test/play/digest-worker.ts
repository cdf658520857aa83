/** Stands in for the page's worker: runs the scenario in the global `scenarioText` and prints its digest. */

import { runReplication } from "../../experiments/replication/replication.ts";
import { loadPrograms } from "../../play/worker/programs.ts";
import { loadAny } from "../../scenarios/systems/load.ts";

declare const scenarioText: string;

loadPrograms();
const scenario = loadAny(scenarioText, "scenario.yaml");
console.log(runReplication({ scenario, seed: scenario.seed, replication: 0, mode: "fast" }).digest);
