/** What kind of file a text is shows by its outermost fields, also before it is checked and where it is not well formed. */

/** Whether the text, YAML in blocks or JSON, has a field of one of these names at its top. */
export function hasTopField(text: string, ...names: string[]): boolean {
  const fields = fieldsOfJson(text);
  return names.some((name) => fields?.includes(name) ?? new RegExp(`^${name}:`, "m").test(text));
}

function fieldsOfJson(text: string): string[] | undefined {
  if (!text.trimStart().startsWith("{")) return undefined;
  try {
    return Object.keys(JSON.parse(text.trimStart()) as object);
  } catch {
    // Whoever reads it says what is wrong with it.
    return undefined;
  }
}
