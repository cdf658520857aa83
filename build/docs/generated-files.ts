/** Every file that `npm run docs` writes. `test/docs/generated.test.ts` fails if one of them is stale. */

import { FIELD_PAGES } from "./fields.ts";
import { type GeneratedFile, read } from "./markdown.ts";
import { withSamples } from "./samples.ts";
import { SCHEMAS } from "./schemas.ts";
import { VALIDATION_EXAMPLES } from "./validation-examples.ts";

/** Pages whose commands are run, and whose sample output is filled in. */
const TUTORIALS = ["README.md"];

export const GENERATED_FILES: readonly GeneratedFile[] = [
  ...FIELD_PAGES,
  ...VALIDATION_EXAMPLES,
  ...SCHEMAS,
  ...TUTORIALS.map((file) => ({ file, text: () => withSamples(read(file)) })),
];
