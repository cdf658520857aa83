/** Sanitises user-supplied text for display in terminals and reports. */

/**
 * Control characters, bidirectional overrides, and characters that are invalid in SVG. Tabs and line ends are
 * allowed, but a lone carriage return is not, because it makes a terminal overwrite the line.
 */
const UNSHOWN = /(?![\t\n]|\r\n)[\p{Cc}\p{Cs}\u2028-\u202e\u2066-\u2069\ufffe\uffff]/gu;
/** The start of Unicode's Control Pictures block, which has a symbol for each of the first 32 characters. */
const PICTURES = 0x2400;
const PICTURES_MAX = 0x20;
const UNKNOWN = "\ufffd";

/** Escapes those characters in JSON text, since `JSON.stringify` leaves most of them unescaped. */
export const showableJson = (json: string): string =>
  json.replaceAll(UNSHOWN, (found) => `\\u${found.charCodeAt(0).toString(16).padStart(4, "0")}`);

/** Replaces each unsafe character with a visible symbol, so that reports that contain the text still open. */
export function showable(text: string): string {
  return text.replaceAll(UNSHOWN, (found) => {
    const code = found.charCodeAt(0);
    return code < PICTURES_MAX ? String.fromCharCode(PICTURES + code) : UNKNOWN;
  });
}
