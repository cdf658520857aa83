/** The text files that `npm run docs` generates from the code. A test fails if one of them is stale. */

import { API_PAGES } from "./api/pages.ts";
import { CATALOGUE_PAGE } from "./catalogue.ts";
import { CLI_PAGE } from "./cli.ts";
import { COSTS_PAGE } from "./costs.ts";
import { DEFECTS_PAGE } from "./defects.ts";
import { FIELD_PAGES } from "./fields.ts";
import { INVARIANTS_PAGE } from "./invariants.ts";
import type { GeneratedFile } from "./markdown.ts";
import { MUTATIONS_PAGE } from "./mutations.ts";
import { PROGRAMS_PAGE } from "./programs.ts";
import { SAMPLE_SERVICE } from "./sample-service.ts";
import { SCHEMAS } from "./schemas.ts";
import { VALIDATION_EXAMPLES } from "./validation-examples.ts";

export const GENERATED_FILES: readonly GeneratedFile[] = [
  CLI_PAGE,
  ...API_PAGES,
  CATALOGUE_PAGE,
  PROGRAMS_PAGE,
  INVARIANTS_PAGE,
  DEFECTS_PAGE,
  MUTATIONS_PAGE,
  COSTS_PAGE,
  ...FIELD_PAGES,
  ...VALIDATION_EXAMPLES,
  ...SCHEMAS,
  ...SAMPLE_SERVICE,
];
