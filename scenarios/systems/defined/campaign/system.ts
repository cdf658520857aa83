/** Systems that are described in one value, as campaigns and cases know them: all of it follows from what they say of themselves. */

import { z } from "zod";
import type { Bug } from "../../../../models/system/bugs.ts";
import { EMPTY } from "../../../../models/system/fuzz/case.ts";
import { EVERY_RUN } from "../../../../models/system/fuzz/verdict.ts";
import { defaultsOf, type Setting, type Settings } from "../../../../models/system/settings.ts";
import { onOneLine, SLIP } from "../../../../models/system/user-code-error.ts";
import { distribution, nanos } from "../../../cases/case-fields.ts";
import type { CaseSystem, Mistake } from "../../../cases/case-system.ts";
import { wordsOf } from "../../../cases/describe-error.ts";
import { DEFINED_1 } from "../../../cases/layouts/defined-1.ts";
import type { DefinedScenario } from "../../../format/scenario.ts";
import { programHash } from "../../../programs/programs.ts";
import type { AnySystem } from "../known.ts";
import { phasesOf } from "../phases.ts";
import { rolesIn } from "../population.ts";
import type { DefinedCase } from "./case.ts";
import { deploy, MARKS } from "./deploy.ts";
import { drawParts, risksOf } from "./draw.ts";

const made = new WeakMap<AnySystem, CaseSystem<DefinedCase>>();

/** Made once for a system. */
export function caseSystemOf(system: AnySystem): CaseSystem<DefinedCase> {
  const known = made.get(system);
  if (known !== undefined) return known;
  const settings = system.settings as Settings;
  const operations = Object.keys(system.operations) as [string, ...string[]];
  const all = (of: Pick<DefinedCase, "settings">) => ({ ...defaultsOf(settings), ...of.settings });
  const clientsIn = ({ requests }: DefinedCase) => [
    ...new Set(requests.map(({ client }) => `client-${client}`)),
  ];
  const nodesIn = (of: DefinedCase) => [...rolesIn(system, all(of)).values()].flat();
  const its: CaseSystem<DefinedCase> = {
    empty: { ...EMPTY, system: system.name },
    firstLayout: DEFINED_1,
    program: () => programHash(system.name),
    startUpOf: (of) => system.startUpNanos?.(all(of)) ?? 0,
    phases: phasesOf(system),
    bugs: Object.fromEntries(
      Object.entries<string | Bug>(system.mutations ?? {}).map(([name, bug]) => [
        name,
        typeof bug === "string" ? { says: bug, breaks: [] } : bug,
      ]),
    ),
    promises: {
      ...EVERY_RUN,
      stuck: "every operation ends once faults and load are over",
      ...onOneLine(system.promises),
    },
    endless: { name: "stuck", alone: false },
    marks: MARKS,
    sizeOf: (of) => ({ operations: of.requests.length, clients: clientsIn(of).length }),

    fields: {
      population: z.strictObject({}),
      settings: z.strictObject(
        Object.fromEntries(
          Object.entries(settings).map(([name, each]) => [name, settingOf(each).optional()]),
        ),
      ),
      network: z.strictObject({ latency: distribution.optional() }),
      requests: z.array(
        z.strictObject({
          client: z.int().min(1),
          atNanos: nanos.default(0),
          operation: z.enum(operations),
        }),
      ),
    },
    mistakeIn(of): Mistake | undefined {
      const [conflict] = system.conflicts?.(all(of)) ?? [];
      if (conflict !== undefined) return { path: ["settings", conflict.field], message: conflict.message };
      try {
        nodesIn(of);
      } catch (error) {
        const reason = wordsOf(error).replace(SLIP, "");
        return {
          path: ["settings"],
          message: `${system.name} cannot be built with these settings: ${reason}`,
        };
      }
      return undefined;
    },

    givenBy: (scenario) => ({ settings: (scenario as DefinedScenario).settings }),
    draw: (drawing) => drawParts(system, drawing),
    risks: (draw, of) => risksOf(draw, rolesIn(system, all(of)), clientsIn(of), system.mayCrash?.(all(of))),
    deploy: (of, run) => deploy(system, all(of), of, run),

    population: {},
    namesIn: (of) => [...nodesIn(of), ...clientsIn(of)],
    simpler: { client: (_: number, { requests }) => [requests[0]!.client] },
  };
  made.set(system, its);
  return its;
}

/** A setting as cases have it: a plain number, truth value or word. What campaigns draw is always right. */
function settingOf({
  kind,
  byDefault,
  least = 0,
  most = Number.MAX_SAFE_INTEGER,
  words = [],
  drawn = [],
}: Setting) {
  const [from, to] = kind === "share" ? [0, 1] : [least, most];
  const isNumber = (value: unknown): boolean =>
    typeof value === "number" &&
    (kind !== "count" || Number.isInteger(value)) &&
    value >= from! &&
    value <= to!;
  const wanted =
    kind === "onOff"
      ? "true or false"
      : kind === "word"
        ? words.join(" or ")
        : `a ${kind === "count" ? "whole number" : "number"} from ${from} to ${to}`;
  const isRight = (value: unknown): boolean => {
    if (value === byDefault || drawn.includes(value)) return true;
    if (kind === "onOff") return typeof value === "boolean";
    return kind === "word" ? words.includes(value as string) : isNumber(value);
  };
  return z.unknown().refine(isRight, { error: `but it is ${wanted}` });
}
