/** The syntax of case files of Nightcore. */

import { z } from "zod";
import { LANGUAGES } from "../../../models/applications/application.ts";
import { NETWORK_SETTINGS } from "../../../models/applications/network.ts";
import { NIGHTCORE_SETTINGS } from "../../../models/nightcore/protocol/config.ts";
import {
  type CaseSyntax,
  count,
  distribution,
  nanos,
  population,
  settingsOf,
} from "../../cases/case-fields.ts";

/** The limit per load, because each request gets a timer at the start of the run. */
const REQUESTS_MAX = 100_000;

const call = { fn: z.string(), inputBytes: count.default(0) };
const step = z.discriminatedUnion("op", [
  z.strictObject({ op: z.literal("work"), micros: z.number().min(0) }),
  z.strictObject({ op: z.literal("store") }),
  z.strictObject({ op: z.enum(["call", "callAsync"]), ...call }),
  z.strictObject({ op: z.literal("parallel"), calls: z.array(z.strictObject(call)).min(1) }),
]);
const launchDelay = z.strictObject(Object.fromEntries(LANGUAGES.map((language) => [language, distribution])));

export const FUNCTION_FIELDS = {
  name: z.string(),
  language: z.enum(LANGUAGES),
  minWorkers: population.optional(),
  maxWorkers: population.optional(),
  outputBytes: count.default(0),
};

export const LOAD_FIELDS = {
  inputBytes: count.default(0),
  atNanos: nanos.default(0),
  count: z.int().min(1).max(REQUESTS_MAX),
  gapNanos: nanos.default(0),
  connections: population.min(1),
};

export const NIGHTCORE_CASE_SYNTAX: CaseSyntax = {
  fields: {
    population: z.strictObject({ nodes: population.min(1).optional() }),
    settings: z.strictObject({ ...settingsOf(NIGHTCORE_SETTINGS), launchDelay: launchDelay.optional() }),
    network: z.strictObject(settingsOf(NETWORK_SETTINGS)),
    functions: z.array(z.strictObject({ ...FUNCTION_FIELDS, steps: z.array(step).default([]) })).min(1),
    requests: z.array(z.strictObject({ fn: z.string(), ...LOAD_FIELDS })).min(1),
  },
  firstLayout: { moved: { nodes: "population.nodes", loads: "requests" }, absent: ["staysDown"] },
  omitsSystemInFileName: true,
};
