/** How a `defineSystem` value is fuzzed. Everything follows from its settings, operations and `mayCrash`. */

import type { AnyDefinition } from "../definition.ts";
import { EMPTY } from "../fuzz/case.ts";
import type { CaseError, Fuzzing } from "../fuzz/fuzzing.ts";
import type { StandardScenario } from "../scenario.ts";
import { defaultsOf, type Settings } from "../settings.ts";
import type { DefinedCase } from "./fuzz-case.ts";
import { deploy, MARKS } from "./fuzz-deploy.ts";
import { drawParts, risksOf } from "./fuzz-draw.ts";
import { buildFailure, rolesIn } from "./processes.ts";

export function fuzzingOf(system: AnyDefinition): Fuzzing<DefinedCase> {
  const settings = system.settings as Settings;
  const all = (of: Pick<DefinedCase, "settings">) => ({ ...defaultsOf(settings), ...of.settings });
  const clientsIn = ({ requests }: DefinedCase) => [
    ...new Set(requests.map(({ client }) => `client-${client}`)),
  ];
  const nodesIn = (of: DefinedCase) => [...rolesIn(system, all(of)).values()].flat();
  return {
    empty: { ...EMPTY, system: system.name },
    startUpOf: (of) => system.startUpNanos?.(all(of)) ?? 0,
    failures: { stuck: "every operation completes after faults and load have stopped" },
    endless: { name: "stuck", alone: false },
    marks: MARKS,
    sizeOf: (of) => ({ operations: of.requests.length, clients: clientsIn(of).length }),

    validate(of): CaseError | undefined {
      const [conflict] = system.conflicts?.(all(of)) ?? [];
      if (conflict !== undefined) return { path: ["settings", conflict.field], message: conflict.message };
      try {
        nodesIn(of);
      } catch (error) {
        return { path: ["settings"], message: buildFailure(system.name, error) };
      }
      return undefined;
    },

    fromScenario: (scenario: StandardScenario) => ({ settings: scenario.settings }),
    draw: (drawing) => drawParts(system, drawing),
    risks: (draw, of) => risksOf(draw, rolesIn(system, all(of)), clientsIn(of), system.mayCrash?.(all(of))),
    deploy: (of, run) => deploy(system, all(of), of, run),

    population: {},
    namesIn: (of) => [...nodesIn(of), ...clientsIn(of)],
    simpler: { client: (_: number, { requests }) => [requests[0]!.client] },
  };
}
