/**
 * The file syntax of each system. By default it is derived from the `System` value (standard/). The systems
 * in the two tables below have extra syntax. It is attached here, and not in models/, so that simulation
 * threads never load the YAML and schema libraries.
 */

import type { System } from "../../models/system/system.ts";
import type { CaseSyntax } from "../cases/case-fields.ts";
import { BOKI_CASE_SYNTAX } from "./boki/case-syntax.ts";
import { BOKI_SYNTAX } from "./boki/syntax.ts";
import { NIGHTCORE_CASE_SYNTAX } from "./runtime/case-syntax.ts";
import { COMBINED_CASE_SYNTAX } from "./runtime/combined-case-syntax.ts";
import { RUNTIMES } from "./runtime/scenario.ts";
import { RUNTIME_SYNTAX } from "./runtime/syntax.ts";
import type { ScenarioSyntax } from "./scenario-syntax.ts";
import { standardCaseSyntax } from "./standard/case-syntax.ts";
import { standardSyntax } from "./standard/syntax.ts";

const SCENARIO_SYNTAX = new Map<string, ScenarioSyntax>([
  ["boki", BOKI_SYNTAX],
  ...RUNTIMES.map((name) => [name, RUNTIME_SYNTAX] as const),
]);

const CASE_SYNTAX = new Map<string, CaseSyntax>([
  ["boki", BOKI_CASE_SYNTAX],
  ["nightcore", NIGHTCORE_CASE_SYNTAX],
  ["nightcore-boki", COMBINED_CASE_SYNTAX],
]);

export const scenarioSyntaxOf = (system: System): ScenarioSyntax =>
  SCENARIO_SYNTAX.get(system.name) ?? standardSyntax(system);

export const caseSyntaxOf = (system: System): CaseSyntax =>
  CASE_SYNTAX.get(system.name) ?? standardCaseSyntax(system);

export const hasStandardSyntax = (system: System): boolean => !SCENARIO_SYNTAX.has(system.name);
