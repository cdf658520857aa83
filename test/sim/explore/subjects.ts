/** Builds the model and the bounds of an exploration from the options that a test names. */

import type { AnyDefinition } from "../../../models/system/definition.ts";
import { deployExplored } from "../../../models/system/explore/deploy.ts";
import { defaultsOf } from "../../../models/system/settings.ts";
import type { SearchOptions } from "../../../sim/explore/result.ts";
import { search } from "../../../sim/explore/search.ts";

/** By default one client performs one operation, without faults or timeouts. */
export function explorationOf(definition: AnyDefinition, options = {}) {
  const { settings, mutation, crashRoles, clients = 1, operations = 1, mix, script, ...limits } = options;
  const subject = {
    settings: { ...defaultsOf(definition.settings), ...settings },
    mutation,
    crashRoles,
    workload: { clients, operations, mix: mix ?? Object.keys(definition.operations), script },
  };
  const bounds = {
    crashes: 0,
    losses: 0,
    duplicates: 0,
    timeouts: 0,
    depth: Infinity,
    choices: 16,
    ...limits,
  };
  const { model } = deployExplored(definition, subject);
  return {
    subject,
    bounds,
    model,
    search: (more: Partial<SearchOptions> = {}) =>
      search(model, { bounds, symmetry: false, partialOrder: false, ...more }),
  };
}
