/** Fills in the validation errors that two guides show below their invalid example, `name: broken`. */

import { ScenarioError } from "../../scenarios/format/problems.ts";
import { loadAny } from "../../scenarios/systems/load.ts";
import { loadApplication } from "../../scenarios/systems/runtime/applications/load.ts";
import { type GeneratedFile, read } from "./markdown.ts";

const EXAMPLE = /(```yaml\n(name: broken\n[\s\S]*?)```[\s\S]*?```text\n)[\s\S]*?```/;

export const VALIDATION_EXAMPLES: readonly GeneratedFile[] = [
  withErrors("docs/guides/scenarios.md", loadAny),
  withErrors("docs/guides/applications.md", loadApplication),
];

function withErrors(file: string, load: (text: string, file: string) => unknown): GeneratedFile {
  const errorsOf = (example: string): string => {
    try {
      load(example, "broken.yaml");
    } catch (error) {
      if (error instanceof ScenarioError) return error.message;
      throw error;
    }
    throw new Error(`The example "name: broken" in ${file} is valid.`);
  };
  return {
    file,
    text() {
      const text = read(file);
      if (!EXAMPLE.test(text))
        throw new Error(`${file} has no example "name: broken" followed by its errors.`);
      return text.replace(
        EXAMPLE,
        (_, before: string, example: string) => `${before}${errorsOf(example)}\n\`\`\``,
      );
    },
  };
}
