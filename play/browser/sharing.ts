/** Takes a scenario out of the page and back in: as a link, or as a file. A link holds only the scenario's text. */

import type { Example } from "../page-data.ts";

export function linkTo(example: Example, text: string): string {
  const url = new URL(location.href);
  url.hash = new URLSearchParams({ example: example.id, scenario: text }).toString();
  return url.href;
}

/** Returns the scenario in the page's URL, if there is one. */
export function linked(examples: readonly Example[]): { example: Example; text: string } | undefined {
  const fields = new URLSearchParams(location.hash.slice(1));
  const text = fields.get("scenario");
  if (text === null) return undefined;
  return { example: examples.find(({ id }) => id === fields.get("example")) ?? examples[0]!, text };
}

export function download(file: string, text: string): void {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([text], { type: "application/yaml" }));
  link.download = file;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}
