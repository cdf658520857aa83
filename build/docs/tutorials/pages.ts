/** The pages that follow.ts runs. `npm run docs` updates them, and a test fails if one is stale. */

import { EXAMPLES } from "../../../cli/commands/init/examples.ts";

export const TUTORIALS: readonly string[] = [
  "docs/getting-started.md",
  "docs/guides/designs.md",
  "docs/guides/figures.md",
  "docs/guides/functions.md",
  "docs/guides/fuzzing.md",
  "docs/guides/metalog-cut.md",
  "docs/guides/testing.md",
  "docs/guides/two-phase-commit.md",
  "docs/guides/your-service.md",
];

export const EXAMPLE_PAGES: readonly string[] = EXAMPLES.map(({ name }) => `examples/${name}/README.md`);

export const FOLLOWED_PAGES: readonly string[] = ["README.md", ...TUTORIALS, ...EXAMPLE_PAGES];
