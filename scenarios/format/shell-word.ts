/** Quotes an argument for the shell, for commands that bokisim prints for users to copy. */
export function shellWord(text: string): string {
  if (/^[^\s\p{Cc}'"`$&|;<>()*?\\#~!{}[\]]+$/u.test(text)) return text;
  if (!/\p{Cc}/u.test(text)) return `'${text.replaceAll("'", "'\\''")}'`;
  const escaped = text.replaceAll(/['\\]/g, "\\$&").replaceAll(/\p{Cc}/gu, (control) => {
    return `\\u${control.charCodeAt(0).toString(16).padStart(4, "0")}`;
  });
  return `$'${escaped}'`;
}
