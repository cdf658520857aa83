/** Detects the kind of a file from its top-level fields. This works even if the file is malformed. */

/** Whether a block-style YAML or JSON text has a top-level field with one of these names. */
export function hasTopField(text: string, ...names: string[]): boolean {
  const fields = fieldsOfJson(text);
  return names.some((name) => fields?.includes(name) ?? new RegExp(`^${name}:`, "m").test(text));
}

function fieldsOfJson(text: string): string[] | undefined {
  if (!text.trimStart().startsWith("{")) return undefined;
  try {
    return Object.keys(JSON.parse(text.trimStart()) as object);
  } catch {
    // The loader reports the syntax error.
    return undefined;
  }
}
