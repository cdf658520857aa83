/** Reads a case file of any known system. */

import { findFuzzTarget, fuzzTargetNames } from "../../models/registry.ts";
import { type CaseFile, readCase } from "../cases/case-file.ts";
import { caseSyntaxOf } from "./syntax.ts";

/** Throws a `ScenarioError` that lists every error found. */
export const openCase = (text: string, file: string): CaseFile =>
  readCase(text, file, {
    find: findFuzzTarget,
    syntaxOf: caseSyntaxOf,
    names: fuzzTargetNames(),
  });
